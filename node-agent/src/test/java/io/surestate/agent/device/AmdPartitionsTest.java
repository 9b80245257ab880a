package io.surestate.agent.device;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.Device;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An MI300 in two compute partitions, as the tools and kernels of several versions show it. */
class AmdPartitionsTest {
    private static final String ROCM_SMI = """
            {"card0": {"PCI Bus": "0001:1B:00.0", "Unique ID": "0xab", "Device Name": "MI300X", "VRAM Total Memory (B)": "4096"},
             "card1": {"PCI Bus": "0001:1B:00.%d", "Unique ID": "%s", "Device Name": "N/A", "VRAM Total Memory (B)": "4096"}}""";
    private static final String AMD_SMI = """
            [{"asic": {"market_name": "MI300X", "asic_serial": "0xAB"}, "bus": {"bdf": "0001:1b:00.0"}, "vram": {"size": 4}},
             {"asic": {"market_name": "MI300X", "asic_serial": "%2$s"}, "bus": {"bdf": "0001:1b:00.%1$d"}, "vram": {"size": 4}}]""";

    @TempDir
    Path root;

    @ParameterizedTest
    @CsvSource({
        "rocm-smi, 1, N/A,  0x1b01,     0=0xab@0001:1b:00.0 1=0001:1b:00.1",
        "rocm-smi, 1, 0xcd, 0x10001b00, 0=0xab 1=0xcd",
        "amd-smi,  1, 0xAB, 0x1b01,     0=0xab@0001:1b:00.0 1=0xab@0001:1b:00.1",
        "amd-smi,  0, 0xAB, 0x1b00,     0=0xab@0001:1b:00.0 1=0xab@0001:1b:00.1"
    })
    void eachPartitionIsADeviceWithItsOwnRenderNode(String tool, int function, String serial, long location, String ids)
            throws IOException {
        FakeNode node = new FakeNode(root);
        node.write("sys/bus/pci/devices/0001:1b:00.0/numa_node", "1");
        Files.createSymbolicLink(
                Files.createDirectories(root.resolve("sys/class/drm/renderD136"))
                        .resolve("device"),
                root.resolve("sys/bus/pci/devices/0001:1b:00.0"));
        kfdNode(node, 0, 0, 0, 0);
        kfdNode(node, 8, 0, 0x1b00, 128);
        kfdNode(node, 9, 1, 0x1b00, 136);
        kfdNode(node, 10, 1, location, 137);

        node.poll(tool, FakeNode.print((tool.equals("rocm-smi") ? ROCM_SMI : AMD_SMI).formatted(function, serial)));

        assertThat(String.join(" ", node.ids())).isEqualTo(ids);
        assertThat(node.devices())
                .<List<String>>extracting(Device::getFilesList)
                .containsExactly(
                        List.of("/dev/dri/renderD136", "/dev/kfd"), List.of("/dev/dri/renderD137", "/dev/kfd"));
        assertThat(node.devices()).extracting(Device::getNumaNode).containsExactly(1, 1);
        assertThat(node.devices()).extracting(Device::getModel).containsOnly("MI300X");
    }

    @Test
    void partitionsKeepTheirNumbersWhileOneReportsNoSerial() {
        FakeNode node = new FakeNode(root);
        for (String serial : List.of("0xcd", "N/A", "0xcd")) {
            node.poll("rocm-smi", FakeNode.print(ROCM_SMI.formatted(1, serial)));
            assertThat(node.devices()).extracting(Device::getOrdinal).containsExactly(0, 1);
        }
    }

    private static void kfdNode(FakeNode node, int number, int domain, long location, int minor) throws IOException {
        node.write(
                "sys/class/kfd/kfd/topology/nodes/" + number + "/properties",
                "vendor_id 4098\nlocation_id " + location + "\ndomain " + domain + "\ndrm_render_minor " + minor
                        + "\n");
    }
}
