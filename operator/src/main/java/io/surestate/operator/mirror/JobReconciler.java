package io.surestate.operator.mirror;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.surestate.api.v1.CancelJobRequest;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.GetJobRequest;
import io.surestate.api.v1.GetJobResponse;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobsGrpc;
import io.surestate.api.v1.Label;
import io.surestate.api.v1.RequestHeader;
import io.surestate.api.v1.SubmitJobRequest;
import io.surestate.client.ClusterClient;
import io.surestate.client.SurestateException;
import io.surestate.manifest.dialect.EnumNames;
import io.surestate.manifest.dialect.ManifestReader;
import io.surestate.operator.access.Connections;
import io.surestate.operator.crd.Problem;
import io.surestate.operator.crd.StatusUpdate;
import io.surestate.operator.crd.SurestateJob;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;

/** Submits the job of a SurestateJob once, mirrors its status, and cancels it when the resource is deleted. */
public final class JobReconciler extends MirrorReconciler<SurestateJob> {
    /** Label of the job, by which it is found if the operator died before it wrote the status. */
    private static final String RESOURCE_UID = "surestate.io/resource-uid";

    private static final Set<JobPhase> ENDED =
            Set.of(JobPhase.JOB_PHASE_SUCCEEDED, JobPhase.JOB_PHASE_FAILED, JobPhase.JOB_PHASE_CANCELLED);
    private static final Duration YOUNG = Duration.ofMinutes(5);
    private static final Duration WHILE_YOUNG = Duration.ofSeconds(2);
    private static final Duration LATER = Duration.ofSeconds(15);

    public JobReconciler(Connections connections) {
        super(connections, "uid", "tenant", "phase", "reason", "job", "submittedGeneration");
    }

    @Override
    Optional<Duration> sync(SurestateJob resource, ClusterClient client, StatusUpdate<SurestateJob> status) {
        ObjectNode fields = status.fields();
        boolean ended = fields.path("job").has("finished");
        if (!ended) {
            GetJobResponse found = find(resource, client).orElseGet(() -> submit(resource, client));
            ended = mirror(found, status);
            if (!fields.has("submittedGeneration")) {
                fields.put("submittedGeneration", resource.getMetadata().getGeneration());
            }
        }
        if (fields.path("submittedGeneration").asLong()
                != resource.getMetadata().getGeneration()) {
            throw new Problem(
                    "SpecChanged",
                    "The job runs with the spec that was submitted. Delete the resource and create it again.");
        }
        Duration age = Duration.between(Instant.parse(resource.getMetadata().getCreationTimestamp()), Instant.now());
        return ended ? Optional.empty() : Optional.of(age.compareTo(YOUNG) < 0 ? WHILE_YOUNG : LATER);
    }

    @Override
    void delete(SurestateJob resource, ClusterClient client) {
        get(resource, client)
                .map(GetJobResponse::getJob)
                .filter(job -> !ENDED.contains(job.getStatus().getPhase()))
                .ifPresent(job -> client.call(
                        JobsGrpc.getCancelJobMethod(),
                        CancelJobRequest.newBuilder()
                                .setHeader(RequestHeader.newBuilder().setTenant(job.getTenant()))
                                .setJob(job.getUid())
                                .setReason("its SurestateJob was deleted")
                                .build(),
                        Connections.TIMEOUT));
    }

    /** Empty only if the job was never submitted. */
    private static Optional<GetJobResponse> find(SurestateJob resource, ClusterClient client) {
        Optional<GetJobResponse> found = get(resource, client);
        if (found.isEmpty() && !resource.status("uid").isMissingNode()) {
            throw new Problem(
                    "JobNotFound",
                    "The cluster no longer has the job, and it is not submitted twice. Delete the resource and create it again.");
        }
        return found;
    }

    private static Optional<GetJobResponse> get(SurestateJob resource, ClusterClient client) {
        GetJobRequest request = GetJobRequest.newBuilder()
                .setTenant(resource.status("tenant")
                        .asText(resource.specCopy().path("tenant").asText()))
                .setJob(resource.status("uid").asText(resource.getMetadata().getName()))
                .build();
        try {
            return Optional.of(client.call(JobsGrpc.getGetJobMethod(), request, Connections.TIMEOUT))
                    .filter(found -> found.getJob().getSpec().getLabelsList().contains(label(resource)));
        } catch (SurestateException failed) {
            if (failed.code() == ErrorCode.ERROR_CODE_NOT_FOUND
                    || failed.code() == ErrorCode.ERROR_CODE_INVALID_ARGUMENT) {
                return Optional.empty();
            }
            throw failed;
        }
    }

    /** The fixed request id makes a repetition harmless. It would also repeat a refusal, so a dry run comes first. */
    private static GetJobResponse submit(SurestateJob resource, ClusterClient client) {
        ObjectNode manifest = manifest(resource);
        if (manifest.path("labels").isMissingNode() || manifest.path("labels").isObject()) {
            manifest.withObjectProperty("labels")
                    .put(RESOURCE_UID, resource.getMetadata().getUid());
        }
        Job job = new ManifestReader().readJob("spec", manifest.toString());
        RequestHeader.Builder header = RequestHeader.newBuilder().setTenant(job.getTenant());
        SubmitJobRequest.Builder request =
                SubmitJobRequest.newBuilder().setJob(job).setAllowFuture(true);
        client.call(
                JobsGrpc.getSubmitJobMethod(),
                request.setHeader(header.clone().setValidateOnly(true)).build(),
                Connections.TIMEOUT);
        header.setRequestId(
                resource.getMetadata().getUid() + "." + resource.getMetadata().getGeneration());
        Job submitted = client.call(
                        JobsGrpc.getSubmitJobMethod(), request.setHeader(header).build(), Connections.TIMEOUT)
                .getJob();
        return GetJobResponse.newBuilder().setJob(submitted).build();
    }

    /** Returns whether the job has ended. */
    private static boolean mirror(GetJobResponse found, StatusUpdate<SurestateJob> status) {
        Job job = found.getJob();
        JobPhase phase = job.getStatus().getPhase();
        String reason = found.getPendingReason().isEmpty() ? job.getStatus().getReason() : found.getPendingReason();
        status.fields()
                .put("uid", job.getUid())
                .put("tenant", job.getTenant())
                .put("phase", EnumNames.shortName(phase.getValueDescriptor()))
                .put("reason", reason)
                .set("job", json(job.getStatus()));
        if (phase == JobPhase.JOB_PHASE_SUCCEEDED) {
            status.condition("Complete", true, "Succeeded", reason);
        } else if (ENDED.contains(phase)) {
            status.condition("Failed", true, phase == JobPhase.JOB_PHASE_FAILED ? "Failed" : "Cancelled", reason);
        }
        return ENDED.contains(phase);
    }

    private static Label label(SurestateJob resource) {
        return Label.newBuilder()
                .setKey(RESOURCE_UID)
                .setValue(resource.getMetadata().getUid())
                .build();
    }
}
