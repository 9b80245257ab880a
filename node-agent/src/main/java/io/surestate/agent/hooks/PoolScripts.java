package io.surestate.agent.hooks;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.surestate.agent.host.Account;
import io.surestate.api.node.VolumeDeletions;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.FabricPoolType;
import io.surestate.api.v1.PooledAmount;
import io.surestate.daemon.Hook;
import java.io.IOException;
import java.nio.file.Files;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the attach and detach hooks of a task's amounts off the agent thread. Nothing is attached that the journal does not have.
 *
 * @param hooks empty = none are configured
 */
public record PoolScripts(HookHost host, Optional<Hooks> hooks, JobFacts facts) implements Attacher {
    private static final Logger LOG = LoggerFactory.getLogger(PoolScripts.class);

    /** The operator's programs. */
    public record Hooks(Hook attach, Hook detach) {}

    private AttachJournal journal() {
        return new AttachJournal(host.root());
    }

    @Override
    public List<DesiredTask> recover() throws IOException {
        return journal().recover();
    }

    @Override
    public Map<FabricPoolType, JsonNode> recoverAnswers(DesiredTask task) throws IOException {
        Map<FabricPoolType, JsonNode> answers = new EnumMap<>(FabricPoolType.class);
        for (PooledAmount amount : task.getAllocation().getPooledList()) {
            if (journal().mayBeAttached(task, amount.getType())) {
                answers.put(amount.getType(), journal().answer(task, amount.getType()));
            }
        }
        return answers;
    }

    @Override
    public CompletableFuture<Hook.Result> handOver(DesiredTask task) {
        return host.submit(() -> {
            journal().open(task);
            return Hook.Result.of("");
        });
    }

    @Override
    public CompletableFuture<Hook.Result> attach(DesiredTask task, Map<FabricPoolType, JsonNode> answers) {
        return facts.withAccount(
                task,
                account -> host.submit(() -> {
                    if (hooks.isEmpty()) {
                        return Hook.Result.of("hooks.attach: not configured on this node");
                    }
                    journal().open(task);
                    for (PooledAmount amount : task.getAllocation().getPooledList()) {
                        journal().record(task, amount.getType(), JsonNodeFactory.instance.objectNode());
                        Hook.Result result = hooks.get().attach().run(call("attach", task, account, amount, Map.of()));
                        String failure = result.passed()
                                ? AttachAnswers.problem(result.answer())
                                        .or(() -> AttachAnswers.unconfirmed(amount, result.answer()))
                                        .orElse("")
                                : result.failure();
                        if (!failure.isEmpty()) {
                            return Hook.Result.of("attach of pool " + amount.getPool() + ": " + failure);
                        }
                        journal().record(task, amount.getType(), result.answer());
                        answers.put(amount.getType(), result.answer());
                    }
                    return Hook.Result.of("");
                }));
    }

    @Override
    public CompletableFuture<Hook.Result> detach(DesiredTask task) {
        return facts.withAccount(
                task,
                account -> host.submit(() -> {
                    List<PooledAmount> amounts = task.getAllocation().getPooledList();
                    String failure = "";
                    for (int i = amounts.size() - 1; i >= 0; i--) {
                        Hook.Result result = detach(task, account, amounts.get(i));
                        if (!result.passed()) {
                            failure = "pool " + amounts.get(i).getPool() + ": " + result.failure();
                        }
                    }
                    return Hook.Result.of(failure);
                }));
    }

    private Hook.Result detach(DesiredTask task, Optional<Account> account, PooledAmount amount) throws IOException {
        boolean deletes = VolumeDeletions.isOrder(task.getAllocation());
        if (!deletes && !journal().mayBeAttached(task, amount.getType())) {
            return Hook.Result.of("");
        }
        if (hooks.isEmpty()) {
            return Hook.Result.of("hooks.detach: not configured on this node");
        }
        if (deletes) {
            return delete(hooks.get().detach(), task, amount);
        }
        Hook.Result result = hooks.get()
                .detach()
                .run(call(
                        "detach",
                        task,
                        account,
                        amount,
                        Map.of("attached", journal().answer(task, amount.getType()))));
        if (result.passed()) {
            journal().detached(task, amount.getType());
        }
        return result;
    }

    /** The servers repeat the order until it is reported done, so it needs no journal. */
    private Hook.Result delete(Hook hook, DesiredTask order, PooledAmount volume) throws IOException {
        Files.createDirectories(journal().directory(order));
        Hook.Result result = hook.run(call("delete", order, Optional.empty(), volume, Map.of()));
        return result.passed()
                ? Hook.Result.of(
                        AttachAnswers.unconfirmed(volume, result.answer()).orElse(""))
                : result;
    }

    private Hook.Call call(
            String event, DesiredTask task, Optional<Account> account, PooledAmount amount, Map<String, ?> more) {
        String type = amount.getType().name().replace("FABRIC_POOL_TYPE_", "").toLowerCase(Locale.ROOT);
        String id = Attachment.name(task) + "-" + type;
        Map<String, Object> input = new TreeMap<>(facts.input(List.of(task)));
        input.putAll(more);
        input.putAll(Map.of("attachment", id, "pool", amount.getPool(), "type", type, "bytes", amount.getBytes()));
        Map<String, String> environment = new TreeMap<>(facts.environment(event, List.of(task), account));
        environment.remove("SLURM_SCRIPT_CONTEXT");
        environment.put("SURESTATE_ATTACHMENT", id);
        environment.put("SURESTATE_POOL", amount.getPool());
        environment.put("SURESTATE_POOL_TYPE", type);
        environment.put("SURESTATE_POOL_BYTES", Long.toString(amount.getBytes()));
        if (!amount.getVolume().isEmpty()) {
            input.put(AttachAnswers.VOLUME, amount.getVolume());
            environment.put("SURESTATE_VOLUME", amount.getVolume());
        }
        return host.call(event, id, journal().directory(task), input, environment);
    }

    @Override
    public void forget(DesiredTask task) {
        host.threads().execute(() -> {
            try {
                journal().forget(task);
            } catch (IOException e) {
                LOG.warn("Attach journal {} not deleted: {}", journal().directory(task), e.toString());
            }
        });
    }
}
