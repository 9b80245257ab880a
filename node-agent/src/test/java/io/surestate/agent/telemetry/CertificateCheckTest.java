package io.surestate.agent.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CertificateCheckTest {
    @ParameterizedTest
    @CsvSource({"1000,31,false", "1000,29,true", "20,3,false", "20,1,true", "20,-1,true"})
    void reportsTheLastThirtyDaysOrTheLastTenth(int lifeDays, int daysLeft, boolean reported) {
        Instant end = Instant.EPOCH.plus(Duration.ofDays(lifeDays));

        assertThat(CertificateCheck.isDue(Instant.EPOCH, end, end.minus(Duration.ofDays(daysLeft))))
                .isEqualTo(reported);
    }
}
