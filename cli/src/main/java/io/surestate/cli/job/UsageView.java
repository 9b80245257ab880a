package io.surestate.cli.job;

import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskUsage;
import io.surestate.command.output.Ages;
import io.surestate.command.output.Sizes;
import io.surestate.command.output.Table;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/** Formats what the tasks of a job have used. */
final class UsageView {
    private static final double JOULES_PER_WATT_HOUR = 3_600;

    private UsageView() {}

    static void addTo(Table table, List<Task> tasks) {
        List<TaskUsage> all =
                tasks.stream().filter(Task::hasUsage).map(Task::getUsage).toList();
        if (!all.isEmpty()) {
            table.row(
                    "Cpu time:",
                    Ages.length(all.stream().mapToLong(TaskUsage::getCpuMillis).sum()));
        }
        all.stream()
                .filter(usage -> usage.getMeasuredMillis() > 0)
                .max(Comparator.comparingLong(TaskUsage::getMemoryPeakBytes))
                .ifPresent(most -> table.row(
                        "Memory used:",
                        "peak " + Sizes.about(most.getMemoryPeakBytes()) + ", mean "
                                + Sizes.about(most.getMemoryMeanBytes())
                                + (all.size() > 1 ? ", in the largest task" : "")));
        all.stream()
                .mapToLong(TaskUsage::getStoragePeakBytes)
                .filter(bytes -> bytes > 0)
                .max()
                .ifPresent(most -> table.row(
                        "Storage used:",
                        "peak " + Sizes.about(most) + (all.size() > 1 ? ", in the largest task" : "")));
        List<TaskUsage> devices = all.stream()
                .filter(usage -> usage.getDeviceMeasuredMillis() > 0)
                .toList();
        if (!devices.isEmpty()) {
            table.row(
                    "Devices used:",
                    String.format(
                            Locale.ROOT,
                            "%.0f %% of the time, peak memory %s, %.1f Wh",
                            devices.stream()
                                            .mapToInt(TaskUsage::getDeviceUseMilli)
                                            .average()
                                            .orElse(0)
                                    / 10,
                            Sizes.about(devices.stream()
                                    .mapToLong(TaskUsage::getDeviceMemoryPeakBytes)
                                    .max()
                                    .orElse(0)),
                            devices.stream()
                                            .mapToLong(TaskUsage::getEnergyJoules)
                                            .sum()
                                    / JOULES_PER_WATT_HOUR));
        }
        addEnergy(table, all);
    }

    private static void addEnergy(Table table, List<TaskUsage> all) {
        double devices = all.stream().mapToLong(TaskUsage::getEnergyJoules).sum() / JOULES_PER_WATT_HOUR;
        double cpus = all.stream().mapToLong(TaskUsage::getCpuEnergyJoules).sum() / JOULES_PER_WATT_HOUR;
        if (devices + cpus > 0) {
            String parts = cpus == 0
                    ? " of devices"
                    : devices == 0 ? " of CPUs" : String.format(Locale.ROOT, ", %.2f Wh of it of CPUs", cpus);
            table.row("Energy:", String.format(Locale.ROOT, "%.2f Wh", devices + cpus) + parts);
        }
    }
}
