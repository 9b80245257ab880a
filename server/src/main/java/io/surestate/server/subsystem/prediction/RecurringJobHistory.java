package io.surestate.server.subsystem.prediction;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.Task;
import io.surestate.scheduler.cluster.job.JobArrivals;
import io.surestate.scheduler.learning.JobModel;
import io.surestate.scheduler.recurring.Arrival;
import io.surestate.scheduler.recurring.RecurringJobs;
import io.surestate.server.controller.Controller;
import io.surestate.server.controller.ControllerContext;
import io.surestate.server.subsystem.scheduling.SchedulingLoop;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;

/**
 * Reads the past runs of tenants that have opted in to pre-allocation, when one opts in and when a leader starts. The
 * scheduler sees all later runs itself.
 */
final class RecurringJobHistory implements Controller {
    private final ControllerContext context;
    private final SchedulingLoop scheduling;
    private final Executor reader;
    private long readAtTenantAddition;
    /** Identifies the replay that is wanted. */
    private volatile Object replay = new Object();

    private record PastRuns(RecurringJobs detector) implements JobModel<Arrival> {
        @Override
        public Optional<Arrival> observe(Job finished, List<Task> tasks) {
            return detector.watches(finished.getTenant()) ? JobArrivals.of(finished) : Optional.empty();
        }

        @Override
        public void learn(Arrival run) {
            detector.add(run);
        }
    }

    /** @param reader runs what may wait for the disk */
    RecurringJobHistory(ControllerContext context, SchedulingLoop scheduling, Executor reader) {
        this.context = context;
        this.scheduling = scheduling;
        this.reader = reader;
    }

    @Override
    public void begin(long term) {
        readAtTenantAddition = 0;
    }

    @Override
    public void poll() {
        scheduling
                .recurringJobs()
                .filter(detector -> detector.tenantAdditionCount() != readAtTenantAddition)
                .ifPresent(this::read);
    }

    private void read(RecurringJobs detector) {
        Object wanted = new Object();
        readAtTenantAddition = detector.tenantAdditionCount();
        replay = wanted;
        reader.execute(new HistoryReplay(
                context.views().newest().history(),
                new Observations(List.of(new PastRuns(detector))),
                reader,
                () -> replay.equals(wanted),
                () -> {}));
    }

    @Override
    public void end() {
        replay = new Object();
    }
}
