package io.surestate.statemachine.state;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.CapacityChange;
import io.surestate.api.v1.ClusterMeta;
import io.surestate.api.v1.ConfigResource.KindCase;
import io.surestate.api.v1.Hold;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobEvent;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.Task;
import io.surestate.log.v1.LossDay;
import io.surestate.log.v1.RequestKey;
import io.surestate.log.v1.RequestOutcome;
import io.surestate.log.v1.TrimmedJob;
import io.surestate.log.v1.UsageDay;
import java.util.List;

/** A single state mutation. State, rows, digest and watch events all derive from the same list of changes. */
public sealed interface Change {
    /** Exhaustive visitor: a new kind of change does not compile until every visitor handles it. */
    interface Visitor<R> {
        R meta(MetaPut change);

        R job(JobPut change);

        R jobFinished(JobFinished change);

        R jobEvent(JobEventAppended change);

        R task(TaskPut change);

        R taskArchived(TaskArchived change);

        R node(NodePut change);

        R nodeRemoved(NodeRemoved change);

        R allocation(AllocationPut change);

        R allocationRemoved(AllocationRemoved change);

        R hold(HoldPut change);

        R holdRemoved(HoldRemoved change);

        R resource(ResourcePut change);

        R resourceDeleted(ResourceDeleted change);

        R outcome(OutcomePut change);

        R outcomeRemoved(OutcomeRemoved change);

        R capacity(CapacityChanged change);

        R historyDeleted(HistoryDeleted change);

        R jobTrimmed(JobTrimmed change);

        R usageSummed(UsageSummed change);

        R lossesSummed(LossesSummed change);
    }

    <R> R accept(Visitor<R> visitor);

    /** Cluster metadata: time, settings, counters. */
    record MetaPut(ClusterMeta meta) implements Change {
        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.meta(this);
        }
    }

    /** A live job is new or changed. A new one is followed by a {@link TaskPut} for each of its tasks. */
    record JobPut(Job job) implements Change {
        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.job(this);
        }
    }

    /** A job ended: it and its last tasks leave live state and go to history. */
    record JobFinished(Job job, List<Task> tasks) implements Change {
        public JobFinished {
            tasks = List.copyOf(tasks);
        }

        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.jobFinished(this);
        }
    }

    /** A row of history for the statement of losses. */
    record CapacityChanged(CapacityChange row) implements Change {
        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.capacity(this);
        }
    }

    /** A job event; ordinals count from 0 per job. */
    record JobEventAppended(JobEvent event, int ordinal) implements Change {
        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.jobEvent(this);
        }
    }

    /** A task of a live job's current attempt is new or changed. */
    record TaskPut(Task task) implements Change {
        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.task(this);
        }
    }

    /** A task of a finished attempt moves to history; the next attempt's task replaces it. */
    record TaskArchived(Task task) implements Change {
        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.taskArchived(this);
        }
    }

    record NodePut(Node node) implements Change {
        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.node(this);
        }
    }

    /** A node without allocations is removed. */
    record NodeRemoved(String name) implements Change {
        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.nodeRemoved(this);
        }
    }

    record AllocationPut(Allocation allocation) implements Change {
        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.allocation(this);
        }
    }

    /** An allocation is released; carries its last version. */
    record AllocationRemoved(Allocation allocation) implements Change {
        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.allocationRemoved(this);
        }
    }

    /** A hold is new, or it ended. */
    record HoldPut(Hold hold) implements Change {
        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.hold(this);
        }
    }

    /** An ended hold is no longer remembered. */
    record HoldRemoved(String id) implements Change {
        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.holdRemoved(this);
        }
    }

    /**
     * Rows of history are deleted.
     *
     * @param rows their keys
     * @param bytes what they took of the history's size
     */
    record HistoryDeleted(List<ByteString> rows, long bytes) implements Change {
        public HistoryDeleted {
            rows = List.copyOf(rows);
        }

        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.historyDeleted(this);
        }
    }

    /** The row of a finished job is replaced by one without details. A {@link HistoryDeleted} has what that frees. */
    record JobTrimmed(TrimmedJob row) implements Change {
        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.jobTrimmed(this);
        }
    }

    /** The sums of a day are new or changed. They do not count towards the history's size. */
    record UsageSummed(UsageDay day) implements Change {
        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.usageSummed(this);
        }
    }

    /** The losses of a day are new or changed. They do not count towards the history's size. */
    record LossesSummed(LossDay day) implements Change {
        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.lossesSummed(this);
        }
    }

    /** An object of a resource kind is new or changed. */
    record ResourcePut(KindCase kind, String name, Message object) implements Change {
        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.resource(this);
        }
    }

    /** An object of a resource kind is deleted; carries its last version. */
    record ResourceDeleted(KindCase kind, String name, Message object) implements Change {
        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.resourceDeleted(this);
        }
    }

    record OutcomePut(RequestOutcome outcome) implements Change {
        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.outcome(this);
        }
    }

    record OutcomeRemoved(RequestKey key) implements Change {
        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.outcomeRemoved(this);
        }
    }
}
