package io.surestate.scheduler.cluster.backfill;

import io.surestate.scheduler.cluster.claim.BackfillReservation;
import io.surestate.scheduler.cluster.claim.GuaranteedQuota;
import io.surestate.scheduler.cluster.memory.Change;
import io.surestate.scheduler.cluster.pending.PendingJobs;
import io.surestate.scheduler.cluster.usage.UsageTracker;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Remembers the nodes that queued jobs can reclaim once the borrowers there have had their minimum run time. Unless those are reserved,
 * each further borrower begins the wait anew. Not thread-safe.
 */
public final class DeferredReclaims {
    /** The nodes stay reserved for this long after that time, so that preemption gets its turn. */
    private static final long GRACE_MILLIS = 5_000;

    private final UsageTracker tracker;
    private final Map<String, BackfillReservation> byUid = new LinkedHashMap<>();

    DeferredReclaims(UsageTracker tracker) {
        this.tracker = tracker;
    }

    /** Takes the result of a job's last search for victims. */
    public void found(String uid, Optional<BackfillReservation> reclaim) {
        BackfillReservation before = reclaim.isPresent() ? byUid.put(uid, reclaim.get()) : byUid.remove(uid);
        if (!reclaim.equals(Optional.ofNullable(before))) {
            tracker.memory().changed(Change.DEFERRED_RECLAIM);
        }
    }

    void adopt(BackfillReservation reclaim) {
        byUid.put(reclaim.job().getUid(), reclaim);
    }

    /** Returns that of a job, unless the job has changed or its guarantee has filled up since. */
    Optional<BackfillReservation> of(PendingJobs.Entry entry, long now) {
        return Optional.ofNullable(byUid.get(entry.job().getUid()))
                .filter(one -> one.job().equals(entry.job()) && now < expiry(one))
                .filter(any -> new GuaranteedQuota(tracker).hasRoomToStart(entry));
    }

    static long expiry(BackfillReservation reclaim) {
        return reclaim.start().orElseThrow() + GRACE_MILLIS;
    }
}
