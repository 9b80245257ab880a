package io.surestate.server.subsystem.monitoring;

import io.surestate.api.v1.TopologySummary;
import io.surestate.server.metrics.Metric;
import io.surestate.server.subsystem.ServerContext;
import io.surestate.server.subsystem.Subsystem;
import io.surestate.server.subsystem.scheduling.SchedulerCounters;
import io.surestate.statemachine.state.ClusterState;
import java.util.Set;
import java.util.function.Function;

/** Exports the metrics of this replica and, while it leads, of the cluster. The state is read only at a scrape. */
public record MonitoringSubsystem(
        ServerContext server,
        ReplicaMetrics replica,
        SchedulerCounters scheduler,
        Function<ClusterState, TopologySummary> topology)
        implements Subsystem {
    @Override
    public void start() {
        server.meters().collect(replica::sample);
        SchedulerMetrics.export(server.meters(), scheduler, this::leads);
        LostDomainMetrics lost = new LostDomainMetrics();
        server.meters().collect(samples -> {
            if (leads()) {
                Set<String> reachable = server.log().reachable();
                long voters = server.log().voters().stream()
                        .filter(voter -> reachable.contains(voter.id()))
                        .count();
                samples.add(Metric.SERVERS_REACHABLE, (double) voters);
                NodeMetrics.sample(state(), samples);
                DomainMetrics.sample(state(), topology, samples);
                lost.sample(server.controllers().views().newest(), samples);
                TenantMetrics.sample(state(), System.currentTimeMillis(), samples);
            }
        });
    }

    /** The state of each node in the Prometheus text format; empty on a server that does not lead. */
    public String nodeStates() {
        return leads() ? NodeMetrics.states(state()) : "";
    }

    /** The agents' metrics endpoints, for Prometheus' HTTP service discovery. Every server answers. */
    public String agentTargets() {
        return AgentTargets.json(state());
    }

    private boolean leads() {
        return server.log().leadership().ready();
    }

    private ClusterState state() {
        return server.controllers().views().newest().state();
    }
}
