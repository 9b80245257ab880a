package io.surestate.slurm.format;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SlurmTextTest {
    @ParameterizedTest
    @CsvSource({
        "0,00:00:00",
        "74,00:00.074",
        "62000,00:01:02",
        "3599999,59:59.999",
        "3600001,01:00:00",
        "86400500,1-00:00:00"
    })
    void cpuTimeHasMillisecondsBelowAnHour(long millis, String expected) {
        assertThat(SlurmText.cpuTime(millis)).isEqualTo(expected);
    }
}
