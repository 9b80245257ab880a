package io.surestate.client.scheduler;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.surestate.api.node.AttachConditions;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.AllocationState;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.DeviceRequest;
import io.surestate.api.v1.DeviceShare;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.NodeReading;
import io.surestate.api.v1.NodeState;
import io.surestate.api.v1.PlaceGangRequest;
import io.surestate.api.v1.PlaceGangResponse;
import io.surestate.api.v1.Resources;
import io.surestate.api.v1.WatchEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a round sees and decides, without a cluster. */
class RoundTest {
    private static final DeviceRequest GPU = DeviceRequest.newBuilder()
            .setKind(DeviceKind.DEVICE_KIND_GPU)
            .setCount(1)
            .build();

    private final Cache cache = new Cache("mine", "", new Clock(), new Readings());
    private final List<PlaceGangRequest> asked = new ArrayList<>();

    @BeforeEach
    void register() {
        WatchEvent.Builder event = WatchEvent.newBuilder();
        event.getNodeBuilder().setName("n").getStatusBuilder().setState(NodeState.NODE_STATE_READY);
        for (int ordinal = 0; ordinal < 4; ordinal++) {
            event.getNodeBuilder()
                    .getSpecBuilder()
                    .addDevicesBuilder()
                    .setOrdinal(ordinal)
                    .setKind(DeviceKind.DEVICE_KIND_GPU)
                    .setModel(ordinal == 0 ? "H100" : "A100");
        }
        cache.apply(List.of(event.build()), 1);
    }

    private PendingJob job(String uid, int count, int minimum, DeviceRequest... requests) {
        Job.Builder job = Job.newBuilder().setUid(uid);
        job.getStatusBuilder().setPhase(JobPhase.JOB_PHASE_PENDING);
        job.getSpecBuilder()
                .setScheduler("mine")
                .addGroupsBuilder()
                .setName("g")
                .setCount(count)
                .setMinCount(minimum)
                .getResourcesBuilder()
                .addAllDevices(List.of(requests));
        cache.apply(List.of(WatchEvent.newBuilder().setJob(job).build()), 2);
        return cache.waiting().stream()
                .filter(waiting -> waiting.uid().equals(uid))
                .findFirst()
                .orElseThrow();
    }

    private PlaceGangResponse full(PlaceGangRequest request) {
        asked.add(request);
        return PlaceGangResponse.newBuilder().setReason("full").build();
    }

    private List<Round.Decision> decide(Consumer<Round> function) {
        return new Round(cache, Offer.waiting(cache, cache.waiting(), true), 0, this::full).run(function);
    }

    private List<Round.Decision> place(PendingJob job, int index) {
        return decide(round -> round.place(job.tasks().get(index), round.nodes().get(0)));
    }

    private long free() {
        return cache.nodes().values().stream().mapToLong(Node::deviceMilli).sum();
    }

    private void tray(String name, String domain) {
        WatchEvent.Builder event = WatchEvent.newBuilder().setNode(cache.message("n"));
        event.getNodeBuilder()
                .setName(name)
                .getSpecBuilder()
                .setImexChannels(8)
                .addDomainsBuilder()
                .setLevel("nvlink")
                .setName(domain);
        cache.apply(List.of(event.build()), 2);
    }

