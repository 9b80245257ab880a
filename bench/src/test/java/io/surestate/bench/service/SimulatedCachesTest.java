package io.surestate.bench.service;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SimulatedCachesTest {
    @Test
    void aNodeCopiesOnceAndEvictsTheLeastRecentlyUsed() {
        SimulatedCaches caches = new SimulatedCaches(2, 100);

        assertThat(caches.use("n", "a", 0)).isEqualTo(100);
        assertThat(caches.use("n", "b", 10)).isEqualTo(110);
        assertThat(caches.use("n", "a", 20)).isEqualTo(100);
        assertThat(caches.use("n", "c", 30)).isEqualTo(130);

        assertThat(caches.holdersOf("a")).containsExactly("n");
        assertThat(caches.holdersOf("b")).isEmpty();
    }
}
