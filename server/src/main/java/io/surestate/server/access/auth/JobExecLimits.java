package io.surestate.server.access.auth;

import io.surestate.api.StepExec;
import io.surestate.api.limits.AgentLimits;
import io.surestate.server.error.Refused;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Bounds the open Execs of each job's token by what the job's allocations could serve. The relay counts an Exec against its task
 * only from its first message, so this bound is for those that send none. Thread-safe.
 */
final class JobExecLimits {
    private final Supplier<ClusterState> state;
    private final Map<String, Usage> byJob = new HashMap<>();

    private static final class Usage {
        long open;
        long limit = ofTask(0);
        /** The limit was computed at this revision. */
        long revision = -1;
    }

    JobExecLimits(Supplier<ClusterState> state) {
        this.state = state;
    }

    /** Admits an Exec or throws {@link Refused}. Returns what to run once when it ends. */
    synchronized Runnable admit(String jobUid) {
        Usage usage = byJob.computeIfAbsent(jobUid, any -> new Usage());
        ClusterState now = state.get();
        // Only a job that has reached its last known limit pays for a pass over its tasks.
        if (usage.open >= usage.limit && usage.revision != now.revision()) {
            usage.revision = now.revision();
            usage.limit = now.job(jobUid).map(job -> ofJob(now, job)).orElse(0L);
        }
        if (usage.open >= usage.limit) {
            throw Refused.exhausted("exec sessions of job " + jobUid + ": " + usage.open
                    + " (expected: fewer than its allocations allow, " + usage.limit + ")");
        }
        usage.open++;
        return () -> release(jobUid);
    }

    private synchronized void release(String jobUid) {
        byJob.computeIfPresent(jobUid, (same, usage) -> --usage.open == 0 ? null : usage);
    }

    private static long ofJob(ClusterState state, JobEntry job) {
        return job.tasks().stream()
                .flatMap(task -> state.allocation(task.getNode(), task.getAllocationId()).stream())
                .mapToLong(allocation -> ofTask(allocation.getClaim().getCoresCount()))
                .sum();
    }

    private static long ofTask(int cores) {
        return (long) StepExec.values().length * StepExec.limit(cores)
                + AgentLimits.EXECS_PER_NODE_MAX
                + AgentLimits.FORWARDS_PER_NODE_MAX;
    }
}
