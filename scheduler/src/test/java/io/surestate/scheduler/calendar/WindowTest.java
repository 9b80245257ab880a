package io.surestate.scheduler.calendar;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.AdvanceReservation;
import io.surestate.api.v1.Recurrence;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WindowTest {
    @ParameterizedTest
    @CsvSource({
        // 22:00 in Berlin, before and after the change to summer time.
        "DAILY,  2027-01-10T21:00:00Z, 2027-03-27T12:00:00Z, 2027-03-27T21:00:00Z",
        "DAILY,  2027-01-10T21:00:00Z, 2027-03-28T12:00:00Z, 2027-03-28T20:00:00Z",
        // 02:30 is skipped once, and the next day is as before.
        "DAILY,  2027-01-10T01:30:00Z, 2027-03-27T12:00:00Z, 2027-03-28T01:30:00Z",
        "DAILY,  2027-01-10T01:30:00Z, 2027-03-28T12:00:00Z, 2027-03-29T00:30:00Z",
        // 02:30 happens twice, with one window.
        "WEEKLY, 2027-01-10T01:30:00Z, 2027-10-30T12:00:00Z, 2027-10-31T00:30:00Z",
        "WEEKLY, 2027-01-10T01:30:00Z, 2027-10-31T01:30:00Z, 2027-11-07T01:30:00Z",
        // Within a window, and a century on.
        "DAILY,  2027-01-10T21:00:00Z, 2027-01-11T21:59:59Z, 2027-01-11T21:00:00Z",
        "DAILY,  2027-01-10T21:00:00Z, 2127-01-11T22:00:00Z, 2127-01-12T21:00:00Z"
    })
    void keepsTheLocalTime(String repeat, Instant first, Instant now, Instant expected) {
        AdvanceReservation reservation = AdvanceReservation.newBuilder()
                .setStartMillis(first.toEpochMilli())
                .setDurationMillis(3_600_000)
                .setRepeat(Recurrence.valueOf("RECURRENCE_" + repeat))
                .setTimeZone("Europe/Berlin")
                .build();
        Window window = Window.notEndedAt(reservation, now.toEpochMilli()).orElseThrow();
        assertThat(Instant.ofEpochMilli(window.start())).isEqualTo(expected);
        assertThat(window.end() - window.start()).isEqualTo(3_600_000);
    }

    @Test
    void aSingleWindowEnds() {
        AdvanceReservation once = AdvanceReservation.newBuilder()
                .setStartMillis(1_000)
                .setDurationMillis(1_000)
                .build();
        assertThat(Window.notEndedAt(once, 1_999)).isPresent();
        assertThat(Window.notEndedAt(once, 2_000)).isEmpty();
    }
}
