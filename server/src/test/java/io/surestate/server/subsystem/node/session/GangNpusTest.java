package io.surestate.server.subsystem.node.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.Device;
import io.surestate.api.v1.DeviceHealth;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.HcclDevice;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskGroup;
import io.surestate.server.fixture.BatchCluster;
import io.surestate.statemachine.state.ClusterState;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class GangNpusTest {
    private final BatchCluster cluster = new BatchCluster();
    private String model = "Ascend 910B3";

    private void node(String name, boolean described) {
        cluster.node(
                name,
                8,
                spec -> IntStream.range(0, 4).forEach(ordinal -> {
                    Device.Builder npu = spec.addDevicesBuilder()
                            .setOrdinal(ordinal)
                            .setModel(model)
                            .setKind(DeviceKind.DEVICE_KIND_NPU)
                            .setHealth(DeviceHealth.DEVICE_HEALTH_HEALTHY);
                    if (described) {
                        npu.getHcclBuilder().setDeviceId(ordinal).setDeviceIp(name + "." + ordinal);
                    }
                }));
    }

    /** Tasks with two NPUs each. */
    private List<String> npus(int tasks, Consumer<TaskGroup.Builder> more) {
        Job job = cluster.submit("job", spec -> {
            TaskGroup.Builder group = spec.getGroupsBuilder(0).setCount(tasks);
            group.getResourcesBuilder()
                    .addDevicesBuilder()
                    .setKind(DeviceKind.DEVICE_KIND_NPU)
                    .setCount(2);
            more.accept(group);
        });
        assertThat(cluster.running()).contains("job");
        ClusterState state = cluster.server.state();
        return new GangRanks(state)
                .of(state.job(job.getUid()).orElseThrow()).gang().getNodesList().stream()
                        .flatMap(node -> node.getNpusList().stream())
                        .map(HcclDevice::getDeviceIp)
                        .toList();
    }

    @Test
    void theNpusFollowTheRanks() {
        node("a", true);
        node("b", true);
        List<String> npus = npus(3, group -> {});
        List<String> expected = new ArrayList<>();
        for (Task task : cluster.tasks("job")) {
            cluster.server
                    .state()
                    .allocation(task.getNode(), task.getAllocationId())
                    .orElseThrow()
                    .getClaim()
                    .getDevicesList()
                    .forEach(share -> expected.add(task.getNode() + "." + share.getOrdinal()));
        }
        assertThat(npus).hasSize(6).isEqualTo(expected);
    }

    @Test
    void oneOldAgentLeavesTheGangWithoutATable() {
        node("a", true);
        node("b", false);
        assertThat(npus(4, group -> {})).isEmpty();
    }

    @Test
    void theAscend950HasNone() {
        model = "Ascend 950DT";
        node("a", true);
        assertThat(npus(2, group -> {})).isEmpty();
    }

    @Test
    void anElasticGangHasNone() {
        node("a", true);
        assertThat(npus(2, group -> group.setMinCount(1))).isEmpty();
    }
}
