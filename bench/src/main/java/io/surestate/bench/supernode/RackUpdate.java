package io.surestate.bench.supernode;

import io.surestate.scheduler.virtual.VirtualCluster;
import io.surestate.sim.driver.ReplayDriver;
import io.surestate.statemachine.state.ClusterState;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Updates every rack of a run once, and measures what that costs. A subclass says how racks are emptied. It is used once. */
abstract class RackUpdate implements Operator {
    private static final double HOUR_MILLIS = 3_600_000;

    /** Holds what both ways of updating have in common. The start is in cluster time. */
    record Terms(Racks racks, long startMillis, int maxUnavailable, long repairMillis) {}

    /** Holds the cluster and the driver of the run. */
    record Run(VirtualCluster cluster, ReplayDriver driver) {}

    final Terms terms;

    private final Map<String, Integer> repairs = new TreeMap<>();
    private Optional<Run> started = Optional.empty();
    private double idleMillis;
    private long endMillis;

    RackUpdate(Terms terms) {
        this.terms = terms;
    }

    /** Takes the next step after a pass of the scheduler, and returns whether that changed the cluster. */
    abstract boolean step(Run run);

    /** Returns the nodes of the racks whose turn has come, and that have not returned. */
    abstract Stream<String> unavailable(ClusterState state);

    /** Returns whether all racks have returned. */
    abstract boolean isDone(ClusterState state);

    void start(Run run) {}

    @Override
    public final void begin(VirtualCluster cluster, ReplayDriver driver) {
        driver.at(terms.startMillis(), () -> {
            started = Optional.of(new Run(cluster, driver));
            start(started.orElseThrow());
        });
    }

    @Override
    public final void afterPass() {
        started.filter(run -> endMillis == 0).ifPresent(run -> {
            if (step(run)) {
                run.driver().at(run.cluster().timeMillis(), () -> {});
            }
            endMillis = isDone(run.cluster().state()) ? run.cluster().timeMillis() : 0;
        });
    }

    @Override
    public final void elapsing(long millis) {
        started.map(run -> run.cluster().state())
                .ifPresent(state -> idleMillis += millis
                        * unavailable(state)
                                .map(name -> state.node(name).orElseThrow().usage())
                                .mapToDouble(
                                        usage -> (usage.capacityDeviceMilli() - usage.takenDeviceMilli()) / 1_000.0)
                                .sum());
    }

    /** Counts the repair of a node, which must be empty. */
    final void countRepair(ClusterState state, String node) {
        if (!state.node(node).orElseThrow().allocations().isEmpty()) {
            throw new IllegalStateException("node " + node + " is repaired under a job");
        }
        repairs.merge(node, 1, Integer::sum);
    }

    /** Returns the number of nodes that were repaired exactly once. */
    final long updatedNodes() {
        return repairs.values().stream().filter(count -> count == 1).count();
    }

    /** Returns the unallocated device-hours of each rack from its turn to its return, with those of the repair itself. */
    final double idleHours() {
        return idleMillis / HOUR_MILLIS;
    }

    /** Returns how long the update took, or NaN if it has not ended. */
    final double hours() {
        return endMillis == 0 ? Double.NaN : (endMillis - terms.startMillis()) / HOUR_MILLIS;
    }
}
