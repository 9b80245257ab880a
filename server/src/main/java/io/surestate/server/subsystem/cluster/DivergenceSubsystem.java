package io.surestate.server.subsystem.cluster;

import io.surestate.server.metrics.Metric;
import io.surestate.server.replication.divergence.DivergenceMonitor;
import io.surestate.server.subsystem.ServerContext;
import io.surestate.server.subsystem.Subsystem;
import java.util.concurrent.TimeUnit;

/** Runs the comparison of replicas, and exports its result. */
public record DivergenceSubsystem(ServerContext server, DivergenceMonitor monitor) implements Subsystem {
    private static final double MILLIS_PER_SECOND = 1_000;

    @Override
    public void start() {
        server.meters().collect(samples -> {
            monitor.mismatches().forEach((other, differs) -> samples.flag(Metric.REPLICA_MISMATCH, differs, other));
            samples.add(Metric.REPLICA_VERIFIED, monitor.verifiedMillis() / MILLIS_PER_SECOND);
        });
        long pause = DivergenceMonitor.POLL_MILLIS;
        server.threads()
                .timers("surestate-divergence", 1)
                .scheduleWithFixedDelay(
                        () -> monitor.poll(System.currentTimeMillis()), pause, pause, TimeUnit.MILLISECONDS);
    }
}
