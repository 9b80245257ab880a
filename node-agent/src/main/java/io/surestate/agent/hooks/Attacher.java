package io.surestate.agent.hooks;

import com.fasterxml.jackson.databind.JsonNode;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.FabricPoolType;
import io.surestate.daemon.Hook;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Attaches and detaches the pooled amounts of tasks, and journals them. Only the two methods of recovery block. */
public interface Attacher {
    /** The tasks that the previous agent process did not forget. */
    List<DesiredTask> recover() throws IOException;

    /** What the attach hook has answered for a recovered task that was launched. */
    Map<FabricPoolType, JsonNode> recoverAnswers(DesiredTask task) throws IOException;

    /** Stops at the first failure. The answers are the caller's once the result is there. */
    CompletableFuture<Hook.Result> attach(DesiredTask task, Map<FabricPoolType, JsonNode> answers);

    /** Makes this task the owner of what is attached under its {@code attachment_name}. */
    CompletableFuture<Hook.Result> handOver(DesiredTask task);

    /** Tries all amounts that may be attached, the last one first. For an order to delete a shared volume, it does that. */
    CompletableFuture<Hook.Result> detach(DesiredTask task);

    /** Deletes the journal of a task that is detached. */
    void forget(DesiredTask task);
}
