package io.surestate.server.access.audit;

import io.surestate.api.v1.AuditRecord;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.ListAuditRecordsRequest;
import io.surestate.server.error.Refused;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** This server's audit records. Calls only enqueue them; {@link #flush} writes. Thread-safe. */
public final class AuditLog {
    private static final Logger LOG = LoggerFactory.getLogger(AuditLog.class);
    static final int QUEUED_MAX = 20_000;

    private final String serverId;
    private final LongSupplier wallMillis;
    private final Map<Category, Sink> sinks = new EnumMap<>(Category.class);

    private final PrincipalShares workloadShares;

    private record Sink(AuditFiles files, BlockingQueue<AuditRecord> queue, AtomicLong lost, AtomicBoolean failing) {}

    /** Creates no file before the first record. */
    public AuditLog(Path directory, long bytesMax, String serverId, LongSupplier wallMillis) {
        this.serverId = serverId;
        this.wallMillis = wallMillis;
        this.workloadShares = new PrincipalShares(bytesMax / 100 * Category.WORKLOAD.percent);
        for (Category category : Category.values()) {
            AuditFiles files = new AuditFiles(
                    directory.resolve(category.name().toLowerCase(Locale.ROOT)), bytesMax / 100 * category.percent);
            sinks.put(
                    category,
                    new Sink(files, new LinkedBlockingQueue<>(QUEUED_MAX), new AtomicLong(), new AtomicBoolean()));
        }
    }

    void add(Category category, AuditRecord.Builder record) {
        AuditRecord stamped = stamped(record);
        boolean busy = category == Category.WORKLOAD && !workloadShares.admit(stamped);
        Sink sink = Objects.requireNonNull(sinks.get(busy ? Category.BUSY : category));
        if (!sink.queue().offer(stamped)) {
            sink.lost().incrementAndGet();
        }
    }

    private AuditRecord stamped(AuditRecord.Builder record) {
        return record.setTimeMillis(wallMillis.getAsLong()).setServer(serverId).build();
    }

    /** Writes what is queued. Records lost to a slow or full disk leave one record that counts them. */
    public synchronized void flush() {
        for (Sink sink : sinks.values()) {
            List<AuditRecord> batch = new ArrayList<>();
            int queued = sink.queue().drainTo(batch);
            if (queued == 0) {
                continue;
            }
            long lost = sink.lost().getAndSet(0);
            if (lost > 0) {
                batch.add(stamped(AuditRecord.newBuilder()
                        .setAction("RecordsLost")
                        .setReason(lost + " audit records could not be written")));
            }
            try {
                sink.files().append(batch);
                sink.failing().set(false);
            } catch (IOException | UncheckedIOException failed) {
                sink.lost().addAndGet(lost + queued);
                if (!sink.failing().getAndSet(true)) {
                    LOG.error("Audit records cannot be written: {}", failed.toString());
                }
            }
        }
    }

    /** The newest matches of each category: one more than the limit, if there are more. Reads the disk. */
    List<AuditRecord> search(ListAuditRecordsRequest query) {
        flush();
        Predicate<AuditRecord> filter = record -> record.getTimeMillis() >= query.getSinceMillis()
                && record.getTimeMillis() <= query.getUntilMillis()
                && (query.getPrincipal().isEmpty() || query.getPrincipal().equals(record.getPrincipal()))
                && (query.getOnBehalfOf().isEmpty() || query.getOnBehalfOf().equals(record.getOnBehalfOf()))
                && (query.getTenant().isEmpty() || query.getTenant().equals(record.getTenant()))
                && !(query.getOnlyRefused() && record.getAllowed());
        List<AuditRecord> found = new ArrayList<>();
        try {
            for (Sink sink : sinks.values()) {
                found.addAll(sink.files().newest(filter, query.getSinceMillis(), query.getLimit() + 1));
            }
        } catch (IOException unreadable) {
            throw Refused.of(
                    ErrorCode.ERROR_CODE_UNAVAILABLE,
                    "audit log of " + serverId + ": " + unreadable + " (expected: readable files)");
        }
        return found;
    }

    String serverId() {
        return serverId;
    }
}
