package io.surestate.scheduler.demand;

import io.surestate.api.limits.DemandLimits;
import io.surestate.api.quota.QuotaMeter;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.Task;
import io.surestate.scheduler.learning.JobModel;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * What finished jobs held in each hour, by tenant, type and resource. It keeps sums only and fits each forecast anew,
 * so two models that learned the same jobs predict the same. Thread-safe.
 */
public final class DemandModel implements JobModel<List<Holding>> {
    private static final long HOUR = HourlyUsage.HOUR_MILLIS;
    /** The model keeps more hours than the history has, because the present hour is not part of it yet. */
    private static final int KEPT_HOURS = DemandLimits.HISTORY_HOURS + 2;

    private final Supplier<QuotaMeter> meter;
    /** The series that changed least recently comes first. */
    private final Map<Series, HourlyUsage> ofTenants = new LinkedHashMap<>();
    /** The cluster's series are kept separately, so that the totals stay complete when a tenant's series is dropped. */
    private final Map<Series, HourlyUsage> ofCluster = new LinkedHashMap<>();

    /** @param meter knows the present classes of devices */
    public DemandModel(Supplier<QuotaMeter> meter) {
        this.meter = meter;
    }

    /** Returns the full hour nearest to a timestamp, in hours since the epoch. */
    public static long origin(long now) {
        return (now + HOUR / 2) / HOUR;
    }

    @Override
    public Optional<List<Holding>> observe(Job finished, List<Task> tasks) {
        long oldest = finished.getStatus().getFinishedMillis() - DemandLimits.HISTORY_HOURS * HOUR;
        return Optional.of(Holding.of(finished, tasks, meter.get()).stream()
                        // To HourlyUsage, the early tasks of a long job would look like a clock that was set back.
                        .filter(held -> held.to() > oldest)
                        .toList())
                .filter(held -> !held.isEmpty());
    }

    @Override
    public synchronized void learn(List<Holding> holdings) {
        for (Holding held : holdings) {
            for (String resource : held.each().resources()) {
                Series series = new Series(held.tenant(), held.type(), resource);
                touch(ofTenants, series, DemandLimits.TENANT_SERIES_MAX)
                        .add(held.from(), held.to(), held.amount(resource));
                touch(ofCluster, series.ofAllTenants(), DemandLimits.CLUSTER_SERIES_MAX)
                        .add(held.from(), held.to(), held.amount(resource));
            }
        }
    }

    /** Returns whether it remembers a finished job of this tenant. */
    public synchronized boolean knows(String tenant) {
        return ofTenants.keySet().stream().anyMatch(series -> series.tenant().equals(tenant));
    }

    private static HourlyUsage touch(Map<Series, HourlyUsage> all, Series series, int limit) {
        HourlyUsage usage = Objects.requireNonNullElseGet(all.remove(series), () -> new HourlyUsage(KEPT_HOURS));
        all.put(series, usage);
        if (all.size() > limit) {
            all.remove(all.keySet().iterator().next());
        }
        return usage;
    }

    /**
     * Returns the histories up to the {@link #origin}, of finished and live jobs together. Those in which nothing was
     * held are left out, and so are those beyond {@link DemandLimits#TENANT_SERIES_MAX}.
     *
     * @param byTenant whether {@code grouping} gets the series of each tenant, or those of the cluster
     * @param grouping names the history that a series of one type and resource counts for, if any
     * @param live what the jobs that have not finished have held
     */
    public Map<Series, UsageHistory> histories(
            boolean byTenant, Function<Series, Optional<Series>> grouping, List<Holding> live, long now) {
        long origin = origin(now);
        Map<Series, UsageHistory> histories = new LinkedHashMap<>();
        Function<Series, Optional<UsageHistory>> historyOf = series -> grouping.apply(series)
                .filter(group -> histories.size() < DemandLimits.TENANT_SERIES_MAX || histories.containsKey(group))
                .map(group -> histories.computeIfAbsent(group, any -> new UsageHistory(DemandLimits.HISTORY_HOURS)));
        synchronized (this) {
            (byTenant ? ofTenants : ofCluster)
                    .forEach((series, usage) -> historyOf.apply(series).ifPresent(sum -> usage.addTo(sum, origin)));
        }
        Map<UsageHistory, HourlyUsage> ofLive = new LinkedHashMap<>();
        for (Holding held : live) {
            if (held.to() <= (origin - DemandLimits.HISTORY_HOURS) * HOUR) {
                continue;
            }
            for (String resource : held.each().resources()) {
                historyOf
                        .apply(new Series(byTenant ? held.tenant() : "", held.type(), resource))
                        .ifPresent(sum -> {
                            ofLive.computeIfAbsent(sum, any -> new HourlyUsage(KEPT_HOURS))
                                    .add(held.from(), Math.min(held.to(), origin * HOUR), held.amount(resource));
                            sum.addNow(held.to() == Holding.RUNNING ? held.amount(resource) : 0);
                        });
            }
        }
        ofLive.forEach((sum, usage) -> usage.addTo(sum, origin));
        histories.values().removeIf(history -> history.area() == 0);
        histories.replaceAll((series, history) -> history.knownAt(history.hours()));
        return histories;
    }

    /**
     * Returns a quantile of the amount of a resource that the whole cluster will hold, as the mean of the hour in which
     * {@code now + ahead} falls. It takes some milliseconds, plus time in proportion to the live jobs.
     *
     * @param ahead is limited to {@link DemandLimits#HORIZON_HOURS_MAX}
     * @return bytes of memory, or thousandths of cores or devices
     */
    public long clusterQuantile(String resource, double probability, Duration ahead, List<Holding> live, long now) {
        Series total = Series.ofCluster(resource);
        UsageHistory history = histories(
                        false, series -> Optional.of(series.ofAllTypes()).filter(total::equals), live, now)
                .getOrDefault(total, new UsageHistory(0));
        long horizon = (now + ahead.toMillis()) / HOUR - origin(now) + 1;
        return Math.round(new AnalogForecast(history)
                .at(Math.clamp(horizon, 1, DemandLimits.HORIZON_HOURS_MAX))
                .applyAsDouble(probability));
    }
}
