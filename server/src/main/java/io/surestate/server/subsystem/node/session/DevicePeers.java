package io.surestate.server.subsystem.node.session;

import io.surestate.api.GroupSize;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.Claim;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.DevicePeer;
import io.surestate.api.v1.DeviceShare;
import io.surestate.api.v1.DeviceSharing;
import io.surestate.api.v1.TaskGroup;
import io.surestate.api.v1.TaskRef;
import io.surestate.statemachine.job.TaskReports;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.NodeEntry;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Finds the tasks of a gang that share their devices on one node. Leader loop only. */
final class DevicePeers {
    private static final int WHOLE_MILLI = 1_000;

    private final ClusterState state;
    private final NodeEntry node;
    private final Map<String, List<DevicePeer>> byJob = new HashMap<>();

    DevicePeers(ClusterState state, NodeEntry node) {
        this.state = state;
        this.node = node;
    }

    /** @param task of a live job */
    DesiredTask addTo(DesiredTask task) {
        if (!shares(task.getGroup(), task.getAllocation().getClaim())) {
            return task;
        }
        List<DevicePeer> peers =
                byJob.computeIfAbsent(task.getAllocation().getTask().getJobUid(), this::find);
        return peers.size() < 2
                ? task
                : task.toBuilder().addAllDevicePeers(peers).build();
    }

    private List<DevicePeer> find(String uid) {
        JobEntry job = state.job(uid).orElseThrow();
        return node.allocations().stream()
                .filter(allocation -> TaskReports.mayRun(allocation)
                        && allocation.getTask().getJobUid().equals(uid))
                .filter(allocation ->
                        shares(job.group(allocation.getTask().getGroup()).orElseThrow(), allocation.getClaim()))
                .sorted(Comparator.comparingInt(allocation -> position(job, allocation.getTask())))
                .map(DevicePeers::peer)
                .toList();
    }

    private static int position(JobEntry job, TaskRef task) {
        return job.position(task.getGroup(), task.getIndex()).orElseThrow();
    }

    private static DevicePeer peer(Allocation allocation) {
        DevicePeer.Builder peer = DevicePeer.newBuilder().setAllocationId(allocation.getId());
        allocation.getClaim().getDevicesList().forEach(share -> peer.addOrdinals(share.getOrdinal()));
        return peer.build();
    }

    /** Tasks of an elastic or independent group leave one by one, and an open device file cannot be taken from those that stay. */
    private boolean shares(TaskGroup group, Claim claim) {
        return claim.getDevicesCount() > 0
                && group.getDeviceSharing() != DeviceSharing.DEVICE_SHARING_NONE
                && !GroupSize.changesWhileRunning(group)
                && claim.getDevicesList().stream().allMatch(share -> isShareable(share, group));
    }

    /** The rest of a fraction or partition may belong to another job. Without device files only ALL has an effect. */
    private boolean isShareable(DeviceShare share, TaskGroup group) {
        return share.getMilli() == WHOLE_MILLI
                && node.node().getSpec().getDevicesList().stream()
                        .anyMatch(device -> device.getOrdinal() == share.getOrdinal()
                                && device.getParentPlusOne() == 0
                                && (device.getFilesCount() > 0
                                        || group.getDeviceSharing() == DeviceSharing.DEVICE_SHARING_ALL));
    }
}
