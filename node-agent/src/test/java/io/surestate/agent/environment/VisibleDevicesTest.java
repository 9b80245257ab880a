package io.surestate.agent.environment;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.Claim;
import io.surestate.api.v1.Device;
import io.surestate.api.v1.DeviceShare;
import io.surestate.api.v1.NodeSpec;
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
    @CsvSource({"NONE, 1, 5", "CGROUP, 0, 5", "CONTAINER, 0, 0"})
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
