package io.surestate.server.subsystem.service;

import io.surestate.api.ErrorCodes;
import io.surestate.api.Roles;
import io.surestate.api.Services;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.Service;
import io.surestate.api.v1.ServiceVersion;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.SubmitJob;
import io.surestate.scheduler.service.ServiceStep;
import io.surestate.server.api.Problems;
import io.surestate.server.api.request.StateMemoryLimit;
import io.surestate.server.error.Refused;
import io.surestate.server.subsystem.job.JobSubmissions;
import io.surestate.server.subsystem.job.PriorityAdmission;
import io.surestate.statemachine.StateView;
import io.surestate.statemachine.state.query.ReadyReplicas;
import java.util.List;
import java.util.Optional;

/** Checks and completes the job of a replica as that of any submission. Thread-safe. */
public record ReplicaAdmission(JobSubmissions submissions, StateMemoryLimit memory) {
    /** For the controller. Throws {@link Refused}. */
    Job admit(StateView view, Job request) {
        Job job = completed(view, request);
        Envelope submission = Envelope.newBuilder()
                .setPrincipal(Roles.ANONYMOUS)
                .setSubmitJob(SubmitJob.newBuilder().setJob(job))
                .build();
        memory.refusal(view.state(), submission).ifPresent(refused -> {
            throw refused;
        });
        return job;
    }

    private Job completed(StateView view, Job request) {
        Job job = submissions.completed(
                view,
                JobSubmissions.admit(submissions.seals().open(request), request.getTenant(), request.getPrincipal()));
        if (job.getSpec().getNetwork().getIsolate()) {
            throw Problems.invalid(
                    "network.isolate: set by the job or its tenant (expected: not in a service, since no request would reach it)");
        }
        return request.hasLogin() ? job.toBuilder().setLogin(request.getLogin()).build() : job;
    }

    /** Why the cluster could not run the template of a service that is being applied. One that it has already is not checked again. */
    Optional<String> problem(StateView view, Service service, String principal) {
        Service stored =
                ReadyReplicas.services(view.state()).getOrDefault(Services.key(service), Service.getDefaultInstance());
        if (Services.describes(service, Services.version(stored))
                || Services.describes(service, stored.getStatus().getStable())) {
            return Optional.empty();
        }
        ServiceVersion version =
                Services.version(service).toBuilder().setPrincipal(principal).build();
        try {
            Job job = completed(view, ServiceStep.request(service, version, List.of()));
            return PriorityAdmission.refusal(
                            view.state(), job.getTenant(), job.getSpec().getPriority())
                    .or(() -> submissions.refusal(view, job, false))
                    .map(ReplicaAdmission::aboutTemplate);
        } catch (Refused refused) {
            return Optional.of(aboutTemplate(refused));
        }
    }

    /** A service has no such option as {@code --allow-future}. */
    private static String aboutTemplate(Refused refused) {
        String message = ErrorCodes.withoutAllowFuture(refused.detail());
        return message.startsWith("job: ") ? "template" + message.substring("job".length()) : "template." + message;
    }
}
