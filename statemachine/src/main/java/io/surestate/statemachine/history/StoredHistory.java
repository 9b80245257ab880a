package io.surestate.statemachine.history;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.surestate.api.ElementName;
import io.surestate.api.limits.ApiLimits;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.CapacityChange;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobEvent;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskRef;
import io.surestate.statemachine.row.CorruptStateException;
import io.surestate.statemachine.row.HistoryRows;
import io.surestate.statemachine.row.IndexRows;
import io.surestate.statemachine.row.IndexRows.Period;
import io.surestate.statemachine.state.value.HeapSize;
import io.surestate.statemachine.state.value.JobTerm;
import io.surestate.statemachine.store.Family;
import io.surestate.statemachine.store.RowReader;
import io.surestate.statemachine.store.StateStore;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Reads history from the state store as of one revision.
 *
 * @param revision rows written later are not seen
 * @param isLive by uid; a finished job that was requeued still has its row, which lists leave out
 */
record StoredHistory(
        RowGeneration store,
        BlockRanges.View jobBlocks,
        BlockRanges.View allocationBlocks,
        long revision,
        Predicate<String> isLive)
        implements HistoryReader {
    /** A new scan costs about as much as passing over this many rows. */
    private static final int ROWS_PER_SEEK = 16;

    @Override
    public boolean retain() {
        return store.retain();
    }

    @Override
    public Optional<Job> job(String uid) {
        return store.get(Family.HISTORY, HistoryRows.job(uid))
                .filter(this::visible)
                .map(value -> parse(Job.parser(), value));
    }

    @Override
    public Optional<Job> latest(String tenant, String name) {
        List<String> uids = new ArrayList<>();
        store.scanBack(Family.HISTORY, HistoryRows.named(tenant, name), ByteString.EMPTY, (key, value) -> {
            if (visible(value)) {
                uids.add(HistoryRows.content(value).toStringUtf8());
            }
            return uids.isEmpty();
        });
        return uids.stream().findFirst().flatMap(this::job);
    }

    @Override
    public List<String> tenants(int limit) {
        List<String> tenants = new ArrayList<>();
        for (int seeks = 0; seeks < limit && seeks == tenants.size(); seeks++) {
            ByteString from =
                    seeks == 0 ? HistoryRows.names() : StateStore.prefixEnd(HistoryRows.names(tenants.get(seeks - 1)));
            store.scan(Family.HISTORY, HistoryRows.names(), from, (key, value) -> {
                tenants.add(HistoryRows.tenantOfName(key));
                return false;
            });
        }
        return tenants;
    }

    @Override
    public Optional<Job> element(Job array, int index) {
        String name = new ElementName(array.getName(), index).toString();
        List<String> uids = new ArrayList<>();
        store.scan(
                Family.HISTORY,
                HistoryRows.named(array.getTenant(), name),
                HistoryRows.named(array.getTenant(), name, array.getUid()),
                (key, value) -> {
                    uids.add(HistoryRows.content(value).toStringUtf8());
                    return false;
                });
        return uids.stream()
                .findFirst()
                .flatMap(this::job)
                .filter(job -> job.getElement().getArrayUid().equals(array.getUid()));
    }

    @Override
    public List<Job> jobsBefore(String uid, int limit) {
        List<Job> page = new ArrayList<>();
        ByteString before = uid.isEmpty() ? ByteString.EMPTY : HistoryRows.job(uid);
        long[] bytes = {0};
        store.scanBack(Family.HISTORY, HistoryRows.jobs(), before, (key, value) -> {
            if (page.size() < limit && visible(value)) {
                Job job = parse(Job.parser(), value);
                if (!isLive.test(job.getUid())) {
                    page.add(job);
                    bytes[0] += HeapSize.of(job);
                }
            }
            return page.size() < limit && bytes[0] < ApiLimits.PAGE_BYTES_MAX;
        });
        return List.copyOf(page);
    }

    @Override
    public List<Task> tasks(String jobUid, TaskRef after, int limit) {
        ByteString from = after.getAttempt() == 0
                ? ByteString.EMPTY
                : justAfter(HistoryRows.task(jobUid, after.getAttempt(), after.getGroup(), after.getIndex()));
        List<Task> page = new ArrayList<>();
        store.scan(Family.HISTORY, HistoryRows.tasks(jobUid), from, collect(page, Task.parser(), limit));
        return List.copyOf(page);
    }

    @Override
    public Optional<Task> task(String jobUid, int attempt, String group, int index) {
        return store.get(Family.HISTORY, HistoryRows.task(jobUid, attempt, group, index))
                .filter(this::visible)
                .map(value -> parse(Task.parser(), value));
    }

    @Override
    public List<JobEvent> events(String jobUid, int fromOrdinal, int limit) {
        List<JobEvent> page = new ArrayList<>();
        store.scan(
                Family.HISTORY,
                HistoryRows.events(jobUid),
                HistoryRows.event(jobUid, Math.max(0, fromOrdinal)),
                collect(page, JobEvent.parser(), limit));
        // The events of a job without details do not repeat its uid.
        return page.stream()
                .map(event -> event.getJobUid().isEmpty()
                        ? event.toBuilder().setJobUid(jobUid).build()
                        : event)
                .toList();
    }

    @Override
    public List<Allocation> changesOf(String allocation, int limit) {
        List<Allocation> changes = new ArrayList<>();
        store.scan(
                Family.HISTORY,
                HistoryRows.allocation(allocation),
                ByteString.EMPTY,
                collect(changes, Allocation.parser(), limit));
        return List.copyOf(changes);
    }

    @Override
    public Map<String, List<Allocation>> changesOf(Collection<String> allocations, int limit) {
        Map<String, List<Allocation>> changes = new TreeMap<>();
        allocations.forEach(id -> changes.put(id, new ArrayList<>()));
        Deque<Map.Entry<ByteString, RowReader.RowVisitor>> wanted = new ArrayDeque<>();
        changes.forEach((id, found) ->
                wanted.add(Map.entry(HistoryRows.allocation(id), collect(found, Allocation.parser(), limit))));
        while (!wanted.isEmpty()) {
            scanNeighbours(wanted);
        }
        return changes;
    }

    /** Visits the rows with the first prefixes, in their order, and removes each prefix whose rows have ended. */
    private void scanNeighbours(Deque<Map.Entry<ByteString, RowReader.RowVisitor>> prefixes) {
        int[] skipped = {0};
        store.scan(Family.HISTORY, HistoryRows.allocations(), prefixes.element().getKey(), (key, value) -> {
            while (!prefixes.isEmpty()) {
                ByteString prefix = prefixes.element().getKey();
                if (key.startsWith(prefix)) {
                    skipped[0] = 0;
                    prefixes.element().getValue().row(key, value);
                    return true;
                }
                if (ByteString.unsignedLexicographicalComparator().compare(key, prefix) < 0) {
                    return ++skipped[0] < ROWS_PER_SEEK;
                }
                prefixes.remove();
            }
            return false;
        });
        if (skipped[0] < ROWS_PER_SEEK) {
            prefixes.clear();
        }
    }

    @Override
    public List<String> allocationsOfNode(String node, String after, int limit) {
        return ids(
                HistoryRows.allocationsOfNode(node),
                after.isEmpty() ? ByteString.EMPTY : HistoryRows.allocationOfNode(node, after),
                limit);
    }

    @Override
    public List<String> allocationsOfJob(String uid, String after, int limit) {
        return ids(
                HistoryRows.allocationsOfJob(uid),
                after.isEmpty() ? ByteString.EMPTY : HistoryRows.allocationOfJob(uid, after),
                limit);
    }

    @Override
    public List<String> allocations(String after, int limit) {
        TreeSet<String> ids = new TreeSet<>();
        ByteString from = after.isEmpty() ? ByteString.EMPTY : HistoryRecords.afterAll(HistoryRows.allocation(after));
        store.scan(Family.HISTORY, HistoryRows.allocations(), from, (key, value) -> {
            if (ids.size() < limit && visible(value)) {
                ids.add(parse(Allocation.parser(), value).getId());
            }
            return ids.size() < limit;
        });
        return List.copyOf(ids);
    }

    @Override
    public void visitAllocations(Period window, Predicate<Allocation> visitor) {
        Optional<String> from = allocationBlocks.seek(Order.NEWEST_FIRST.start(), window, Order.NEWEST_FIRST);
        while (from.isPresent()) {
            long block = BlockRanges.blockOf(from.get());
            from = visitBlock(block, visitor) && block > 0
                    ? allocationBlocks.seek(BlockRanges.lastId(block - 1), window, Order.NEWEST_FIRST)
                    : Optional.empty();
        }
    }

    /** Returns whether the visitor wants more. */
    private boolean visitBlock(long block, Predicate<Allocation> visitor) {
        boolean[] more = {true};
        ByteString end = HistoryRows.allocation(BlockRanges.firstId(block + 1));
        store.scanBack(Family.HISTORY, HistoryRows.allocations(), end, (key, value) -> {
            Allocation change = parse(Allocation.parser(), value);
            if (BlockRanges.blockOf(change.getId()) != block) {
                return false;
            }
            more[0] = !visible(value) || visitor.test(change);
            return more[0];
        });
        return more[0];
    }

    @Override
    public UidCursor jobUids(Optional<JobTerm> term, Period window, Order order) {
        return new StoredList(store, term.map(IndexRows::list).orElseGet(IndexRows::allJobs), jobBlocks, window, order);
    }

    @Override
    public NameCursor jobsNamed(List<String> tenants, String prefix, Order order) {
        return new NameCursor(store, tenants.isEmpty() ? tenants(Integer.MAX_VALUE) : tenants, prefix, order);
    }

    @Override
    public void visitCapacityChanges(Predicate<CapacityChange> visitor) {
        store.scanBack(
                Family.HISTORY,
                HistoryRows.capacityChanges(),
                ByteString.EMPTY,
                (key, value) -> !visible(value) || visitor.test(parse(CapacityChange.parser(), value)));
    }

    @Override
    public StoredSums sums() {
        return new StoredSums(store, revision);
    }

    @Override
    public HistoryRecords records() {
        return new HistoryRecords(store, revision, isLive);
    }

    private List<String> ids(ByteString prefix, ByteString after, int limit) {
        List<String> page = new ArrayList<>();
        store.scan(Family.HISTORY, prefix, after.isEmpty() ? after : justAfter(after), (key, value) -> {
            if (page.size() < limit && visible(value)) {
                page.add(HistoryRows.content(value).toStringUtf8());
            }
            return page.size() < limit;
        });
        return List.copyOf(page);
    }

    private <M extends MessageLite> RowReader.RowVisitor collect(List<M> page, Parser<M> parser, int limit) {
        return (key, value) -> {
            if (page.size() < limit && visible(value)) {
                page.add(parse(parser, value));
            }
            return page.size() < limit;
        };
    }

    private boolean visible(ByteString value) {
        return HistoryRows.revision(value) <= revision;
    }

    static ByteString justAfter(ByteString key) {
        return key.concat(ByteString.copyFrom(new byte[1]));
    }

    static <M extends MessageLite> M parse(Parser<M> parser, ByteString value) {
        try {
            return parser.parseFrom(HistoryRows.content(value));
        } catch (InvalidProtocolBufferException unreadable) {
            throw new CorruptStateException(unreadable);
        }
    }
}
