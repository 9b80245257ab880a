package io.surestate.agent.supervision;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.agent.driver.KnownTask;
import io.surestate.agent.driver.Tasks;
import io.surestate.agent.usage.PackageEnergy;
import io.surestate.agent.usage.UsageMeter;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.DeviceTelemetry;
import io.surestate.api.v1.LiveUsage;
import io.surestate.api.v1.TaskState;
import io.surestate.api.v1.TaskUsage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MeasuredUseTest {
    private static final long MIB = 1 << 20;

    /** Burns 0.3 s, holds 64 MiB, writes and reads a file of 128 MiB, and waits for a file. */
    private static final String PROGRAM = """
            chdir shift; 1 until (times)[0] + (times)[1] >= 0.3;
            my $held = ''; vec($held, (64 << 20) - 1, 8) = 1;
            open my $f, '+>', 'big' or die; syswrite $f, 'x' x 65536 for 1 .. 2048;
            sysseek $f, 0, 0; 1 while sysread $f, my $part, 65536; unlink 'big';
            open my $ready, '>', 'ready'; select undef, undef, undef, 0.02 until -e 'go'""";

    @TempDir
    Path root;

    private List<DeviceTelemetry> readings = List.of();

    private UsageMeter meter() {
        return new UsageMeter(
                RealProcesses.TABLE,
                root.resolve("tasks"),
                task -> "none",
                () -> readings,
                new PackageEnergy(root),
                id -> Optional.empty(),
                id -> 0);
    }

    @Test
    void theFinalReportHasTheTotalsWithoutPageCacheOrUnknownDeviceUseAlsoAfterARestart() throws IOException {
        DesiredTask.Builder task = Tasks.command(1, List.of("perl", "-e", PROGRAM, root.toString())).toBuilder();
        try (RealDriver real = new RealDriver(root)) {
            real.driver().start(task.build());
            real.awaitState("a-1", TaskState.TASK_STATE_RUNNING);
            real.await(driver -> Files.exists(root.resolve("ready")));
            task.getAllocationBuilder().getClaimBuilder().addDevicesBuilder().setMilli(1_000);
            UsageMeter meter = meter();
            meter.measured(List.of(new KnownTask(task.build(), real.report("a-1"))));
            meter.sample(0);
            readings = List.of(DeviceTelemetry.newBuilder().setUseUnknown(true).build());
            meter.sample(5_000);
            readings = List.of(DeviceTelemetry.newBuilder()
                    .setUseMilli(800)
                    .setPowerWatts(300)
                    .build());
            meter.sample(7_000);
            assertThat(meter.live(7_000))
                    .extracting(LiveUsage::getDeviceUseMilli)
                    .containsExactly(800);
            assertThat(meter.live(60_000)).isEmpty();
            Files.createFile(root.resolve("go"));
            real.awaitState("a-1", TaskState.TASK_STATE_SUCCEEDED);

            TaskUsage usage =
                    meter().measured(real.driver().tasks()).get(0).report().getUsage();

            assertThat(real.report("a-1").getUsage().getCpuMillis()).isGreaterThanOrEqualTo(290);
            assertThat(usage.getMemoryPeakBytes()).isBetween(64 * MIB, 100 * MIB);
            assertThat(usage.getDeviceUseMilli()).isEqualTo(800);
            assertThat(usage.getEnergyJoules()).isEqualTo(600);
        }
    }
}
