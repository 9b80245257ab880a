package io.surestate.statemachine.history;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.AllocationState;
import io.surestate.api.v1.ArrayElement;
import io.surestate.api.v1.CapacityChange;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobEvent;
import io.surestate.log.v1.TrimmedEvent;
import io.surestate.log.v1.TrimmedJob;
import io.surestate.statemachine.row.CorruptStateException;
import io.surestate.statemachine.row.HistoryRows;
import io.surestate.statemachine.row.IndexRows;
import io.surestate.statemachine.store.Family;
import io.surestate.statemachine.store.StateStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Reads history for its deletion, oldest first. As {@link HistoryReader}, never on the apply thread. */
public final class HistoryRecords {
    private static final int JOBS_READ = 200;

    private final StateStore store;
    private final long revision;
    private final Predicate<String> isLive;

    HistoryRecords(StateStore store, long revision, Predicate<String> isLive) {
        this.isLive = isLive;
        this.store = store;
        this.revision = revision;
    }

    /**
     * Finished jobs, the first submitted first, with a greater uid than the given one; empty = from the first on.
     *
     * @param rowsMax after so many rows, of one job or several, no more is read
     */
    public Page jobsAfter(String uid, int rowsMax) {
        List<Head> heads = new ArrayList<>();
        ByteString from = uid.isEmpty() ? ByteString.EMPTY : after(HistoryRows.job(uid));
        store.scan(Family.HISTORY, HistoryRows.jobs(), from, (key, value) -> {
            if (HistoryRows.revision(value) <= revision) {
                Head head = Head.of(job(value));
                if (!isLive.test(head.uid)) {
                    heads.add(head);
                }
            }
            return heads.size() < JOBS_READ;
        });
        List<HistoryRecord> records = new ArrayList<>();
        int rows = 0;
        for (Head head : heads) {
            HistoryRecord record = record(head, rowsMax);
            records.add(record);
            rows += record.rows().size();
            if (rows >= rowsMax) {
                return new Page(records, head.uid);
            }
        }
        return new Page(records, heads.size() < JOBS_READ ? "" : heads.get(JOBS_READ - 1).uid);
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
        return record(Head.of(job), rowsMax).bytes();
    }

    /** A job without its spec, which may be large. */
    private record Head(
            String uid, String tenant, String name, long createdMillis, long finishedMillis, ArrayElement element) {
        static Head of(Job job) {
            return new Head(
                    job.getUid(),
                    job.getTenant(),
                    job.getName(),
                    job.getCreatedMillis(),
                    job.getStatus().getFinishedMillis(),
                    job.getElement());
        }

        List<String> names() {
            return List.of(
                    uid,
                    HistoryRecord.name(tenant, name),
                    element.getArrayUid(),
                    HistoryRecord.name(tenant, element.getArrayName()));
        }
    }

    /** The job's own row comes last: until it is deleted, the rest is found by it. */
    private HistoryRecord record(Head job, int rowsMax) {
        Rows rows = new Rows(rowsMax);
        boolean over = true;
        long endedMillis = job.finishedMillis;
        for (String id : allocationsOf(job.uid, rowsMax)) {
            if (rows.isFull()) {
                break;
            }
            Allocation last = rows.addAllocation(id);
            over &= isOver(last);
            endedMillis = Math.max(endedMillis, last.getChangedMillis());
            rows.add(HistoryRows.allocationOfJob(job.uid, id), 0);
        }
        rows.scan(HistoryRows.tasks(job.uid));
        rows.scan(HistoryRows.events(job.uid));
        boolean whole = !rows.isFull();
        if (whole) {
            rows.add(HistoryRows.named(job.tenant, job.name, job.uid), 0);
            rows.scan(HistoryRows.job(job.uid));
        }
        return new HistoryRecord(
                job.uid,
                true,
                job.createdMillis,
                over ? endedMillis : 0,
                rows.keys,
                rows.bytes,
                whole,
                rows.lastRelease,
                job.names());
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

    /** Allocations that never belonged to a job, after the given id; as many as are among so many rows. */
    public Page allocationsAfter(String id, int rowsRead) {
        List<String> found = new ArrayList<>();
        String[] last = {id};
        int[] read = {0};
        ByteString from = id.isEmpty() ? ByteString.EMPTY : afterAll(HistoryRows.allocation(id));
        store.scan(Family.HISTORY, HistoryRows.allocations(), from, (key, value) -> {
            Allocation allocation = allocation(value);
            if (!allocation.getId().equals(last[0])) {
                last[0] = allocation.getId();
                if (!allocation.hasTask()) {
                    found.add(allocation.getId());
                }
            }
            return ++read[0] < rowsRead;
        });
        List<HistoryRecord> records = found.stream().map(this::allocationRecord).toList();
        return new Page(records, read[0] < rowsRead ? "" : last[0]);
    }

    /**
     * One page of records.
     *
     * @param reached the last id scanned; empty = the end
     */
    public record Page(List<HistoryRecord> records, String reached) {
        public Page {
            records = List.copyOf(records);
        }
    }

    private HistoryRecord allocationRecord(String id) {
        Rows rows = new Rows(Integer.MAX_VALUE);
        Allocation last = rows.addAllocation(id);
        return new HistoryRecord(
                id,
                false,
                last.getCreatedMillis(),
                isOver(last) ? last.getChangedMillis() : 0,
                rows.keys,
                rows.bytes,
                true,
                "",
                List.of());
    }

    /** Changes of capacity, the oldest first, with a greater id than the given one; empty = from the first on. */
    public Page capacityChangesAfter(String id, int rowsMax) {
        List<HistoryRecord> records = new ArrayList<>();
        ByteString from = id.isEmpty() ? ByteString.EMPTY : after(HistoryRows.capacityChange(id));
        store.scan(Family.HISTORY, HistoryRows.capacityChanges(), from, (key, value) -> {
            if (HistoryRows.revision(value) <= revision) {
                long time = Math.max(
                        1, StoredHistory.parse(CapacityChange.parser(), value).getTimeMillis());
                records.add(new HistoryRecord(
                        HistoryRows.idOfCapacityChange(key),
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
                records.size() < rowsMax ? "" : records.get(rowsMax - 1).id());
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

    private static ByteString after(ByteString key) {
        return key.concat(ByteString.copyFrom(new byte[1]));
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
