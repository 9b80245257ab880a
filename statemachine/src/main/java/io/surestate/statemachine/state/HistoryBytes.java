package io.surestate.statemachine.state;

import com.google.protobuf.MessageLite;
import io.surestate.api.v1.Task;
import java.util.List;

/** Computes how changes affect the history's size: encoded messages, without index rows. */
public final class HistoryBytes implements Change.Visitor<Long> {
    private static final HistoryBytes COUNT = new HistoryBytes();

    private HistoryBytes() {}

    /** Less than 0 where more is deleted than written. */
    public static long of(List<Change> changes) {
        return changes.stream().mapToLong(change -> change.accept(COUNT)).sum();
    }

    private static long size(MessageLite message) {
        return message.getSerializedSize();
    }

    @Override
    public Long jobFinished(Change.JobFinished change) {
        return size(change.job())
                + change.tasks().stream().mapToLong(Task::getSerializedSize).sum();
    }

    @Override
    public Long jobEvent(Change.JobEventAppended change) {
        return size(change.event());
    }

    @Override
    public Long taskArchived(Change.TaskArchived change) {
        return size(change.task());
    }

    @Override
    public Long allocation(Change.AllocationPut change) {
        return size(change.allocation());
    }

    @Override
    public Long allocationRemoved(Change.AllocationRemoved change) {
        return size(change.allocation());
    }

    @Override
    public Long jobTrimmed(Change.JobTrimmed change) {
        return 0L;
    }

    @Override
    public Long lossesSummed(Change.LossesSummed change) {
        return 0L;
    }

    @Override
    public Long usageSummed(Change.UsageSummed change) {
        return 0L;
    }

    @Override
    public Long capacity(Change.CapacityChanged change) {
        return size(change.row());
    }

    @Override
    public Long historyDeleted(Change.HistoryDeleted change) {
        return -change.bytes();
    }

    @Override
    public Long meta(Change.MetaPut change) {
        return 0L;
    }

    @Override
    public Long job(Change.JobPut change) {
        return 0L;
    }

    @Override
    public Long task(Change.TaskPut change) {
        return 0L;
    }

    @Override
    public Long node(Change.NodePut change) {
        return 0L;
    }

    @Override
    public Long nodeRemoved(Change.NodeRemoved change) {
        return 0L;
    }

    @Override
    public Long hold(Change.HoldPut change) {
        return 0L;
    }

    @Override
    public Long holdRemoved(Change.HoldRemoved change) {
        return 0L;
    }

    @Override
    public Long resource(Change.ResourcePut change) {
        return 0L;
    }

    @Override
    public Long resourceDeleted(Change.ResourceDeleted change) {
        return 0L;
    }

    @Override
    public Long outcome(Change.OutcomePut change) {
        return 0L;
    }

    @Override
    public Long outcomeRemoved(Change.OutcomeRemoved change) {
        return 0L;
    }
}
