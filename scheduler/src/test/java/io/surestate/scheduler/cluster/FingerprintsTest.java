package io.surestate.scheduler.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.scheduler.PlacementView.Reserved;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

class FingerprintsTest {
    @Test
    void allPairsOfNumberedNodesDiffer() {
        Set<Long> seen = new HashSet<>();
        for (int one = 0; one < 300; one++) {
            for (int other = 0; other < one; other++) {
                seen.add(Fingerprints.of(1, new Reserved(Set.of("n" + one, "n" + other), Set.of())));
            }
        }
        assertThat(seen).hasSize(300 * 299 / 2).doesNotContain(0L);
    }

    @Test
    void allPairsOfSmallNumbersDiffer() {
        Set<Long> seen = new HashSet<>();
        for (int pair = 0; pair < 300 * 300; pair++) {
            seen.add(Fingerprints.with(Fingerprints.with(0, pair / 300), pair % 300));
        }
        assertThat(seen).hasSize(300 * 300);
    }
}
