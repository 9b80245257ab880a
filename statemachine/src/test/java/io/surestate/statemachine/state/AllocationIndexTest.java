package io.surestate.statemachine.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pcollections.TreePSet;

class AllocationIndexTest {
    private static final int LOG_NODES = 10;
    private static final int NODES = 1 << LOG_NODES;

    @ParameterizedTest
    @ValueSource(ints = {1, NODES - 1, 389})
    void findsAnOccupiedNodeOfAGangWithFewTestsInWhicheverOrderTheyComeFree(int stride) {
        List<String> nodes = IntStream.range(0, NODES)
                .mapToObj(i -> "n" + (10_000 + i * stride % NODES))
                .toList();
        List<AllocationIndex.Entry> entries = new ArrayList<>();
        nodes.forEach(
                node -> List.of("1", "2").forEach(id -> entries.add(new AllocationIndex.Entry("gang", node, id))));
        List.of("before", "later").forEach(owner -> entries.add(new AllocationIndex.Entry(owner, "foreign", "1")));
        AllocationIndex index = new AllocationIndex(TreePSet.from(entries), 0);
        Set<String> free = new TreeSet<>();
        List<String> tested = new ArrayList<>();

        for (String node : nodes) {
            free.add(node);
            assertThat(index.anyNodeAround("gang", node, name -> tested.add(name) && !free.contains(name)))
                    .isEqualTo(free.size() < NODES);
        }

        assertThat(tested.size()).isLessThan(2 * NODES * LOG_NODES);
    }
}
