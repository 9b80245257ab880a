package io.surestate.agent.device;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.agent.discovery.SysfsDevices;
import io.surestate.api.v1.Device;
import io.surestate.api.v1.Domain;
import io.surestate.api.v1.NodeSpec;
import io.surestate.daemon.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An A3 node with a card of two chips. */
class AscendSourceTest {
    private static final String INFO = """
            | NPU   Name      | Health       | Power(W) Temp(C)           Hugepages-Usage(page) |
            | Chip  Phy-ID    | Bus-Id       | AICore(%) Memory-Usage(MB) HBM-Usage(MB)         |
            | 2     Ascend910 | OK           | 160.1    35                0    / 0              |
            | 0     4         | 0000:9D:00.0 | 0        0    / 0          3100 / 65536          |
            | 2     Ascend910 | OK           | -        34                0    / 0              |
            | 1     5         | 0000:9F:00.0 | 0        0    / 0          2900 / 65536          |
            """;

    @TempDir
    Path root;

    private DeviceSource source;

    @BeforeEach
    void open() {
        source = new AscendSource(
                new Program.Bounds(root.toString(), Duration.ofSeconds(20), 1 << 20),
                new SysfsDevices(root, root),
                root.resolve("hccn.conf"));
    }

    /** The script answers spod-info, with the card in $5 and the chip in $7. */
    private NodeSpec discover(String script) {
        FakeTools.write(
                root,
                "npu-smi",
                "if [ \"$3\" = spod-info ]; then " + script + "; else " + FakeNode.print(INFO) + "; fi");
        return ((DeviceSource.Found) source.refresh()).part();
    }

    private static String answer(String pod) {
        return "printf '\\t%-30s : %s\\n' SDID 90$5$7 'Super Pod Size' 384 'Super Pod ID' " + pod + " 'Server Index' 4";
    }

    private static List<String> npus(NodeSpec node) {
        return node.getDevicesList().stream()
                .map(Device::getHccl)
                .map(npu -> npu.getDeviceId() + "," + npu.getDeviceIp() + "," + npu.getSuperPodId() + ","
                        + npu.getSuperDeviceId())
                .toList();
    }

    @Test
    void theSuperPodIsTheSupernodeAndIsAskedForOnce() throws IOException {
        Files.writeString(
                root.resolve("hccn.conf"), "address_4=10.1.0.4\r\nnetmask_4=255.0.0.0\r\n#address_5=1.1.1.1\r\n");
        NodeSpec node = discover(answer("7"));
        assertThat(node.getDomainsList())
                .containsExactly(Domain.newBuilder()
                        .setLevel("supernode")
                        .setName("superpod-7")
                        .build());
        assertThat(npus(node)).containsExactly("4,10.1.0.4,7,9020", "5,,7,9021");
        assertThat(discover("exit 1")).isEqualTo(node);
    }

    @Test
    void aChipOutsideASuperPodHasNone() {
        assertThat(discover(answer("4294967295")).getDomainsList()).isEmpty();
    }

    @Test
    void aToolWithoutTheQueryIsAskedAgainLater() {
        NodeSpec node = discover("echo 'This device does not support querying spod-info.'; exit 215");
        assertThat(node.getDomainsList()).isEmpty();
        assertThat(npus(node)).containsExactly("4,,,", "5,,,");
        assertThat(Stream.generate(() -> discover(answer("0"))).limit(60))
                .anyMatch(later -> later.getDomainsCount() == 1);
    }

    @Test
    void anAscend950IsAskedWithoutAChipNumber() {
        FakeTools.write(root, "npu-smi", """
                case "$*" in
                  *" -c "*) exit 215 ;;
                  *spod-info*) echo 'Super Pod ID : 7' ;;
                  *ecc*) echo 'HBM Double Bit Error Count : 3' ;;
                  *device-share*) echo 'Device-share Status : True' ;;
                  *) echo '|   |             | Bus-Id | NPU Util(%) HBM-Usage(MB) |
                           | 0 | Ascend950PR | OK     | 190.1 45                  |
                           |   |             | NA     | 0 3100 / 65536            |' ;;
                esac
                """);
        DeviceSource.Found found = (DeviceSource.Found) source.refresh();
        assertThat(npus(found.part())).containsExactly("0,,7,");
        assertThat(found.readings().get(0).fault()).isEqualTo("uncorrectable memory errors: 3");
        assertThat(found.part().getDevices(0).getCapabilitiesList()).containsExactly("device-share");
    }
}
