package io.surestate.agent.rdma;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.agent.discovery.SysfsNics;
import io.surestate.agent.host.DurableFiles;
import io.surestate.agent.rdma.RdmaWatch.Problems;
import io.surestate.api.v1.NodeSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** On a sysfs tree with two active adapters, and one that was never cabled. */
class RdmaWatchTest {
    private static final Problems NONE = new Problems("", "");
    private static final String ACTIVE = "4: ACTIVE";
    private static final String DOWN = "1: DOWN";

    @TempDir
    Path root;

    private long nanos;
    private RdmaWatch watch;

    @BeforeEach
    void threeAdapters() throws IOException {
        for (int adapter = 0; adapter < 3; adapter++) {
            set(adapter, "state", adapter < 2 ? ACTIVE : DOWN);
            set(adapter, "rate", adapter < 2 ? "400 Gb/sec (4X NDR)" : "10 Gb/sec (4X SDR)");
        }
        restart();
        assertThat(poll(3)).isEqualTo(NONE);
    }

    private Path adapter(int number) {
        return root.resolve("class/infiniband/mlx5_" + number);
    }

    private void set(int adapter, String attribute, String value) throws IOException {
        Path file = adapter(adapter).resolve("ports/1").resolve(attribute);
        Files.createDirectories(file.getParent());
        Files.writeString(file, value + "\n");
    }

    private void restart(String... declared) {
        watch = new RdmaWatch(root, root.resolve("rdma-ports"), List.of(declared), () -> nanos);
    }

    private Problems poll(int times) {
        Problems last = NONE;
        for (int i = 0; i < times; i++) {
            nanos += Duration.ofSeconds(5).toNanos();
            last = watch.refresh();
        }
        return last;
    }

    @Test
    void thePlanesOfAPortNeitherHideItsLowRateNorAreMissed() throws IOException {
        Path function = Files.createDirectory(root.resolve("pci"));
        Path verbs = Files.createDirectories(root.resolve("class/infiniband_verbs/uverbs0"));
        Path smi = Files.createDirectories(root.resolve("class/infiniband/smi0"));
        Files.writeString(verbs.resolve("ibdev"), "mlx5_0\n");
        for (Path holder : List.of(verbs, smi, adapter(0))) {
            Files.createSymbolicLink(holder.resolve("device"), function);
        }
        for (int plane = 1; plane <= 4; plane++) {
            Path port = Files.createDirectories(smi.resolve("ports/" + plane));
            Files.writeString(port.resolve("state"), ACTIVE);
            Files.writeString(port.resolve("rate"), "100 Gb/sec (1X NDR)");
        }
        set(1, "rate", "200 Gb/sec (2X NDR)");
        assertThat(poll(3).rate()).contains("mlx5_1:1 runs at 200 Gb/s and its peers at 400 Gb/s");

        set(1, "rate", "400 Gb/sec (4X NDR)");
        Files.move(smi, root.resolve("deleted"));
        assertThat(poll(3)).isEqualTo(NONE);

        Files.move(root.resolve("deleted"), smi);
        restart("mlx5_0:1", "mlx5_1:1", "smi0:1");
        assertThat(poll(3)).isEqualTo(NONE);
    }

    @Test
    void aPortThatWasActiveIsDownAtTheSecondPollAndAfterARestart() throws IOException {
        set(1, "state", DOWN);
        assertThat(poll(1)).isEqualTo(NONE);
        assertThat(poll(1).fault()).contains("mlx5_1:1 is down", "cable");
        restart();
        assertThat(poll(1).fault()).contains("mlx5_1:1 is down");
        set(1, "state", "2: INIT");
        assertThat(poll(1).fault()).contains("subnet manager");
        set(1, "state", ACTIVE);
        assertThat(poll(1)).isEqualTo(NONE);
    }

    @Test
    void oneSampleDoesNotMakeAPortCabled() throws IOException {
        set(2, "state", ACTIVE);
        assertThat(poll(1)).isEqualTo(NONE);
        set(2, "state", DOWN);
        assertThat(poll(5)).isEqualTo(NONE);
    }

    @Test
    void theDeclaredPortsReplaceWhatWasSeen() throws IOException {
        set(1, "state", DOWN);
        restart("mlx5_0:1");
        assertThat(poll(5)).isEqualTo(NONE);
        restart("mlx5_0:1", "mlx5_2:1", "mlx5_9:1");
        assertThat(poll(1).fault()).contains("mlx5_2:1 is down", "2 ports");
    }

