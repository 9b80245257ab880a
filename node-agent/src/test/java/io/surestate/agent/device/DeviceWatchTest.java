package io.surestate.agent.device;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.groups.Tuple.tuple;

import io.surestate.agent.device.FakeTools.Gpu;
import io.surestate.agent.telemetry.DiskSpaceCheck;
import io.surestate.api.v1.Device;
import io.surestate.api.v1.DeviceHealth;
import io.surestate.api.v1.DeviceTelemetry;
import io.surestate.api.v1.Domain;
import io.surestate.api.v1.Link;
import io.surestate.api.v1.NodeCondition;
import io.surestate.api.v1.NodeSpec;
import io.surestate.daemon.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Scripts in the place of the vendors' tools, look after look. */
class DeviceWatchTest {
    private static final NodeSpec MACHINE = NodeSpec.newBuilder()
            .setHostname("h")
            .addDomains(Domain.newBuilder().setLevel("rack").setName("r7"))
            .build();

    @TempDir
    Path root;

    private DeviceSource nvidia;
    private DeviceWatch watch;

    @BeforeEach
    void startAgent() {
        Program.Bounds bounds = bounds();
        nvidia = new SmiSource(SmiSource.Tool.NVIDIA, new Program("nvidia-smi", bounds), new PlainKernel("0000:01", 1));
        watch = new DeviceWatch(MACHINE, List.of(nvidia), root.resolve("devices"));
    }

    private Program.Bounds bounds() {
        return new Program.Bounds(root + ":/usr/bin:/bin", Duration.ofSeconds(20), 1 << 20);
    }

    @Test
    void aMachineWithoutTheToolHasNothingOfItsKindAndNothingIsTheMatter() {
        refresh();
        assertThat(watch.snapshot().spec()).isEqualTo(MACHINE);
        assertThat(conditions()).isEmpty();
    }

    @Test
    void aDiskWithoutRoomIsACondition() {
        watch.setCondition("disk", new DiskSpaceCheck(root, Long.MAX_VALUE).shortage());
        assertThat(conditions()).hasSize(1).first().asString().contains("no task can start");
        for (int i = 0; i < Conditions.POLLS_UNTIL_CLEARED; i++) {
            watch.setCondition("disk", new DiskSpaceCheck(root, 0).shortage());
        }
        assertThat(conditions()).isEmpty();
    }

    @Test
    void findsGpusWithPlaceLinksAndDomain() {
        FakeTools.nvidia(root, Gpu.healthy(0), Gpu.healthy(1));
        refresh();
        NodeSpec spec = watch.snapshot().spec();
        assertThat(spec.getDevicesList())
                .extracting(
                        Device::getOrdinal,
                        Device::getHardwareId,
                        Device::getPciAddress,
                        Device::getNumaNode,
                        Device::getHealth)
                .containsExactly(
                        tuple(0, "GPU-0", "0000:00:00.0", 0, DeviceHealth.DEVICE_HEALTH_HEALTHY),
                        tuple(1, "GPU-1", "0000:01:00.0", 1, DeviceHealth.DEVICE_HEALTH_HEALTHY));
        assertThat(spec.getLinksList())
                .containsExactly(Link.newBuilder()
                        .setToOrdinal(1)
                        .setType("NVLINK")
                        .setBitsPerSecond(18 * 200_000_000_000L)
                        .build());
        assertThat(spec.getDomainsList())
                .extracting(Domain::getLevel, Domain::getName)
                .containsExactly(tuple("rack", "r7"), tuple("nvlink", "c-1.7"));
        assertThat(watch.telemetry())
                .extracting(DeviceTelemetry::getTemperatureCelsius)
                .containsExactly(40, 40);
    }

