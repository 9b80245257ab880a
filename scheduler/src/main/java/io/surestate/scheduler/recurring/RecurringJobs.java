package io.surestate.scheduler.recurring;

import io.surestate.api.limits.DemandLimits;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Finds the recurring jobs of the tenants that it watches. It takes runs in any order and repeatedly, so history can be
 * read while jobs keep arriving. Thread-safe.
 */
public final class RecurringJobs {
    private final Map<String, Map<Integer, RunLog>> byTenant = new ConcurrentSkipListMap<>();
    private final AtomicLong runUpdateCount = new AtomicLong();
    private final AtomicLong tenantAdditionCount = new AtomicLong();

    /** Watches these tenants from now on, and forgets all others. */
    public synchronized void watch(Set<String> tenants) {
        if (!byTenant.keySet().containsAll(tenants)) {
            tenantAdditionCount.incrementAndGet();
        }
        byTenant.keySet().retainAll(tenants);
        tenants.forEach(tenant -> byTenant.putIfAbsent(tenant, new LinkedHashMap<>()));
    }

    /** Counts how often it has begun to watch further tenants, whose past runs it then lacks. */
    public long tenantAdditionCount() {
        return tenantAdditionCount.get();
    }

    public boolean watches(String tenant) {
        return byTenant.containsKey(tenant);
    }

    /** Counts the runs that were added or updated. */
    public long runUpdateCount() {
        return runUpdateCount.get();
    }

    public synchronized void add(Arrival run) {
        Map<Integer, RunLog> kinds = byTenant.get(run.tenant());
        if (kinds == null || run.needs().getSerializedSize() > DemandLimits.RECURRING_REQUEST_BYTES_MAX) {
            return;
        }
        if (kinds.computeIfAbsent(run.kind(), any -> new RunLog(run)).add(run)) {
            runUpdateCount.incrementAndGet();
        }
        if (kinds.size() > DemandLimits.RECURRING_KINDS_PER_TENANT_MAX) {
            evict(kinds);
        }
    }

    /**
     * Forgets the kind whose latest run is oldest. While jobs that ran only once fill more than half of the room, it
     * chooses among those.
     */
    private static void evict(Map<Integer, RunLog> kinds) {
        List<RunLog> once = kinds.values().stream().filter(RunLog::ranOnce).toList();
        RunLog oldest = Collections.min(
                2 * once.size() > kinds.size() ? once : kinds.values(),
                Comparator.comparingLong(log -> log.latest().time()));
        kinds.remove(oldest.latest().kind());
    }

    /**
     * Returns the jobs whose next arrival is still to come, earliest first. One that missed its time is not expected
     * again until it arrives on time.
     */
    public synchronized List<RecurringJob> expected(long now) {
        return byTenant.values().stream()
                .flatMap(kinds -> kinds.values().stream())
                .flatMap(log -> log.recurring().stream())
                .filter(job -> job.rhythm().end() > now)
                .sorted(Comparator.comparingLong(
                                (RecurringJob job) -> job.rhythm().next())
                        .thenComparing(RecurringJob::tenant)
                        .thenComparingInt(job -> job.latest().kind()))
                .toList();
    }
}
