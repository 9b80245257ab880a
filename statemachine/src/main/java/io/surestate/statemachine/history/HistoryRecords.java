package io.surestate.statemachine.history;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.AllocationState;
import io.surestate.api.v1.CapacityChange;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobEvent;
import io.surestate.log.v1.TrimmedEvent;
import io.surestate.log.v1.TrimmedJob;
import io.surestate.statemachine.row.CorruptStateException;
import io.surestate.statemachine.row.HistoryRows;
import io.surestate.statemachine.row.IndexRows;
import io.surestate.statemachine.state.value.Ids;
import io.surestate.statemachine.store.Family;
import io.surestate.statemachine.store.RowReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Reads history for its deletion, in the order in which the records ended. As {@link HistoryReader}, never on the apply thread. */
public final class HistoryRecords {
    private static final int JOBS_READ = 200;

    private final RowReader store;
    private final long revision;
    private final Predicate<String> isLive;

    HistoryRecords(RowReader store, long revision, Predicate<String> isLive) {
        this.isLive = isLive;
        this.store = store;
        this.revision = revision;
    }

    /**
     * Returns the jobs that finished after a position, or the first ones for an empty position.
     *
     * @param rowsMax after so many rows, of one job or several, no more is read
     */
    public Page jobsAfter(String position, int rowsMax) {
        List<String> positions = endedAfter(position, JOBS_READ);
        List<HistoryRecord> records = new ArrayList<>();
        int rows = 0;
        for (String next : positions) {
            Optional<HistoryRecord> record = row(IndexRows.idAt(next)).map(row -> record(row.getJob(), rowsMax));
            record.ifPresent(records::add);
            rows += record.map(found -> found.rows().size()).orElse(0);
            if (rows >= rowsMax) {
                return new Page(records, next);
            }
        }
        return new Page(records, positions.size() < JOBS_READ ? "" : positions.get(JOBS_READ - 1));
    }

    /** Returns the {@link IndexRows#position positions} of the jobs that finished after one, in order. */
    public List<String> endedAfter(String position, int limit) {
        return StoredSums.positionsAfter(store, IndexRows.endedJobs(), position, revision, limit);
    }

    /** Returns the time of the oldest change of capacity, or the submission of the first job to finish, but no later than a limit. */
    public long firstMillis(long limitMillis) {
        long firstJob = endedAfter("", 1).stream()
                .flatMap(position -> row(IndexRows.idAt(position)).stream())
                .mapToLong(row -> row.getJob().getCreatedMillis())
                .reduce(limitMillis, Math::min);
        return capacityChangesAfter("", 1).records().stream()
                .mapToLong(HistoryRecord::createdMillis)
                .reduce(firstJob, Math::min);
    }

    /** Returns the row of a job that has finished and was not requeued. */
    public Optional<TrimmedJob> row(String uid) {
        return store.get(Family.HISTORY, HistoryRows.job(uid))
                .filter(value -> HistoryRows.revision(value) <= revision && !isLive.test(uid))
                .map(value -> TrimmedJob.newBuilder()
                        .setRevision(HistoryRows.revision(value))
                        .setJob(job(value))
                        .build());
    }

    /** Returns the first rows of a job's events, as they are stored. */
    public List<TrimmedEvent> eventRows(String uid, int limit) {
        List<TrimmedEvent> rows = new ArrayList<>();
        store.scan(Family.HISTORY, HistoryRows.events(uid), ByteString.EMPTY, (key, value) -> {
            if (HistoryRows.revision(value) <= revision) {
                rows.add(TrimmedEvent.newBuilder()
                        .setOrdinal(HistoryRows.ordinalOfEvent(key))
                        .setRevision(HistoryRows.revision(value))
                        .setEvent(StoredHistory.parse(JobEvent.parser(), value))
                        .build());
            }
            return rows.size() < limit;
        });
        return rows;
    }

    /** Returns the size of the rows of a finished job, up to so many of them. */
    public long bytesOf(Job job, int rowsMax) {
        return record(job, rowsMax).bytes();
    }

    private static List<String> names(Job job) {
        return List.of(
                job.getUid(),
                HistoryRecord.name(job.getTenant(), job.getName()),
                job.getElement().getArrayUid(),
                HistoryRecord.name(job.getTenant(), job.getElement().getArrayName()));
    }

    /** The job's own row comes last: until it is deleted, the rest is found by it. */
    private HistoryRecord record(Job job, int rowsMax) {
        Rows rows = new Rows(rowsMax);
        boolean over = true;
        long endedMillis = job.getStatus().getFinishedMillis();
        for (String id : allocationsOf(job.getUid(), rowsMax)) {
            if (rows.isFull()) {
                break;
            }
            Allocation last = rows.addAllocation(id);
            over &= isOver(last);
            endedMillis = Math.max(endedMillis, last.getChangedMillis());
            rows.add(HistoryRows.allocationOfJob(job.getUid(), id), 0);
        }
        rows.scan(HistoryRows.tasks(job.getUid()));
        rows.scan(HistoryRows.events(job.getUid()));
        boolean whole = !rows.isFull();
        if (whole) {
            rows.add(HistoryRows.named(job.getTenant(), job.getName(), job.getUid()), 0);
            rows.scan(HistoryRows.job(job.getUid()));
        }
        return new HistoryRecord(
                IndexRows.position(job.getRevision(), job.getUid()),
                true,
                job.getCreatedMillis(),
                over ? endedMillis : 0,
                rows.keys,
                rows.bytes,
                whole,
                rows.lastRelease,
                names(job));
    }

