package io.surestate.scheduler.classify;

import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.Label;
import io.surestate.api.v1.TaskGroup;
import java.util.Optional;

/**
 * The size of a job.
 *
 * @param processes the number of its tasks, or for a job of sbatch those that srun starts
 * @param millicores the CPU of its largest task
 */
record JobShape(boolean accelerated, long processes, long millicores) {
    static JobShape of(JobSpec spec) {
        boolean accelerated = false;
        long tasks = 0;
        long millicores = 0;
        for (TaskGroup group : spec.getGroupsList()) {
            accelerated |= group.getResources().getDevicesCount() > 0;
            tasks += group.getCount();
            millicores = Math.max(millicores, group.getResources().getCpuMillicores());
        }
        long slurmTasks = annotation(spec, "slurm/ntasks")
                .filter(text -> !text.isEmpty() && text.length() < 10)
                .filter(text -> text.chars().allMatch(digit -> digit >= '0' && digit <= '9'))
                .map(Long::parseLong)
                .orElse(0L);
        return new JobShape(accelerated, Math.max(tasks, slurmTasks), millicores);
    }

    static Optional<String> annotation(JobSpec spec, String key) {
        return spec.getAnnotationsList().stream()
                .filter(note -> note.getKey().equals(key))
                .map(Label::getValue)
                .findFirst();
    }
}
