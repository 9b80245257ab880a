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

/** The pooled amounts of one task, from their attach to their detach. Only the agent thread changes it. */
final class Attachment {
    /** Without launch data. */
    final DesiredTask task;
    /** Complete once {@link #attach} has passed. */
    final Map<FabricPoolType, JsonNode> answers = new EnumMap<>(FabricPoolType.class);

    CompletableFuture<Hook.Result> attach = CompletableFuture.completedFuture(Hook.Result.of(""));
    /** Empty before the first try, and between tries. */
    Optional<CompletableFuture<Hook.Result>> detach = Optional.empty();

    volatile String detachError = "";
    int detachFailures;
    long retryMillis;

    Attachment(DesiredTask task) {
        this.task = KnownTask.withoutLaunchData(task);
    }

    String id() {
        return task.getAllocation().getId();
    }
}
