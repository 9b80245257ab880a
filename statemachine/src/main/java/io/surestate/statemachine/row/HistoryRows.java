package io.surestate.statemachine.row;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.MessageLite;
import com.google.protobuf.UnsafeByteOperations;
import io.surestate.api.v1.UsageKey;
import io.surestate.log.v1.LossDay;
import io.surestate.log.v1.UsageDay;
import io.surestate.statemachine.state.value.Ids;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Keys and values of history rows. */
public final class HistoryRows {
    private static final int JOB = 1;
    private static final int NAME = 2;
    private static final int TASK = 3;
    private static final int EVENT = 4;
    private static final int ALLOCATION = 5;
    private static final int ALLOCATION_OF_NODE = 6;
    private static final int ALLOCATION_OF_JOB = 7;
    private static final int CAPACITY = 8;
    private static final int USAGE_TOTAL = 9;
    private static final int USAGE_HALF_HOURS = 10;
    private static final int LOSSES = 11;

    private HistoryRows() {}

    public static ByteString jobs() {
        return new KeyWriter(JOB).done();
    }

    public static ByteString job(String uid) {
        return new KeyWriter(JOB).text(uid).done();
    }

    /** Returns the id in the key of a job's or an allocation's own row, if the key is one of that table. */
    public static Optional<String> idIn(ByteString table, ByteString key) {
        if (!key.startsWith(table)) {
            return Optional.empty();
        }
        String text = key.substring(table.size()).toStringUtf8();
        return Optional.of(text.substring(0, Math.max(0, text.indexOf('\0'))))
                .filter(id -> Ids.madeUpTo(id, Long.MAX_VALUE));
    }

    /** Rows that list finished jobs, by tenant and name. */
    public static ByteString names() {
        return new KeyWriter(NAME).done();
    }

    /** Those of one tenant. */
    public static ByteString names(String tenant) {
        return new KeyWriter(NAME).text(tenant).done();
    }

    /** Returns the prefix of a tenant's rows whose names begin with a text. Names have no zero byte. */
    public static ByteString namesBeginning(String tenant, String text) {
        return names(tenant).concat(ByteString.copyFromUtf8(text));
    }

    /** The tenant in the key of such a row. Names of tenants have no zero byte. */
    public static String tenantOfName(ByteString key) {
        String text = key.substring(names().size()).toStringUtf8();
        return text.substring(0, text.indexOf('\0'));
    }

    /** Rows that list the finished jobs of one name, the older before the newer. */
    public static ByteString named(String tenant, String name) {
        return new KeyWriter(NAME).text(tenant).text(name).done();
    }

    public static ByteString named(String tenant, String name, String uid) {
        return new KeyWriter(NAME).text(tenant).text(name).text(uid).done();
    }

    public static ByteString tasks(String uid) {
        return new KeyWriter(TASK).text(uid).done();
    }

    public static ByteString task(String uid, int attempt, String group, int index) {
        return new KeyWriter(TASK)
                .text(uid)
                .number(attempt)
                .text(group)
                .number(index)
                .done();
    }

    public static ByteString events(String uid) {
        return new KeyWriter(EVENT).text(uid).done();
    }

    public static ByteString event(String uid, int ordinal) {
        return new KeyWriter(EVENT).text(uid).number(ordinal).done();
    }

    /** Returns the ordinal in the key of an event. */
    public static int ordinalOfEvent(ByteString key) {
        return key.substring(key.size() - Integer.BYTES).asReadOnlyByteBuffer().getInt();
    }

    public static ByteString allocations() {
        return new KeyWriter(ALLOCATION).done();
    }

    /** Rows of how capacity changed, the earlier before the later. */
    public static ByteString capacityChanges() {
        return new KeyWriter(CAPACITY).done();
    }

    public static ByteString capacityChange(String id) {
        return new KeyWriter(CAPACITY).text(id).done();
    }

    /** The id in the key of such a row. */
    public static String idOfCapacityChange(ByteString key) {
        String text = key.substring(capacityChanges().size()).toStringUtf8();
        return text.substring(0, text.indexOf('\0'));
    }

