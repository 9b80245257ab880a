package io.surestate.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Compares sets of ranges with plain lists of indices. */
class IndexSetTest {
    @Test
    void everySmallSetHasTheStoredText() {
        for (long bits = 0; bits < 1 << 14; bits++) {
            List<Integer> indices =
                    BitSet.valueOf(new long[] {bits}).stream().boxed().toList();
            assertHolds(IndexSet.of(indices.stream().mapToInt(Integer::intValue)), indices);
            assertHolds(IndexSet.parse(storedText(indices)), indices);
        }
    }

    @Test
    void rangesMayOverlapAndAreSubtracted() {
        Random random = new Random(1);
        for (int round = 0; round < 10_000; round++) {
            Set<Integer> left = new TreeSet<>();
            Set<Integer> right = new TreeSet<>();
            IndexSet whole = randomSet(random, left);
            assertHolds(whole, List.copyOf(left));
            IndexSet rest = whole.minus(randomSet(random, right));
            left.removeAll(right);
            assertHolds(rest, List.copyOf(left));
        }
    }

    private static IndexSet randomSet(Random random, Set<Integer> indices) {
        StringJoiner text = new StringJoiner(",");
        int last = 0;
        for (int parts = random.nextInt(5); parts > 0; parts--) {
            int first = Math.max(0, last + random.nextInt(-2, 7));
            int step = random.nextInt(1, 5);
            last = first + random.nextInt(16);
            text.add(first + "-" + last + ":" + step);
            for (int index = first; index <= last; index += step) {
                indices.add(index);
            }
        }
        return IndexSet.parse(text.toString());
    }

    private static void assertHolds(IndexSet set, List<Integer> indices) {
        assertThat(set.toString()).isEqualTo(storedText(indices));
        assertThat(set.size()).isEqualTo(indices.size());
        assertThat(set.stream().boxed().toList()).isEqualTo(indices);
        assertThat(IntStream.range(-1, 100).filter(set::contains).boxed().toList())
                .isEqualTo(indices);
        if (!indices.isEmpty()) {
            assertThat(set.min()).isEqualTo(Collections.min(indices));
            assertThat(set.max()).isEqualTo(Collections.max(indices));
        }
    }

    /** Writes the text that every release stores. */
    private static String storedText(List<Integer> sorted) {
        StringJoiner text = new StringJoiner(",");
        int first = 0;
        while (first < sorted.size()) {
            int step = first + 1 < sorted.size() ? sorted.get(first + 1) - sorted.get(first) : 0;
            int last = first;
            while (last + 1 < sorted.size() && sorted.get(last + 1) - sorted.get(last) == step) {
                last++;
            }
            boolean range = step == 1 || last - first >= 2;
            text.add(sorted.get(first) + (range ? "-" + sorted.get(last) + (step == 1 ? "" : ":" + step) : ""));
            first = (range ? last : first) + 1;
        }
        return text.toString();
    }
}
