package io.surestate.agent.hooks;

import io.surestate.agent.driver.KnownTask;
import io.surestate.agent.driver.TaskStates;
import io.surestate.agent.host.Futures;
import io.surestate.agent.stage.Launch;
import io.surestate.agent.stage.Peers;
import io.surestate.agent.stage.Preparation;
import io.surestate.agent.stage.RecoveredTask;
import io.surestate.agent.stage.Release;
import io.surestate.agent.stage.TaskStage;
import io.surestate.api.node.VolumeDeletions;
import io.surestate.api.v1.DesiredState;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.EndCode;
import io.surestate.api.v1.TaskState;
import io.surestate.daemon.Hook;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The stage that attaches a task's amounts of fabric pools, and detaches them. The servers free them on a final report, so the release
 * lasts until every detach has passed. For a restart in place, the servers keep them charged instead, and the next attempt takes them
 * over.
 */
public final class AttachStage implements TaskStage {
    private static final Logger LOG = LoggerFactory.getLogger(AttachStage.class);
    private static final long RETRY_MILLIS_MIN = 1_000;
    private static final int RETRY_DOUBLINGS_MAX = 6;

    private final Attacher attacher;
    private final AttachHealth health;
    private final Map<String, Attachment> attachments = new ConcurrentSkipListMap<>();
    private List<String> toRetain = List.of();
    private long nowMillis;

    /** @param conditions gets each change of a node condition, with an empty reason if it has ended */
    public AttachStage(Attacher attacher, BiConsumer<String, String> conditions) {
        this.health = new AttachHealth(conditions);
        this.attacher = attacher;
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
        for (DesiredTask task : attacher.recover()) {
            Attachment attachment = new Attachment(task);
            if (launched.stream().anyMatch(known -> known.allocationId().equals(attachment.id()) && !known.ended())) {
                attachment.answers.putAll(attacher.recoverAnswers(task));
                attachment.reusable = true;
            }
            attachments.put(attachment.id(), attachment);
            found.add(new RecoveredTask(
                    task, Optional.of(TaskStates.lost(task, "the agent restarted before the task started"))));
        }
        return found;
    }

    @Override
    public void follow(DesiredState desired) {
        toRetain = desired.getRetainedAttachmentsList();
    }

    @Override
    public void poll(long now) {
        nowMillis = now;
        health.poll(problem(), now);
        for (Attachment attachment : attachments.values()) {
            if (attachment.retained && !mayRetain(attachment) && detach(attachment)) {
                remove(attachment);
            }
        }
    }

    private boolean mayRetain(Attachment attachment) {
        return attachment.reusable && toRetain.contains(attachment.id());
    }

    @Override
    public Preparation prepare(DesiredTask task) {
        if (task.getAllocation().getPooledCount() == 0) {
            return Preparation.READY;
        }
        Attachment attachment = attachments.get(task.getAllocation().getId());
        if (attachment == null) {
            Optional<Attachment> previous = predecessor(task);
            if (previous.filter(one -> !one.retained || !one.reusable).isPresent()) {
                return new Preparation.Waiting("the detach hook");
            }
            attachment = previous.map(one -> takeOver(one, task)).orElseGet(() -> attach(task));
            attachments.put(attachment.id(), attachment);
        }
        if (!attachment.attach.isDone()) {
            return new Preparation.Waiting("the attach hook");
        }
        String error = Futures.resultNow(attachment.attach).failure();
        attachment.reusable = error.isEmpty();
        if (error.isEmpty()) {
            health.attachPassed(nowMillis);
            return Preparation.READY;
        }
        LOG.warn("Attach for allocation {} failed: {}", attachment.id(), error);
        health.attachFailed(error, nowMillis);
        return new Preparation.Failed(error);
    }

    /** What the previous attempt left attached, and this task's allocation is charged for. */
    private Optional<Attachment> predecessor(DesiredTask task) {
        return Optional.ofNullable(attachments.get(task.getAllocation().getAttachedBy()))
                .filter(previous -> !previous.detached);
    }

    private Attachment takeOver(Attachment previous, DesiredTask task) {
        attachments.remove(previous.id());
        Attachment attachment = previous.inheritedBy(task);
        attachment.attach = attacher.handOver(attachment.task);
        return attachment;
    }

    private Attachment attach(DesiredTask task) {
        Attachment attachment = new Attachment(task);
        attachment.attach = attacher.attach(attachment.task, attachment.answers);
        return attachment;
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
        if (VolumeDeletions.isOrder(ended.desired().getAllocation())) {
            attachments.computeIfAbsent(ended.allocationId(), _ -> new Attachment(ended.desired()));
        }
        Attachment attachment = attachments.get(ended.allocationId());
        if (attachment == null) {
            Optional<Attachment> previous = predecessor(ended.desired());
            previous.ifPresent(one -> one.reusable = false);
            return previous.isPresent() ? new Release.Waiting("the detach hook") : Release.done(ended);
        }
        if (!attachment.attach.isDone()) {
            return new Release.Waiting("the attach hook");
        }
        TaskState state = ended.report().getState();
        if (mayRetain(attachment)
                && (state == TaskState.TASK_STATE_FAILED || state == TaskState.TASK_STATE_CANCELLED)) {
            attachment.retained = true;
            return new Release.Done(ended.report().toBuilder().setAttached(true).build());
        }
        return detach(attachment) ? Release.done(ended) : new Release.Waiting("the detach hook");
    }

    /** Begins, continues or retries the detach, and returns whether it has passed. */
    private boolean detach(Attachment attachment) {
        attachment.reusable = false;
        if (attachment.detach.isEmpty() && nowMillis >= attachment.retryMillis) {
            attachment.detach = Optional.of(attacher.detach(attachment.task));
        }
        Optional<Hook.Result> result =
                attachment.detach.filter(CompletableFuture::isDone).map(Futures::resultNow);
        if (result.isPresent()) {
            attachment.detachError = result.get().failure();
            attachment.detached = result.get().passed();
            if (!attachment.detached) {
                backOff(attachment);
            }
        }
        return attachment.detached;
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
        Optional.ofNullable(attachments.get(allocationId))
                .filter(attachment -> !attachment.retained)
                .ifPresent(this::remove);
    }

    private void remove(Attachment detached) {
        attachments.remove(detached.id());
        attacher.forget(detached.task);
    }

    /** Describes the detaches that fail, or returns an empty text. */
    String problem() {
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
