package io.surestate.agent.hooks;

import io.surestate.agent.driver.KnownTask;
import io.surestate.agent.driver.TaskStates;
import io.surestate.agent.stage.Launch;
import io.surestate.agent.stage.Peers;
import io.surestate.agent.stage.Preparation;
import io.surestate.agent.stage.RecoveredTask;
import io.surestate.agent.stage.Release;
import io.surestate.agent.stage.TaskStage;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.EndCode;
import io.surestate.daemon.Hook;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The stage that attaches a task's amounts of fabric pools, and detaches them. The servers free them on a final report, so the release
 * lasts until every detach has passed.
 */
public final class AttachStage implements TaskStage {
    private static final Logger LOG = LoggerFactory.getLogger(AttachStage.class);
    private static final long RETRY_MILLIS_MIN = 1_000;
    private static final int RETRY_DOUBLINGS_MAX = 6;

    private final PoolScripts scripts;
    private final Map<String, Attachment> attachments = new ConcurrentSkipListMap<>();
    private long nowMillis;

    public AttachStage(PoolScripts scripts) {
        this.scripts = scripts;
    }

    @Override
    public String name() {
        return "attach";
    }

    @Override
    public EndCode failureCode() {
        return EndCode.END_CODE_ATTACH_FAILED;
    }

    /** A task that the previous agent process did not launch is lost, so no attach is ever repeated. */
    @Override
    public List<RecoveredTask> recover(List<KnownTask> launched) throws IOException {
        List<RecoveredTask> found = new ArrayList<>();
        for (DesiredTask task : scripts.journal().recover()) {
            attachments.put(task.getAllocation().getId(), new Attachment(task));
            found.add(new RecoveredTask(
                    task, Optional.of(TaskStates.lost(task, "the agent restarted before the task started"))));
        }
        return found;
    }

    @Override
    public void poll(long now) {
        nowMillis = now;
    }

    @Override
    public Preparation prepare(DesiredTask task) {
        if (task.getAllocation().getPooledCount() == 0) {
            return Preparation.READY;
        }
        Attachment attachment = attachments.get(task.getAllocation().getId());
        if (attachment == null) {
            attachment = new Attachment(task);
            attachments.put(attachment.id(), attachment);
            attachment.attach = scripts.attach(attachment.task, attachment.answers);
        }
        if (!attachment.attach.isDone()) {
            return new Preparation.Waiting("the attach hook");
        }
        String error = attachment.attach.join().failure();
        if (error.isEmpty()) {
            return Preparation.READY;
        }
        LOG.warn("Attach for allocation {} failed: {}", attachment.id(), error);
        return new Preparation.Failed(error);
    }

    @Override
    public DesiredTask contribute(DesiredTask task) {
        Attachment attachment = attachments.get(task.getAllocation().getId());
        return attachment == null ? task : AttachAnswers.withVariables(task, attachment.answers);
    }

    @Override
    public void prestart(Launch launch) {
        Optional.ofNullable(attachments.get(launch.allocationId()))
                .ifPresent(attachment -> AttachAnswers.paths(attachment.answers).forEach(launch::addVolume));
    }

    @Override
    public Release release(KnownTask ended, Peers peers) {
        Attachment attachment = attachments.get(ended.allocationId());
        if (attachment == null) {
            return Release.done(ended);
        }
        if (!attachment.attach.isDone()) {
            return new Release.Waiting("the attach hook");
        }
        if (attachment.detach.isEmpty() && nowMillis >= attachment.retryMillis) {
            attachment.detach = Optional.of(scripts.detach(attachment.task));
        }
        Optional<Hook.Result> result =
                attachment.detach.filter(CompletableFuture::isDone).map(CompletableFuture::join);
        if (result.isPresent()) {
            attachment.detachError = result.get().failure();
            if (result.get().passed()) {
                return Release.done(ended);
            }
            backOff(attachment);
        }
        return new Release.Waiting("the detach hook");
    }

    private void backOff(Attachment attachment) {
        long wait = RETRY_MILLIS_MIN << Math.min(attachment.detachFailures++, RETRY_DOUBLINGS_MAX);
        attachment.detach = Optional.empty();
        attachment.retryMillis = nowMillis + wait;
        LOG.warn(
                "Detach for allocation {} failed, next try in {} ms: {}",
                attachment.id(),
                wait,
                attachment.detachError);
    }

    @Override
    public void forget(String allocationId) {
        Optional.ofNullable(attachments.remove(allocationId)).ifPresent(gone -> scripts.forget(gone.task));
    }

    /** The detaches that fail, as the reason of a node condition; empty = none. Any thread. */
    public String problem() {
        List<Attachment> failing = attachments.values().stream()
                .filter(attachment -> !attachment.detachError.isEmpty())
                .toList();
        return failing.isEmpty()
                ? ""
                : "allocation " + failing.get(0).id()
                        + (failing.size() > 1 ? " and " + (failing.size() - 1) + " more" : "") + ", "
                        + failing.get(0).detachError;
    }
}
