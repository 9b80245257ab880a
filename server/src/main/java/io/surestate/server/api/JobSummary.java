package io.surestate.server.api;

import io.surestate.api.BatchSupervisor;
import io.surestate.api.v1.EnvVar;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.TaskGroup;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * Leaves out what makes a job large. Of a command, only its {@link BatchSupervisor#summary summary} remains.
 *
 * @param variables are the names of the variables that remain
 */
public record JobSummary(Set<String> variables) implements UnaryOperator<Job> {
    @Override
    public Job apply(Job job) {
        JobSpec.Builder spec = job.getSpec().toBuilder().clearGroups();
        for (TaskGroup group : job.getSpec().getGroupsList()) {
            spec.addGroups(of(group));
        }
        return job.toBuilder().setSpec(spec).build();
    }

    private TaskGroup of(TaskGroup group) {

        TaskGroup.Builder summary = group.toBuilder()
                .clearSealed()
                .clearInitContainers()
                .clearEnv()
                .clearCommand()
                .addAllCommand(BatchSupervisor.summary(group));
        if (!variables.isEmpty()) {
            for (EnvVar variable : group.getEnvList()) {
                if (variables.contains(variable.getName())) {
                    summary.addEnv(variable);
                }
            }
        }
        return summary.build();
    }
}
