package io.surestate.scheduler.cluster.job;

import io.surestate.api.v1.Job;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import java.util.Optional;
import java.util.stream.Stream;
import org.pcollections.TreePMap;

/**
 * The jobs that the scheduler leaves alone for a while, because it failed with an unexpected error on them. Times are cluster time.
 * Immutable.
 */
public final class SetAsideJobs {
    public static final SetAsideJobs NONE = new SetAsideJobs(TreePMap.empty());

    /** The cause may have been in the cluster and not in the job, so the job is tried again after this time. */
    public static final long RETRY_MILLIS = 300_000;

    private final TreePMap<String, Failed> byUid;

    private record Failed(Job job, String error, long untilMillis) {}

    private SetAsideJobs(TreePMap<String, Failed> byUid) {
        this.byUid = byUid;
    }

    /**
     * Adds a job. If another one with the same request is already set aside, all that wait with this request are added, since each further
     * failure would hold up the other jobs.
     */
    public SetAsideJobs with(ClusterState state, Job job, Throwable error, long now) {
        boolean repeated = byUid.values().stream().anyMatch(failed -> isAlike(failed.job(), job));
        Stream<Job> alike = repeated
                ? state.pending().stream()
                        .flatMap(waiting -> state.job(waiting.uid()).stream())
                        .map(JobEntry::job)
                        .filter(other -> isAlike(other, job))
                : Stream.of();
        TreePMap<String, Failed> more = byUid;
        for (Job one : Stream.concat(Stream.of(job), alike).toList()) {
            more = more.plus(one.getUid(), new Failed(one, error.getClass().getSimpleName(), now + RETRY_MILLIS));
        }
        return new SetAsideJobs(more);
    }

    private static boolean isAlike(Job one, Job other) {
        return one.getTenant().equals(other.getTenant())
                && one.getSpec().getGroupsList().equals(other.getSpec().getGroupsList());
    }

    /** Takes the latest version of a job, which is no longer set aside if it has finished, has another spec, or has waited its time. */
    public SetAsideJobs following(Job job, long now) {
        Failed failed = byUid.get(job.getUid());
        boolean over = failed != null
                && (failed.untilMillis() <= now
                        || job.getStatus().getFinishedMillis() != 0
                        || !job.getSpec().equals(failed.job().getSpec()));
        return over ? new SetAsideJobs(byUid.minus(job.getUid())) : this;
    }

    /** Returns when the job is tried again, or 0 if it is not set aside. */
    public long untilMillis(String uid) {
        Failed failed = byUid.get(uid);
        return failed == null ? 0 : failed.untilMillis();
    }

    /** Names only the kind of the error, since its message may quote the jobs of others. */
    public Optional<String> reason(String uid) {
        return Optional.ofNullable(byUid.get(uid))
                .map(failed -> "the scheduler has set it aside after an internal error (" + failed.error()
                        + "), which the leader's log has; it tries again within 5 minutes");
    }

    public int size() {
        return byUid.size();
    }
}