    private List<String> allocationsOf(String job, int limit) {
        List<String> ids = new ArrayList<>();
        store.scan(Family.HISTORY, HistoryRows.allocationsOfJob(job), ByteString.EMPTY, (key, value) -> {
            ids.add(HistoryRows.content(value).toStringUtf8());
            return ids.size() < limit;
        });
        return ids;
    }

    private static boolean isOver(Allocation allocation) {
        return allocation.getState() == AllocationState.ALLOCATION_STATE_RELEASED;
    }

    /** Returns the allocations that never belonged to a job, and were released after a position. */
    public Page allocationsAfter(String position, int limit) {
        List<String> positions =
                StoredSums.positionsAfter(store, IndexRows.releasedWithoutJob(), position, revision, limit);
        return new Page(
                positions.stream().map(this::allocationRecord).toList(),
                positions.size() < limit ? "" : positions.get(limit - 1));
    }

    /**
     * One page of records.
     *
     * @param reached the last position scanned; empty = the end
     */
    public record Page(List<HistoryRecord> records, String reached) {
        public Page {
            records = List.copyOf(records);
        }
    }

    private HistoryRecord allocationRecord(String position) {
        Rows rows = new Rows(Integer.MAX_VALUE);
        Allocation last = rows.addAllocation(IndexRows.idAt(position));
        return new HistoryRecord(
                position,
                false,
                last.getCreatedMillis(),
                last.getChangedMillis(),
                rows.keys,
                rows.bytes,
                true,
                "",
                List.of());
    }

    /** Returns the changes of capacity after a position. */
    public Page capacityChangesAfter(String position, int rowsMax) {
        List<HistoryRecord> records = new ArrayList<>();
        ByteString from = position.isEmpty()
                ? ByteString.EMPTY
                : HistoryRows.capacityChange(Ids.of(IndexRows.revisionAt(position), 0));
        store.scan(Family.HISTORY, HistoryRows.capacityChanges(), from, (key, value) -> {
            String own = IndexRows.position(HistoryRows.revision(value), HistoryRows.idOfCapacityChange(key));
            if (HistoryRows.revision(value) <= revision && own.compareTo(position) > 0) {
                long time = Math.max(
                        1, StoredHistory.parse(CapacityChange.parser(), value).getTimeMillis());
                records.add(new HistoryRecord(
                        own,
                        false,
                        time,
                        time,
                        List.of(key),
                        HistoryRows.content(value).size(),
                        true,
                        "",
                        List.of()));
            }
            return records.size() < rowsMax;
        });
        return new Page(
                records,
                records.size() < rowsMax ? "" : records.get(rowsMax - 1).position());
    }

    /** Size of the history written before a revision. */
    public long bytesBefore(long before) {
        long[] bytes = {0};
        for (ByteString prefix : HistoryRows.counted()) {
            store.scan(Family.HISTORY, prefix, ByteString.EMPTY, (key, value) -> {
                if (HistoryRows.revision(value) < before) {
                    bytes[0] += HistoryRows.content(value).size();
                }
                return true;
            });
        }
        return bytes[0];
    }

    /** Collects keys and sizes. */
    private final class Rows {
        private final List<ByteString> keys = new ArrayList<>();
        private final int max;
        private long bytes;
        private String lastRelease = "";

        Rows(int max) {
            this.max = max;
        }

        boolean isFull() {
            return keys.size() >= max;
        }

        void add(ByteString key, int size) {
            keys.add(key);
            bytes += size;
        }

        /** Takes the rows of a prefix until it is full. */
        void scan(ByteString prefix) {
            if (isFull()) {
                return;
            }
            store.scan(Family.HISTORY, prefix, ByteString.EMPTY, (key, value) -> {
                add(key, HistoryRows.content(value).size());
                return !isFull();
            });
        }

        /** Adds all rows of an allocation and returns its last version. */
        Allocation addAllocation(String id) {
            Allocation[] last = {Allocation.getDefaultInstance()};
            store.scan(Family.HISTORY, HistoryRows.allocation(id), ByteString.EMPTY, (key, value) -> {
                add(key, HistoryRows.content(value).size());
                last[0] = allocation(value);
                return true;
            });
            add(HistoryRows.allocationOfNode(last[0].getNode(), id), 0);
            String release = isOver(last[0]) && last[0].hasTask() ? IndexRows.position(last[0].getRevision(), id) : "";
            lastRelease = release.compareTo(lastRelease) > 0 ? release : lastRelease;
            return last[0];
        }
    }

    /** An upper bound for all keys with this prefix. */
    static ByteString afterAll(ByteString prefix) {
        return prefix.concat(ByteString.copyFrom(new byte[] {(byte) 0xFF}));
    }

    private static Job job(ByteString value) {
        try {
            return Job.parseFrom(HistoryRows.content(value));
        } catch (InvalidProtocolBufferException unreadable) {
            throw new CorruptStateException(unreadable);
        }
    }

    private static Allocation allocation(ByteString value) {
        try {
            return Allocation.parseFrom(HistoryRows.content(value));
        } catch (InvalidProtocolBufferException unreadable) {
            throw new CorruptStateException(unreadable);
        }
    }
}
