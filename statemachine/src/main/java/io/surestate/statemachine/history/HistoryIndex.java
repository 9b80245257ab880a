package io.surestate.statemachine.history;

import com.google.protobuf.ByteString;
import io.surestate.api.JobGates;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.AllocationState;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.Task;
import io.surestate.statemachine.row.HistoryRows;
import io.surestate.statemachine.row.IndexRows;
import io.surestate.statemachine.row.IndexRows.Period;
import io.surestate.statemachine.state.Change;
import io.surestate.statemachine.state.value.JobTerm;
import io.surestate.statemachine.store.Family;
import io.surestate.statemachine.store.StateStore;
import io.surestate.statemachine.store.StoreBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maintains the indexes of history: a list of finished jobs for each {@link JobTerm}, lists of jobs and allocations in the order of their ends, and the {@link BlockRanges} of jobs and
 * allocations. They are derived data. No digest covers them, and they are built anew if a server without them has written the store
 * last. Only the apply thread calls its public methods.
 */
public final class HistoryIndex {
    private static final Logger LOG = LoggerFactory.getLogger(HistoryIndex.class);
    private static final int BUILD_BATCH_ROWS = 10_000;
    private static final int JOBS_PER_LOG_LINE = 100_000;

    private final StateStore store;
    private final BlockRanges jobs = new BlockRanges(HistoryRows.jobs());
    private final BlockRanges allocations = new BlockRanges(HistoryRows.allocations());

    /** This has the lists of the jobs whose rows are in the current batch, and not yet in the store. */
    private final Map<String, List<ByteString>> unwritten = new TreeMap<>();

    private HistoryIndex(StateStore store) {
        this.store = store;
    }

    /** Loads the indexes of a store that is at this revision, or builds them. */
    public static HistoryIndex open(StateStore store, long revision) {
        HistoryIndex index = new HistoryIndex(store);
        ByteString reached = store.get(Family.INDEX, IndexRows.REACHED).orElse(ByteString.EMPTY);
        if (reached.equals(IndexRows.reached(revision))) {
            index.jobs.load(store);
            index.allocations.load(store);
        } else if (reached.equals(IndexRows.reachedInVersion2(revision))) {
            LOG.info("Adding the allocations without a job to the indexes of history");
            index.jobs.load(store);
            index.allocations.load(store);
            index.addAllocations(change -> !change.hasTask());
        } else if (revision > 0) {
            index.build();
        }
        return index;
    }

    /** Adds the rows for the changes of one entry to a batch. */
    public void apply(List<Change> changes, StoreBatch batch) {
        for (Change change : changes) {
            if (change instanceof Change.JobFinished finished) {
                // A job that was requeued after its end has rows already.
                if (finished.job().getStatus().getAttempt() > 1
                        || finished.job().getStatus().hasArray()) {
                    remove(finished.job().getUid(), batch);
                }
                unwritten.put(finished.job().getUid(), add(finished.job(), finished.tasks(), batch));
            } else if (change instanceof Change.AllocationPut put) {
                add(put.allocation(), batch);
            } else if (change instanceof Change.AllocationRemoved removed) {
                add(removed.allocation(), batch);
            } else if (change instanceof Change.HistoryDeleted deleted) {
                deleted.rows().forEach(key -> delete(key, batch));
            }
        }
    }

    /** Notes that the store has the batch. */
    public void written() {
        unwritten.clear();
    }

    /** Adds what a checkpoint at this revision needs besides the lists. */
    public void flush(long revision, StoreBatch batch) {
        jobs.flush(store, batch);
        allocations.flush(store, batch);
        batch.put(Family.INDEX, IndexRows.REACHED, IndexRows.reached(revision));
    }

    BlockRanges.View jobs() {
        return jobs.view();
    }

    BlockRanges.View allocations() {
        return allocations.view();
    }

    private List<ByteString> add(Job job, List<Task> tasks, StoreBatch batch) {
        Stream<JobTerm> nodes = JobGates.hasRestarted(job)
                ? Stream.empty()
                : tasks.stream()
                        .map(Task::getNode)
                        .distinct()
                        .map(node -> new JobTerm(JobTerm.Field.NODE, node))
                        .filter(JobTerm::isIndexed);
        ByteString endedWith = IndexRows.entry(IndexRows.endedJobs(), IndexRows.position(job.getRevision(), ""));
        List<ByteString> lists = Stream.concat(
                        Stream.concat(JobTerm.of(job).stream(), nodes).map(IndexRows::list), Stream.of(endedWith))
                .toList();
        Period period = new Period(job.getCreatedMillis(), job.getStatus().getFinishedMillis());
        ByteString times = period.bytes();
        lists.forEach(list -> batch.put(Family.INDEX, IndexRows.entry(list, job.getUid()), times));
        batch.put(Family.INDEX, IndexRows.entry(IndexRows.allJobs(), job.getUid()), IndexRows.withLists(period, lists));
        jobs.add(job.getUid(), period);
        return lists;
    }

