package io.surestate.manifest.hardware;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.surestate.api.v1.Device;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.NumaNode;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class FakeNodesTest {
    @ParameterizedTest
    @CsvSource({
        "32x8, rack, 16, 8",
        "032x0, rack, 16, 0",
        "2xNVL72, nvlink, 18, 4",
        "2xcloudmatrix384, supernode, 48, 16"
    })
    void makesTwoWholeDomains(String text, String level, long nodes, int devices) {
        FakeNodes fakes = FakeNodes.parse("fakeNodes", text);

        assertThat(fakes.all()).allMatch(node -> node.getSpec().getDevicesCount() == devices);
        assertThat(fakes.all().stream()
                        .flatMap(node -> node.getSpec().getDomainsList().stream())
                        .collect(Collectors.groupingBy(domain -> domain, Collectors.counting())))
                .hasSize(2)
                .allSatisfy((domain, count) -> {
                    assertThat(domain.getLevel()).isEqualTo(level);
                    assertThat(count).isEqualTo(nodes);
                });
    }

    @Test
    void anNvl72NodeIsLikeARealComputeTray() {
        NodeSpec fake = FakeNodes.parse("fakeNodes", "1xnvl72").spec(0);
        NodeSpec listed = Read.spec(HardwareFormat.NVIDIA_SMI_XML, Read.real("nvidia-smi-qx/qx-gb200.xml"));
        NodeSpec wired = Read.spec(
                HardwareFormat.NVIDIA_SMI_TOPO, Read.real("topo-matrix/gb200-4gpu-compute-tray.txt"), "GB200");

        assertThat(fake.getDomains(0).getLevel()).isEqualTo(listed.getDomains(0).getLevel());
        assertThat(fake.getLinksList()).isEqualTo(wired.getLinksList());
        assertThat(fake.getNumaList())
                .map(NumaNode::getCoreIdsList)
                .isEqualTo(wired.getNumaList().stream()
                        .map(NumaNode::getCoreIdsList)
                        .toList());
        assertThat(fake.getDevicesList())
                .zipSatisfy(
                        listed.getDevicesList(),
                        (gpu, real) -> assertThat(gpu)
                                .returns(real.getModel(), Device::getModel)
                                .returns(real.getMemoryBytes(), Device::getMemoryBytes)
                                .returns(wired.getDevices(real.getOrdinal()).getNumaNode(), Device::getNumaNode));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "nvl72",
                "0xnvl72",
                "1112xnvl72",
                "999999xcloudmatrix384",
                "4xnvl36",
                "20001x8",
                "1x1025",
                "1x99999999999"
            })
    void refuses(String text) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> FakeNodes.parse("--fake-nodes", text))
                .withMessageContainingAll("--fake-nodes: \"" + text, "2xnvl72 or 2xcloudmatrix384", "1-20000 nodes");
    }
}
