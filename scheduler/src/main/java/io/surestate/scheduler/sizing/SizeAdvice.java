package io.surestate.scheduler.sizing;

import com.google.common.collect.ListMultimap;
import com.google.common.collect.Multimaps;
import io.surestate.api.TaskSizes;
import io.surestate.api.limits.JobLimits;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.SizeReport;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskGroup;
import io.surestate.api.v1.TaskSize;
import io.surestate.scheduler.learning.JobKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/** Recommends requests. Unlike a learned size, a request is not retried larger, so it has to suffice for nearly all jobs. Pure. */
public final class SizeAdvice {
    static final double HEADROOM = 1.15;

    private static final double CPU_HEADROOM = 1.1;
    private static final int CORE_MILLI = 1_000;
    private static final int SHARE_STEP_MILLI = 50;

    private SizeAdvice() {}

    /** Returns one report for each group, from the tasks of the job's current or last attempt. */
    public static List<SizeReport> report(SizeModel model, SizeLimits limits, Job job, List<Task> tasks) {
        JobKind kind = JobKind.of(job);
        ListMultimap<String, Task> byGroup = Multimaps.index(tasks, Task::getGroup);
        List<SizeReport> reports = new ArrayList<>();
        for (TaskGroup group : job.getSpec().getGroupsList()) {
            TaskSize requested = TaskSizes.requested(group);
            List<Task> own = byGroup.get(group.getName());
            SizeReport.Builder report = SizeReport.newBuilder()
                    .setGroup(group.getName())
                    .setRequested(requested)
                    .setGranted(TaskSizes.of(group.getResources()))
                    .setThrottledMilli(TaskSizes.throttledMilli(group.getName(), own));
            TaskSizes.used(group.getName(), own).ifPresent(report::setUsed);
            SizeModel.History history = model.history(kind, group.getName(), requested.getMemoryBytes());
            Optional<SampleWindow> earlier = history.comparable()
                    .or(() -> Optional.of(history.samples())
                            .filter(all -> !all.isEmpty())
                            .map(SampleWindow::new));
            report.setSamples(earlier.map(SampleWindow::size).orElse(0));
            Optional<SampleWindow> itself =
                    SizeSample.of(job, group, own).map(sample -> new SampleWindow(List.of(sample)));
            List<SampleWindow> known =
                    Stream.concat(earlier.stream(), itself.stream()).toList();
            if (!known.isEmpty()) {
                report.setRecommended(recommended(
                        group,
                        limits,
                        amount -> known.stream()
                                .mapToLong(window -> window.nearlyAll(amount))
                                .max()
                                .orElse(0)));
            }
            reports.add(report.build());
        }
        return reports;
    }

    /**
     * Returns the recommended size, whose CPU and share are 0 if they are unknown.
     *
     * @param needed gives the value of an amount that has to suffice
     */
    static TaskSize recommended(TaskGroup group, SizeLimits limits, ToLongFunction<ToLongFunction<SizeSample>> needed) {
        TaskSize requested = TaskSizes.requested(group);
        TaskSize.Builder size = TaskSize.newBuilder()
                .setMemoryBytes(MemorySteps.roundUp((long) (HEADROOM * needed.applyAsLong(SizeSample::memoryBytes))))
                .setCpuMillicores(cores(needed.applyAsLong(SizeSample::cpuMillicores), requested.getCpuMillicores()));
        long use = needed.applyAsLong(SizeSample::deviceMilli);
        long held = needed.applyAsLong(SizeSample::deviceMemoryBytes);
        if (requested.getShareMilli() > 0 && use > 0 && held > 0) {
            long capacity =
                    limits.deviceMemoryBytes(group.getResources().getDevices(0).getKind());
            long milli = capacity == 0
                    ? TaskSizes.WHOLE_DEVICE_MILLI
                    : Math.max(use, held * TaskSizes.WHOLE_DEVICE_MILLI / capacity);
            size.setShareMilli(
                    (int) Math.min(TaskSizes.WHOLE_DEVICE_MILLI, multiple(HEADROOM * milli, SHARE_STEP_MILLI)));
        }
        return size.build();
    }

    /**
     * Rounds the need up to whole cores, which are pinned. A task cannot use more than the cores that it runs on, so a
     * need above those is unknown.
     */
    private static long cores(long neededMillicores, long requested) {
        long whole = multiple(CPU_HEADROOM * neededMillicores, CORE_MILLI);
        if (requested == 0) {
            return Math.min(whole, JobLimits.CPU_MILLICORES_MAX);
        }
        return Math.min(whole, neededMillicores > requested ? multiple((double) requested, CORE_MILLI) : requested);
    }

    private static long multiple(double value, int step) {
        return (long) Math.ceil(value / step) * step;
    }
}
