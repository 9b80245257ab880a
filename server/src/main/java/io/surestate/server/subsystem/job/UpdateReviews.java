package io.surestate.server.subsystem.job;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.surestate.api.JobClasses;
import io.surestate.api.Names;
import io.surestate.api.v1.Identity;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.RequestHeader;
import io.surestate.api.v1.UpdateJobRequest;
import io.surestate.log.v1.Envelope;
import io.surestate.server.api.Authorizer;
import io.surestate.server.api.Callers;
import io.surestate.server.api.LeaderCalls;
import io.surestate.server.api.Problems;
import io.surestate.server.api.Reads;
import io.surestate.server.error.Refused;
import io.surestate.server.subsystem.job.batch.JobScope;
import io.surestate.server.subsystem.submithook.Review;
import io.surestate.server.subsystem.submithook.SubmitHook;
import io.surestate.server.subsystem.submithook.SubmitHookConfig;
import io.surestate.statemachine.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Shows the submit hook the updates of jobs. Those of an operator, and those that a peer region repeats, are not reviewed. Thread-safe. */
record UpdateReviews(Optional<SubmitHook> hook, Reads reads, LeaderCalls leader) {
    /** The updates of one request use at most so many of the hook's threads. */
    private static final int LANES = 4;

    /**
     * Holds the outcome for one update.
     *
     * @param update has the hook's amendments
     * @param unreviewed says that there is a hook, which has not seen the update
     * @param hookDecided says that the hook has refused the update or amended its priority
     */
    record Verdict(
            UpdateJobRequest update,
            Optional<Refused> refusal,
            List<String> warnings,
            boolean unreviewed,
            boolean hookDecided)
            implements ChangeAdmission.Command {
        @Override
        public Envelope.Builder apply(StateView view, JobTarget target) {
            return ChangeAdmission.update(update, unreviewed, hookDecided).apply(view, target);
        }
    }

    /** Reviews the updates of a request and then carries it out, or forwards it to the leader. */
    <Q extends Message, R> CompletableFuture<R> review(
            MethodDescriptor<Q, R> method,
            Q request,
            RequestHeader header,
            List<UpdateJobRequest> updates,
            Function<List<Verdict>, CompletableFuture<R>> then) {
        if (updates.stream().noneMatch(this::mayNeedReview)) {
            return then.apply(updates.stream().map(this::unseen).toList());
        }
        Problems.require(Names.requestIdProblem("header.requestId", header.getRequestId()));
        if (!leader.leading()) {
            return leader.unary(method, request);
        }
        JobScope scope = JobScope.of(header.getTenant());
        return reads.linearizable()
                .thenCompose(Callers.bound(view -> verdicts(view, scope, header, updates)))
                .thenCompose(Callers.bound(then));
    }

    private boolean mayNeedReview(UpdateJobRequest update) {
        return hook.filter(present -> present.updates() != SubmitHookConfig.Updates.NONE)
                        .isPresent()
                && !Authorizer.isJobOperator()
                && Authorizer.region().isEmpty()
                && (update.hasPriority()
                        || update.hasTimeLimitMillis()
                        || update.getChanges().hasJobClass()
                        || update.getChanges().hasQos());
    }

    private Verdict unseen(UpdateJobRequest update) {
        return new Verdict(update, Optional.empty(), List.of(), hook.isPresent(), false);
    }

    private CompletableFuture<List<Verdict>> verdicts(
            StateView view, JobScope scope, RequestHeader header, List<UpdateJobRequest> updates) {
        Identity caller = Callers.current();
        List<CompletableFuture<Verdict>> verdicts = new ArrayList<>();
        for (UpdateJobRequest update : updates) {
            Optional<Job> job = Optional.of(update)
                    .filter(this::mayNeedReview)
                    .flatMap(any -> scope.find(view, update.getJob()))
                    .filter(found -> found.getStatus().getFinishedMillis() == 0
                            && Authorizer.memberRefusal(found).isEmpty()
                            && isShown(found, update));
            CompletableFuture<?> turn = verdicts.size() < LANES
                    ? CompletableFuture.completedFuture(update)
                    : verdicts.get(verdicts.size() - LANES);
            verdicts.add(turn.thenCompose(before -> job.map(found -> verdict(found, update, caller, header))
                    .orElseGet(() -> CompletableFuture.completedFuture(unseen(update)))));
        }
        return CompletableFuture.allOf(verdicts.toArray(CompletableFuture<?>[]::new))
                .thenApply(all -> verdicts.stream().map(CompletableFuture::join).toList());
    }

    private boolean isShown(Job job, UpdateJobRequest update) {
        long limit = job.getSpec().getTimeLimitMillis();
        boolean raises =
                (update.hasPriority() && update.getPriority() > job.getSpec().getPriority())
                        || (update.hasTimeLimitMillis()
                                && limit != 0
                                && (update.getTimeLimitMillis() == 0 || update.getTimeLimitMillis() > limit))
                        || update.getChanges().hasJobClass()
                        || update.getChanges().hasQos();
        return !update.getChanges().getJobClass().equals(JobClasses.NONE)
                && (raises || hook.orElseThrow().updates() == SubmitHookConfig.Updates.ALL);
    }

    private CompletableFuture<Verdict> verdict(
            Job job, UpdateJobRequest update, Identity caller, RequestHeader header) {
        Job.Builder draft = job.toBuilder();
        JobSpec.Builder spec = draft.getSpecBuilder();
        List<String> fields = new ArrayList<>();
        if (update.getChanges().hasJobClass()) {
            spec.setJobClass(update.getChanges().getJobClass());
            fields.add("class");
        }
        if (update.hasPriority()) {
            spec.setPriority(update.getPriority());
            fields.add("priority");
        }
        if (update.getChanges().hasQos()) {
            spec.setQos(update.getChanges().getQos());
            fields.add("qos");
        }
        if (update.hasTimeLimitMillis()) {
            spec.setTimeLimitMillis(update.getTimeLimitMillis());
            fields.add("timeLimitSeconds");
        }
        return hook.orElseThrow()
                .reviewUpdate(draft.build(), fields, caller, header)
                .thenApply(review -> amended(update, review));
    }

    /** The hook's amendments apply only to the fields that the update changes. */
    private static Verdict amended(UpdateJobRequest update, Review review) {
        JobSpec spec = review.job().getSpec();
        UpdateJobRequest.Builder amended = update.toBuilder();
        if (update.hasPriority()) {
            amended.setPriority(spec.getPriority());
        }
        if (update.hasTimeLimitMillis()) {
            amended.setTimeLimitMillis(spec.getTimeLimitMillis());
        }
        if (update.getChanges().hasJobClass()) {
            amended.getChangesBuilder().setJobClass(spec.getJobClass());
        }
        if (update.getChanges().hasQos()) {
            amended.getChangesBuilder().setQos(spec.getQos());
        }
        List<String> warnings = new ArrayList<>(review.warnings());
        if (!amended.build().equals(update)) {
            warnings.add("the site's submit hook has amended the update of job "
                    + review.job().getName());
        }
        return new Verdict(
                amended.build(),
                review.refusal(),
                warnings,
                false,
                review.refusal().isPresent() || amended.getPriority() != update.getPriority());
    }
}
