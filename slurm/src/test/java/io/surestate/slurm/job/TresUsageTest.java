package io.surestate.slurm.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.TaskUsage;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TresUsageTest {
    private static TresUsage.Used task(int gpus, int useMilli, long gibibytes) {
        return new TresUsage.Used(
                TaskUsage.newBuilder()
                        .setCpuMillis(60_000)
                        .setDeviceMeasuredMillis(useMilli < 0 ? 0 : 5_000)
                        .setDeviceUseMilli(useMilli)
                        .setDeviceMemoryPeakBytes(gibibytes << 30)
                        .build(),
                gpus);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            TRESUsageInTot | cpu=00:03:00,gres/gpumem=10240M,gres/gpuutil=200
            TRESUsageInMax | cpu=00:01:00,gres/gpumem=8192M,gres/gpuutil=180
            TRESUsageInMin | cpu=00:01:00,gres/gpumem=2048M,gres/gpuutil=20
            TRESUsageInAve | cpu=00:01:00,gres/gpumem=5120M,gres/gpuutil=100
            """)
    void theGpusOfATaskAreSummedAndUnknownUseIsLeftOut(String field, String expected) {
        assertThat(TresUsage.field(field, List.of(task(2, 900, 4), task(2, 100, 1), task(2, -1, 0))))
                .isEqualTo(expected);
        assertThat(TresUsage.field(field, List.of())).isEmpty();
    }
}
