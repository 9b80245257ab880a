package io.surestate.bench.commit;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class ColdStartTest {
    @Test
    void oneFastSecondDoesNotCountAsWarm() {
        assertThat(ColdStart.secondsToWarm(List.of(10L, 95L, 20L, 70L, 80L, 95L, 100L, 100L)))
                .isEqualTo(6);
    }
}
