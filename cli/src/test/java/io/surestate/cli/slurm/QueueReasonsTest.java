package io.surestate.cli.slurm;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.scheduler.tenant.TenantUsage;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class QueueReasonsTest {
    @ParameterizedTest
    @CsvSource({"cpu,AssocGrpCpuLimit", "memory,AssocGrpMemLimit", "gpu,AssocGrpGRES"})
    void namesTheQuota(String resource, String expected) {
        String reason = new TenantUsage.Violation("t", resource, 4_000, 4_000, 1_000).describe();

        assertThat(QueueReasons.translate(reason, () -> true)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"true|ReqNodeNotAvail, Reserved for firmware", "false|Resources"})
    void namesAReservationOnlyIfItBlocks(boolean blocks, String expected) {
        assertThat(QueueReasons.translate(
                        "it cannot use reservation firmware (1 node); on the other nodes, cpu", () -> blocks))
                .isEqualTo(expected);
    }
}
