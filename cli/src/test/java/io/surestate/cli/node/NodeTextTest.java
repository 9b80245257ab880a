package io.surestate.cli.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.Device;
import io.surestate.api.v1.DeviceKind;
import java.util.List;
import org.junit.jupiter.api.Test;

class NodeTextTest {
    private static Device gpu(int ordinal, String vendor, String model) {
        return Device.newBuilder()
                .setOrdinal(ordinal)
                .setKind(DeviceKind.DEVICE_KIND_GPU)
                .setVendor(vendor)
                .setModel(model)
                .build();
    }

    @Test
    void namesTheVendorOfADeviceOnceIfItIsKnown() {
        assertThat(NodeText.devices(List.of(
                        gpu(0, "AMD", "MI300X"), gpu(1, "NVIDIA", "NVIDIA H100"), gpu(2, "AMD", ""), gpu(3, "", "X1"))))
                .containsExactly(
                        "1 x GPU AMD MI300X (0)", "1 x GPU NVIDIA H100 (1)", "1 x GPU AMD (2)", "1 x GPU X1 (3)");
    }
}
