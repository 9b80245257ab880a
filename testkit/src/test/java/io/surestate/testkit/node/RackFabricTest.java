package io.surestate.testkit.node;

import static io.surestate.testkit.node.SimulatedRacks.TRAYS;
import static io.surestate.testkit.node.SimulatedRacks.eventually;
import static io.surestate.testkit.node.SimulatedRacks.job;
import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodeStatus;
import io.surestate.manifest.hardware.FakeNodes;
import io.surestate.testkit.cluster.UserShell;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Takes simulated racks through boots, faults and changes of their partitions, under a real server with jobs. */
@Tag("scheduling")
class RackFabricTest {
    private record State(String file, String conditions, boolean takesTasks) {}

    private static final long WHOLE_LINK = 7_200_000_000_000L;
    private static final State HEALTHY = new State("", "", true);
    private static final State BOOTING = new State("booting", "nvidia-driver booting", false);
    private static final State REGISTERING = new State("registering", "nvlink-fabric registering", false);
    private static final State NO_PARTITION = new State("no-partition", "nvlink-fabric no-partition", false);
    private static final List<State> STATES = List.of(
            BOOTING,
            REGISTERING,
            HEALTHY,
            new State("degraded", "degraded/nvidia-smi device", true),
            NO_PARTITION,
            new State("gpu 3 clique 1", "nvlink-fabric other-clique", false),
            new State("failed", "nvlink-fabric failed", false));

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private SimulatedRacks racks;
    private final Random random = new Random(Long.getLong("seed", 1));
    private final List<String> jobs = new ArrayList<>();

    @BeforeEach
    void aServer() throws IOException {
        racks = new SimulatedRacks(directory);
    }

    @AfterEach
    void stop() {
        racks.close();
    }

    private static String domainOf(int tray, int clique) {
        return new UUID(0, 1 + tray / TRAYS) + "." + clique;
    }

    private JobPhase phase(String job) {
        return racks.api.job(job).getJob().getStatus().getPhase();
    }

    /** Changes these trays, and waits until the server shows that. */
    private void change(List<Integer> trays, IntFunction<State> state) throws IOException {
        for (int tray : trays) {
            racks.set(tray, state.apply(tray).file());
        }
        eventually(() -> {
            List<Node> nodes = racks.nodes();
            assertThat(trays.stream().map(tray -> SimulatedRacks.conditions(nodes.get(tray))))
                    .isEqualTo(trays.stream()
                            .map(tray -> state.apply(tray).conditions())
                            .toList());
        });
    }

    private void assertNoGpuWasBlamed() {
        assertThat(racks.nodes())
                .extracting(Node::getStatus)
                .allMatch(status -> status.getQuarantinedCount() == 0 && status.getDeviceFallsCount() == 0);
    }

    @Test
    @Tag("smoke")
    void aGangRunsOnThroughEveryTransitionAndOnlyOpenTraysTakeMore() throws Exception {
        racks.start(3);
        List<Integer> trays = IntStream.range(0, 3 * TRAYS).boxed().toList();
        racks.api.submit(job("gang", trays.size(), 3).build());
        eventually(() -> assertThat(racks.api.job("gang").getTasksList()).hasSize(trays.size()));
        List<String> held = racks.allocations().stream().map(Allocation::getId).toList();

        IntFunction<State> last = tray -> STATES.get(tray % STATES.size());
        change(trays, tray -> STATES.get(tray / STATES.size() % STATES.size()));
        change(trays, last);

        assertThat(racks.nodes().stream().map(SimulatedRacks::domain))
                .isEqualTo(trays.stream().map(tray -> domainOf(tray, 32_766)).toList());
        assertNoGpuWasBlamed();
        for (int tray : trays) {
            racks.api.submit(job("single-" + tray, 1, 1).build());
        }
        eventually(() -> assertThat(racks.allocations())
                .filteredOn(allocation -> !held.contains(allocation.getId()))
                .extracting(Allocation::getNode)
                .containsExactlyInAnyOrderElementsOf(trays.stream()
                        .filter(tray -> last.apply(tray).takesTasks())
                        .map(FakeNodes::name)
                        .toList()));
        assertThat(racks.api.job("single-53").getPendingReason()).contains("devices that are not ready");

        change(trays, tray -> HEALTHY);
        eventually(() -> assertThat(racks.allocations()).hasSize(2 * trays.size()));
        assertThat(racks.allocations()).extracting(Allocation::getId).containsAll(held);
        assertThat(phase("gang")).isEqualTo(JobPhase.JOB_PHASE_RUNNING);
    }

