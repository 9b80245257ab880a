package io.surestate.command.input;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.time.Instant;
import java.time.ZonedDateTime;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TimesTest {
    private static final ZonedDateTime NOW = ZonedDateTime.parse("2027-03-01T12:30+01:00[Europe/Berlin]");

    @ParameterizedTest
    @CsvSource({
        "4:00,PT4M",
        "30,PT30M",
        "1:30:00,PT90M",
        "72:00:00,P3D",
        "2-12,P2DT12H",
        "0-2:05,PT125M",
        "1-00:00:07,P1DT7S",
        "90m,PT90M",
        "UNLIMITED,PT0S"
    })
    void readsTimeLimits(String text, Duration limit) {
        assertThat(Times.limitMillis("--time", text)).isEqualTo(limit.toMillis());
    }

    @ParameterizedTest
    @CsvSource({
        "16:00,2027-03-01T15:00:00Z",
        "4pm,2027-03-01T15:00:00Z",
        "noon,2027-03-02T11:00:00Z",
        "tomorrow,2027-03-01T23:00:00Z",
        "now+60,2027-03-01T11:31:00Z",
        "now+2hours,2027-03-01T13:30:00Z",
        "+1h30m,2027-03-01T13:00:00Z",
        "2027-07-01,2027-06-30T22:00:00Z",
        "2027-07-01 08:00,2027-07-01T06:00:00Z",
        "2027-10-31T02:30+01:00,2027-10-31T01:30:00Z",
        "2027-03-28T02:30:00Z,2027-03-28T02:30:00Z"
    })
    void readsPointsInTime(String text, Instant time) {
        assertThat(Times.futureMillis("--begin", text, NOW)).isEqualTo(time.toEpochMilli());
    }

    @ParameterizedTest
    @CsvSource({
        "2027-03-28T02:30,clocks jump from 2027-03-28T02:00 to 2027-03-28T03:00",
        "2027-10-31T02:30,2027-10-31T02:30+02:00 or 2027-10-31T02:30+01:00",
        "2027-02-30,a time such as",
        "25:00,a time such as",
        "30,a time such as"
    })
    void refusesTimesThatAreMissingOrAmbiguous(String text, String advice) {
        assertThatThrownBy(() -> Times.futureMillis("--begin", text, NOW)).hasMessageContainingAll("--begin", advice);
    }

    @ParameterizedTest
    @CsvSource({"0301,2027-03-01T00:00Z", "03/01/26,2026-03-01T00:00Z", "03.01-8:30,2027-03-01T08:30Z"})
    void readsDatesWithTheMonthFirst(String text, ZonedDateTime expected) {
        assertThat(Times.pastMillis("-S", text, ZonedDateTime.parse("2027-06-01T12:00Z")))
                .isEqualTo(expected.toInstant().toEpochMilli());
    }

    @ParameterizedTest
    @CsvSource({
        "2026-10-25T02:00,2026-10-25T00:00:00Z,2026-10-25T01:00:00Z",
        "2026-03-29T02:30,2026-03-29T01:00:00Z,2026-03-29T01:00:00Z"
    })
    void aSearchTakesTimesThatAreMissingOrAmbiguous(String text, Instant start, Instant end) {
        assertThat(Times.pastMillis("-S", text, NOW)).isEqualTo(start.toEpochMilli());
        assertThat(Times.latestPastMillis("-E", text, NOW)).isEqualTo(end.toEpochMilli());
    }
}
