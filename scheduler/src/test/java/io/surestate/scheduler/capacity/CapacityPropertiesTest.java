package io.surestate.scheduler.capacity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.surestate.scheduler.placer.Placer;
import io.surestate.scheduler.placer.ScoredPlacement;
import io.surestate.scheduler.policy.BestFitPolicy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;

class CapacityPropertiesTest {
    @Provide
    Arbitrary<List<NodeRow>> nodes() {
        return Cluster.nodes();
    }

    @Provide
    Arbitrary<List<Cluster.Step>> steps() {
        return Cluster.steps();
    }

    private static String state(ClusterCapacity capacity) {
        StringBuilder state = new StringBuilder();
        for (int node = 0; node < capacity.size(); node++) {
            NodeRow row = capacity.node(node);
            state.append(row.cpuFreeMilli()).append(' ').append(row.memoryFreeBytes());
            for (int position = 0; position < row.deviceCount(); position++) {
                state.append(' ').append(row.deviceFreeMilli(position));
            }
            state.append('/');
        }
        return state.toString();
    }

    private static void assertWithinCapacity(ClusterCapacity capacity) {
        for (int node = 0; node < capacity.size(); node++) {
            NodeRow row = capacity.node(node);
            assertThat(row.cpuFreeMilli()).isBetween(0L, row.cpuCapacityMilli());
            assertThat(row.memoryFreeBytes()).isBetween(0L, row.memoryCapacityBytes());
            long free = 0;
            for (int position = 0; position < row.deviceCount(); position++) {
                assertThat(row.deviceFreeMilli(position)).isBetween(0, 1000);
                free += row.deviceFreeMilli(position);
            }
            assertThat(row.devicesFreeMilli()).isEqualTo(free);
        }
    }

    private static void assertObeysTheLedger(Shape shape, NodeRow row, Fit fit) {
        assertThat(fit.cpuMilli()).isEqualTo(shape.cpuMilli());
        assertThat(fit.memoryBytes()).isEqualTo(shape.memoryBytes());
        assertThat(fit.deviceCount()).isEqualTo(shape.deviceCount());
        int fractions = 0;
        for (int i = 0; i < fit.coreCount(); i++) {
            assertThat(fit.coreMilli(i)).isBetween(1, 1000);
            fractions += fit.coreMilli(i) < 1000 ? 1 : 0;
            assertThat(i == 0 || fit.coreId(i) > fit.coreId(i - 1)).isTrue();
        }
        assertThat(fractions).isLessThanOrEqualTo(1);
        List<Integer> requested = new ArrayList<>();
        shape.devices().forEach(ask -> {
            for (int i = 0; i < ask.count(); i++) {
                requested.add(ask.milli());
            }
        });
        List<Integer> given = new ArrayList<>();
        for (int i = 0; i < fit.deviceCount(); i++) {
            given.add(fit.deviceMilli(i));
            assertThat(i == 0 || fit.devicePosition(i) > fit.devicePosition(i - 1))
                    .isTrue();
        }
        assertThat(given).containsExactlyInAnyOrderElementsOf(requested);
        assertThat(Claims.of(row, fit).getDevicesCount()).isEqualTo(fit.deviceCount());
    }

    @Property(tries = 300)
    void nothingGoesBelowZeroOrAboveCapacityAndAllComesBack(
            @ForAll("nodes") List<NodeRow> rows, @ForAll("steps") List<Cluster.Step> steps) {
        ClusterCapacity capacity = new ClusterCapacity(rows);
        String before = state(capacity);
        Placer placer = new Placer(capacity, new BestFitPolicy());
        List<ScoredPlacement> placed = new ArrayList<>();
        for (Cluster.Step step : steps) {
            if (step.arrives()) {
                Optional<ScoredPlacement> place = placer.best(step.shape());
                place.ifPresent(found -> {
                    assertObeysTheLedger(step.shape(), capacity.node(found.node()), found.fit());
                    capacity.take(found.node(), found.fit());
                    placed.add(found);
                });
            } else if (!placed.isEmpty()) {
                ScoredPlacement gone = placed.remove(step.turn() % placed.size());
                capacity.release(gone.node(), gone.fit());
            }
            assertWithinCapacity(capacity);
        }
        placed.forEach(place -> capacity.release(place.node(), place.fit()));
        assertThat(state(capacity)).isEqualTo(before);
    }

    @Property(tries = 200)
    void takingAndReleasingIsIdentityToTheByte(
            @ForAll("nodes") List<NodeRow> rows, @ForAll("steps") List<Cluster.Step> steps) {
        ClusterCapacity capacity = new ClusterCapacity(rows);
        Placer placer = new Placer(capacity, new BestFitPolicy());
        for (Cluster.Step step : steps) {
            String before = state(capacity);
            List<ScoredPlacement> gang =
                    placer.placeUpTo(step.shape(), 1 + step.turn() % 3, NodeSet.range(0, capacity.size()));
            placer.undo(gang);
            assertThat(state(capacity)).isEqualTo(before);
            placer.placeUpTo(step.shape(), 1, NodeSet.range(0, capacity.size()));
        }
    }

    @Property(tries = 200)
    void whatIsNotFreeIsRefusedAndNothingChanges(
            @ForAll("nodes") List<NodeRow> rows, @ForAll("steps") List<Cluster.Step> steps) {
        ClusterCapacity capacity = new ClusterCapacity(rows);
        Placer placer = new Placer(capacity, new BestFitPolicy());
        for (Cluster.Step step : steps) {
            Optional<ScoredPlacement> place = placer.best(step.shape());
            if (place.isEmpty() || step.shape().deviceMilli() == 0) {
                continue;
            }
            Fit fit = place.get().fit();
            capacity.take(place.get().node(), fit);
            String taken = state(capacity);
            if (fit.deviceMilli(0) > capacity.node(place.get().node()).deviceFreeMilli(fit.devicePosition(0))) {
                assertThatThrownBy(() -> capacity.take(place.get().node(), fit))
                        .isInstanceOf(IllegalArgumentException.class);
                assertThat(state(capacity)).isEqualTo(taken);
            }
        }
    }
}
