package io.surestate.scheduler.capacity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.surestate.api.v1.Claim;
import io.surestate.api.v1.CoreShare;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.DeviceRequest;
import io.surestate.api.v1.DeviceShare;
import io.surestate.api.v1.Resources;
import io.surestate.scheduler.placer.Placer;
import io.surestate.scheduler.placer.ScoredPlacement;
import io.surestate.scheduler.policy.BestFitPolicy;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClusterCapacityTest {
    private static final long GIB = Cluster.GIB;

    private static Shape shape(long cpuMilli, int gpus, int milli) {
        List<DeviceRequirement> asks = gpus == 0
                ? List.of()
                : List.of(new DeviceRequirement(DeviceKind.DEVICE_KIND_GPU, List.of(), gpus, milli));
        return new Shape(cpuMilli, GIB, asks);
    }

    private static ClusterCapacity capacity(String... names) {
        return new ClusterCapacity(List.of(names).stream()
                .map(name -> Cluster.node(name, true, 4, 16, 2, "a"))
                .toList());
    }

    private static ScoredPlacement place(ClusterCapacity capacity, Shape shape) {
        ScoredPlacement place =
                new Placer(capacity, new BestFitPolicy()).best(shape).orElseThrow();
        capacity.take(place.node(), place.fit());
        return place;
    }

    @Test
    void standsInTheOrderOfNamesAndFindsByName() {
        ClusterCapacity capacity = capacity("b", "c", "a");
        assertThat(capacity.node(0).name()).isEqualTo("a");
        assertThat(capacity.indexOf("c")).hasValue(2);
        capacity.addAll(List.of(Cluster.node("aa", true, 4, 16, 2, "a")));
        assertThat(capacity.indexOf("aa")).hasValue(1);
        assertThat(capacity.indexOf("c")).hasValue(3);
        assertThat(capacity.indexOf("d")).isEmpty();
    }

    @Test
    void refusesANameTwice() {
        ClusterCapacity capacity = capacity("a");
        assertThatThrownBy(() -> capacity.addAll(List.of(Cluster.node("a", true, 1, 1, 0, "a"))))
                .hasMessage("node: \"a\" (expected: each name once)");
        assertThatThrownBy(() -> capacity("a", "a")).hasMessageContaining("each name once");
    }

    @Test
    void aPlacerFollowsNodesThatComeChangeAndGo() {
        ClusterCapacity capacity = capacity("b");
        Placer placer = new Placer(capacity, new BestFitPolicy());
        assertThat(placer.best(shape(0, 2, 1000)).orElseThrow().node()).isZero();
        capacity.addAll(List.of(Cluster.node("a", true, 4, 16, 2, "a")));
        assertThat(capacity.node(placer.best(shape(0, 2, 1000)).orElseThrow().node())
                        .name())
                .isEqualTo("a");
        capacity.replace(Cluster.node("a", true, 0, 0, 0, "a"));
        assertThat(capacity.node(placer.best(shape(0, 2, 1000)).orElseThrow().node())
                        .name())
                .isEqualTo("b");
        capacity.replace(NodeRow.builder("b").build());
        assertThat(placer.best(shape(0, 2, 1000))).isEmpty();
    }

    @Test
    void versionsGrowWithEachChange() {
        ClusterCapacity capacity = capacity("a", "b");
        long before = capacity.lastChange(0);
        ScoredPlacement place = place(capacity, shape(1000, 0, 0));
        assertThat(capacity.lastChange(place.node())).isGreaterThan(before);
        long taken = capacity.lastChange(place.node());
        capacity.release(place.node(), place.fit());
        assertThat(capacity.lastChange(place.node())).isGreaterThan(taken);
    }

    @Test
    void aPlacerThatSleptThroughManyChangesIsRightAgain() {
        ClusterCapacity capacity = capacity("a", "b");
        Placer placer = new Placer(capacity, new BestFitPolicy());
        Shape whole = shape(0, 2, 1000);
        ScoredPlacement first = placer.best(whole).orElseThrow();
        for (int i = 0; i < 10_000; i++) {
            capacity.take(first.node(), first.fit());
            capacity.release(first.node(), first.fit());
        }
        capacity.take(first.node(), first.fit());
        assertThat(placer.best(whole).orElseThrow().node()).isEqualTo(1 - first.node());
    }

    @Test
    void fractionsShareACoreAndWholeCoresAreOwnedAlone() {
        ClusterCapacity capacity = capacity("a");
        Claim first =
                Claims.of(capacity.node(0), place(capacity, shape(500, 0, 0)).fit());
        Claim second =
                Claims.of(capacity.node(0), place(capacity, shape(1400, 0, 0)).fit());
        assertThat(first.getCoresList()).containsExactly(core(0, 500));
        assertThat(second.getCoresList()).containsExactly(core(0, 400), core(1, 1000));
        assertThat(new Placer(capacity, new BestFitPolicy()).best(shape(2500, 0, 0)))
                .as("two whole cores and a tenth are free")
                .isEmpty();
        assertThat(new Placer(capacity, new BestFitPolicy()).best(shape(2100, 0, 0)))
                .isPresent();
    }

    private static CoreShare core(int id, int milli) {
        return CoreShare.newBuilder().setCoreId(id).setMilli(milli).build();
    }

    @Test
    void sharesOfSeveralDevicesLieOnDistinctDevices() {
        ClusterCapacity capacity = capacity("a");
        Claim claim =
                Claims.of(capacity.node(0), place(capacity, shape(0, 2, 300)).fit());
        assertThat(claim.getDevicesList()).containsExactly(device(0, 300), device(1, 300));
        assertThat(new Placer(capacity, new BestFitPolicy()).best(shape(0, 3, 100)))
                .isEmpty();
    }

    private static DeviceShare device(int ordinal, int milli) {
        return DeviceShare.newBuilder().setOrdinal(ordinal).setMilli(milli).build();
    }

    @Test
    void aClaimNamesWhatItsFitTakes() {
        ClusterCapacity capacity = capacity("a");
        Claim claim =
                Claims.of(capacity.node(0), place(capacity, shape(1500, 1, 250)).fit());
        assertThat(claim.getCoresList())
                .extracting(CoreShare::getCoreId, CoreShare::getMilli)
                .containsExactly(tuple(0, 1000), tuple(1, 500));
        assertThat(claim.getDevicesList()).containsExactly(device(0, 250));
        assertThat(claim.getMemoryBytes()).isEqualTo(shape(1500, 1, 250).memoryBytes());
    }

    @Test
    void aShapeIsWhatTheContractAsksFor() {
        Resources request = Resources.newBuilder()
                .setCpuMillicores(1500)
                .setMemoryBytes(GIB)
                .addDevices(DeviceRequest.newBuilder()
                        .setKind(DeviceKind.DEVICE_KIND_GPU)
                        .setModel("H100")
                        .setCount(2))
                .build();
        assertThat(Shape.of(request, List.of(), ClusterConsumables.NONE))
                .isEqualTo(new Shape(
                        1500,
                        GIB,
                        List.of(new DeviceRequirement(DeviceKind.DEVICE_KIND_GPU, List.of("H100"), 2, 1000))));
    }

    @Test
    void refusesAmountsThatCannotBe() {
        assertThatThrownBy(() -> new Shape(-1, 0, List.of())).hasMessage("cpuMilli: \"-1\" (expected: at least 0)");
        assertThatThrownBy(() -> new DeviceRequirement(DeviceKind.DEVICE_KIND_GPU, List.of(), 1, 1001))
                .hasMessage("milli: \"1001\" (expected: 1-1000)");
        assertThatThrownBy(() -> new DeviceRequirement(DeviceKind.DEVICE_KIND_GPU, List.of(), 0, 1000))
                .hasMessage("count: \"0\" (expected: at least 1)");
    }
}
