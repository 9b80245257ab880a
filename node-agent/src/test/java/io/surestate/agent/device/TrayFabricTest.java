package io.surestate.agent.device;

import static io.surestate.agent.device.StandInTray.CLUSTER;
import static io.surestate.agent.device.StandInTray.registered;
import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.Link;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Follows a tray through its states in the NVLink fabric, from the output of nvidia-smi to what the agent reports. */
@Tag("slow")
class TrayFabricTest {
    private static final String HEALTHY = "<summary>Healthy</summary>";
    private static final String REGISTERING =
            "<fabric><state>In Progress</state><clusterUuid>N/A</clusterUuid></fabric>";
    private static final String NOT_AVAILABLE =
            "<fabric><state>N/A</state><status>N/A</status><cliqueId>N/A</cliqueId><clusterUuid>N/A</clusterUuid></fabric>";
    private static final String ZEROS =
            "<cliqueId>0</cliqueId><clusterUuid>00000000-0000-0000-0000-000000000000</clusterUuid>";
    private static final String HOPPER =
            "<fabric><state>Completed</state><status>Success</status>" + ZEROS + "</fabric>";

    /** Each state has the condition that the operator sees, and the beginning of its reason. */
    enum State {
        BOOTING("nvidia-driver", "nvidia-smi has not listed"),
        REGISTERING("nvlink-fabric", "registering: GPU 0 has the fabric state In Progress"),
        HEALTHY("", ""),
        DEGRADED("degraded/nvidia-smi", "device 0: its NVLink bandwidth is degraded"),
        NO_PARTITION("nvlink-fabric", "no-partition: GPU 0 is in no NVLink partition"),
        OTHER_CLIQUE("nvlink-fabric", "other-clique: GPU 3 is in " + CLUSTER + ".8, and the tray in " + CLUSTER + ".7"),
        FAILED("nvlink-fabric", "failed: GPU 0 has the fabric state Completed with status Insufficient Resources");

        final String condition;
        final String reason;

        State(String condition, String reason) {
            this.condition = condition;
            this.reason = reason;
        }
    }

    @TempDir
    Path root;

    private StandInTray tray;

    @BeforeEach
    void aTray() {
        tray = new StandInTray(root);
        tray.write("proc/driver/nvidia/gpus/0000:00:00.0/information", "Device Minor: 0");
        tray.write("dev/nvidia-uvm", "");
        tray.write("dev/nvidia-caps-imex-channels/channel0", "");
        tray.write("proc/70/comm", "nvidia-imex\n");
        tray.write("proc/70/stat", "70 (nvidia-imex) S" + " 1".repeat(49));
    }

    private void enter(State state) {
        tray.driverLoaded = state != State.BOOTING;
        Arrays.fill(tray.active, state == State.REGISTERING || state == State.FAILED ? 0 : StandInTray.LINKS);
        tray.set(
                switch (state) {
                    case REGISTERING -> REGISTERING;
                    case FAILED -> HOPPER.replace("Success", "Insufficient Resources");
                    case DEGRADED ->
                        registered(7, "<summary>Limited Capacity</summary><bandwidth>Degraded</bandwidth>");
                    case NO_PARTITION ->
                        registered(0, "<summary>Unhealthy</summary><partition_assigned>False</partition_assigned>");
                    default -> registered(7, HEALTHY);
                });
        if (state == State.OTHER_CLIQUE) {
            tray.xml[3] = registered(8, HEALTHY);
        }
    }

    @ParameterizedTest
    @EnumSource(State.class)
    void noTransitionTakesTheDomainOrTheLinksOrBlamesAGpu(State from) {
        List<Link> links = tray.poll(1).spec().getLinksList();
        assertThat(links).hasSize(6);
        for (State to : State.values()) {
            for (State state : List.of(from, to)) {
                enter(state);
                assertThat(tray.poll(1).spec().getLinksList())
                        .as("%s to %s", from, to)
                        .isEqualTo(links);
                assertThat(tray.domain()).as("%s to %s", from, to).isEqualTo(CLUSTER + ".7");
                assertThat(tray.watch().snapshot().faults()).isEmpty();
                assertThat(state == State.HEALTHY || tray.conditions().containsKey(state.condition))
                        .as("the condition of %s appears at once", state)
                        .isTrue();
            }
            tray.poll(Conditions.POLLS_UNTIL_CLEARED);
            assertThat(tray.conditions().getOrDefault(to.condition, "")).startsWith(to.reason);
            if (to != State.BOOTING) {
                assertThat(tray.conditions().keySet())
                        .as("%s to %s", from, to)
                        .isEqualTo(to == State.HEALTHY ? Set.of() : Set.of(to.condition));
            }
        }
    }

