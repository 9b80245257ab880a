package io.surestate.client.scheduler;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.DeviceRequest;
import io.surestate.api.v1.DeviceShare;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.NodeState;
import io.surestate.api.v1.PlaceGangRequest;
import io.surestate.api.v1.PlaceGangResponse;
import io.surestate.api.v1.WatchEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a round sees and decides, without a cluster. */
class RoundTest {
    private static final DeviceRequest GPU = DeviceRequest.newBuilder()
            .setKind(DeviceKind.DEVICE_KIND_GPU)
            .setCount(1)
            .build();

    private final Cache cache = new Cache("mine", "");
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
        return new Round(cache, cache.waiting(), 0, this::full, List.of()).run(function);
    }

    private List<Round.Decision> place(PendingJob job, int index) {
        return decide(round -> round.place(job.tasks().get(index), round.nodes().get(0)));
    }

    private long free() {
        return cache.nodes().values().stream().mapToLong(Node::deviceMilli).sum();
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
}
