package io.surestate.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.time.ZoneId;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PosixZoneTest {
    private static final Instant FIRST = Instant.parse("2026-01-01T00:00:00Z");

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            CET-1CEST,M3.5.0,M10.5.0/3 | Europe/Berlin
            EST5EDT,M3.2.0,M11.1.0 | America/New_York
            <+1030>-10:30<+11>-11,M10.1.0,M4.1.0 | Australia/Lord_Howe
            IST-2IDT,M3.4.4/26,M10.5.0 | Asia/Jerusalem
            """)
    void hasTheOffsetsOfTheNamedZone(String text, String name) {
        ZoneId zone = PosixZone.of(text).orElseThrow();
        ZoneId portable = ZoneId.of(PosixZone.portableName(zone, FIRST));

        assertThat(portable).isNotEqualTo(zone);
        for (int halfHours = 0; halfHours < 366 * 48; halfHours++) {
            Instant time = FIRST.plusSeconds(halfHours * 1_800L);
            assertThat(time.atZone(zone).getOffset())
                    .isEqualTo(time.atZone(ZoneId.of(name)).getOffset())
                    .isEqualTo(time.atZone(portable).getOffset());
        }
    }

    @ParameterizedTest
    @CsvSource({"J60,2028-03-01T02:00:00Z", "59,2028-02-29T02:00:00Z"})
    void countsDaysWithAndWithoutLeapDays(String day, Instant change) {
        ZoneId zone = PosixZone.of("AAA0BBB," + day + ",J300").orElseThrow();

        assertThat(zone.getRules()
                        .nextTransition(Instant.parse("2028-01-01T00:00:00Z"))
                        .getInstant())
                .isEqualTo(change);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"Europe/Berlin", "JST-9", "CET-1CEST,M13.5.0,M10.5.0", "CET-99CEST,J1,J2", "AAA0BBB0,J1,J9"})
    void leavesOtherTextsToJava(String text) {
        assertThat(PosixZone.of(text)).isEmpty();
    }
}
