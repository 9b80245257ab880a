package io.surestate.agent.stage;

import io.surestate.agent.driver.KnownTask;
import io.surestate.api.v1.DesiredTask;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;

/** A stage that sets something up in its prestart step, and tears it down on a worker thread. Nothing is set up after the teardown. */
public abstract class PrestartStage implements TaskStage {
    private final Executor workers;
    private final Map<String, Holder> holders = new ConcurrentHashMap<>();

    /** A task that may have something. Its monitor orders setup and teardown. */
    private static final class Holder {
        private boolean tornDown;
        private Optional<CompletableFuture<Void>> teardown = Optional.empty();
    }

    protected PrestartStage(Executor workers) {
        this.workers = workers;
    }

    protected abstract boolean appliesTo(DesiredTask task);

    /** May block. */
    protected abstract void setUp(Launch launch) throws IOException;

    /** May block. The setup may have been incomplete. */
    protected abstract void tearDown(String allocationId);

    /** Returns whether a teardown that has returned must be repeated. */
    protected boolean isLeftOver(String allocationId) {
        return false;
    }

    /** Notes that a task has something to tear down. */
    protected final void track(String allocationId) {
        holders.computeIfAbsent(allocationId, id -> new Holder());
    }

    @Override
    public final Preparation prepare(DesiredTask task) {
        if (appliesTo(task)) {
            track(task.getAllocation().getId());
        }
        return Preparation.READY;
    }

    @Override
    public final void prestart(Launch launch) throws IOException {
        if (!appliesTo(launch.task())) {
            return;
        }
        Holder holder = holders.get(launch.allocationId());
        if (holder == null) {
            throw stopped();
        }
        synchronized (holder) {
            if (holder.tornDown) {
                throw stopped();
            }
            setUp(launch);
        }
    }

    private static IOException stopped() {
        return new IOException("the task was stopped");
    }

    @Override
    public final Release release(KnownTask ended, Peers peers) {
        String id = ended.allocationId();
        Holder holder = holders.get(id);
        if (holder == null) {
            return Release.done(ended);
        }
        if (holder.teardown.isEmpty() || (holder.teardown.get().isDone() && isLeftOver(id))) {
            holder.teardown = Optional.of(CompletableFuture.runAsync(() -> tearDown(id, holder), workers));
        }
        if (!holder.teardown.get().isDone() || isLeftOver(id)) {
            return new Release.Waiting("the cleanup of its " + name());
        }
        holders.remove(id);
        return Release.done(ended);
    }

    private void tearDown(String allocationId, Holder holder) {
        synchronized (holder) {
            holder.tornDown = true;
            tearDown(allocationId);
        }
    }
}
