package io.surestate.server.replication.apply;

import io.surestate.api.v1.Job;
import io.surestate.statemachine.AppliedEntry;
import io.surestate.statemachine.StateView;
import io.surestate.statemachine.state.Change;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * The latest version of each job that changed or finished, for one leader controller. Filled by the apply thread while it is
 * enabled. The leader loop takes a job only together with a view that holds the change.
 */
public final class ChangedJobs implements ApplyListeners {
    private final Map<String, Job> byUid = new ConcurrentSkipListMap<>();
    private volatile boolean enabled;

    /** Starts or stops recording. A view that is read after the start misses no earlier change. */
    public void enable(boolean on) {
        enabled = false;
        byUid.clear();
        enabled = on;
    }

    @Override
    public void applied(List<AppliedEntry> entries) {
        if (enabled) {
            entries.forEach(entry -> entry.changes().forEach(this::add));
        }
    }

    private void add(Change change) {
        if (change instanceof Change.JobPut put) {
            byUid.put(put.job().getUid(), put.job());
        } else if (change instanceof Change.JobFinished finished) {
            byUid.put(finished.job().getUid(), finished.job());
        }
    }

    @Override
    public void restored(StateView view) {
        byUid.clear();
    }

    /** Takes the jobs whose latest change is not after this revision, oldest job first. */
    public List<Job> takeUpTo(long revision) {
        return byUid.values().stream()
                .filter(job -> job.getRevision() <= revision && byUid.remove(job.getUid(), job))
                .toList();
    }
}
