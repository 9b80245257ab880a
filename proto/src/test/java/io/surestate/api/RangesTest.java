package io.surestate.api;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RangesTest {
    @Test
    void aNegativeBoundIsNotJoinedWithADash() {
        assertThat(Ranges.problem("priority", 5000, -1000, 1000)).contains("priority: 5000 (expected: -1000 to 1000)");
        assertThat(Ranges.problem("count", 0, 1, 8)).contains("count: 0 (expected: 1-8)");
    }
}
