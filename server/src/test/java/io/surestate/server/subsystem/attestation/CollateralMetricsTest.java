package io.surestate.server.subsystem.attestation;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.server.metrics.Metric;
import io.surestate.server.metrics.Samples;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CollateralMetricsTest {
    private static final Instant NOW = Instant.parse("2027-01-01T00:00:00Z");

    /** The rules of 0.6.0 fire for any credential within 30 days, and those of 0.7.0 for collateral among them within 14. */
    @ParameterizedTest
    @CsvSource({"P32D, true", "P31D, false", "P29D, false", "P14D, false", "P13DT23H, true", "-P1D, true"})
    void collateralIsListedAmongCredentialsUnlessThatAlertsTooEarly(Duration left, boolean listed) {
        Instant expires = NOW.plus(left);
        Map<List<String>, Double> series = Map.of(List.of("evidence", "n1"), (double) expires.getEpochSecond());
        Samples samples = new Samples();

        CollateralMetrics.sample(List.of(), Map.of("n1", expires), NOW, samples);

        assertThat(samples.series(Metric.COLLATERAL_EXPIRY)).isEqualTo(series);
        assertThat(samples.series(Metric.CREDENTIAL_EXPIRY)).isEqualTo(listed ? series : Map.of());
    }
}
