package io.surestate.manifest.hardware;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.Domain;
import io.surestate.manifest.Text;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SlurmFilesTest {
    private static final String YAML = """
            # two fabrics
            - topology: ethernet
              tree:
                switches:
                  - {switch: tor, nodes: "tray[1-3]"}
            - topology: infiniband
              cluster_default: true
              tree:
                switches:
                  - switch: spine
                    children: leaf
                  - switch: leaf
                    nodes: tray[1-3]
                    speed: 400
            - topology: nvlink
              block:
                blocks:
                  - block: 007
                    nodes: tray[1-2]
                  - block: spare
            - topology: plain
              flat: true
            """;

    @ParameterizedTest
    @ValueSource(
            strings = {"SwitchType=switch/hpe_slingshot", "SwitchPort=1", "Site_key.x+=a\"b\"", "MailProg=\"a \\# b\""})
    void ignoresOtherKeysAndNamesThem(String line) {
        Hardware read = Read.all(HardwareFormat.SLURM, line + "\nNodeName=a CPUs= 2 RealMemroy=5\n");

        assertThat(read.nodes()).hasSize(1);
        assertThat(String.join("\n", read.notes()))
                .containsIgnoringCase("ignored keys: " + line.replaceFirst("\\+?=.*", "") + ", RealMemroy");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "NodeName=a Features= Gres=gpu:4|file:1: features: \"Gres=gpu:4\"",
                "NodeName=a Weight=RealMemory=4096|file:1: weight: \"RealMemory=4096\"",
                "ClusterName= NodeName=b|file:1: clustername: \"NodeName=b\"",
                "SchedulerParameters=bf_window=60,defer|",
                "NodeName=a Reason=\"ticket=17\" CPUs = 4|"
            })
    void warnsOfAValueThatSwallowedTheNextPair(String line, String warning) {
        assertThat(Read.all(HardwareFormat.SLURM, line + "\nNodeName=z").notes())
                .filteredOn(note -> note.contains("Key=value"))
                .hasSize(warning == null ? 0 : 1)
                .allMatch(note -> note.startsWith(warning));
    }

    @Test
    void continuesAListOnTheNextLine() {
        assertThat(Read.spec(HardwareFormat.SLURM, "NodeName=a Gres=gpu:l4:1,\\\ngpu:t4:2")
                        .getDevicesCount())
                .isEqualTo(3);
    }

    @Test
    void importsTheDefaultTreeAndTheFirstBlockTopology() {
        Hardware read = Read.all(HardwareFormat.SLURM, YAML);

        assertThat(read.nodes()).hasSize(3);
        assertThat(Read.node(read, "tray2").getSpec().getDomainsList())
                .extracting(Domain::getName)
                .containsExactly("spine", "leaf", "007");
        assertThat(String.join("\n", read.notes()))
                .contains("topology ethernet is ignored", "topology plain is ignored", "ignored keys: speed");
        assertThat(Read.all(HardwareFormat.SLURM, "---\n" + YAML)).isEqualTo(read);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "children: leaf|children: twig|file:10: Switches: \"twig\"",
                "children: leaf|children: {a: b}|file:11: [1].tree.switches[0].children: a mapping",
                "children: leaf|children: a: b|file:11: mapping values",
                "speed: 400|nodes: other|file:14: [1].tree.switches[1].nodes: given twice",
                "- block: spare|- spare|file:20: [2].block.blocks[1]: a scalar",
                "topology: plain|name: plain|file:21: topology"
            })
    void refusesABadTopologyWithItsLine(String from, String to, String problem) {
        assertThat(Read.problem(HardwareFormat.SLURM, YAML.replace(from, to))).startsWith(problem);
    }

    @Test
    void refusesYamlThatIsEmptyOrNestedTooDeeply() {
        assertThat(Read.problem(HardwareFormat.SLURM, "---\n")).contains("a list");
        assertThat(Read.problem(HardwareFormat.SLURM, "- " + "[".repeat(1000))).containsIgnoringCase("depth");
    }

    @Test
    void refusesHostListsThatExpandBeyondTheLimitsBeforeTheyFillTheHeap() {
        List<String> files = List.of(
                "NodeName=n[" + "1-19999,".repeat(8_000) + "1]",
                "NodeName=n[1-19999]" + "x".repeat(60_000),
                IntStream.range(0, 50_000)
                        .mapToObj(i -> "NodeName=r" + i + "n[1-19999]\n")
                        .collect(Collectors.joining()),
                IntStream.range(0, 19_000)
                        .mapToObj(i -> "SwitchName=s" + i + " Switches=r" + i + "s[1-19999]\n")
                        .collect(Collectors.joining()));

        files.forEach(
                file -> assertThat(Read.problem(HardwareFormat.SLURM, file)).matches("file:[12]: .*20000.*"));
    }

    @Test
    void skipsAByteOrderMark() throws IOException {
        assertThat(Read.all(
                                HardwareFormat.SLURM,
                                Text.decode("\uFEFFNodeName=n[1-2]\r\n".getBytes(StandardCharsets.UTF_8)))
                        .nodes())
                .hasSize(2);
    }
}
