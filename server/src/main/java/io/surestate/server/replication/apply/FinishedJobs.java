package io.surestate.server.replication.apply;

import io.surestate.statemachine.AppliedEntry;
import io.surestate.statemachine.StateView;
import io.surestate.statemachine.state.Change;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** The jobs that have finished, with their tasks, for one leader controller. Filled by the apply thread while it is enabled. */
public final class FinishedJobs implements ApplyListeners {
    private final Queue<List<Change.JobFinished>> batches = new ConcurrentLinkedQueue<>();
    private volatile boolean enabled;

    /** Starts or stops recording. A view that is read after the start holds every job that is not recorded. */
    public void enable(boolean on) {
        enabled = false;
        batches.clear();
        enabled = on;
    }

    @Override
    public void applied(List<AppliedEntry> entries) {
        if (!enabled) {
            return;
        }
        List<Change.JobFinished> batch = new ArrayList<>();
        for (AppliedEntry entry : entries) {
            for (Change change : entry.changes()) {
                if (change instanceof Change.JobFinished finished) {
                    batch.add(finished);
                }
            }
        }
        if (!batch.isEmpty()) {
            batches.add(batch);
        }
    }

    @Override
    public void restored(StateView view) {
        batches.clear();
    }

    /** Takes the jobs of the oldest entries; empty = there are no more. */
    public List<Change.JobFinished> take() {
        List<Change.JobFinished> batch = batches.poll();
        return batch == null ? List.of() : batch;
    }
}
