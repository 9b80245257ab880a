package io.surestate.agent.usage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.surestate.agent.driver.KnownTask;
import io.surestate.agent.driver.Tasks;
import io.surestate.agent.proc.ProcessTable;
import io.surestate.api.v1.TaskReport;
import io.surestate.api.v1.TaskState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A simulated machine of four CPUs in two packages, whose counters wrap every few samples. */
class PackageEnergyTest {
    private static final long RANGE = 2_000_000_000L;
    private static final long MICRO = 1_000_000;

    @TempDir
    Path root;

    private void write(String file, Object text) throws IOException {
        Files.createDirectories(root.resolve(file).getParent());
        Files.writeString(root.resolve(file), text + "\n");
    }

    private void zone(String id, String name, long joules) throws IOException {
        write("class/powercap/intel-rapl:" + id + "/name", name);
        write("class/powercap/intel-rapl:" + id + "/max_energy_range_uj", RANGE);
        write("class/powercap/intel-rapl:" + id + "/energy_uj", joules * MICRO % RANGE);
    }

    private void process(int pid, long cpuMillis) throws IOException {
        write(
                "proc/" + pid + "/stat",
                pid + " (p) R 1 " + pid + " " + pid + " 0 0 0 0 0 0 0 " + cpuMillis / 10 + " 0".repeat(12));
        write("proc/" + pid + "/smaps_rollup", "Pss_Anon: 1 kB");
    }

    private static KnownTask task(int pid, TaskState state, long cpuMillis) {
        TaskReport.Builder report =
                TaskReport.newBuilder().setAllocationId("a-" + pid).setPid(pid).setState(state);
        report.getUsageBuilder().setCpuMillis(cpuMillis);
        return new KnownTask(Tasks.shell(pid, "true"), report.build());
    }

    @Test
    void jobEnergiesPlusIdleMatchTheCounters() throws IOException {
        write("devices/system/cpu/online", "0-3");
        UsageMeter meter = new UsageMeter(
                new ProcessTable(root.resolve("proc"), Runnable::run),
                root,
                task -> "none",
                List::of,
                new PackageEnergy(root),
                id -> Optional.empty(),
                id -> 0);
        meter.measured(List.of(task(1, TaskState.TASK_STATE_RUNNING, 0), task(2, TaskState.TASK_STATE_RUNNING, 0)));
        long joules = 0;
        double idle = 0;
        long steady = 0;
        long bursty = 0;
        for (int second = 0; second < 64; second++) {
            if (second % 5 == 0) {
                zone("0", "package-0", joules / 2);
                zone("1", "package-1", joules / 2);
                zone("0:0", "core", joules / 3);
                zone("2", "psys", joules * 2);
                process(1, steady);
                process(2, bursty);
                meter.sample(second * 1_000L);
            }
            int burst = second >= 20 && second < 40 ? 2 : 0;
            int watts = 100 + 40 * (1 + burst);
            joules += watts;
            idle += watts * (3 - burst) / 4.0;
            steady += 1_000;
            bursty += burst * 1_000L;
        }

        List<Long> charged = meter
                .measured(List.of(
                        task(1, TaskState.TASK_STATE_SUCCEEDED, steady),
                        task(2, TaskState.TASK_STATE_SUCCEEDED, bursty)))
                .stream()
                .map(task -> task.report().getUsage().getCpuEnergyJoules())
                .toList();
        assertThat(charged).containsExactly(44 * 140L / 4 + 20 * 220 / 4, 20 * 220L / 2);
        assertThat(charged.get(0) + charged.get(1) + idle).isCloseTo((double) joules, withinPercentage(2));
    }

    @Test
    void anUnreadableCounterChargesNothing() throws IOException {
        write("devices/system/cpu/online", "0");
        PackageEnergy energy = new PackageEnergy(root);
        for (int sample = 0; sample < 2; sample++) {
            zone("0", "package-0", sample * 500L);
            energy.sample(sample * 5_000L);
        }
        assertThat(energy.joules(1_000)).isEqualTo(100);

        write("class/powercap/intel-rapl:0/energy_uj", "");
        energy.sample(10_000);
        assertThat(energy.joules(1_000)).isZero();
    }
}
