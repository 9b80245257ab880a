package io.surestate.agent.environment;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.Claim;
import io.surestate.api.v1.Device;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.DeviceShare;
import io.surestate.api.v1.NodeSpec;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VisibleDevicesTest {
    @ParameterizedTest
    @CsvSource({
        "AMD, 0x91d2e3f405162738, ROCR_VISIBLE_DEVICES, GPU-91d2e3f405162738",
        "AMD, 0xAB1, ROCR_VISIBLE_DEVICES, GPU-0000000000000ab1",
        "AMD, GPU-12, ROCR_VISIBLE_DEVICES, GPU-12",
        "AMD, 0000:2b:00.0, ROCR_VISIBLE_DEVICES, 1",
        "NVIDIA, MIG-aa, CUDA_VISIBLE_DEVICES, MIG-aa",
        "NVIDIA, GPU-a/3/0, CUDA_VISIBLE_DEVICES, MIG-GPU-a/3/0"
    })
    void namesDevicesAsTheVendorsRuntimeExpects(String vendor, String id, String variable, String value) {
        assertThat(secondOfTwo(vendor, id, "/dev/dri/renderD13").environment()).containsEntry(variable, value);
    }

    @ParameterizedTest
    @CsvSource({"NONE, 1, 5", "CGROUP, 0, 0", "CONTAINER, 0, 0"})
    void indexesCountWhatTheRuntimeEnumerates(Confinement confinement, String amd, String ascend) {
        assertThat(secondOfTwo("AMD", "0000:2b:00.0", "/dev/dri/renderD13")
                        .confinedBy(confinement)
                        .environment())
                .containsEntry("ROCR_VISIBLE_DEVICES", amd);
        assertThat(secondOfTwo("Huawei", "x", "/dev/davinci")
                        .confinedBy(confinement)
                        .environment())
                .containsEntry("ASCEND_VISIBLE_DEVICES", "5")
                .containsEntry("ASCEND_RT_VISIBLE_DEVICES", ascend);
    }

    @ParameterizedTest
    @CsvSource({"GPU, 250, 0.25", "GPU, 1000, 1", "GPU, 1, 0.001", "NPU, 500,"})
    void aTaskIsToldItsShareOfAGpu(String kind, int milli, String share) {
        NodeSpec.Builder node = NodeSpec.newBuilder();
        node.addDevicesBuilder().setKind(DeviceKind.valueOf("DEVICE_KIND_" + kind));
        Claim.Builder claim = Claim.newBuilder();
        claim.addDevicesBuilder().setMilli(milli);

        assertThat(DeviceVariables.gpuShare(claim.build(), holding(node, 0))).isEqualTo(Optional.ofNullable(share));
    }

    @Test
    void aReplacedGpuTakesThePlaceOfItsSlot() {
        NodeSpec.Builder node = NodeSpec.newBuilder();
        node.addDevicesBuilder()
                .setOrdinal(1)
                .setVendor("NVIDIA")
                .setHardwareId("old")
                .setPciAddress("0000:2b:00.0");
        node.addDevicesBuilder()
                .setOrdinal(2)
                .setVendor("NVIDIA")
                .setHardwareId("new")
                .setPciAddress("0000:1a:00.0");
        GrantedDevices granted = holding(node, 1, 2);
        assertThat(granted.environment()).containsEntry("CUDA_VISIBLE_DEVICES", "new,old");
        assertThat(granted.ordinals()).isEqualTo("2,1");
    }

    @Test
    void aPluginsVariableListsTheHeldDevicesAndIsEmptyWithoutAny() {
        NodeSpec.Builder node = NodeSpec.newBuilder();
        for (int n = 0; n < 3; n++) {
            node.addDevicesBuilder()
                    .setOrdinal(n)
                    .setKind(DeviceKind.DEVICE_KIND_DPU)
                    .setHardwareId("d" + n)
                    .addEnvBuilder()
                    .setKey("PORTS")
                    .setValue("p" + n);
        }
        assertThat(holding(node, 0, 2).environment()).isEqualTo(Map.of("PORTS", "p0,p2", "SURESTATE_DPU_IDS", "d0,d2"));
        assertThat(holding(node).environment()).isEqualTo(Map.of("PORTS", ""));
    }

    private static GrantedDevices holding(NodeSpec.Builder node, int... ordinals) {
        Claim.Builder claim = Claim.newBuilder();
        for (int ordinal : ordinals) {
            claim.addDevicesBuilder().setOrdinal(ordinal);
        }
        return GrantedDevices.of(claim.build(), node.build());
    }

    private static GrantedDevices secondOfTwo(String vendor, String id, String filePrefix) {
        NodeSpec node = NodeSpec.newBuilder()
                .addDevices(Device.newBuilder().setVendor(vendor).addFiles(filePrefix + 2))
                .addDevices(Device.newBuilder()
                        .setOrdinal(8)
                        .setVendor(vendor)
                        .setHardwareId(id)
                        .addFiles(filePrefix + 5))
                .build();
        Claim claim = Claim.newBuilder()
                .addDevices(DeviceShare.newBuilder().setOrdinal(8))
                .build();
        return GrantedDevices.of(claim, node);
    }
}
