package io.surestate.agent.device;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.surestate.api.Supernodes;
import io.surestate.api.v1.NodeSpec;
import io.surestate.daemon.Program;
import io.surestate.manifest.hardware.FabricState;
import io.surestate.manifest.hardware.TrayFabric;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs NVIDIA's own nvidia-smi on NVIDIA's mock of NVML. CONTRIBUTING.md says what the directory in the variable must hold. */
@Tag("agent")
class RealNvidiaSmiTest {
    private static final Path KIT = Path.of(System.getenv().getOrDefault("SURESTATE_NVIDIA_MOCK", "/nonexistent"));

    @TempDir
    private Path root;

    private Program.Bounds bounds;
    private DeviceSource source;
    private DeviceWatch watch;

    private void start(String profile) throws IOException {
        assumeTrue(
                Files.isExecutable(KIT.resolve("nvidia-smi")),
                "skipped: no nvidia-smi on a mock of NVML in SURESTATE_NVIDIA_MOCK");
        Files.copy(KIT.resolve("profiles/" + profile + ".yaml"), root.resolve("profile.yaml"));
        for (String tool : List.of("nvidia-smi", "nvml-mock-ctl")) {
            FakeTools.write(
                    root,
                    tool,
                    "MOCK_NVML_CONFIG='%s' MOCK_NVML_OVERRIDES='%s' exec '%s' \"$@\""
                            .formatted(
                                    root.resolve("profile.yaml"), root.resolve("overrides.yaml"), KIT.resolve(tool)));
        }
        bounds = new Program.Bounds(root + ":/usr/bin:/bin", Duration.ofMinutes(1), 8 << 20);
        source = new NvidiaSource(bounds, new PlainKernel("", -1));
        watch = new DeviceWatch(NodeSpec.getDefaultInstance(), List.of(source), root.resolve("data"));
        watch.refresh(source);
    }

    @ParameterizedTest
    @ValueSource(strings = {"a100", "h100", "b200", "gb200", "gb300", "l40s", "t4"})
    void healthyGpusHaveNoFaultAndNoCondition(String profile) throws IOException {
        start(profile);

        assertThat(watch.snapshot().spec().getDevicesList())
                .isNotEmpty()
                .allMatch(gpu -> gpu.getModel().toLowerCase(Locale.ROOT).contains(profile) && gpu.getMemoryBytes() > 0);
        assertThat(watch.snapshot().faults()).isEmpty();
        assertThat(watch.snapshot().conditions().getConditionsList()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            fail --gpu 1 --mode ecc_uncorrectable           | uncorrectable | ''
            fail --gpu 1 --mode lost                        | off the bus   | ''
            sram-ecc --gpu 1 1 --type correctable --threshold-exceeded | SRAM          | ''
            set --gpu 1 compute_mode=prohibited             | Prohibited    | ''
            throttle --gpu 1 hw_thermal_slowdown            | ''            | too hot
            throttle --gpu 1 hw_power_brake_slowdown        | ''            | power supply
            fabric-health --gpu 1 degraded_bandwidth        | ''            | degraded
            """)
    void aFaultOfTheMockIsSeen(String injection, String fault, String warning) throws IOException {
        start("gb200");

        new Program("nvml-mock-ctl", bounds).execute(List.of(injection.split(" ", -1)));
        watch.refresh(source);

        assertThat(watch.snapshot().faults().keySet()).isEqualTo(fault.isEmpty() ? Set.of() : Set.of(1));
        assertThat(watch.snapshot().faults().getOrDefault(1, "")).contains(fault);
        assertThat(DeviceStatesTest.degraded(watch)).matches(warning.isEmpty() ? "" : "device 1: .*" + warning + ".*");
    }

    private TrayFabric after(String injection) throws IOException {
        new Program("nvml-mock-ctl", bounds).execute(List.of(injection.split(" ", -1)));
        return tray();
    }

    private TrayFabric tray() {
        for (int poll = 0; poll < NvlinkPolling.POLLS_BETWEEN_READINGS; poll++) {
            watch.refresh(source);
        }
        assertThat(watch.snapshot().faults()).isEmpty();
        assertThat(Supernodes.nvlinkDomain(watch.snapshot().spec())).endsWith("0001.0");
        DeviceSource.Found found = (DeviceSource.Found) source.refresh();
        return TrayFabric.of(found.part(), found.readings());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            set --gpu all fabric.state=in_progress   | REGISTERING
            set --gpu all fabric.state=not_started   | REGISTERING
            set --gpu 2 fabric.clique_id=5           | OTHER_CLIQUE
            fabric-health --gpu 1 degraded_bandwidth | DEGRADED
            """)
    void aTrayKeepsItsDomainInAStateOfTheMock(String injection, FabricState state) throws IOException {
        start("gb200");

        assertThat(after(injection).state()).isEqualTo(state);
        assertThat(after("reset").state()).isEqualTo(FabricState.HEALTHY);
    }

    /** This version of the program omits inactive links, and a GPU that has no others. */
    @ParameterizedTest
    @CsvSource({"active, DEGRADED", "inactive, FAILED"})
    void linksThatTheMockTakesAwayAreMissed(String lastLink, FabricState state) throws IOException {
        start("gb200");
        Path profile = root.resolve("profile.yaml");
        String links = "  device_links: [{index: 1, links: [{link: 0, remote_device_type: switch, state: " + lastLink
                + "}]}]\n";

        Files.writeString(profile, Files.readString(profile).replace("\nnvlink:\n", "\nnvlink:\n" + links));

        assertThat(tray().state()).isEqualTo(state);
    }

    @Test
    void memoryThatAProcessOwnsIsToldFromTheRest() throws IOException {
        start("gb200");

        after(
                "set --gpu 1 memory.used_bytes=8589934592 processes=[{\"pid\":1,\"name\":\"a<b\",\"used_memory_mib\":3072}]");

        assertThat(watch.memory().get(1).unownedBytes()).isEqualTo(5L << 30);
    }
}