    @Test
    void aDeviceKeepsItsNumberWhateverOthersComeAndGo() {
        FakeTools.nvidia(root, Gpu.healthy(1), Gpu.healthy(2));
        refresh();
        FakeTools.nvidia(root, Gpu.healthy(0), Gpu.healthy(2));
        refresh();
        assertThat(numbers()).containsExactly(tuple(0, "GPU-1"), tuple(1, "GPU-2"), tuple(2, "GPU-0"));
        startAgent();
        refresh();
        assertThat(numbers()).containsExactly(tuple(1, "GPU-2"), tuple(2, "GPU-0"));
        FakeTools.nvidia(root, Gpu.healthy(0), Gpu.healthy(1), Gpu.healthy(2));
        refresh();
        assertThat(numbers()).containsExactly(tuple(0, "GPU-1"), tuple(1, "GPU-2"), tuple(2, "GPU-0"));
    }

    @Test
    void eightGpusThatBecomeNoneAreAllUnhealthyAndNotForgotten() {
        Gpu[] eight = new Gpu[8];
        for (int gpu = 0; gpu < eight.length; gpu++) {
            eight[gpu] = Gpu.healthy(gpu);
        }
        FakeTools.nvidia(root, eight);
        refresh();
        NodeSpec before = watch.snapshot().spec();
        FakeTools.write(root, "nvidia-smi", "echo 'No devices were found'; exit 6");
        refresh();
        assertThat(conditions()).isEmpty();
        NodeSpec after = watch.snapshot().spec();
        assertThat(after.getDevicesList())
                .hasSize(8)
                .allMatch(device -> device.getHealth() == DeviceHealth.DEVICE_HEALTH_UNHEALTHY);
        assertThat(watch.snapshot().faults()).hasSize(8).containsEntry(3, "nvidia-smi no longer lists it");
        assertThat(after.getLinksList()).isEqualTo(before.getLinksList());
        assertThat(after.getDomainsList()).isEqualTo(before.getDomainsList());
        FakeTools.nvidia(root);
        refresh();
        assertThat(conditions()).isEmpty();
        assertThat(watch.snapshot().spec()).isEqualTo(after);
        FakeTools.nvidia(root, eight);
        refresh();
        assertThat(watch.snapshot().spec()).isEqualTo(before);
        assertThat(watch.snapshot().faults()).isEmpty();
    }

    @Test
    void aGpuThatFellOffTheBusIsTheOneThatWasAtItsAllocation() {
        FakeTools.nvidia(root, Gpu.healthy(0), Gpu.healthy(1));
        refresh();
        FakeTools.nvidia(root, Gpu.healthy(0), Gpu.healthy(1).lost());
        refresh();
        assertThat(watch.snapshot().faults()).containsOnlyKeys(1).containsValue("fell off the bus");
        assertThat(watch.snapshot().spec().getDevices(1).getHardwareId()).isEqualTo("GPU-1");
        assertThat(watch.snapshot().spec().getDevices(1).getMemoryBytes()).isPositive();
    }

    @Test
    void uncorrectableErrorsMakeADeviceUnhealthyUntilTheyAreGone() {
        FakeTools.nvidia(root, Gpu.healthy(0).withErrors(3));
        refresh();
        assertThat(watch.snapshot().faults()).containsEntry(0, "uncorrectable memory errors: 3");
        FakeTools.nvidia(root, Gpu.healthy(0));
        refresh();
        assertThat(watch.snapshot().faults()).isEmpty();
    }

    @Test
    void aGpuThatIsCutAnewHasItsNewPartitionsAlone() {
        FakeTools.nvidia(root, Gpu.healthy(0).cut(1, 2), Gpu.healthy(1));
        refresh();
        assertThat(numbers())
                .containsExactly(tuple(0, "GPU-0"), tuple(1, "GPU-1"), tuple(2, "GPU-0/1/0"), tuple(3, "GPU-0/2/0"));
        assertThat(watch.snapshot().spec().getDevices(2).getParentPlusOne()).isEqualTo(1);
        assertThat(watch.snapshot().spec().getDevices(2).getPartition()).isEqualTo("1g.10gb");
        FakeTools.nvidia(root, Gpu.healthy(0).cut(2, 5), Gpu.healthy(1));
        refresh();
        assertThat(numbers())
                .containsExactly(tuple(0, "GPU-0"), tuple(1, "GPU-1"), tuple(3, "GPU-0/2/0"), tuple(4, "GPU-0/5/0"));
        FakeTools.nvidia(root, Gpu.healthy(1));
        refresh();
        assertThat(watch.snapshot().faults()).containsOnlyKeys(0, 3, 4);
    }

