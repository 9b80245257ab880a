package io.surestate.statemachine.job;

import io.surestate.api.Dependency;
import io.surestate.api.ElementName;
import io.surestate.api.JobGates;
import io.surestate.api.v1.Dependencies;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Job;
import io.surestate.log.v1.Outcome;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.Outcomes;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.value.Ids;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;

/** Looks up the live job that a command names, and builds the errors for a failed lookup. */
public final class LiveJobs {
    private LiveJobs() {}

    /** Finds a job by its name or uid. */
    public static Optional<JobEntry> find(ClusterState state, String tenant, String job) {
        return state.job(job)
                .filter(entry -> entry.job().getTenant().equals(tenant))
                .or(() -> state.liveJob(tenant, job))
                .or(() -> ElementName.parse(job)
                        .flatMap(element -> find(state, tenant, element.array())
                                .flatMap(array -> state.liveJob(
                                        tenant, new ElementName(array.job().getName(), element.index()).toString()))));
    }

    /** Decides on the live job or the queued element, and refuses any other. The decision must use the transaction that it is given. */
    public static Outcome change(
            StateTransaction txn, String tenant, String job, BiFunction<StateTransaction, Job, Outcome> decision) {
        return find(txn.state(), tenant, job)
                .map(entry -> isOutOfReach(txn, entry.job())
                        ? illegal(entry.job(), "a job that is not in another region")
                        : decision.apply(txn, entry.job()))
                .or(() -> ElementName.parse(job)
                        .flatMap(element -> arrayQueueing(txn.state(), tenant, element)
                                .map(array -> txn.hasLevel(FeatureLevels.ELEMENT_CHANGES)
                                        ? QueuedElements.change(txn, array, element.index(), decision)
                                        : stillQueued(job, array))))
                .orElseGet(() -> notFound(txn, tenant, job));
    }

    private static Outcome stillQueued(String element, Job array) {
        return Outcomes.rejected(
                ErrorCode.ERROR_CODE_ILLEGAL_STATE,
                "job",
                element,
                "the array " + array.getName() + ", in which this element is still queued");
    }

    /** Whether the job is in another region, and this feature level leaves such jobs unchanged. */
    public static boolean isOutOfReach(StateTransaction txn, Job job) {
        return JobGates.isRemote(job) && !txn.hasLevel(FeatureLevels.CHANGES_REACH_ALL_ELEMENTS);
    }

    /** The jobs that have tasks: the job itself, or the elements of an array. The leader changes the copies of those in other regions. */
    public static List<Job> members(StateTransaction txn, Job job) {
        return job.getStatus().hasArray()
                ? txn.state().elements(job).stream()
                        .map(JobEntry::job)
                        .filter(element -> !isOutOfReach(txn, element))
                        .toList()
                : List.of(job);
    }

    public static JobEntry entry(StateTransaction txn, Job job) {
        return txn.state().job(job.getUid()).orElseThrow();
    }

    public static Outcome illegal(Job job, String expected) {
        return Outcomes.rejected(ErrorCode.ERROR_CODE_ILLEGAL_STATE, "job", job.getName(), expected);
    }

    /** The live array in which this element is still queued. */
    public static Optional<Job> arrayQueueing(ClusterState state, String tenant, ElementName element) {
        return find(state, tenant, element.array())
                .map(JobEntry::job)
                .filter(array -> JobArrays.queued(array).contains(element.index()));
    }

    /** The entries that a job with these dependencies waits for. */
    public static List<Dependency> pin(ClusterState state, String tenant, Dependencies given) {
        return Dependency.listOf(given).stream()
                .map(one -> one.on(pin(state, tenant, one.job())))
                .distinct()
                .toList();
    }

    /** Replaces the name of a live job or array by its uid, since names are reused. Other names mean finished jobs. */
    public static String pin(ClusterState state, String tenant, String job) {
        return ElementName.parse(job)
                .map(element -> new ElementName(pin(state, tenant, element.array()), element.index()).toString())
                .orElseGet(() -> find(state, tenant, job)
                        .map(entry -> entry.job().getUid())
                        .orElse(job));
    }

    public static Outcome notFound(StateTransaction txn, String tenant, String job) {
        boolean over = Ids.madeUpTo(job, txn.index()) && txn.state().job(job).isEmpty();
        return over
                ? Outcomes.rejected(ErrorCode.ERROR_CODE_ILLEGAL_STATE, "job", job, "a live job; this one is over")
                : Outcomes.rejected(
                        ErrorCode.ERROR_CODE_NOT_FOUND, "job", job, "name or uid of a live job of tenant " + tenant);
    }

    /** Returns a refusal unless the job has the expected generation, where 0 stands for any. */
    public static Optional<Outcome> generationProblem(Job job, long expected) {
        return expected == 0 || expected == job.getGeneration()
                ? Optional.empty()
                : Optional.of(Outcomes.rejected(
                        ErrorCode.ERROR_CODE_GENERATION_MISMATCH,
                        "generation",
                        Long.toString(expected),
                        Long.toString(job.getGeneration())));
    }
}