    @ParameterizedTest
    @EnumSource(State.class)
    void aRebootKeepsTheDomainAndTheLinks(State state) {
        List<Link> links = tray.poll(1).spec().getLinksList();
        for (int boot = 0; boot < 2; boot++) {
            enter(state);
            tray.restartAgent();
            assertThat(tray.domain()).isEqualTo(CLUSTER + ".7");
            assertThat(tray.poll(1).spec().getLinksList()).isEqualTo(links);
            assertThat(tray.domain()).isEqualTo(CLUSTER + ".7");
        }
    }

    @Test
    void aTrayWhoseToolOrGpusComeLateKeepsItsDomain() throws IOException {
        tray.poll(1);
        Path aside = Files.move(root.resolve("nvidia-smi"), root.resolve("aside"));
        tray.restartAgent();
        assertThat(tray.poll(1).spec().getDevicesList()).isEmpty();
        assertThat(tray.domain()).isEqualTo(CLUSTER + ".7");

        FakeTools.write(root, "nvidia-smi", "echo 'No devices were found'; exit 6");
        tray.poll(1);
        Files.move(aside, root.resolve("nvidia-smi"), java.nio.file.StandardCopyOption.REPLACE_EXISTING);
        enter(State.REGISTERING);
        tray.restartAgent();
        assertThat(tray.poll(1).spec().getDevicesList()).hasSize(4);
        assertThat(tray.domain()).isEqualTo(CLUSTER + ".7");
    }

    @Test
    void aTrayMovesWithTheLastOfItsGpus() {
        tray.poll(1);
        for (int gpu = 0; gpu < 4; gpu++) {
            assertThat(tray.domain()).isEqualTo(CLUSTER + ".7");
            tray.xml[gpu] = registered(9, HEALTHY);
            tray.poll(1);
        }
        assertThat(tray.domain()).isEqualTo(CLUSTER + ".9");
        tray.settle();
        assertThat(tray.conditions()).isEmpty();
    }

    /** The links stay up, so that only the fabric's state tells. */
    @ParameterizedTest
    @CsvSource({"N/A, 4", "N/A, 1", "absent, 4", "alone, 4", "alone, 1"})
    void aTrayThatReturnsWithoutItsDomainFailsInIt(String fabric, int gpus) {
        tray.poll(1);
        Arrays.fill(
                tray.xml,
                0,
                gpus,
                Map.of("N/A", NOT_AVAILABLE, "absent", "", "alone", HOPPER).get(fabric));
        for (int boot = 0; boot < 2; boot++) {
            tray.restartAgent();
            tray.poll(1);
            assertThat(tray.conditions().get("nvlink-fabric")).startsWith("failed: GPU 0 is in no NVLink domain");
            assertThat(tray.domain()).isEqualTo(CLUSTER + ".7");
        }

        enter(State.HEALTHY);
        tray.settle();
        assertThat(tray.conditions()).isEmpty();
    }

    @Test
    void aTrayForgetsItsDomainWithTheFileOfItsGpus() throws IOException {
        tray.poll(1);
        tray.set(HOPPER);
        Files.delete(root.resolve("devices/found-nvidia-smi"));
        tray.restartAgent();
        tray.poll(1);

        assertThat(tray.domain()).isEmpty();
        assertThat(tray.conditions()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "NVIDIA GB200, 0, nvlink-fabric",
        "NVIDIA GB200, 18, ''",
        "NVIDIA H100 PCIe, 0, ''",
        "NVIDIA GH200 480GB, 0, ''"
    })
    void aNewMachineWithoutAFabricFailsOnlyIfItsGpusAreAlwaysLinked(String model, int links, String condition) {
        tray.model = model;
        tray.set(NOT_AVAILABLE);
        Arrays.fill(tray.active, links);
        tray.poll(1);

        assertThat(String.join(" ", tray.conditions().keySet())).isEqualTo(condition);
    }

