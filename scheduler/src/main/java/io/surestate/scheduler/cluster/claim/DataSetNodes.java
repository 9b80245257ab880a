package io.surestate.scheduler.cluster.claim;

import io.surestate.scheduler.rule.Rule;
import io.surestate.scheduler.view.NodeSignals;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.NodeEntry;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Finds the nodes that a job prefers because they have all of its data sets. Pure. */
public final class DataSetNodes {
    /** These slow a job for all its life. A node whose network or cores are busy gains the most from a copy. */
    private static final List<Rule> THROTTLING = List.of(Rule.TEMPERATURE, Rule.POWER);

    private DataSetNodes() {}

    /**
     * Returns none for a job without data sets. It leaves out the nodes that may throttle their devices, or on which starts fail.
     *
     * @param avoided are the nodes on which the job has failed
     */
    public static Set<String> of(ClusterState state, NodeSignals signals, List<String> ids, List<String> avoided) {
        Set<String> holders = new TreeSet<>(ids.isEmpty() ? Set.of() : signals.holdersOf(ids.get(0)));
        ids.stream().skip(1).forEach(id -> holders.retainAll(signals.holdersOf(id)));
        holders.removeIf(node -> avoided.contains(node)
                || !Collections.disjoint(signals.pressure(node), THROTTLING)
                || state.node(node).map(NodeEntry::failsStarts).orElse(true));
        return holders;
    }
}
