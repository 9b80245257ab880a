package io.surestate.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DurationTextTest {
    @ParameterizedTest
    @CsvSource({"0,0s", "200,200ms", "1500,1500ms", "4000,4s", "90000,90s", "1800000,30m", "7200000,2h"})
    void isWrittenAsInAConfigurationFile(long millis, String text) {
        assertThat(DurationText.of(Duration.ofMillis(millis))).isEqualTo(text);
    }
}
