package io.surestate.server.subsystem.prediction;

import io.surestate.api.TaskSizes;
import io.surestate.api.v1.AutoSize;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.SizeReport;
import io.surestate.api.v1.Task;
import io.surestate.scheduler.DefaultScheduler;
import io.surestate.scheduler.sizing.AutoSizer;
import io.surestate.scheduler.sizing.SizeAdvice;
import io.surestate.scheduler.sizing.SizeModel;
import io.surestate.server.subsystem.scheduling.Feasibility;
import io.surestate.statemachine.state.ClusterState;
import java.util.List;
import java.util.function.Supplier;

/** Applies the size model to jobs. On the leader, any thread. */
final class JobSizing {
    private final Supplier<SizeModel> model;
    private final Feasibility feasibility = new Feasibility(DefaultScheduler.probing());

    JobSizing(Supplier<SizeModel> model) {
        this.model = model;
    }

    /** The submitted job with its learned sizes, if it or its tenant asks for them. */
    Job admit(ClusterState state, Job job) {
        List<AutoSize> ofTenant = state.policy().autoSize(job.getTenant());
        return ofTenant.isEmpty() && job.getSpec().getGroupsList().stream().noneMatch(TaskSizes::wantsAuto)
                ? job
                : new AutoSizer(model.get(), new ClusterSizeLimits(state, feasibility), job, ofTenant).sized();
    }

    List<SizeReport> report(ClusterState state, Job job, List<Task> tasks) {
        return SizeAdvice.report(model.get(), new ClusterSizeLimits(state, feasibility), job, tasks);
    }
}
