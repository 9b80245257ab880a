package io.surestate.server.subsystem.watch;

import com.google.protobuf.ByteString;
import io.surestate.api.v1.Task;
import io.surestate.log.v1.LossDay;
import io.surestate.statemachine.state.Change;
import io.surestate.statemachine.state.value.HeapSize;
import java.util.List;

/** Memory of a change: what it carries as encoded, and its objects. */
final class ChangeBytes implements Change.Visitor<Integer> {
    private static final int HALF_HOUR_BYTES = 96;
    private static final ChangeBytes EACH = new ChangeBytes();

    private static final long OBJECT_BYTES = 160;

    private ChangeBytes() {}

    static long of(List<Change> changes) {
        return changes.stream()
                .mapToLong(change -> OBJECT_BYTES + change.accept(EACH))
                .sum();
    }

    @Override
    public Integer meta(Change.MetaPut change) {
        return change.meta().getSerializedSize();
    }

    @Override
    public Integer job(Change.JobPut change) {
        return change.job().getSerializedSize();
    }

    @Override
    public Integer jobFinished(Change.JobFinished change) {
        // Until now the spec was counted in the live state.
        return Math.toIntExact(HeapSize.of(change.job()))
                + change.tasks().stream().mapToInt(Task::getSerializedSize).sum();
    }

    @Override
    public Integer jobEvent(Change.JobEventAppended change) {
        return change.event().getSerializedSize();
    }

    @Override
    public Integer task(Change.TaskPut change) {
        return change.task().getSerializedSize();
    }

    @Override
    public Integer taskArchived(Change.TaskArchived change) {
        return change.task().getSerializedSize();
    }

    @Override
    public Integer node(Change.NodePut change) {
        return change.node().getSerializedSize();
    }

    @Override
    public Integer nodeRemoved(Change.NodeRemoved change) {
        return change.name().length();
    }

    @Override
    public Integer allocation(Change.AllocationPut change) {
        return change.allocation().getSerializedSize();
    }

    @Override
    public Integer allocationRemoved(Change.AllocationRemoved change) {
        return change.allocation().getSerializedSize();
    }

    @Override
    public Integer hold(Change.HoldPut change) {
        return change.hold().getSerializedSize();
    }

    @Override
    public Integer holdRemoved(Change.HoldRemoved change) {
        return change.id().length();
    }

    @Override
    public Integer resource(Change.ResourcePut change) {
        return change.object().getSerializedSize();
    }

    @Override
    public Integer resourceDeleted(Change.ResourceDeleted change) {
        return change.object().getSerializedSize();
    }

    @Override
    public Integer outcome(Change.OutcomePut change) {
        return change.outcome().getSerializedSize();
    }

    @Override
    public Integer outcomeRemoved(Change.OutcomeRemoved change) {
        return change.key().getSerializedSize();
    }

    @Override
    public Integer jobTrimmed(Change.JobTrimmed change) {
        return Math.toIntExact(HeapSize.of(change.row().getJob())
                + change.row().getEventsList().stream()
                        .mapToLong(HeapSize::ofEntity)
                        .sum());
    }

    @Override
    public Integer lossesSummed(Change.LossesSummed change) {
        LossDay day = change.day();
        return day.getSerializedSize() + HALF_HOUR_BYTES * (day.getJobsCount() + day.getNodesCount() + 2);
    }

    @Override
    public Integer usageSummed(Change.UsageSummed change) {
        return change.day().getSerializedSize() + HALF_HOUR_BYTES * change.day().getHalfHoursCount();
    }

    @Override
    public Integer capacity(Change.CapacityChanged change) {
        return change.row().getSerializedSize();
    }

    @Override
    public Integer historyDeleted(Change.HistoryDeleted change) {
        return change.rows().stream().mapToInt(ByteString::size).sum();
    }
}