    @Test
    void aNewTrayGetsTheDomainOfMostOfItsGpusAndItsLinksOnceItHasRegistered() {
        enter(State.REGISTERING);
        assertThat(tray.poll(1).spec().getLinksList())
                .noneMatch(link -> link.getType().equals("NVLINK"));
        assertThat(tray.domain()).isEmpty();

        enter(State.HEALTHY);
        tray.xml[0] = registered(1, HEALTHY);
        tray.poll(1);
        assertThat(tray.domain()).isEqualTo(CLUSTER + ".7");

        enter(State.HEALTHY);
        assertThat(tray.poll(1).spec().getLinksList())
                .hasSize(6)
                .allMatch(link -> link.getType().equals("NVLINK"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            None                | Unhealthy | incorrect_configuration    | No Partition         | nvlink-fabric       | no-partition
            None                | Unhealthy | incorrect_configuration    | Insufficient NVLinks | nvlink-fabric       | failed
            None                | Unhealthy | route_unhealthy            | True                 | nvlink-fabric       | failed
            None                | Unhealthy | unknown_field              | True                 | nvlink-fabric       | failed
            Drain P2P           | Healthy   | bandwidth                  | Full                 | nvlink-fabric       | registering
            Recover IMEX Domain | Healthy   | bandwidth                  | Full                 | nvlink-fabric       | failed
            None                | Unhealthy | access_timeout_recovery    | True                 | degraded/nvidia-smi | device 1
            None         | Limited Capacity | route_recovery_in_progress | True                 | degraded/nvidia-smi | device 1
            None                | Healthy   | gfm_state                  | Disconnected         | degraded/nvidia-smi | device 1
            """)
    void aStateOfTheFabricIsAConditionAndNoFault(
            String action, String summary, String field, String value, String condition, String reason) {
        tray.xml[1] = "<gpu_recovery_action>" + action + "</gpu_recovery_action>"
                + registered(7, "<summary>%s</summary><%s>%s</%2$s>".formatted(summary, field, value));

        assertThat(tray.poll(1).faults()).isEmpty();
        assertThat(tray.conditions()).containsOnlyKeys(condition);
        assertThat(tray.conditions().get(condition)).startsWith(reason + ": ");
    }

    @ParameterizedTest
    @CsvSource({"Completed, Unknown Error", ">7<, >-1<", CLUSTER + ", Unknown Error"})
    void aRegistrationThatCannotBeReadClosesTheTrayInItsDomain(String field, String garbled) {
        tray.poll(1);
        tray.set(registered(7, HEALTHY).replace(field, garbled));
        tray.poll(1);

        assertThat(tray.conditions().get("nvlink-fabric")).contains("cannot be read");
        assertThat(tray.domain()).isEqualTo(CLUSTER + ".7");
    }

    @Test
    void aFaultyGpuIsQuarantinedAndLeavesTheOthersInService() {
        tray.poll(1);
        tray.xml[2] = "<gpu_recovery_action>Drain and Reset</gpu_recovery_action>" + REGISTERING;
        tray.active[2] = 0;

        assertThat(tray.settle().faults()).containsOnlyKeys(2);
        assertThat(tray.conditions()).isEmpty();
        assertThat(tray.domain()).isEqualTo(CLUSTER + ".7");
    }

    @Test
    void aTrayThatRoutesAroundLostLinksOffersTheBandwidthThatIsLeft() {
        List<Link> whole = tray.poll(1).spec().getLinksList();
        tray.active[0] = 9;

        List<Link> left = tray.poll(NvlinkPolling.POLLS_BETWEEN_READINGS).spec().getLinksList();
        assertThat(tray.conditions())
                .isEqualTo(Map.of("inactive-links/nvidia-smi", "device 0: it has only 9 of its 18 NVLinks"));
        assertThat(left.get(0).getBitsPerSecond()).isEqualTo(whole.get(0).getBitsPerSecond() / 2);
        assertThat(left.get(5)).isEqualTo(whole.get(5));

        tray.active[0] = 18;
        assertThat(tray.settle().spec().getLinksList()).isEqualTo(whole);
        assertThat(tray.conditions()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', emptyValue = "", textBlock = """
            NVIDIA GB200          | rack   | 16 16 16 16 | 16 16 16 16 | inactive-links/nvidia-smi
            NVIDIA GB200          | rack   | 18 18 0 18  | 18 18 0 18  | nvlink-fabric
            NVIDIA H100 80GB HBM3 | switch | 18 18 9 18  | 18 18 9 18  | nvlink-fabric
            NVIDIA H100 80GB HBM3 | switch | 18 18 18 18 | 14 14 14 14 | nvlink-fabric
            NVIDIA H100 80GB HBM3 | switch | 0 0 0 0     | 0 0 0 0     | ''
            NVIDIA H800           | switch | 8 8 8 8     | 8 8 8 8     | ''
            NVIDIA A100-SXM4-80GB | direct | 12 0 12 12  | 12 0 12 12  | inactive-links/nvidia-smi
            NVIDIA H100 PCIe      | direct | 12 12 0 0   | 12 12 0 0   | ''
            NVIDIA H100 PCIe      | direct | 12 12 0 0   | 8 8 0 0     | inactive-links/nvidia-smi
            NVIDIA H100 PCIe      | direct | 0 0 0 0     | 12 12 0 0   | ''
            """)
    void onlyLinksThatAGpuShouldHaveAreMissed(
            String model, String wiring, String first, String then, String condition) {
        tray.model = model;
        if (!wiring.equals("rack")) {
            tray.set(wiring.equals("switch") ? HOPPER : "");
        }
        for (String counts : List.of(first, then)) {
            Arrays.setAll(tray.active, gpu -> Integer.parseInt(counts.split(" ", -1)[gpu]));
            tray.poll(NvlinkPolling.POLLS_BETWEEN_READINGS);
        }

        assertThat(String.join(" ", tray.conditions().keySet())).isEqualTo(condition);
        assertThat(tray.watch().snapshot().faults()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"9, 18, inactive-links/nvidia-smi", "0, 18, nvlink-fabric", "0, 0, nvlink-fabric"})
    void linksAreAlsoMissedIfTheToolOmitsThemAndPrintsNoSummary(int first, int others, String condition) {
        tray.omitsInactiveLinks = true;
        tray.set(registered(7, "<bandwidth>Full</bandwidth>"));
        tray.poll(1);
        Arrays.setAll(tray.active, gpu -> gpu == 0 ? first : others);
        tray.poll(NvlinkPolling.POLLS_BETWEEN_READINGS);

        assertThat(tray.conditions()).containsOnlyKeys(condition);
    }

    @Test
    void aQueryOfTheLinksThatFailsChangesNothing() {
        List<Link> links = tray.poll(1).spec().getLinksList();
        FakeTools.write(
                root, "nvidia-smi", "[ $1 = -q ] && exec cat " + root + "/-q; head -n 19 " + root + "/$1; exit 255");

        assertThat(tray.settle().spec().getLinksList()).isEqualTo(links);
        assertThat(tray.conditions()).isEmpty();
    }

    @Test
    void linksThatComeUpLateAreFoundAndTheMatrixIsReadOnlyThen() throws IOException {
        tray.set("");
        Arrays.fill(tray.active, 0);
        assertThat(tray.settle().spec().getLinksList())
                .noneMatch(link -> link.getType().equals("NVLINK"));

        Arrays.fill(tray.active, 18);
        assertThat(tray.settle().spec().getLinksList())
                .hasSize(6)
                .allMatch(link -> link.getType().equals("NVLINK"));
        assertThat(Files.readAllLines(root.resolve("calls")))
                .filteredOn("topo"::equals)
                .hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aGpuWithMigInstancesNeedsNoLinks(boolean registered) {
        tray.poll(1);
        tray.xml[1] = registered ? tray.xml[1] : NOT_AVAILABLE;
        tray.xml[1] += "<mig_devices><mig_device><gpu_instance_id>1</gpu_instance_id>"
                + "<compute_instance_id>0</compute_instance_id></mig_device></mig_devices>";
        tray.active[1] = 0;
        tray.write("-L", "GPU 1: NVIDIA GB200 (UUID: GPU-1)\n  MIG 1g.23gb Device 0: (UUID: MIG-1)\n");

        assertThat(tray.settle().spec().getDevicesList()).hasSize(5);
        assertThat(tray.conditions()).isEmpty();
    }
}
