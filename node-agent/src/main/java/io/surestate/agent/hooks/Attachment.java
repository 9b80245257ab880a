package io.surestate.agent.hooks;

import com.fasterxml.jackson.databind.JsonNode;
import io.surestate.agent.driver.KnownTask;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.FabricPoolType;
import io.surestate.daemon.Hook;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The pooled amounts of one task, from their attach to their detach or handover. Only the agent thread changes it. */
final class Attachment {
    /** Without launch data. */
    final DesiredTask task;
    /** Complete once {@link #attach} has passed. */
    final Map<FabricPoolType, JsonNode> answers = new EnumMap<>(FabricPoolType.class);

    CompletableFuture<Hook.Result> attach = CompletableFuture.completedFuture(Hook.Result.of(""));
    /** Empty before the first try, and between tries. */
    Optional<CompletableFuture<Hook.Result>> detach = Optional.empty();

    /** Whether the next attempt could use it: the attach has passed in this boot, and no detach has begun. */
    boolean reusable;
    /** Its task was reported ended without a detach. */
    boolean retained;

    boolean detached;
    String detachError = "";
    int detachFailures;
    long retryMillis;

    Attachment(DesiredTask task) {
        this.task = KnownTask.withoutLaunchData(task);
    }

    /** The allocation id after which the hooks and the journal name it. */
    static String name(DesiredTask task) {
        return task.getAttachmentName().isEmpty() ? task.getAllocation().getId() : task.getAttachmentName();
    }

    /** The same amounts, for the task of the next attempt. */
    Attachment inheritedBy(DesiredTask heir) {
        Attachment next =
                new Attachment(heir.toBuilder().setAttachmentName(name(task)).build());
        next.answers.putAll(answers);
        return next;
    }

    String id() {
        return task.getAllocation().getId();
    }
}
