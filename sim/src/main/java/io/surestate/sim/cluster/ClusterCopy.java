package io.surestate.sim.cluster;

import io.surestate.api.limits.NodeLimits;
import io.surestate.api.v1.AdvanceReservation;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.ClusterMeta;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Hold;
import io.surestate.api.v1.HoldState;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.Settings;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.Tenant;
import io.surestate.api.v1.WatchEvent;
import io.surestate.scheduler.virtual.ClusterRefusal;
import io.surestate.scheduler.virtual.VirtualCluster;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.resource.ResourceKinds;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.Conservation;
import io.surestate.statemachine.state.StateLoader;
import java.util.List;

/** Builds a virtual cluster from the initial list of a watch on a live one. Single use. */
public final class ClusterCopy {
    private static final String CLUSTER = "simulated";
    private static final long TERM = 1;

    private final StateLoader loader = new StateLoader();
    private final ClusterMeta original;

    /** @param original the cluster's own record, for its tables */
    public ClusterCopy(ClusterMeta original) {
        this.original = original;
    }

    /** One more entity. Finished jobs, ended holds and what was released are no part of it. */
    public void add(WatchEvent listed) {
        switch (listed.getChangeCase()) {
            case JOB -> job(listed.getJob());
            case TASK -> task(listed.getTask());
            case NODE -> node(listed.getNode());
            case ALLOCATION -> allocation(listed.getAllocation());
            case HOLD -> hold(listed.getHold());
            default -> {
                // Events of jobs are history.
            }
        }
    }

    /** Adds the objects that the watch does not list. */
    public void addPolicy(List<Tenant> tenants, List<AdvanceReservation> reservations) {
        tenants.forEach(tenant -> loader.add(ResourceKinds.TENANT.change(tenant)));
        reservations.forEach(reservation -> loader.add(ResourceKinds.RESERVATION.change(reservation)));
    }

    private void job(Job job) {
        loader.add(job);
    }

    private void task(Task task) {
        loader.add(task);
    }

    private void node(Node node) {
        loader.add(node);
    }

    private void allocation(Allocation allocation) {
        loader.add(allocation);
    }

    private void hold(Hold hold) {
        if (hold.getState() == HoldState.HOLD_STATE_STANDING) {
            loader.add(hold);
        }
    }

    /**
     * Builds the copy.
     *
     * @throws ClusterRefusal if the listed entities are inconsistent
     */
    public VirtualCluster build(long revision, long timeMillis) {
        loader.add(ClusterMeta.newBuilder()
                .setClusterId(CLUSTER)
                .setHistoryId(CLUSTER)
                .setFeatureLevel(FeatureLevels.NEWEST)
                .setTimeMillis(timeMillis)
                .setWallOffsetMillis(original.getWallOffsetMillis())
                .setQueueSettings(original.getQueueSettings())
                .addAllAccelerators(original.getAcceleratorsList())
                .addAllCountables(original.getCountablesList())
                .addAllRules(original.getRulesList())
                .setSettings(Settings.newBuilder()
                        .setKeepRoomAfterMillis(original.getSettings().getKeepRoomAfterMillis())
                        .setLeaseMillis(NodeLimits.LEASE_MILLIS_DEFAULT)
                        .setLeaseMarginMillis(NodeLimits.LEASE_MARGIN_MILLIS_DEFAULT)
                        .setHeartbeatMillis(NodeLimits.HEARTBEAT_MILLIS_DEFAULT))
                .build());
        ClusterState state = loader.build(revision, TERM);
        List<String> problems = Conservation.problems(state);
        if (!problems.isEmpty()) {
            throw new ClusterRefusal(
                    ErrorCode.ERROR_CODE_INTERNAL, "the cluster at revision " + revision + ": " + problems.get(0));
        }
        return VirtualCluster.of(state);
    }
}
