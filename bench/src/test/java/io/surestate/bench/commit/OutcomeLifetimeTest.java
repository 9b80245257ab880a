package io.surestate.bench.commit;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.limits.ApiLimits;
import java.util.PriorityQueue;
import java.util.Queue;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OutcomeLifetimeTest {
    /** The rate of a new server rises as its code is compiled. */
    @ParameterizedTest
    @CsvSource({"1, 1", "13, 13", "50, 50", "5, 15", "5, 50"})
    void unexpiredOutcomesStayBelowTheLimit(int coldPerMilli, int warmPerMilli) {
        OutcomeLifetime lifetime = new OutcomeLifetime();
        Queue<Long> expiries = new PriorityQueue<>();
        int most = 0;
        for (long now = 0; now < 24_000; now++) {
            for (int request = 0; request < (now < 8_000 ? coldPerMilli : warmPerMilli); request++) {
                expiries.add(lifetime.nextExpiry(now));
            }
            while (expiries.element() <= now) {
                expiries.remove();
            }
            most = Math.max(most, expiries.size());
        }
        assertThat(most).isBetween(8_000, ApiLimits.REQUESTS_PER_PRINCIPAL_MAX * 9 / 10);
    }
}
