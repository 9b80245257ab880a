package io.surestate.agent.device;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.agent.discovery.SysfsDevices;
import io.surestate.api.DeviceCondition;
import io.surestate.api.v1.NodeCondition;
import io.surestate.api.v1.NodeSpec;
import io.surestate.daemon.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A node with a driver's files in a directory, and with an nvidia-smi that prints what the test says. */
class NvidiaReadinessTest {
    private static final String DOMAIN = "<cliqueId>7</cliqueId><clusterUuid>c-1</clusterUuid>";
    private static final String CHANNEL = "dev/nvidia-caps-imex-channels/channel0";

    @TempDir
    Path root;

    private String containerProblem = "";
    private Set<DeviceCondition> ignored = Set.of();
    private DeviceSource source;
    private DeviceWatch watch;

    @BeforeEach
    void aNodeWithOneGpu() throws IOException {
        write("proc/driver/nvidia/gpus/0000:01:00.0/information", "Device Minor: 0");
        write("dev/nvidia-uvm", "");
        fabric("");
        startAgent();
    }

    private void startAgent() {
        Program.Bounds bounds = new Program.Bounds(root + ":/usr/bin:/bin", Duration.ofSeconds(20), 1 << 20);
        source = new NvidiaSource(bounds, new SysfsDevices(root.resolve("proc"), root.resolve("sys")));
        Readiness readiness = new NvidiaReadiness(root, bounds, () -> containerProblem).ignoring(ignored);
        watch = new DeviceWatch(
                NodeSpec.getDefaultInstance(),
                List.of(source),
                root.resolve("devices"),
                Map.of(source.name(), readiness));
    }

    private void write(String file, String text) throws IOException {
        Files.createDirectories(root.resolve(file).getParent());
        Files.writeString(root.resolve(file), text);
    }

    private void fabric(String fields) {
        String xml = FakeTools.xml(FakeTools.Gpu.healthy(1)).replace(DOMAIN, fields);
        FakeTools.write(root, "nvidia-smi", "cat <<'END'\n" + xml + "END");
    }

    private Map<String, String> conditions() {
        return watch.snapshot().conditions().getConditionsList().stream()
                .filter(condition -> DeviceCondition.named(condition.getName()).isPresent())
                .collect(Collectors.toMap(NodeCondition::getName, NodeCondition::getReason));
    }

    private Map<String, String> poll(int times) {
        for (int i = 0; i < times; i++) {
            watch.refresh(source);
        }
        return conditions();
    }

    private Map<String, String> settled() {
        return poll(Conditions.POLLS_UNTIL_CLEARED);
    }

    @ParameterizedTest
    @CsvSource({
        "Completed, Success, true",
        "N/A, N/A, true",
        "Not Supported, Success, true",
        "In Progress, N/A, false",
        "Not Started, N/A, false",
        "Completed, Insufficient Resources, false",
        "Completed, Unknown Error, false"
    })
    void theFabricMustHaveRegisteredEachGpu(String state, String status, boolean ready) {
        fabric("<state>" + state + "</state><status>" + status + "</status>");

        assertThat(poll(1).keySet()).isEqualTo(ready ? Set.of() : Set.of("nvlink-fabric"));
        assertThat(watch.snapshot().faults())
                .as("no quarantine, so no probation after two boots")
                .isEmpty();
    }

    private void process(int pid, String name, String state) throws IOException {
        write("proc/" + pid + "/comm", name + "\n");
        write("proc/" + pid + "/stat", pid + " (" + name + ") " + state + " 1".repeat(49));
    }

    @Test
    void switchesNeedFabricManagerAlsoWhereGpusReportNoState() throws IOException {
        write("proc/driver/nvidia-nvswitch/devices/0000:c4:00.0/information", "");
        assertThat(poll(1).get("nvlink-fabric")).contains("start nvidia-fabricmanager");

        process(70, "nv-fabricmanage", "S");
        assertThat(settled()).isEmpty();
    }

    @Test
    void theAgentLoadsUvmOrSaysThatItIsMissing() throws IOException {
        Files.delete(root.resolve("dev/nvidia-uvm"));
        assertThat(poll(1).get("nvidia-uvm")).contains("nvidia-modprobe -u -c 0");

        FakeTools.write(root, "nvidia-modprobe", "[ $1 = --unified-memory ] && : >" + root + "/dev/nvidia-uvm");
        assertThat(settled()).isEmpty();
    }

    @Test
    void anNvlinkDomainNeedsAChannelAndTheDaemon() throws IOException {
        fabric(DOMAIN);
        assertThat(poll(1).get("imex")).contains("channel0 is missing");

        write(CHANNEL, "");
        process(70, "nvidia-imex-ctl", "S");
        assertThat(settled().get("imex")).contains("start nvidia-imex");

        process(71, "nvidia-imex", "S");
        assertThat(settled()).isEmpty();

        process(71, "nvidia-imex", "Z");
        assertThat(poll(1)).containsOnlyKeys("imex");
    }

    @Test
    void anOperatorCanIgnoreACondition() {
        fabric(DOMAIN);
        containerProblem = "no spec";
        ignored = Set.of(DeviceCondition.IMEX);
        startAgent();

        assertThat(poll(1)).isEqualTo(Map.of("cdi", "no spec"));
    }

    @Test
    void anIgnoredConditionRunsNoProgram() throws IOException {
        Files.delete(root.resolve("dev/nvidia-uvm"));
        FakeTools.write(root, "nvidia-modprobe", "touch " + root.resolve("ran"));
        ignored = Set.of(DeviceCondition.NVIDIA_UVM);
        startAgent();
        assertThat(poll(1)).isEmpty();
        assertThat(root.resolve("ran")).doesNotExist();

        ignored = Set.of();
        startAgent();
        assertThat(poll(1)).containsOnlyKeys("nvidia-uvm");
        assertThat(root.resolve("ran")).exists();
    }

    @Test
    void storedGpusAreWithheldUntilTheToolAnswers() {
        assertThat(poll(1)).isEmpty();
        startAgent();
        assertThat(watch.snapshot().spec().getDevicesCount()).isOne();
        assertThat(conditions()).containsOnlyKeys("nvidia-driver");

        assertThat(poll(1)).isEmpty();
    }

    @Test
    void aDriverThatNoLongerMatchesItsLibraryWithholdsTheGpus() {
        poll(1);
        FakeTools.write(
                root, "nvidia-smi", "echo 'Failed to initialize NVML: Driver/library version mismatch'; exit 18");

        assertThat(poll(1)).containsOnlyKeys("nvidia-driver");
    }
}
