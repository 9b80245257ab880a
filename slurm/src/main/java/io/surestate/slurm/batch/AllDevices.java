package io.surestate.slurm.batch;

import io.surestate.api.LabelSelector;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.TaskGroup;
import io.surestate.command.input.Submitter;
import java.util.List;

/** Gives a job with {@code --exclusive} all devices of its nodes, and warns where that may still mean no GPU. */
final class AllDevices {
    private AllDevices() {}

    static void request(TaskGroup.Builder group, SbatchJob.ClusterFacts cluster, Submitter submitter) {
        LabelSelector selector =
                LabelSelector.problem("", group.getNodeSelectorList()).isEmpty()
                        ? LabelSelector.of(group.getNodeSelectorList())
                        : LabelSelector.ANY;
        List<Boolean> withGpus = cluster.hardware().entrySet().stream()
                .filter(node -> selector.matches(node.getKey(), node.getValue()))
                .map(node -> hasGpus(node.getValue()))
                .toList();
        group.setAllDevices(true);
        if (withGpus.contains(true)
                && withGpus.contains(false)
                && group.getResources().getDevicesCount() == 0) {
            submitter.warn(
                    "--exclusive may choose nodes without GPUs; if the job needs GPUs, add --gpus-per-node=1 as a minimum");
        }
    }

    private static boolean hasGpus(NodeSpec node) {
        return node.getDevicesList().stream().anyMatch(device -> device.getKind() == DeviceKind.DEVICE_KIND_GPU);
    }
}