    @Test
    void anotherGpuInTheSameAllocationReplacesTheOneBefore() {
        FakeTools.nvidia(root, Gpu.healthy(0));
        refresh();
        FakeTools.nvidia(root, new Gpu(0, "GPU-new", 0, 40, List.of()));
        refresh();
        assertThat(numbers()).containsExactly(tuple(1, "GPU-new"));
    }

    @Test
    void aToolThatFailsOrPrintsHalfIsACondition_andDevicesStayAsTheyWere() {
        FakeTools.nvidia(root, Gpu.healthy(0));
        refresh();
        NodeSpec before = watch.snapshot().spec();
        FakeTools.write(
                root, "nvidia-smi", "echo 'Failed to initialize NVML: Driver/library version mismatch'; exit 18");
        refresh();
        assertThat(conditions())
                .containsExactly(tuple(
                        "discovery/nvidia-smi",
                        "nvidia-smi -q -x: exit code 18: Failed to initialize NVML: Driver/library version mismatch"));
        assertThat(watch.snapshot().spec()).isEqualTo(before);
        assertThat(watch.telemetry()).isEmpty();
        String whole = FakeTools.xml(Gpu.healthy(0));
        FakeTools.write(root, "nvidia-smi", "cat <<'END'\n" + whole.substring(0, whole.length() / 2) + "\nEND");
        refresh();
        assertThat(watch.snapshot().spec()).isEqualTo(before);
        FakeTools.nvidia(root, Gpu.healthy(0));
        for (int i = 0; i < Conditions.POLLS_UNTIL_CLEARED; i++) {
            refresh();
        }
        assertThat(conditions()).isEmpty();
    }

    @Test
    void anAgentThatStartsWhileTheToolFailsHasTheDevicesThatItHad() {
        FakeTools.nvidia(root, Gpu.healthy(0), Gpu.healthy(1));
        refresh();
        NodeSpec before = watch.snapshot().spec();
        FakeTools.write(root, "nvidia-smi", "exit 1");
        startAgent();
        refresh();
        assertThat(watch.snapshot().spec()).isEqualTo(before);
        assertThat(conditions()).hasSize(1);
    }

    @Test
    void aToolThatIsGoneIsACondition() throws IOException {
        FakeTools.nvidia(root, Gpu.healthy(0));
        refresh();
        Files.delete(root.resolve("nvidia-smi"));
        refresh();
        assertThat(conditions())
                .containsExactly(
                        tuple("discovery/nvidia-smi", "nvidia-smi: the program is gone (expected: where it was)"));
        assertThat(numbers()).containsExactly(tuple(0, "GPU-0"));
    }

    @Test
    void aTableOfLinksThatCannotBeReadCostsTheLinksAlone() {
        FakeTools.write(
                root,
                "nvidia-smi",
                "[ \"$1\" != topo ] || exit 3\ncat <<'END'\n" + FakeTools.xml(Gpu.healthy(0), Gpu.healthy(1)) + "END");
        refresh();
        assertThat(numbers()).hasSize(2);
        assertThat(watch.snapshot().spec().getLinksList()).isEmpty();
        assertThat(conditions()).containsExactly(tuple("discovery/nvidia-smi", "nvidia-smi topo -m: exit code 3"));
    }

