package io.surestate.scheduler.cluster.rules;

import io.surestate.api.v1.Telemetry;
import io.surestate.scheduler.rule.Rule;
import io.surestate.scheduler.view.NodeSignals;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Tells the queue that the same nodes have a copy of every data set. No node is under pressure. */
record DataSignals(List<Host> hosts) implements NodeSignals {
    @Override
    public Set<Rule> pressure(String node) {
        return Set.of();
    }

    @Override
    public Telemetry of(String node) {
        return Telemetry.getDefaultInstance();
    }

    @Override
    public Set<String> holdersOf(String dataSetId) {
        return hosts.stream()
                .filter(host -> host.equipment().hasData())
                .map(Host::name)
                .collect(Collectors.toSet());
    }
}
