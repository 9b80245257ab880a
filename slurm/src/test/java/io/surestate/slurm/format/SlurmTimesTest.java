package io.surestate.slurm.format;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.ZonedDateTime;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SlurmTimesTest {

    private static final ZonedDateTime NOW = ZonedDateTime.parse("2027-03-03T12:00:00+01:00[Europe/Berlin]");

    @ParameterizedTest
    @CsvSource({
        "standard,0,2027-03-03T07:05:09",
        "%s,0,1804053909",
        "%a %e %b %-d %k:%M %p %z %Z %j %% %Q,0,Wed  3 Mar 3  7:05 AM +0100 CET 062 % %Q",
        "%c,0,Wed Mar  3 07:05:09 2027",
        "relative,0,07:05:09",
        "relative,-1,Ystday 07:05",
        "relative,1,Tomorr 07:05",
        "relative,6,Tue 07:05",
        "relative,-2,1 Mar 07:05",
        "relative,7,10 Mar 07:05",
        "relative,-366,2 Mar 2026"
    })
    void aTimeHasTheFormat(String format, int days, String expected) {
        long millis = NOW.plusDays(days)
                .withHour(7)
                .withMinute(5)
                .withSecond(9)
                .toInstant()
                .toEpochMilli();

        assertThat(new SlurmTimes(NOW, format).at(millis, "None")).hasToString(expected);
    }

    @Test
    void rowsSortByTimeInAnyFormat() {
        Columns<Integer> columns = new Columns<>();
        columns.add(
                "V",
                "",
                days -> new SlurmTimes(NOW, "relative")
                        .at(NOW.plusDays(days).toInstant().toEpochMilli(), ""));

        assertThat(columns.sort(List.of(1, -1, 30, 0, -30), List.of("V"))).containsExactly(-30, -1, 0, 1, 30);
    }
}
