package io.surestate.bench.faults.history;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.util.List;
import java.util.Map;

/** One line of a history. Times are milliseconds since the machine's boot; a device is named {@code NODE/ORDINAL}. */
@JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, property = "event")
public sealed interface Event {
    /** The first event. The watches begin after {@code revision}. */
    record Started(long seed, int simulatedNodes, long leaseMillis, long revision, List<String> watchers)
            implements Event {}

    /** The last event. The stored jobs and allocations are complete up to {@code revision}. */
    record Finished(long revision) implements Event {}

    /** What a write asks for. */
    enum Operation {
        /** Submits a job that no scheduler places. */
        SUBMIT,
        /** Submits a job that runs as a real process. */
        RUN,
        /** Submits a job for simulated nodes. */
        SIMULATE,
        CANCEL,
        COMMIT,
        HOLD,
        CONFIRM,
        RELEASE,
        RELEASE_HOLD;

        public boolean createsJob() {
            return this == SUBMIT || this == RUN || this == SIMULATE;
        }

        public boolean createsAllocation() {
            return this == COMMIT || this == HOLD;
        }
    }

    /**
     * The definite answer to a write.
     *
     * @param revision of the log entry that decided it; 0 if it was refused before the log
     * @param id of the job or allocation that it created or changed; empty if it was refused
     */
    record Answer(long revision, String id, String refusal) {
        public boolean accepted() {
            return refusal.isEmpty();
        }
    }

    /**
     * A request that was sent under one id until it had a definite answer.
     *
     * @param name of its job or allocation, which only one write creates
     * @param device empty for jobs
     */
    record Write(
            String client, Operation operation, String name, String device, long sent, long answered, Answer answer)
            implements Event {}

    /** The answer to the write that created {@code name}, when it was sent again later. */
    record Repeated(String name, Answer answer) implements Event {}

    /**
     * How a revision left an allocation.
     *
     * @param name empty for the allocation of a task
     * @param state HELD, NOMINATED, BOUND, RELEASING or RELEASED
     */
    record AllocationChange(long revision, String id, String name, String state, List<String> devices)
            implements Event {}

    /** A job as the servers list it at the end. */
    record StoredJob(String id, String name, String phase, int attempt) implements Event {}

    /**
     * One revision as a watch delivered it.
     *
     * @param checksum of all its events
     * @param jobs ids of the jobs that changed
     */
    record Watched(String watcher, long revision, long checksum, List<AllocationChange> allocations, List<String> jobs)
            implements Event {}

    /** A progress mark of a watch, which the server cannot have sent before {@code sentAfter}. */
    record WatchProgress(String server, long sentAfter, long revision) implements Event {}

    /**
     * The ids of a node's allocations, as one server listed them.
     *
     * @param minRevision is 0 for a linearizable read
     */
    record Read(
            String server,
            long sent,
            long answered,
            long minRevision,
            long revision,
            String node,
            List<String> allocations)
            implements Event {}

    /** A server answered COMPACTED, so the watch lacks the revisions after {@code after}, through {@code through}. */
    record WatchCompacted(String watcher, long after, long through) implements Event {}

    /**
     * One process of a task, by the marks that it wrote itself.
     *
     * @param guarded its job has {@code onLeaseEnd: STOP}
     * @param completed it reached the end of its program
     */
    record TaskRun(
            String job,
            int attempt,
            String node,
            String device,
            boolean guarded,
            long first,
            long last,
            boolean completed)
            implements Event {}

    /** The state digest of each server at one revision. */
    record Digests(long revision, Map<String, String> byServer) implements Event {}

    /** A server or agent ended by itself. */
    record Exited(String process, int code, long at) implements Event {}

    /** Which tasks a fault may end. */
    enum Harm {
        NONE,
        /** The one task that it hit. */
        TASK,
        /** The guarded tasks of its node, once the lease has expired. */
        LEASE,
        /** All tasks of its node. */
        NODE
    }

    /**
     * A fault, from its injection until the cluster was whole again. Overlapping faults have the times of their round.
     *
     * @param target a server or node; for {@link Harm#TASK}, a job
     * @param ended when the cluster had recovered, or the campaign gave up waiting for that
     * @param evidence how it was seen to take effect; empty if it was not
     */
    record Fault(
            String kind,
            String target,
            Harm harm,
            long injected,
            long healed,
            long ended,
            boolean recovered,
            String evidence)
            implements Event {
        /** The kind that injects nothing, and so measures the baseline. */
        public static final String NONE = "none";

        public boolean counts() {
            return !evidence.isEmpty() && !kind.equals(NONE);
        }
    }
}
