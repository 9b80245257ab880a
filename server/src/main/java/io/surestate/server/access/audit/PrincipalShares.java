package io.surestate.server.access.audit;

import io.surestate.api.v1.AuditRecord;
import java.util.HashMap;
import java.util.Map;

/** Lets one principal write a quarter of a category's bytes. The counts start again once the category has been filled. Thread-safe. */
final class PrincipalShares {
    private static final int PARTS = 4;

    private final long categoryBytes;
    private final Map<String, Long> byPrincipal = new HashMap<>();
    private long bytes;

    PrincipalShares(long categoryBytes) {
        this.categoryBytes = categoryBytes;
    }

    /** Counts the record and returns true, unless its principal has used its share. */
    synchronized boolean admit(AuditRecord record) {
        if (bytes >= categoryBytes) {
            byPrincipal.clear();
            bytes = 0;
        }
        if (byPrincipal.getOrDefault(record.getPrincipal(), 0L) >= categoryBytes / PARTS) {
            return false;
        }
        byPrincipal.merge(record.getPrincipal(), (long) record.getSerializedSize(), Long::sum);
        bytes += record.getSerializedSize();
        return true;
    }
}
