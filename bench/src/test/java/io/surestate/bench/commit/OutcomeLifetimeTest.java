package io.surestate.bench.commit;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.limits.ApiLimits;
import java.util.PriorityQueue;
import java.util.Queue;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OutcomeLifetimeTest {
    @ParameterizedTest
    @ValueSource(ints = {1, 13, 50})
    void unexpiredOutcomesStayBelowTheLimit(int requestsPerMilli) {
        OutcomeLifetime lifetime = new OutcomeLifetime();
        Queue<Long> expiries = new PriorityQueue<>();
        int most = 0;
        for (long now = 0; now < 12_000; now++) {
            for (int request = 0; request < requestsPerMilli; request++) {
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
