package io.surestate.slurm.batch;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.SubmitterIds;
import io.surestate.command.script.CallerLimits;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CallerLimitsTest {
    private static final String STATUS = "Name:\tjava\nUmask:\t0027\n";
    private static final String LIMITS = """
    Limit                     Soft Limit           Hard Limit           Units
    Max file size             unlimited            unlimited            bytes
    Max core file size        0                    unlimited            bytes
    Max open files            524288               524288               files
    Max locked memory         8388608              8388608              bytes
    """;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
    -Jx                       | CORE:0,FSIZE:unlimited,NOFILE:1024
    --propagate               | CORE:0!,FSIZE:unlimited!,MEMLOCK:8388608!,NOFILE:1024!
    --propagate=core,MEMLOCK  | CORE:0!,MEMLOCK:8388608!
    --propagate=NONE          | ''
    """)
    void passesOnTheSelectedLimitsAsTheyWereBeforeJavaStarted(String option, String expected) {
        CallerLimits limits = CallerLimits.parse(STATUS, LIMITS, Map.of("SURESTATE_CALLER_NOFILE", "1024"));

        assertThat(PropagatedLimits.of(limits, SbatchOptions.SBATCH.parse(List.of(option))))
                .isEqualTo(expected);
    }

    @Test
    void slurmsVariableReplacesTheUmask() {
        assertThat(CallerLimits.parse(STATUS, "", Map.of()).umask()).contains("0027");
        assertThat(CallerLimits.parse(STATUS, "", Map.of("SLURM_UMASK", "0002")).umask())
                .contains("0002");
        assertThat(CallerLimits.parse("", "", Map.of()).umask()).isEmpty();
    }

    @Test
    void readsTheUidAndTheCurrentGroup() {
        String status = "Tgid:\t7\nUid:\t2001\t2001\t2001\t2001\nGid:\t3000\t3000\t3000\t3000\nGroups:\t2001 3000\n";
        assertThat(CallerLimits.parse(status, "", Map.of()).ids()).contains(new SubmitterIds(2_001, 3_000));
        assertThat(CallerLimits.parse("", "", Map.of()).ids()).isEmpty();
    }
}
