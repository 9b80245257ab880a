package io.surestate.scheduler.capacity;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.DeviceKind;
import io.surestate.scheduler.placer.Placer;
import io.surestate.scheduler.placer.ScoredPlacement;
import io.surestate.scheduler.policy.BestFitPolicy;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import org.junit.jupiter.api.Test;

class DeviceLinksTest {
    /** Devices 0 to 7 in bridged pairs of 600, as cards with a bridge have them; 2 and 3 only by 100. */
    private static Placer bridged() {
        NodeRowBuilder row = NodeRow.builder("a").memory(10);
        for (int ordinal = 0; ordinal < 8; ordinal++) {
            row.device(ordinal, DeviceKind.DEVICE_KIND_GPU, "X", 1_000);
        }
        for (int ordinal = 0; ordinal < 8; ordinal += 2) {
            row.link(ordinal, ordinal + 1, ordinal == 2 ? 100 : 600);
        }
        return new Placer(new ClusterCapacity(List.of(row.build())), new BestFitPolicy());
    }

    private static Shape linked(int devices, long bits) {
        return new Shape(
                0,
                1,
                List.of(new DeviceRequirement(
                        DeviceKind.DEVICE_KIND_GPU, List.of(), devices, DeviceRequirement.WHOLE_MILLI)),
                new ExtendedRequirements(0, 0, List.of(), List.of(), false, bits, List.of()));
    }

    private static List<Integer> devices(ScoredPlacement place) {
        return IntStream.range(0, place.fit().deviceCount())
                .mapToObj(place.fit()::devicePosition)
                .toList();
    }

    @Test
    void eachTaskGetsDevicesThatAreJoinedByWhatItAsksFor() {
        assertThat(bridged().placeUpTo(linked(2, 600), 9))
                .extracting(DeviceLinksTest::devices)
                .containsExactlyInAnyOrder(List.of(0, 1), List.of(4, 5), List.of(6, 7));
        assertThat(bridged().placeUpTo(linked(2, 100), 9)).hasSize(4);
    }

    @Test
    void threeThatAreNotAllJoinedAreNotGiven() {
        assertThat(bridged().placeUpTo(linked(3, 1), 1)).isEmpty();
        assertThat(bridged().placeUpTo(linked(1, 600), 9)).hasSize(8);
    }

    @Property(tries = 500)
    void islandsAreAllTheLargestSetsOfWhichEachTwoAreJoined(
            @ForAll @IntRange(min = 1, max = 7) int size, @ForAll int seed) {
        Random random = new Random(seed);
        long[] bits = new long[size * size];
        for (int one = 0; one < size; one++) {
            for (int other = 0; other < one; other++) {
                bits[one * size + other] = random.nextInt(3);
                bits[other * size + one] = bits[one * size + other];
            }
        }
        List<BitSet> whole = IntStream.range(1, 1 << size)
                .mapToObj(set -> BitSet.valueOf(new long[] {set}))
                .filter(set -> isJoined(set, bits, size))
                .toList();
        List<BitSet> largest = whole.stream()
                .filter(set -> whole.stream().noneMatch(other -> !other.equals(set) && contains(other, set)))
                .toList();
        assertThat(new DeviceLinks(size, Arrays.copyOf(bits, bits.length)).cliques(1))
                .containsExactlyInAnyOrderElementsOf(largest);
    }

    private static boolean isJoined(BitSet set, long[] bits, int size) {
        return set.stream()
                .allMatch(one -> set.stream().allMatch(other -> one == other || bits[one * size + other] > 0));
    }

    private static boolean contains(BitSet larger, BitSet smaller) {
        return smaller.stream().allMatch(larger::get);
    }
}