    private static ByteString released(boolean ofTask, long revision, String id) {
        return IndexRows.entry(
                ofTask ? IndexRows.releasedAllocations() : IndexRows.releasedWithoutJob(),
                IndexRows.position(revision, id));
    }

    private void add(Allocation change, StoreBatch batch) {
        if (change.getState() == AllocationState.ALLOCATION_STATE_RELEASED) {
            batch.put(Family.INDEX, released(change.hasTask(), change.getRevision(), change.getId()), ByteString.EMPTY);
        }
        allocations.add(change.getId(), new Period(change.getChangedMillis(), change.getChangedMillis()));
    }

    private void delete(ByteString key, StoreBatch batch) {
        HistoryRows.idIn(HistoryRows.jobs(), key).ifPresent(uid -> remove(uid, batch));
        HistoryRows.idIn(HistoryRows.allocations(), key).ifPresent(id -> {
            // The key does not say which of the two lists has the allocation.
            batch.delete(Family.INDEX, released(true, HistoryRows.revisionOfAllocation(key), id));
            batch.delete(Family.INDEX, released(false, HistoryRows.revisionOfAllocation(key), id));
        });
        jobs.deleted(key);
        allocations.deleted(key);
    }

    private void remove(String uid, StoreBatch batch) {
        ByteString own = IndexRows.entry(IndexRows.allJobs(), uid);
        Optional.ofNullable(unwritten.remove(uid))
                .or(() -> store.get(Family.INDEX, own).map(IndexRows::lists))
                .ifPresent(lists -> {
                    lists.forEach(list -> batch.delete(Family.INDEX, IndexRows.entry(list, uid)));
                    batch.delete(Family.INDEX, own);
                });
    }

    private void build() {
        forEachRow(Family.INDEX, ByteString.EMPTY, (row, batch) -> batch.delete(Family.INDEX, row.getKey()));
        long[] count = {0};
        forEachRow(Family.HISTORY, HistoryRows.jobs(), (row, batch) -> {
            if (count[0]++ % JOBS_PER_LOG_LINE == 0) {
                LOG.info("Building the indexes of history: jobsDone={}", count[0] - 1);
            }
            Job job = StoredHistory.parse(Job.parser(), row.getValue());
            add(job, firstTasks(job), batch);
        });
        addAllocations(change -> true);
    }

    private void addAllocations(Predicate<Allocation> wanted) {
        forEachRow(Family.HISTORY, HistoryRows.allocations(), (row, batch) -> {
            Allocation change = StoredHistory.parse(Allocation.parser(), row.getValue());
            if (wanted.test(change)) {
                add(change, batch);
            }
        });
    }

    private List<Task> firstTasks(Job job) {
        List<Task> tasks = new ArrayList<>();
        if (!JobGates.hasRestarted(job)) {
            store.scan(
                    Family.HISTORY,
                    HistoryRows.tasks(job.getUid()),
                    ByteString.EMPTY,
                    (key, value) -> tasks.add(StoredHistory.parse(Task.parser(), value)));
        }
        // A job that was requeued after this end may have had later attempts.
        tasks.removeIf(task -> task.getAttempt() > 1);
        return tasks;
    }

    /** Visits the rows of a prefix, and writes what the visitor adds, in batches of a bounded size. */
    private void forEachRow(
            Family family, ByteString prefix, BiConsumer<Map.Entry<ByteString, ByteString>, StoreBatch> visitor) {
        ByteString[] from = {ByteString.EMPTY};
        boolean more = true;
        while (more) {
            StoreBatch batch = new StoreBatch();
            store.scan(family, prefix, from[0], (key, value) -> {
                from[0] = StoredHistory.justAfter(key);
                visitor.accept(Map.entry(key, value), batch);
                return batch.writes().size() < BUILD_BATCH_ROWS;
            });
            more = batch.writes().size() >= BUILD_BATCH_ROWS;
            store.write(batch);
        }
    }
}
