package io.surestate.statemachine.row;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobEvent;
import io.surestate.api.v1.Task;
import io.surestate.log.v1.TrimmedEvent;
import io.surestate.log.v1.UsageDay;
import io.surestate.statemachine.state.Change;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.OutcomeReferences;
import io.surestate.statemachine.state.value.Ids;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** Which rows the changes of one entry touch: live rows by name, history rows with what is written. Not thread-safe. */
final class TouchedRows implements Change.Visitor<Integer> {
    private static final Value GONE = after -> Optional.empty();

    /** With the last value where its change has it, which saves looking it up in the state. */
    private final Map<LiveRow, Value> live = new LinkedHashMap<>();

    private final Map<ByteString, Supplier<ByteString>> history = new LinkedHashMap<>();
    private final List<ByteString> deletedHistory = new ArrayList<>();
    private final List<LiveRow> largeOutcomes = new ArrayList<>();
    private final long revision;
    private int allocationChanges;
    private int capacityChanges;

    TouchedRows(long revision) {
        this.revision = revision;
    }

    /** Finds the value of a row in the state after the entry; empty = the row is gone. */
    interface Value {
        Optional<? extends MessageLite> in(ClusterState after);
    }

    Map<LiveRow, Value> live() {
        return Collections.unmodifiableMap(live);
    }

    Map<ByteString, Supplier<ByteString>> history() {
        return Collections.unmodifiableMap(history);
    }

    List<LiveRow> largeOutcomes() {
        return Collections.unmodifiableList(largeOutcomes);
    }

    /** Keys of history rows that are deleted. */
    List<ByteString> deletedHistory() {
        return Collections.unmodifiableList(deletedHistory);
    }

    @Override
    public Integer jobTrimmed(Change.JobTrimmed change) {
        Job job = change.row().getJob();
        history.put(HistoryRows.job(job.getUid()), encoder(change.row().getRevision(), job));
        for (TrimmedEvent row : change.row().getEventsList()) {
            history.put(HistoryRows.event(job.getUid(), row.getOrdinal()), encoder(row.getRevision(), row.getEvent()));
        }
        return 1 + change.row().getEventsCount();
    }

    @Override
    public Integer lossesSummed(Change.LossesSummed change) {
        history.put(HistoryRows.lossDay(change.day()), encoder(revision, change.day()));
        return 1;
    }

    @Override
    public Integer usageSummed(Change.UsageSummed change) {
        UsageDay day = change.day();
        history.put(HistoryRows.usageDay(day, true), encoder(revision, day));
        history.put(
                HistoryRows.usageDay(day, false),
                encoder(revision, day.toBuilder().clearHalfHours().build()));
        return 1;
    }

    @Override
    public Integer capacity(Change.CapacityChanged change) {
        history.put(HistoryRows.capacityChange(Ids.of(revision, capacityChanges++)), encoder(revision, change.row()));
        return 1;
    }

    @Override
    public Integer historyDeleted(Change.HistoryDeleted change) {
        deletedHistory.addAll(change.rows());
        return 1;
    }

    @Override
    public Integer meta(Change.MetaPut change) {
        return touch(new LiveRow.MetaRow());
    }

    @Override
    public Integer job(Change.JobPut change) {
        return touch(new LiveRow.JobRow(change.job().getUid()));
    }

    @Override
    public Integer jobFinished(Change.JobFinished change) {
        Job job = change.job();
        touch(new LiveRow.JobRow(job.getUid()));
        history.put(HistoryRows.job(job.getUid()), encoder(revision, job));
        history.put(HistoryRows.named(job.getTenant(), job.getName(), job.getUid()), encoder(revision, job.getUid()));
        for (Task task : change.tasks()) {
            touchTask(task);
            archive(task);
        }
        return 1;
    }

    @Override
    public Integer jobEvent(Change.JobEventAppended change) {
        JobEvent event = change.event();
        history.put(HistoryRows.event(event.getJobUid(), change.ordinal()), encoder(revision, event));
        return 1;
    }

    @Override
    public Integer task(Change.TaskPut change) {
        return touchTask(change.task());
    }

    @Override
    public Integer taskArchived(Change.TaskArchived change) {
        return archive(change.task());
    }

    @Override
    public Integer node(Change.NodePut change) {
        return touch(new LiveRow.NodeRow(change.node().getName()));
    }

    @Override
    public Integer nodeRemoved(Change.NodeRemoved change) {
        return touch(new LiveRow.NodeRow(change.name()));
    }

    @Override
    public Integer allocation(Change.AllocationPut change) {
        Allocation allocation = change.allocation();
        if (allocation.getEpoch() == revision) {
            listAllocation(allocation);
        }
        return touchAllocation(allocation, after -> Optional.of(allocation));
    }

    /** Adds the index rows of a new allocation. */
    private void listAllocation(Allocation allocation) {
        Supplier<ByteString> id = encoder(revision, allocation.getId());
        history.put(HistoryRows.allocationOfNode(allocation.getNode(), allocation.getId()), id);
        if (allocation.hasTask()) {
            history.put(HistoryRows.allocationOfJob(allocation.getTask().getJobUid(), allocation.getId()), id);
        }
    }

    @Override
    public Integer allocationRemoved(Change.AllocationRemoved change) {
        return touchAllocation(change.allocation(), GONE);
    }

    @Override
    public Integer hold(Change.HoldPut change) {
        return touch(new LiveRow.HoldRow(change.hold().getId()));
    }

    @Override
    public Integer holdRemoved(Change.HoldRemoved change) {
        return touch(new LiveRow.HoldRow(change.id()));
    }

    @Override
    public Integer resource(Change.ResourcePut change) {
        return touch(new LiveRow.ResourceRow(change.kind(), change.name()));
    }

    @Override
    public Integer resourceDeleted(Change.ResourceDeleted change) {
        return touch(new LiveRow.ResourceRow(change.kind(), change.name()));
    }

    @Override
    public Integer outcome(Change.OutcomePut change) {
        LiveRow row = new LiveRow.OutcomeRow(change.outcome().getKey());
        if (OutcomeReferences.isLarge(change.outcome())) {
            largeOutcomes.add(row);
        }
        return touch(row, after -> Optional.of(change.outcome()));
    }

    @Override
    public Integer outcomeRemoved(Change.OutcomeRemoved change) {
        return touch(new LiveRow.OutcomeRow(change.key()), GONE);
    }

    private int touch(LiveRow row) {
        return touch(row, row::in);
    }

    private int touch(LiveRow row, Value value) {
        live.put(row, value);
        return 1;
    }

    private int touchTask(Task task) {
        return touch(new LiveRow.TaskRow(task.getJobUid(), task.getGroup(), task.getIndex()));
    }

    private int touchAllocation(Allocation allocation, Value value) {
        history.put(
                HistoryRows.allocation(allocation.getId(), revision, allocationChanges++),
                encoder(revision, allocation));
        return touch(new LiveRow.AllocationRow(allocation.getNode(), allocation.getId()), value);
    }

    private int archive(Task task) {
        history.put(
                HistoryRows.task(task.getJobUid(), task.getAttempt(), task.getGroup(), task.getIndex()),
                encoder(revision, task));
        return 1;
    }

    private static Supplier<ByteString> encoder(long revision, MessageLite message) {
        return () -> HistoryRows.value(revision, message);
    }

    private static Supplier<ByteString> encoder(long revision, String text) {
        return () -> HistoryRows.value(revision, text);
    }
}
