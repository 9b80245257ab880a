package io.surestate.bench.faults.inject;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PlannedFaultTest {
    private final List<List<PlannedFault>> rounds = IntStream.range(0, 2_000)
            .mapToObj(seed -> PlannedFault.overlapping(3, FaultKinds.ALL, "s1", new Random(seed)))
            .toList();

    private static long count(List<PlannedFault> round, String pattern) {
        return round.stream()
                .filter(fault -> (fault.kind().name() + " " + fault.target()).matches(pattern))
                .count();
    }

    @Test
    void everyKindIsDrawnAndTheQuorumIsSometimesLost() {
        assertThat(rounds).allMatch(round -> round.size() == 3);
        assertThat(rounds.stream().flatMap(List::stream).map(PlannedFault::kind))
                .containsAll(FaultKinds.ALL);
        assertThat(rounds)
                .anyMatch(round -> count(round, "kill-.* s.") == 2)
                .anyMatch(round -> count(round, "(share-hang|isolate)-node n1") == 2)
                .anyMatch(round -> count(round, "(replace|partition)-leader s1") == 2);
    }

    @Test
    void noRoundDestroysTheDataOfTwoServers() {
        assertThat(rounds).allMatch(round -> count(round, "(replace|flip)-.*") <= 1);
    }
}