    private NodeStatus awaitQuarantined(String file, int devices) throws IOException {
        racks.set(0, file);
        eventually(() -> assertThat(racks.nodes().get(0).getStatus().getQuarantinedList())
                .filteredOn(quarantine -> quarantine.getUntilMillis() == 0)
                .hasSize(devices));
        return racks.nodes().get(0).getStatus();
    }

    @Test
    void onlyFaultsLeadToAProbationAndAnOperatorEndsIt() throws Exception {
        racks.start(1);
        for (int time = 0; time < 2; time++) {
            awaitQuarantined("gpu 1 fault\ngpu 2 memory-left", 2);
            assertThat(awaitQuarantined("", 0).getQuarantinedCount()).isEqualTo(time);
        }
        racks.api.submit(job("rack", TRAYS, 4).build());
        UserShell shell = new UserShell(racks.layout);
        assertThat(shell.run("ssctl get node fake-00000").output()).containsPattern("device 1, .* or at an uncordon");
        assertThat(phase("rack")).isEqualTo(JobPhase.JOB_PHASE_PENDING);

        assertThat(shell.run("ssctl node uncordon --domain-of fake-00005").exitCode())
                .isZero();

        eventually(() -> assertThat(phase("rack")).isEqualTo(JobPhase.JOB_PHASE_RUNNING));
    }

    @Test
    void commandsForADomainNameTheTraysThatHaveYetToJoinOne() throws Exception {
        racks.set(5, "registering");
        racks.set(6, "booting");
        racks.start(1);

        assertThat(new UserShell(racks.layout)
                        .run("ssctl node cordon --domain-of fake-00000")
                        .output())
                .contains("has registered with its fabric, which concerns fake-[00005-00006]");
    }

    @Test
    void aJobThatNeedsAllLinksWaitsForThem() throws Exception {
        racks.start(1);
        change(List.of(3), tray -> new State("gpu 0 links 17", "inactive-links/nvidia-smi device", true));
        eventually(() -> assertThat(racks.nodes().get(3).getSpec().getLinks(0).getBitsPerSecond())
                .isLessThan(WHOLE_LINK));
        Job.Builder job = job("linked", TRAYS, 4);
        job.getSpecBuilder().getGroupsBuilder(0).getResourcesBuilder().setDeviceLinkBitsPerSecond(WHOLE_LINK);
        racks.api.submit(job.build());
        eventually(() -> assertThat(racks.api.job("linked").getPendingReason())
                .contains("1 node with inactive NVLinks (fake-00003)"));

        change(List.of(3), tray -> HEALTHY);

        eventually(() -> assertThat(phase("linked")).isEqualTo(JobPhase.JOB_PHASE_RUNNING));
    }

    /** A refusal throws. */
    private void submitSliced(int tasks, int slice) {
        Job.Builder job = job("job-" + jobs.size(), tasks, 4);
        job.getSpecBuilder()
                .getGroupsBuilder(0)
                .getTopologyBuilder()
                .setSliceLevel("nvlink")
                .setSliceTasks(slice);
        racks.api.submit(job.build());
        jobs.add(job.getName());
    }

