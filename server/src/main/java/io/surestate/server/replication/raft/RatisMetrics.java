package io.surestate.server.replication.raft;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.apache.ratis.metrics.LongCounter;
import org.apache.ratis.metrics.MetricRegistries;
import org.apache.ratis.metrics.MetricRegistryInfo;
import org.apache.ratis.metrics.RatisMetricRegistry;
import org.apache.ratis.metrics.Timekeeper;
import org.apache.ratis.server.metrics.SegmentedRaftLogMetrics;
import org.apache.ratis.util.TimeDuration;

/**
 * Takes the place of Ratis' metrics library. It measures the time of each fsync of the log, and none of the dozens of
 * other timers on the path of a commit. Ratis loads it as a service.
 */
public final class RatisMetrics extends MetricRegistries {
    private static final Timekeeper.Context UNMEASURED = () -> 0;

    /** Passes each time to a listener. */
    static final class SyncTimer implements Timekeeper {
        private volatile LongConsumer listener = nanos -> {};

        void listen(LongConsumer nanos) {
            listener = nanos;
        }

        @Override
        public Timekeeper.Context time() {
            long start = System.nanoTime();
            return () -> {
                long nanos = System.nanoTime() - start;
                listener.accept(nanos);
                return nanos;
            };
        }
    }

    private static final class Count implements LongCounter {
        private final LongAdder count = new LongAdder();

        @Override
        public void inc(long more) {
            count.add(more);
        }

        @Override
        public void dec(long less) {
            count.add(-less);
        }

        @Override
        public long getCount() {
            return count.sum();
        }
    }

    private record Registry(MetricRegistryInfo getMetricRegistryInfo) implements RatisMetricRegistry {
        @Override
        public Timekeeper timer(String name) {
            return name.equals(SegmentedRaftLogMetrics.RAFT_LOG_SYNC_TIME) ? new SyncTimer() : () -> UNMEASURED;
        }

        @Override
        public LongCounter counter(String name) {
            return new Count();
        }

        @Override
        public boolean remove(String name) {
            return true;
        }

        @Override
        public <T> void gauge(String name, Supplier<Supplier<T>> source) {}
    }

    @Override
    public RatisMetricRegistry create(MetricRegistryInfo info) {
        return new Registry(info);
    }

    @Override
    public boolean remove(MetricRegistryInfo info) {
        return true;
    }

    @Override
    public Optional<RatisMetricRegistry> get(MetricRegistryInfo info) {
        return Optional.empty();
    }

    @Override
    public Set<MetricRegistryInfo> getMetricRegistryInfos() {
        return Set.of();
    }

    @Override
    public Collection<RatisMetricRegistry> getMetricRegistries() {
        return List.of();
    }

    @Override
    public void clear() {}

    @Override
    public void addReporterRegistration(Consumer<RatisMetricRegistry> start, Consumer<RatisMetricRegistry> stop) {}

    @Override
    public void enableJmxReporter() {}

    @Override
    public void enableConsoleReporter(TimeDuration interval) {}
}
