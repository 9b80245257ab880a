package io.surestate.agent.hooks;

import io.surestate.agent.driver.DownloadService;
import io.surestate.agent.driver.KnownTask;
import io.surestate.agent.driver.TaskDriver;
import io.surestate.agent.hooks.Attachment.Phase;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.Segment;
import io.surestate.api.v1.TaskState;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Attaches a task's pooled amounts before its start, and detaches them after its end. The servers free them on a final report, so that
 * waits until every detach has passed. Agent thread only, except for {@link #problem}.
 */
public final class PoolHooks implements TaskDriver {
    private static final Logger LOG = LoggerFactory.getLogger(PoolHooks.class);
    private static final long RETRY_MILLIS_MIN = 1_000;
    private static final int RETRY_DOUBLINGS_MAX = 6;
    private static final String STOPPED = "stopped before it started";

    private final TaskDriver driver;
    private final PoolScripts scripts;
    private final Map<String, Attachment> attachments = new TreeMap<>();
    private volatile String problem = "";

    /** Takes up the tasks of the previous agent process. One that it did not launch is lost, so no attach is ever repeated. */
    public PoolHooks(TaskDriver driver, PoolScripts scripts) throws IOException {
        this.driver = driver;
        this.scripts = scripts;
        for (DesiredTask task : scripts.journal().recover()) {
            Attachment attachment = new Attachment(task, Phase.LAUNCHED);
            attachment.endUnlaunched(TaskState.TASK_STATE_LOST, "the agent restarted before the task started");
            attachments.put(attachment.id(), attachment);
        }
    }

    /** The detaches that fail, as the reason of a node condition; empty = none. Any thread. */
    public String problem() {
        return problem;
    }

    @Override
    public void start(DesiredTask task) {
        Attachment known = attachments.get(task.getAllocation().getId());
        if (known == null
                && (task.getAllocation().getPooledCount() == 0
                        || !task.getStartError().isEmpty())) {
            driver.start(task);
        } else if (known == null) {
            Attachment fresh = new Attachment(task, Phase.ATTACHING);
            attachments.put(fresh.id(), fresh);
            fresh.hook = scripts.attach(fresh.task, fresh.answers);
        } else if (known.phase == Phase.ATTACHED && known.end.isEmpty()) {
            driver.start(AttachAnswers.applyTo(task, known.answers));
            known.phase = Phase.LAUNCHED;
        }
    }

    @Override
    public void poll(long nowMillis) {
        driver.poll(nowMillis);
        if (attachments.isEmpty()) {
            return;
        }
        Map<String, KnownTask> actual = actual();
        attachments.forEach((id, attachment) ->
                advance(attachment, Objects.requireNonNull(actual.get(id)).ended(), nowMillis));
        List<Attachment> failing = attachments.values().stream()
                .filter(attachment -> !attachment.detachError.isEmpty())
                .toList();
        problem = failing.isEmpty()
                ? ""
                : "allocation " + failing.get(0).id()
                        + (failing.size() > 1 ? " and " + (failing.size() - 1) + " more" : "") + ", "
                        + failing.get(0).detachError;
    }

    private void advance(Attachment attachment, boolean ended, long nowMillis) {
        if (!attachment.hook.isDone()) {
            return;
        }
        switch (attachment.phase) {
            case ATTACHING -> attachEnded(attachment, attachment.hook.join().failure());
            case DETACHING -> detachEnded(attachment, attachment.hook.join().failure(), nowMillis);
            case ATTACHED, LAUNCHED, BACKING_OFF -> {
                if (ended && nowMillis >= attachment.retryMillis) {
                    attachment.hook = scripts.detach(attachment.task);
                    attachment.phase = Phase.DETACHING;
                }
            }
            case DETACHED -> {}
        }
    }

    private static void attachEnded(Attachment attachment, String error) {
        if (!error.isEmpty()) {
            LOG.warn("Attach for allocation {} failed: {}", attachment.id(), error);
            attachment.endUnlaunched(TaskState.TASK_STATE_FAILED, "cannot be started: " + error);
        }
        attachment.phase = Phase.ATTACHED;
    }

    private static void detachEnded(Attachment attachment, String error, long nowMillis) {
        attachment.detachError = error;
        attachment.phase = error.isEmpty() ? Phase.DETACHED : Phase.BACKING_OFF;
        if (!error.isEmpty()) {
            long wait = RETRY_MILLIS_MIN << Math.min(attachment.detachFailures++, RETRY_DOUBLINGS_MAX);
            attachment.retryMillis = nowMillis + wait;
            LOG.warn("Detach for allocation {} failed, next try in {} ms: {}", attachment.id(), wait, error);
        }
    }

    private Map<String, KnownTask> actual() {
        Map<String, KnownTask> actual = new TreeMap<>();
        driver.tasks().forEach(task -> actual.put(task.allocationId(), task));
        attachments.forEach((id, attachment) -> actual.computeIfAbsent(id, any -> attachment.unlaunched()));
        return actual;
    }

    @Override
    public List<KnownTask> tasks() {
        return attachments.isEmpty()
                ? driver.tasks()
                : actual().values().stream()
                        .map(task -> task.ended() && isHeld(task.allocationId()) ? task.unfinished() : task)
                        .toList();
    }

    private boolean isHeld(String allocationId) {
        Attachment attachment = attachments.get(allocationId);
        return attachment != null && attachment.phase != Phase.DETACHED;
    }

    @Override
    public void stop(String allocationId, long graceMillis) {
        end(allocationId, TaskState.TASK_STATE_CANCELLED, STOPPED);
        driver.stop(allocationId, graceMillis);
    }

    @Override
    public void update(DesiredTask task) {
        driver.update(task);
    }

    @Override
    public void retire(String allocationId, long graceMillis) {
        end(allocationId, TaskState.TASK_STATE_CANCELLED, STOPPED);
        driver.retire(allocationId, graceMillis);
    }

    @Override
    public void fence(String allocationId) {
        end(allocationId, TaskState.TASK_STATE_LOST, "the node lost track of it before it started");
        driver.fence(allocationId);
    }

    private void end(String allocationId, TaskState state, String reason) {
        Optional.ofNullable(attachments.get(allocationId)).ifPresent(known -> known.endUnlaunched(state, reason));
    }

    @Override
    public void forget(String allocationId) {
        if (!isHeld(allocationId)) {
            driver.forget(allocationId);
            Optional.ofNullable(attachments.remove(allocationId)).ifPresent(gone -> scripts.forget(gone.task));
        }
    }

    @Override
    public DownloadService downloads() {
        return driver.downloads();
    }

    @Override
    public void setSegments(List<Segment> segments) {
        driver.setSegments(segments);
    }

    @Override
    public boolean acceptsStarts() {
        return driver.acceptsStarts();
    }

    @Override
    public long graceMillis(DesiredTask task) {
        return driver.graceMillis(task);
    }
}
