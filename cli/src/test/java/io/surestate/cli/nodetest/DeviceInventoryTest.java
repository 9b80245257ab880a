package io.surestate.cli.nodetest;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.Node;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DeviceInventoryTest {
    private static Node node(String name, int count, String model) {
        Node.Builder node = Node.newBuilder().setName(name);
        for (int i = 0; i < count; i++) {
            node.getSpecBuilder()
                    .addDevicesBuilder()
                    .setKind(DeviceKind.DEVICE_KIND_GPU)
                    .setModel(model);
            // A partition is no further device.
            node.getSpecBuilder()
                    .addDevicesBuilder()
                    .setKind(DeviceKind.DEVICE_KIND_GPU)
                    .setModel(model)
                    .setParentPlusOne(1);
        }
        return node.build();
    }

    @ParameterizedTest
    @CsvSource({
        "gpu:8, 0",
        "GPU:a100:8, 0",
        "gpu:a100_sxm4:8, 0",
        "npu:0, 0",
        "gpu:7, 1",
        "gpu:9, 1",
        "gpu:a10:8, 1",
        "npu:8, 1"
    })
    void countKindAndModelMustMatch(String expected, int failures) {
        DeviceInventory inventory = new DeviceInventory(List.of(ExpectedDevices.parse(expected)), List.of(), Set.of());
        assertThat(inventory.check(node("n", 8, "NVIDIA A100-SXM4-80GB")).failures())
                .hasSize(failures);
    }

    @Test
    void fewerDevicesThanAPeerAreAWarning() {
        List<Node> nodes = List.of(node("a", 8, "H100"), node("b", 7, "H100"), node("c", 0, ""), node("d", 2, "L4"));
        DeviceInventory inventory = new DeviceInventory(List.of(), nodes, Set.of("a", "b", "c", "d"));
        assertThat(nodes.stream()
                        .flatMap(node -> inventory.check(node).comparisons().stream())
                        .map(Comparison::result))
                .containsExactly("ok", "warning", "warning");
        assertThat(inventory.check(nodes.get(3)).baseline()).isEqualTo(Baseline.NOTHING);
    }
}