    @Test
    void twoDevicesOfOneIdAreRefused() {
        Gpu twin = new Gpu(1, "GPU-0", 0, 40, List.of());
        FakeTools.nvidia(root, Gpu.healthy(0), twin);
        refresh();
        assertThat(numbers()).isEmpty();
        assertThat(conditions().get(0).toString()).contains("two with the hardware id GPU-0");
    }

    @Test
    void numbersOfADamagedFileAreGivenAnewAndItIsSaid() throws IOException {
        FakeTools.nvidia(root, Gpu.healthy(0));
        refresh();
        Files.writeString(root.resolve("devices/ordinals"), "0 1 a\n0 1 b\n");
        startAgent();
        refresh();
        assertThat(numbers()).containsExactly(tuple(0, "GPU-0"));
        assertThat(conditions().get(0).toString()).contains("discovery/ordinals", "given anew");
        assertThat(root.resolve("devices/ordinals.damaged")).exists();
    }

    @Test
    void aPlugInAddsDevicesOfItsOwn() {
        FakeTools.write(
                root,
                "qpus",
                "cat <<'END'\n{\"devices\": [{\"ordinal\": 0, \"kind\": \"QPU\", \"model\": \"Q20\", \"hardwareId\": \"q-1\", \"numaNode\": -1}],"
                        + " \"labels\": {\"site\": \"a\"}, \"consumables\": {\"licenses/q\": 3},"
                        + " \"faults\": [{\"ordinal\": 0, \"reason\": \"too warm\"}],"
                        + " \"telemetry\": [{\"ordinal\": 0, \"temperatureCelsius\": 4}]}\nEND");
        DeviceSource qpus = new PluginSource("plugin-qpus", root.resolve("qpus"), bounds());
        FakeTools.nvidia(root, Gpu.healthy(0));
        watch = new DeviceWatch(MACHINE, List.of(nvidia, qpus), root.resolve("devices"));
        refresh();
        watch.refresh(qpus);
        assertThat(numbers()).containsExactly(tuple(0, "GPU-0"), tuple(1, "q-1"));
        assertThat(watch.snapshot().faults()).containsEntry(1, "too warm");
        assertThat(watch.snapshot().spec().getLabels(0).getKey()).isEqualTo("site");
        assertThat(watch.snapshot().spec().getCountables(0).getAmount()).isEqualTo(3);
        assertThat(watch.telemetry()).extracting(DeviceTelemetry::getOrdinal).containsExactly(0, 1);
    }

    @Test
    void aPlugInThatPrintsAnUnknownKeyOffersNothingAndGivesACondition() {
        FakeTools.write(
                root,
                "qpus",
                "echo '{\"devices\": [{\"kind\": \"QPU\", \"hardwareId\": \"q-1\"}], \"ailments\": [{\"reason\": \"hot\"}]}'");
        DeviceSource qpus = new PluginSource("plugin-qpus", root.resolve("qpus"), bounds());
        watch = new DeviceWatch(MACHINE, List.of(qpus), root.resolve("devices"));
        watch.refresh(qpus);
        assertThat(watch.snapshot().spec()).isEqualTo(MACHINE);
        assertThat(conditions().get(0).toString()).contains("discovery/plugin-qpus", "ailments: unknown key", "faults");
    }

    @Test
    void aPlugInsUseIsUnknownUntilItHasShownSome() {
        DeviceSource qpus = new PluginSource("plugin-qpus", root.resolve("qpus"), bounds());
        watch = new DeviceWatch(MACHINE, List.of(qpus), root.resolve("devices"));
        List<Boolean> unknown = new ArrayList<>();
        for (String telemetry : List.of("{\"ordinal\": 0}", "{\"useMilli\": 500}", "{\"useMilli\": 0}", "")) {
            FakeTools.write(
                    root,
                    "qpus",
                    "echo '{\"devices\": [{\"kind\": \"QPU\", \"model\": \"Q20\", \"hardwareId\": \"q-1\", \"numaNode\": -1}],"
                            + " \"telemetry\": [" + telemetry + "]}'");
            watch.refresh(qpus);
            unknown.add(watch.telemetry().get(0).getUseUnknown());
        }
        assertThat(unknown).containsExactly(true, false, false, true);
    }

