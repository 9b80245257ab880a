package io.surestate.server.subsystem.job.batch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.surestate.api.v1.DeviceHealth;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.DeviceShare;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.TaskGroup;
import io.surestate.server.fixture.BatchCluster;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class AllDevicesTest {
    private final BatchCluster cluster = new BatchCluster();

    @AfterEach
    void consistent() {
        cluster.assertConsistent();
    }

    private static TaskGroup.Builder whole(JobSpec.Builder spec) {
        return spec.getGroupsBuilder(0).setExclusive(true).setAllDevices(true);
    }

    private static void gpus(TaskGroup.Builder group, int count) {
        group.getResourcesBuilder()
                .addDevicesBuilder()
                .setKind(DeviceKind.DEVICE_KIND_GPU)
                .setCount(count);
    }

    /** The ordinals that each task holds. */
    private List<List<Integer>> devices(String job) {
        return cluster.tasks(job).stream()
                .map(task -> cluster.server
                        .state()
                        .allocation(task.getNode(), task.getAllocationId())
                        .orElseThrow())
                .map(held -> held.getClaim().getDevicesList().stream()
                        .map(DeviceShare::getOrdinal)
                        .toList())
                .toList();
    }

    @Test
    void eachTaskGetsWhatItsNodeHas() {
        cluster.gpuNode("four", 4, "A100").gpuNode("two", 2, "H100").node("none", 4);

        cluster.submit("a", spec -> whole(spec).setCount(3));

        assertThat(devices("a")).containsExactlyInAnyOrder(List.of(0, 1, 2, 3), List.of(0, 1), List.of());
    }

    @Test
    void requestedDevicesAreTheMinimum() {
        cluster.gpuNode("four", 4, "A100").gpuNode("two", 2, "H100");

        cluster.submit("a", spec -> gpus(whole(spec), 3));

        assertThat(devices("a")).containsExactly(List.of(0, 1, 2, 3));
    }

    @Test
    void quarantinedDevicesAreLeftOut() {
        cluster.node(
                "n1",
                4,
                node -> List.of(DeviceHealth.DEVICE_HEALTH_UNHEALTHY, DeviceHealth.DEVICE_HEALTH_HEALTHY)
                        .forEach(health -> node.addDevicesBuilder()
                                .setOrdinal(node.getDevicesCount() - 1)
                                .setKind(DeviceKind.DEVICE_KIND_GPU)
                                .setModel("A100")
                                .setHealth(health)));

        cluster.submit("a", AllDevicesTest::whole);

        assertThat(devices("a")).containsExactly(List.of(1));
    }

    @Test
    void itWaitsForATaskThatHoldsOnlyADevice() {
        cluster.gpuNode("n1", 2, "A100");
        cluster.submit("first", spec -> gpus(spec.getGroupsBuilder(0).clearResources(), 1));
        cluster.submit("a", AllDevicesTest::whole);
        assertThat(cluster.running()).containsExactly("first");

        cluster.succeed("first");

        assertThat(devices("a")).containsExactly(List.of(0, 1));
    }

    @Test
    void exclusiveAloneTakesOnlyTheRequestedDevices() {
        cluster.gpuNode("n1", 2, "A100");

        cluster.submit("a", spec -> spec.getGroupsBuilder(0).setExclusive(true));

        assertThat(devices("a")).containsExactly(List.of());
    }

    @Test
    void itNeedsExclusive() {
        assertThatThrownBy(() -> cluster.submit("a", spec -> whole(spec).setExclusive(false)))
                .hasMessageContaining("allDevices");
    }
}
