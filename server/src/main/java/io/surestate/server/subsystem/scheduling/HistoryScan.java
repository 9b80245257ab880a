package io.surestate.server.subsystem.scheduling;

import io.surestate.api.limits.SchedulingLimits;
import io.surestate.api.v1.Job;
import io.surestate.scheduler.cluster.job.PastJobs;
import io.surestate.statemachine.StateView;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the most recent finished jobs, one page per task, so that other readers of history do not wait long. Single use. */
final class HistoryScan implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(HistoryScan.class);
    private static final int PAGE = 500;

    private final StateView view;
    private final Executor reader;
    private final Consumer<PastJobs> done;
    private final PastJobs past = new PastJobs();
    private String before = "";
    private int read;

    HistoryScan(StateView view, Executor reader, Consumer<PastJobs> done) {
        this.view = view;
        this.reader = reader;
        this.done = done;
    }

    @Override
    public void run() {
        try {
            List<Job> page = view.history().jobsBefore(before, PAGE);
            page.forEach(past::add);
            read += page.size();
            if (page.isEmpty() || read >= SchedulingLimits.LEARNED_JOBS_MAX) {
                done.accept(past);
            } else {
                before = page.getLast().getUid();
                reader.execute(this);
            }
        } catch (RuntimeException unreadable) {
            LOG.warn("Run times were not learned from history: {}", unreadable.getMessage());
        }
    }
}