    @Test
    void aPlugInThatWouldMakeTheNodeOneThatNoServerTakesIsRefused() {
        String domains = IntStream.range(0, 16)
                .mapToObj(level -> "{\"level\": \"l" + level + "\", \"name\": \"x\"}")
                .collect(Collectors.joining(","));
        FakeTools.write(root, "qpus", "echo '{\"domains\": [" + domains + "]}'");
        DeviceSource qpus = new PluginSource("plugin-qpus", root.resolve("qpus"), bounds());
        watch = new DeviceWatch(MACHINE, List.of(nvidia, qpus), root.resolve("devices"));
        watch.refresh(qpus);
        assertThat(watch.snapshot().spec()).isEqualTo(MACHINE);
        assertThat(conditions().get(0).toString()).contains("discovery/plugin-qpus", "domains: \"17\"");
    }

    @Test
    void theExampleInTheDocumentationIsWhatAPlugInMayPrint() throws IOException {
        String guide = Files.readString(Path.of("../docs/optional/hardware.md"));
        int begin = guide.indexOf("```json") + "```json".length();
        FakeTools.write(root, "qpus", "cat <<'END'" + guide.substring(begin, guide.indexOf("```", begin)) + "END");
        DeviceSource.Finding finding = new PluginSource("plugin-qpus", root.resolve("qpus"), bounds()).refresh();
        assertThat(finding).isInstanceOf(DeviceSource.Found.class);
        assertThat(((DeviceSource.Found) finding).readings().get(0).fault()).isEqualTo("not calibrated");
    }

    @Test
    void aFaultOfAnUnlistedDeviceIsReported() {
        FakeTools.write(root, "qpus", "echo '{\"faults\": [{\"ordinal\": 9, \"reason\": \"x\"}]}'");
        DeviceSource.Finding finding = new PluginSource("plugin-qpus", root.resolve("qpus"), bounds()).refresh();
        assertThat(((DeviceSource.Found) finding).trouble()).contains("faults.ordinal: \"9\"");
    }

    @Test
    void whatAPlugInMustNotPrintIsNamed() {
        assertThat(plugin("{\"devices\": [{\"ordinal\": 0, \"kind\": \"QPU\"}]}"))
                .contains("hardwareId: \"\"");
        assertThat(plugin("{\"devices\": [{\"ordinal\": 0, \"kind\": \"QPUU\", \"hardwareId\": \"x\"}]}"))
                .contains("QPUU");
        assertThat(plugin("{\"divices\": []}")).contains("divices");
        assertThat(plugin("{\"devices\": [")).contains("qpus");
        assertThat(plugin("{\"links\": [{\"fromOrdinal\": 0, \"toOrdinal\": 1, \"type\": \"X\"}]}"))
                .contains("links: \"0-1\"");
        assertThat(plugin("")).contains("empty");
    }

    private String plugin(String output) {
        FakeTools.write(root, "qpus", "printf '%s' '" + output + "'");
        DeviceSource.Finding finding = new PluginSource("plugin-qpus", root.resolve("qpus"), bounds()).refresh();
        assertThat(finding).isInstanceOf(DeviceSource.Failed.class);
        return ((DeviceSource.Failed) finding).reason();
    }

    private void refresh() {
        watch.refresh(nvidia);
    }

    private List<org.assertj.core.groups.Tuple> numbers() {
        return watch.snapshot().spec().getDevicesList().stream()
                .map(device -> tuple(device.getOrdinal(), device.getHardwareId()))
                .toList();
    }

    private List<org.assertj.core.groups.Tuple> conditions() {
        return watch.snapshot().conditions().getConditionsList().stream()
                .map((NodeCondition condition) -> tuple(condition.getName(), condition.getReason()))
                .toList();
    }
}
