package io.surestate.cli.usage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import java.time.ZoneId;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class PeriodOptionsTest {
    private static PeriodOptions.Period resolve(String line) {
        return CommandLine.populateCommand(new PeriodOptions(), line.split(" ", -1))
                .resolve(Instant.parse("2027-04-01T03:00:00Z").toEpochMilli(), ZoneId.of("Europe/Berlin"));
    }

    @ParameterizedTest
    @CsvSource({
        "--month last, 2027-02-28T23:00:00Z, 2027-03-31T22:00:00Z",
        "--month this, 2027-03-31T22:00:00Z, 2027-04-01T03:00:00Z",
        "--month last --time-zone America/New_York, 2027-02-01T05:00:00Z, 2027-03-01T05:00:00Z",
        "--month 2026/2 --time-zone UTC, 2026-02-01T00:00:00Z, 2026-03-01T00:00:00Z",
        "--start 2027-01-01 --end 2027-01-01T08:00, 2026-12-31T23:00:00Z, 2027-01-01T07:00:00Z",
        "--since 2h, 2027-04-01T01:00:00Z, 2027-04-01T03:00:00Z"
    })
    void periodsFollowTheTimeZone(String line, Instant start, Instant end) {
        assertThat(resolve(line))
                .extracting(PeriodOptions.Period::startMillis, PeriodOptions.Period::endMillis)
                .containsExactly(start.toEpochMilli(), end.toEpochMilli());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--month 2027-13",
                "--month march",
                "--month 2027-05",
                "--month 1969-01",
                "--month last --since 1d",
                "--end today",
                "--start today --end 2027-01-01",
                "--time-zone Mars"
            })
    void aWrongPeriodIsRefused(String line) {
        assertThatThrownBy(() -> resolve(line)).hasMessageContaining("(expected: ");
    }
}
