package io.surestate.server.subsystem.sums;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
class ReportPeriodTest {
    private static List<ReportPeriod> cut(String zone, String from, String to, ChronoUnit unit) {
        return ReportPeriod.cut(millis(zone, from), millis(zone, to), unit, ZoneId.of(zone));
    }

    private static long millis(String zone, String local) {
        return LocalDateTime.parse(local).atZone(ZoneId.of(zone)).toInstant().toEpochMilli();
    }

    @Test
    void aDayOnWhichClocksGoBackHasTwentyFiveHours() {
        List<ReportPeriod> days = cut("Europe/Berlin", "2026-10-24T18:00", "2026-10-26T06:00", ChronoUnit.DAYS);
        List<ReportPeriod> hours = cut("Europe/Berlin", "2026-10-25T00:00", "2026-10-26T00:00", ChronoUnit.HOURS);

        assertThat(days)
                .map(day ->
                        Duration.ofMillis(day.endMillis() - day.startMillis()).toHours())
                .containsExactly(6L, 25L, 6L);
        assertThat(days.getFirst().key().getStartMillis()).isEqualTo(millis("Europe/Berlin", "2026-10-24T00:00"));
        assertThat(hours).map(ReportPeriod::key).hasSize(25).doesNotHaveDuplicates();
    }

    @ParameterizedTest
    @ValueSource(strings = {"Asia/Kathmandu", "Australia/Lord_Howe", "America/Santiago", "Pacific/Chatham"})
    void periodsCoverAYearWithoutAGapWhereClocksChangeOddly(String zone) {
        for (ChronoUnit unit : List.of(ChronoUnit.HOURS, ChronoUnit.DAYS, ChronoUnit.MONTHS)) {
            long at = millis(zone, "2026-01-15T07:13:05");
            for (ReportPeriod period : cut(zone, "2026-01-15T07:13:05", "2027-01-15T09:00", unit)) {
                assertThat(period.startMillis()).isEqualTo(at).isLessThan(period.endMillis());
                assertThat(period.key().getStartMillis()).isLessThanOrEqualTo(at);
                if (unit != ChronoUnit.HOURS) {
                    assertThat(local(zone, period.endMillis() - 1, unit)).isEqualTo(local(zone, at, unit));
                }
                at = period.endMillis();
            }
            assertThat(at).isEqualTo(millis(zone, "2027-01-15T09:00"));
        }
    }

    private static String local(String zone, long millis, ChronoUnit unit) {
        return LocalDateTime.ofInstant(Instant.ofEpochMilli(millis), ZoneId.of(zone))
                .toString()
                .substring(0, unit == ChronoUnit.DAYS ? 10 : 7);
    }
}