    private PendingJob member(String uid) {
        Job.Builder job = job(uid, 1, 0, GPU).message().toBuilder().setGeneration(2);
        job.getSpecBuilder().setImexChannel("kv");
        cache.apply(List.of(WatchEvent.newBuilder().setJob(job).build()), 3);
        return cache.waiting().stream()
                .filter(waiting -> waiting.uid().equals(uid))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void aNamedChannelKeepsItsJobsToOneDomain() {
        tray("a", "one");
        tray("b", "two");
        Task first = member("first").tasks().get(0);
        Task second = member("second").tasks().get(0);
        Task other = job("other", 1, 0, GPU).tasks().get(0);
        decide(round -> {
            assertThat(round.nodesFor(first)).extracting(Node::name).containsExactly("a", "b");
            round.place(first, round.nodes().get(1));
            assertThat(round.nodesFor(second)).extracting(Node::name).containsExactly("b");
            assertThat(round.nodesFor(other)).hasSize(3);
            round.unplace(first);
            assertThat(round.nodesFor(second)).hasSize(2);
        });

        WatchEvent.Builder held = WatchEvent.newBuilder();
        held.getAllocationBuilder()
                .setId("1")
                .setNode("a")
                .getImexChannelBuilder()
                .setName("kv");
        cache.apply(List.of(held.build()), 4);

        decide(round ->
                assertThat(round.nodesFor(second)).extracting(Node::name).containsExactly("a"));
    }

    @Test
    void furtherCallsOfThePlacerSendOnlyWhatHasChanged() {
        List<PendingJob> jobs = Stream.of("a", "b", "c", "d", "e")
                .map(uid -> job(uid, 1, 0, GPU))
                .toList();
        Function<PlaceGangRequest, PlaceGangResponse> placer = request -> {
            asked.add(request);
            PlaceGangResponse.Builder response = PlaceGangResponse.newBuilder().setNextStep(request.getStep() + 1);
            response.getGangBuilder().addPlacementsBuilder().setGroup("g").setNode("n");
            return response.setSessionLost(request.getStep() == 3).build();
        };

        new Round(cache, Offer.waiting(cache, jobs, true), 0, placer).run(round -> {
            round.placeBuiltin(jobs.get(0));
            round.placeBuiltin(jobs.get(1));
            round.leavePending(jobs.get(0), "");
            round.place(jobs.get(2).tasks().get(0), round.nodes().get(0));
            round.placeBuiltin(jobs.get(3));
            round.placeBuiltin(jobs.get(4));
        });

        assertThat(asked)
                .map(request -> request.getStep() + " "
                        + request.getAssumedList().stream()
                                .map(GangPlacement::getJobUid)
                                .toList() + request.getWithdrawnList())
                .containsExactly("0 [][]", "1 [][]", "2 [c][a]", "3 [][]", "0 [b, c, d][]");
    }

    private List<Boolean> claimsAfter(Consumer<Round> function) {
        decide(function);
        return cache.waiting().stream()
                .filter(job -> !cache.assumed().containsKey(job.uid()))
                .map(job -> job.claims.orElseThrow())
                .toList();
    }

    @Test
    void aClaimOutlastsAReason() {
        PendingJob claims = job("claims", 1, 0, GPU);
        job("silent", 1, 0, GPU);

        assertThat(claimsAfter(round -> {
                    assertThat(round.claimTurn(claims)).isFalse();
                    round.leavePending(claims, "it waits");
                }))
                .containsExactly(true, false);
    }

    @Test
    void thePlacerClaimsTurnsOnlyBesideBuiltInJobsAndForAFunctionWithoutAnOrderOfItsOwn() {
        PendingJob first = job("a", 1, 0, GPU);
        PendingJob second = job("b", 1, 0, GPU);
        Consumer<Round> all = round -> round.jobs().forEach(round::placeBuiltin);
        running("foreign", "another", 0);
        assertThat(claimsAfter(all)).containsExactly(false, false);

        running("built-in", "default", 1);
        assertThat(claimsAfter(all)).containsExactly(true, true);
        assertThat(claimsAfter(round -> List.of(second, first).forEach(round::placeBuiltin)))
                .containsExactly(false, false);
        assertThat(claimsAfter(round -> round.placeBuiltin(second))).containsExactly(false, false);
        assertThat(claimsAfter(all.andThen(round -> round.leavePending(first, "not now"))))
                .containsExactly(false, false);
        assertThat(claimsAfter(round -> round.jobs().forEach(job -> round.placeBuiltin(job, round.nodes()))))
                .containsExactly(false, false);
        assertThat(claimsAfter(round -> {
                    round.place(first.tasks().get(0), round.nodes().get(0));
                    round.placeBuiltin(second);
                }))
                .containsExactly(true);
    }

    @Test
    void aTurnFreesWhatIsHeldAndHidesOtherReservedNodes() {
        addNode("reserved", node -> {});
        PendingJob job = job("a", 3, 1, GPU);
        WatchEvent.Builder turn = WatchEvent.newBuilder().setJob(job.message());
        turn.getJobBuilder().getStatusBuilder().getTurnBuilder().setHold("h");
        WatchEvent.Builder held = WatchEvent.newBuilder();
        held.getAllocationBuilder().setNode("n").setHold("h").setState(AllocationState.ALLOCATION_STATE_HELD);
        held.getAllocationBuilder().getTaskBuilder().setJobUid("a").setGroup("g");
        held.getAllocationBuilder()
                .getClaimBuilder()
                .addDevicesBuilder()
                .setOrdinal(2)
                .setMilli(1_000);
        cache.apply(List.of(turn.build(), held.build()), 3);
        assertThat(free()).isEqualTo(7_000);

        List<Round.Decision> decisions = new Round(
                        cache, Offer.turn(cache, List.of(job), Set.of("n", "reserved")), 0, this::full)
                .run(round -> {
                    assertThat(round.nodes()).map(Node::deviceMilli).containsExactly(4_000L);
                    assertThat(job.tasks()).hasSize(1);
                    assertThat(round.claimTurn(job) && round.placeBuiltin(job)).isTrue();
                });

        assertThat(decisions.get(0).gang().getPlacements(0).getClaim())
                .isEqualTo(held.getAllocation().getClaim());
        assertThat(asked).isEmpty();
        assertThat(job.tasks()).hasSize(3);
        assertThat(free()).isEqualTo(7_000);
    }

    @Test
    void theNodesForATaskFollowTheRound() {
        PendingJob all = job("a", 1, 0, GPU.toBuilder().setCount(4).build());
        Task task = all.tasks().get(0);
        decide(round -> {
            round.place(task, round.nodesFor(task).get(0));
            assertThat(round.nodesFor(task)).isEmpty();
            round.unplace(task);
            assertThat(round.nodesFor(task)).hasSize(1);
        });
    }

    @Test
    void aReadingAgesAndMustBeAskedFor() {
        Readings readings = new Readings();
        assertThatThrownBy(() -> readings.of("n")).hasMessageContaining("not asked for");
        readings.want();
        readings.add(
                List.of(NodeReading.newBuilder().setNode("n").setAgeMillis(5).build()), 100);

        assertThat(List.of(readings.advance(150), readings.advance(200))).containsExactly(true, false);
        assertThat(readings.of("n").ageMillis()).isEqualTo(105);
        assertThat(readings.of("silent").ageMillis()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void theNarrowerRequestChoosesFirst() {
        PendingJob job = job("a", 1, 0, GPU, GPU.toBuilder().setModel("H100").build());
        List<Round.Decision> decisions =
                decide(round -> round.place(job.tasks().get(0), round.nodes().get(0), List.of(0, 2)));
        assertThat(decisions.get(0).gang().getPlacements(0).getClaim().getDevicesList())
                .extracting(DeviceShare::getOrdinal)
                .containsExactly(0, 2);
    }

    private void addNode(String name, Consumer<io.surestate.api.v1.Node.Builder> change) {
        var node = cache.nodes().get("n").message().toBuilder().setName(name);
        change.accept(node);
        cache.apply(List.of(WatchEvent.newBuilder().setNode(node).build()), 2);
    }

    @Test
    void domainsFormATreeWhoseAmountsFollowTheRound() {
        Map.of("a", "east", "b", "west", "c", "east")
                .forEach((name, hall) -> addNode(name, node -> {
                    node.getSpecBuilder().setMemoryBytes(100).addNumaBuilder().addCoreIds(0);
                    node.getSpecBuilder().addDomainsBuilder().setLevel("hall").setName(hall);
                    node.getSpecBuilder().addDomainsBuilder().setLevel("rack").setName("r");
                }));
        running("old", "mine", 0);
        PendingJob job = job("a", 2, 0, GPU);

        List<Round.Decision> decisions = decide(round -> {
            List<TopologyDomain> all = round.domains();
            TopologyDomain rack = all.get(2);
            assertThat(all)
                    .map(TopologyDomain::path)
                    .containsExactly("", "hall=east", "hall=east/rack=r", "hall=west", "hall=west/rack=r");
            assertThat(tuple(rack.level(), rack.name(), rack.cpuMilli(), rack.memoryBytes()))
                    .isEqualTo(tuple("rack", "r", 2_000L, 200L));
            assertThat(rack.levels()).containsOnly("hall", "rack");
            assertThat(rack.parent()).contains(all.get(1));
            assertThat(all.get(0).children()).containsExactly(all.get(1), all.get(3));
            assertThat(all.get(0).leaves()).containsExactly(rack, all.get(4));
            assertThat(round.domainsOf(round.nodes().get(2))).containsExactly(all.get(1), rack);
            assertThat(round.domainsOf(round.nodes().get(3))).isEmpty();
            job.tasks().forEach(task -> round.place(task, rack.nodes().get(task.index())));
            assertThat(all).map(TopologyDomain::deviceMilli).containsExactly(13_000L, 6_000L, 6_000L, 4_000L, 4_000L);
            round.unplace(job.tasks().get(1));
            assertThat(rack.deviceMilli()).isEqualTo(7_000);
            job.tasks().forEach(round::unplace);
            round.preempt(round.preemptible().get(0));
            assertThat(all.get(0).deviceMilli()).isEqualTo(16_000);
        });

        assertThat(decisions).singleElement().matches(Round.Decision::preempts);
        assertThat(job.reason).isEmpty();
    }

    @Test
    void onlyMandatoryLevelsAreRequired() {
        Job.Builder message = job("a", 1, 0).message().toBuilder();
        message.getSpecBuilder().getTopologyBuilder().setPack("row").setRequired(true);
        message.getSpecBuilder()
                .getGroupsBuilder(0)
                .getTopologyBuilder()
                .setWithin("hall")
                .setPack("rack");
        PendingJob job = new PendingJob(message.build(), cache.clock());

        assertThat(job.requiredLevels()).containsOnly("row");
        assertThat(job.tasks().get(0).requiredLevels()).containsOnly("hall");
    }

    @Test
    void aNodeThatCannotAttachFitsOnlyTasksWithoutPooledAmounts() {
        Task plain = job("a", 1, 0, GPU).tasks().get(0);
        List<Task> pooled = Stream.of(
                        Resources.newBuilder().setPooledMemoryBytes(1),
                        Resources.newBuilder().setPooledStorageBytes(1))
                .map(request -> new Task(
                        plain.job(),
                        plain.group().toBuilder().setResources(request).build(),
                        plain.shape(),
                        0))
                .toList();
        for (String condition : List.of(AttachConditions.ATTACH, AttachConditions.DETACH)) {
            addNode(
                    condition,
                    node -> node.getStatusBuilder().addConditionsBuilder().setName(condition));
            assertThat(cache.nodes().get(condition).fits(plain)).isTrue();
            assertThat(pooled).noneMatch(cache.nodes().get(condition)::fits);
        }
    }

    @Test
    void unsuitableDevicesAreBlamed() {
        Task task = job("a", 1, 0, GPU).tasks().get(0);
        Consumer<Round> function = round -> round.place(task, round.nodes().get(0), List.of(99));
        assertThatThrownBy(() -> decide(function)).hasMessageContaining("does not fit the given devices of n");
    }

    @Test
    void thePlacerGetsEachNodeOnce() {
        PendingJob job = job("a", 1, 0, GPU);
        decide(round -> {
            Node node = round.nodes().get(0);
            round.placeBuiltin(job, List.of(node, node));
        });
        assertThat(asked.get(0).getNodesList()).containsExactly("n");
    }

    @Test
    void aSentGangCountsOnceUntilItsJobChanges() {
        PendingJob job = job("a", 1, 0, GPU);
        place(job, 0);
        register();
        assertThat(free()).isEqualTo(3_000);
        Job.Builder running = job.message().toBuilder();
        running.getStatusBuilder().setPhase(JobPhase.JOB_PHASE_RUNNING);
        cache.apply(List.of(WatchEvent.newBuilder().setJob(running).build()), 3);
        assertThat(free()).isEqualTo(4_000);
    }

    @Test
    void onlyCompleteGangsAreSent() {
        assertThat(place(job("rigid", 2, 0, GPU), 0)).isEmpty();
        assertThat(place(job("gap", 2, 1, GPU), 1)).isEmpty();
        assertThat(free()).isEqualTo(4_000);
        assertThat(place(job("elastic", 2, 1, GPU), 0)).hasSize(1);
    }

    @Test
    void thePlacerIsAskedOnceForAlikeJobsAndKnowsTheRound() {
        PendingJob first = job("a", 1, 0, GPU);
        List<PendingJob> others = List.of(job("b", 1, 0, GPU), job("c", 1, 0, GPU), job("d", 2, 0, GPU));
        decide(round -> {
            round.place(first.tasks().get(0), round.nodes().get(0));
            others.forEach(round::placeBuiltin);
        });
        assertThat(asked)
                .extracting(request ->
                        request.getJobUid() + " after " + request.getAssumed(0).getJobUid())
                .containsExactly("b after a", "d after a");
        assertThat(others).extracting(job -> job.reason).containsOnly("full");
    }

    private void running(String uid, String scheduler, int... ordinals) {
        Job.Builder job = Job.newBuilder().setUid(uid).setCreatedMillis(72_100);
        job.getSpecBuilder().setScheduler(scheduler);
        job.getStatusBuilder()
                .setPhase(JobPhase.JOB_PHASE_RUNNING)
                .setEarlierAttemptsMillis(300)
                .setAllocatedClusterMillis(900);
        Allocation.Builder held =
                Allocation.newBuilder().setId(uid).setNode("n").setState(AllocationState.ALLOCATION_STATE_BOUND);
        held.getTaskBuilder().setJobUid(uid);
        for (int ordinal : ordinals) {
            held.getClaimBuilder().addDevicesBuilder().setOrdinal(ordinal).setMilli(1_000);
        }
        cache.apply(
                List.of(
                        WatchEvent.newBuilder().setJob(job).build(),
                        WatchEvent.newBuilder().setAllocation(held).build()),
                2);
    }

    @Test
    void onlyTheVictimsWhoseResourcesAreTakenAreEvicted() {
        running("a", "mine", 0, 1);
        running("b", "mine", 2, 3);
        PendingJob job = job("c", 1, 0, GPU);

        List<Round.Decision> decisions = decide(round -> {
            round.preemptible().forEach(victim -> round.preempt(victim, "for\nc"));
            round.place(job.tasks().get(0), round.nodes().get(0));
            assertThat(round.preemptible().stream().map(round::reprieve)).containsExactly(false, true);
            assertThat(round.nodes().get(0).deviceMilli()).isEqualTo(1_000);
        });

        assertThat(decisions.get(0).gang().getEvictionsList())
                .extracting(one -> one.getAllocation().getId() + " " + one.getReason())
                .containsExactly("a for c");
        assertThat(decisions.get(1).gang().getNominate()).isTrue();
        assertThat(Plans.sequences(decisions))
                .containsExactly(List.of(decisions.subList(0, 1), decisions.subList(1, 2)));
        assertThat(cache.running()).extracting(RunningJob::uid).containsExactly("b");
        assertThat(free()).isZero();
    }

    @Test
    void aVictimFreesNoQuarantinedDeviceAndThePlacerKnowsIt() {
        WatchEvent.Builder event = WatchEvent.newBuilder()
                .setNode(cache.nodes().values().iterator().next().message());
        event.getNodeBuilder().getStatusBuilder().addQuarantinedBuilder().setOrdinal(0);
        cache.apply(List.of(event.build()), 2);
        running("a", "mine", 0, 1, 2, 3);
        PendingJob job = job("b", 1, 0, GPU);

        decide(round -> {
            round.placeBuiltin(job);
            round.preempt(round.preemptible().get(0));
            assertThat(round.nodes().get(0).deviceMilli()).isEqualTo(3_000);
            round.placeBuiltin(job);
        });

        assertThat(asked).extracting(PlaceGangRequest::getAssumedCount).containsExactly(0, 1);
    }

    @Test
    void theJobsOfOtherSchedulersAreSeenAndNotPreempted() {
        running("a", "default", 0, 1);

        assertThatThrownBy(() -> decide(round -> {
                    assertThat(round.runningJobs())
                            .extracting(RunningJob::deviceMilli)
                            .containsExactly(2_000L);
                    round.preempt(round.runningJobs().get(0));
                }))
                .hasMessageContaining("one of round.preemptible()");
    }

    @Test
    void timesSpanAttemptsAndBothClocks() {
        running("a", "mine", 0);
        cache.clock().nowMillis = 1_000;
        cache.clock().wallOffsetMillis = 72_000;

        assertThat(cache.running())
                .extracting(RunningJob::runMillis, RunningJob::waitedMillis)
                .containsExactly(tuple(400L, 500L));
    }

    @Test
    void theEarliestTimerOfTheLastRoundCounts() {
        decide(round -> List.of(30L, 10L, 20L).forEach(round::wakeAfter));
        assertThat(cache.clock().wakeMillis).isEqualTo(10);
        decide(round -> {});
        assertThat(cache.clock().wakeMillis).isZero();
        assertThatThrownBy(() -> decide(round -> round.wakeAfter(Long.MAX_VALUE)))
                .hasMessageContaining("0 to a year");
    }

    @Test
    void aCopyThatHangsYieldsAndNamesItsJobsOnce() {
        Health health = new Health();
        List<PendingJob> jobs = List.of(job("a", 1, 0, GPU));
        health.begin(jobs, 0);

        assertThat(health.isHealthy(59_999)).isTrue();
        assertThat(health.stalledJobs(59_999)).isEmpty();
        assertThat(health.isHealthy(60_000)).isFalse();
        assertThat(health.stalledJobs(60_000)).isEqualTo(jobs);
        assertThat(health.stalledJobs(60_001)).isEmpty();
        health.end(false, 70_000);
        assertThat(health.isHealthy(70_000)).isTrue();
    }

    @Test
    void aPastRoundIsRefused() {
        List<Round> past = new ArrayList<>();
        decide(past::add);

        assertThatThrownBy(() -> past.get(0).wakeAfter(1)).hasMessageContaining("round: over");
    }
}