    @Test
    void anAdapterThatVanishesIsMissingUntilARestart() throws IOException {
        DurableFiles.removeTree(adapter(1));
        assertThat(poll(2).fault()).contains("mlx5_1:1 is missing");
        restart();
        assertThat(poll(2)).isEqualTo(NONE);
    }

    @Test
    void aVirtualFunctionMayLeave() throws IOException {
        Files.createDirectories(adapter(3).resolve("device/physfn"));
        set(3, "state", ACTIVE);
        assertThat(poll(5)).isEqualTo(NONE);
        DurableFiles.removeTree(adapter(3));
        assertThat(poll(5)).isEqualTo(NONE);
    }

    @ParameterizedTest
    @ValueSource(strings = {"counters/link_downed", "hw_counters/link_downed"})
    void flapsBetweenPollsCountForTenMinutes(String counter) throws IOException {
        for (String count : List.of("40", "41", "0", "1")) {
            set(0, counter, count);
            assertThat(poll(1)).isEqualTo(NONE);
        }
        set(0, counter, "2");
        assertThat(poll(110).fault()).contains("mlx5_0:1 lost its link 3 times");
        assertThat(poll(10)).isEqualTo(NONE);
        assertThat(watch.ports().get(0).errors()).containsEntry("link_downed", 2L);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLossThatAPollSeesCountsOnce(boolean counted) throws IOException {
        for (int losses = 0; losses < 3; losses++) {
            set(0, "counters/link_downed", counted ? Integer.toString(losses) : "255");
            assertThat(poll(1)).isEqualTo(NONE);
            set(0, "counters/link_downed", counted ? Integer.toString(losses + 1) : "255");
            set(0, "state", DOWN);
            assertThat(poll(2).fault()).contains("is down");
            set(0, "state", ACTIVE);
        }
        assertThat(poll(1).fault()).contains("lost its link");
    }

    @Test
    void aSlowPortIsAFaultOnlyAmongDeclaredPorts() throws IOException {
        set(1, "rate", "200 Gb/sec (2X NDR)");
        Problems seen = poll(1);
        assertThat(seen.fault()).isEmpty();
        assertThat(seen.rate()).contains("mlx5_1:1 runs at 200 Gb/s and its peers at 400 Gb/s");
        restart("mlx5_0:1", "mlx5_1:1");
        assertThat(poll(1)).isEqualTo(new Problems(seen.rate(), ""));
        set(1, "link_layer", "Ethernet");
        assertThat(poll(1)).isEqualTo(NONE);
    }

    @Test
    void representorsTakeTurnsAndTheUplinkAmongThemIsReadAtEachPoll() throws IOException {
        Path ports = adapter(3).resolve("ports");
        for (int number = 1; number <= 72; number++) {
            Path port = Files.createDirectories(ports.resolve(Integer.toString(number)));
            Files.writeString(port.resolve("link_layer"), "Ethernet");
            Files.writeString(port.resolve("cap_mask"), "0x00000000");
            Files.writeString(port.resolve("state"), number == 72 ? ACTIVE : DOWN);
        }
        assertThat(poll(3)).isEqualTo(NONE);
        for (int number = 1; number <= 72; number++) {
            Files.writeString(ports.resolve(number + "/state"), "2: INIT");
        }

        assertThat(poll(2).fault()).contains("mlx5_3:72 has the state INIT");
        assertThat(watch.ports())
                .hasSize(75)
                .filteredOn(port -> port.state().equals("INIT"))
                .hasSize(9);
        poll(16);
        assertThat(watch.ports())
                .filteredOn(port -> port.state().equals("INIT"))
                .hasSize(72);
    }

    @Test
    void aNicHasNoSpeedUntilItsLinkComesUpAndThenKeepsIt() throws IOException {
        NodeSpec started =
                NodeSpec.newBuilder().addAllNics(SysfsNics.read(root)).build();
        assertThat(gigabits(started)).containsExactly(400L, 400L, 0L);
        LateLinks links = new LateLinks(root);
        assertThat(links.follow(watch.ports()).orElseThrow().apply(started)).isEqualTo(started);
        assertThat(links.follow(watch.ports())).isEmpty();

        set(0, "state", DOWN);
        set(2, "state", ACTIVE);
        set(2, "rate", "200 Gb/sec (2X NDR)");
        poll(1);

        assertThat(gigabits(links.follow(watch.ports()).orElseThrow().apply(started)))
                .containsExactly(400L, 400L, 200L);
    }

    private static List<Long> gigabits(NodeSpec node) {
        return node.getNicsList().stream()
                .map(nic -> nic.getBitsPerSecond() / 1_000_000_000)
                .toList();
    }
}
