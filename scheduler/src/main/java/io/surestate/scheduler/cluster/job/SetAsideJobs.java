package io.surestate.scheduler.cluster.job;

import io.surestate.api.JobGates;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.WaitCode;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.pcollections.TreePMap;

/**
 * The jobs that the scheduler leaves alone for a while, because it failed with an unexpected error on them, or because the leader
 * cannot decrypt them.  Immutable.
 */
public final class SetAsideJobs {
    public static final SetAsideJobs NONE = lackingKeys(job -> Optional.empty());

    /** The cause may have been in the cluster and not in the job, so the job is tried again after this time. */
    public static final long RETRY_MILLIS = 300_000;

    private static final long KEY_RETRY_MILLIS = 5_000;

    private final TreePMap<String, Failed> byUid;
    private final Function<Job, Optional<String>> missingKey;

    private record Failed(Job job, WaitCode code, String reason, ClusterTime until) {}

    private SetAsideJobs(TreePMap<String, Failed> byUid, Function<Job, Optional<String>> missingKey) {
        this.byUid = byUid;
        this.missingKey = missingKey;
    }

    /** Returns an empty set that takes each waiting job for which the function says that its key is missing. */
    public static SetAsideJobs lackingKeys(Function<Job, Optional<String>> missingKey) {
        return new SetAsideJobs(TreePMap.empty(), missingKey);
    }

    /**
     * Adds a job. If another one with the same request is already set aside, all that wait with this request are added, since each further
     * failure would hold up the other jobs.
     */
    public SetAsideJobs with(ClusterState state, Job job, Throwable error, ClusterTime now) {
        boolean repeated = byUid.values().stream()
                .anyMatch(failed -> failed.code() == WaitCode.WAIT_CODE_SCHEDULER_ERROR && isAlike(failed.job(), job));
        Stream<Job> alike = repeated
                ? state.pending().stream()
                        .flatMap(waiting -> state.job(waiting.uid()).stream())
                        .map(JobEntry::job)
                        .filter(other -> isAlike(other, job))
                : Stream.of();
        // The error's message may quote the jobs of others.
        String reason = "the scheduler has set it aside after an internal error ("
                + error.getClass().getSimpleName() + "), which the leader's log has; it tries again within 5 minutes";
        TreePMap<String, Failed> more = byUid;
        for (Job one : Stream.concat(Stream.of(job), alike).toList()) {
            more = more.plus(
                    one.getUid(), new Failed(one, WaitCode.WAIT_CODE_SCHEDULER_ERROR, reason, now.plus(RETRY_MILLIS)));
        }
        return new SetAsideJobs(more, missingKey);
    }

    private static boolean isAlike(Job one, Job other) {
        return one.getTenant().equals(other.getTenant())
                && one.getSpec().getGroupsList().equals(other.getSpec().getGroupsList());
    }

    /** Takes the latest version of a job, which is no longer set aside if it has finished, has another spec, or has waited its time. */
    public SetAsideJobs following(Job job, ClusterTime now) {
        Failed failed = byUid.get(job.getUid());
        boolean over = failed != null
                && (!failed.until().isAfter(now)
                        || job.getStatus().getFinishedMillis() != 0
                        || !job.getSpec().equals(failed.job().getSpec()));
        Optional<String> missing = JobGates.isSchedulable(job) ? missingKey.apply(job) : Optional.empty();
        if (missing.isPresent()) {
            Failed locked = new Failed(job, WaitCode.WAIT_CODE_KEY_MISSING, missing.get(), now.plus(KEY_RETRY_MILLIS));
            return new SetAsideJobs(byUid.plus(job.getUid(), locked), missingKey);
        }
        return over ? new SetAsideJobs(byUid.minus(job.getUid()), missingKey) : this;
    }

    /** Returns when the job is tried again, if it is set aside. */
    public Optional<ClusterTime> until(String uid) {
        return Optional.ofNullable(byUid.get(uid)).map(Failed::until);
    }

    public Optional<String> reason(String uid) {
        return Optional.ofNullable(byUid.get(uid)).map(Failed::reason);
    }

    public Optional<WaitCode> code(String uid) {
        return Optional.ofNullable(byUid.get(uid)).map(Failed::code);
    }

    public int size() {
        return byUid.size();
    }
}