    /** Returns the prefix of the sums of usage, with their half hours or as totals. Those of earlier days come first. */
    public static ByteString usageDays(boolean halfHours) {
        return usageTable(halfHours).done();
    }

    public static ByteString usageDays(int day, boolean halfHours) {
        return usageTable(halfHours).number(day).done();
    }

    public static ByteString usageDay(UsageDay day, boolean halfHours) {
        UsageKey key = day.getKey();
        return usageTable(halfHours)
                .number(day.getDay())
                .number(day.getAccountValue())
                .text(key.getTenant())
                .text(key.getUser())
                .text(key.getJobClass())
                .text(key.getModel())
                .done();
    }

    private static KeyWriter usageTable(boolean halfHours) {
        return new KeyWriter(halfHours ? USAGE_HALF_HOURS : USAGE_TOTAL);
    }

    /** Returns the prefix of the sums of a tenant's losses, or the cluster's for an empty name. Earlier days come first. */
    public static ByteString lossDays(String tenant) {
        return new KeyWriter(LOSSES).text(tenant).done();
    }

    public static ByteString lossDays(String tenant, int day) {
        return new KeyWriter(LOSSES).text(tenant).number(day).done();
    }

    public static ByteString lossDay(LossDay day) {
        return new KeyWriter(LOSSES)
                .text(day.getTenant())
                .number(day.getDay())
                .number(day.getCauseValue())
                .done();
    }

    /** Returns the revision in the key of a change of an allocation. */
    public static long revisionOfAllocation(ByteString key) {
        return key.substring(key.size() - Long.BYTES - Integer.BYTES)
                .asReadOnlyByteBuffer()
                .getLong();
    }

    /** Prefixes of the primary history rows; the others are indexes. */
    public static List<ByteString> counted() {
        return Stream.of(JOB, TASK, EVENT, ALLOCATION, CAPACITY)
                .map(table -> new KeyWriter(table).done())
                .toList();
    }

    /** Rows of how an allocation changed, the earlier before the later. */
    public static ByteString allocation(String id) {
        return new KeyWriter(ALLOCATION).text(id).done();
    }

    static ByteString allocation(String id, long revision, int ordinal) {
        return new KeyWriter(ALLOCATION)
                .text(id)
                .number(revision)
                .number(ordinal)
                .done();
    }

    /** Rows that list the allocations that ever were on a node, the older before the newer. */
    public static ByteString allocationsOfNode(String node) {
        return new KeyWriter(ALLOCATION_OF_NODE).text(node).done();
    }

    public static ByteString allocationOfNode(String node, String id) {
        return new KeyWriter(ALLOCATION_OF_NODE).text(node).text(id).done();
    }

    /** Rows that list the allocations that a job ever had, the older before the newer. */
    public static ByteString allocationsOfJob(String uid) {
        return new KeyWriter(ALLOCATION_OF_JOB).text(uid).done();
    }

    public static ByteString allocationOfJob(String uid, String id) {
        return new KeyWriter(ALLOCATION_OF_JOB).text(uid).text(id).done();
    }

    static ByteString value(long revision, MessageLite message) {
        ByteBuffer value =
                ByteBuffer.allocate(Long.BYTES + message.getSerializedSize()).putLong(revision);
        try {
            message.writeTo(CodedOutputStream.newInstance(value.array(), Long.BYTES, value.remaining()));
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return UnsafeByteOperations.unsafeWrap(value.array());
    }

    static ByteString value(long revision, String text) {
        byte[] content = text.getBytes(StandardCharsets.UTF_8);
        ByteBuffer value = ByteBuffer.allocate(Long.BYTES + content.length)
                .putLong(revision)
                .put(content);
        return UnsafeByteOperations.unsafeWrap(value.array());
    }

    /** The revision at which a row was written. */
    public static long revision(ByteString value) {
        return value.asReadOnlyByteBuffer().getLong();
    }

    /** The row's payload. */
    public static ByteString content(ByteString value) {
        return value.substring(Long.BYTES);
    }
}