    /** Each of these jobs needs all racks whole, and has a size of its own, so that no earlier answer is reused. */
    private void submitLargest(int count) {
        Job.Builder job = job("largest-" + random.nextInt(1 << 30), count * TRAYS, 4);
        job.getSpecBuilder()
                .getGroupsBuilder(0)
                .getTopologyBuilder()
                .setSliceLevel("nvlink")
                .setSliceTasks(TRAYS);
        job.getSpecBuilder()
                .getGroupsBuilder(0)
                .getResourcesBuilder()
                .setMemoryBytes((16L << 20) + random.nextInt(1 << 30));
        racks.api.submit(job.build());
        racks.api.cancel(job.getName());
    }

    private void assertEachChannelHasOneJob() {
        Map<String, String> clusters = racks.nodes().stream()
                .collect(Collectors.toMap(
                        Node::getName, node -> SimulatedRacks.domain(node).split("\\.", 2)[0]));
        Map<String, String> holders = new HashMap<>();
        for (Allocation allocation : racks.allocations()) {
            String job = allocation.getTask().getJobUid();
            int channel = allocation.getImexChannel().getNumber();
            assertThat(channel).isPositive();
            assertThat(holders.computeIfAbsent(clusters.get(allocation.getNode()) + " " + channel, any -> job))
                    .as("channel %d on %s", channel, allocation.getNode())
                    .isEqualTo(job);
        }
    }

    private void inRandomOrder(List<Integer> trays, IntFunction<State> state, Runnable between) throws IOException {
        List<Integer> order = new ArrayList<>(trays);
        Collections.shuffle(order, random);
        for (int part = 0; part < 6; part++) {
            change(order.subList(part * order.size() / 6, (part + 1) * order.size() / 6), state);
            between.run();
            assertEachChannelHasOneJob();
        }
    }

    private void awaitAllJobs() {
        eventually(() -> assertThat(jobs).allMatch(job -> phase(job) == JobPhase.JOB_PHASE_RUNNING));
        assertEachChannelHasOneJob();
    }

    @Test
    void fiftySixRacksBootInRandomOrderAndOneIsRepartitionedTwice() throws Exception {
        int count = 56;
        List<Integer> all = IntStream.range(0, count * TRAYS).boxed().toList();
        for (int tray : all) {
            racks.set(tray, (random.nextBoolean() ? BOOTING : REGISTERING).file());
        }
        racks.start(count);
        submitLargest(count);
        inRandomOrder(all, tray -> HEALTHY, () -> {
            submitLargest(count);
            submitSliced(2 * TRAYS, TRAYS);
        });
        awaitAllJobs();

        for (State state : List.of(BOOTING, REGISTERING, HEALTHY)) {
            inRandomOrder(all, tray -> state, () -> submitLargest(count));
        }
        // The other racks are full, so the small jobs meet in the one that changes.
        submitSliced((count - 13) * TRAYS, TRAYS);
        awaitAllJobs();
        submitSliced(2, 2);
        awaitAllJobs();
        String first = racks.api.job(jobs.get(jobs.size() - 1)).getTasks(0).getNode();
        int rack = Integer.parseInt(first.substring("fake-".length())) / TRAYS;
        List<Integer> trays = all.subList(rack * TRAYS, (rack + 1) * TRAYS);
        for (IntFunction<Integer> clique : List.<IntFunction<Integer>>of(tray -> 1 + tray % 2, tray -> 3)) {
            change(trays, tray -> NO_PARTITION);
            inRandomOrder(
                    trays, tray -> new State("clique " + clique.apply(tray), "", true), () -> submitLargest(count));
            assertThat(racks.nodes().subList(trays.get(0), trays.get(0) + TRAYS).stream()
                            .map(SimulatedRacks::domain))
                    .isEqualTo(trays.stream()
                            .map(tray -> domainOf(tray, clique.apply(tray)))
                            .toList());
            for (int job = 0; job < 3; job++) {
                submitSliced(2, 2);
            }
            awaitAllJobs();
        }
        assertNoGpuWasBlamed();
    }
}
