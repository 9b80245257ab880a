package io.surestate.agent.hooks;

import io.surestate.daemon.Hook;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Where a node's hooks run. Thread-safe.
 *
 * @param root of their locks and journals
 * @param threads on which they may block
 * @param environment the variables that all of them get
 */
public record HookHost(String node, String bootId, Path root, Executor threads, Map<String, String> environment) {
    private static final Logger LOG = LoggerFactory.getLogger(HookHost.class);

    public HookHost(String node, String bootId, Path root, Executor threads) {
        this(node, bootId, root, threads, Map.of());
    }

    /** Work that fails, fails its hook: a node must not look healthy because its check could not be run. */
    CompletableFuture<Hook.Result> submit(Callable<Hook.Result> work) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return work.call();
                    } catch (Exception e) {
                        LOG.error("Hook not run", e);
                        return Hook.Result.notRun(e.toString());
                    }
                },
                threads);
    }

    /** Makes it if it can. Hooks run without it too, as they must on a full disk. */
    Path directory(String kind, String name) {
        Path directory = root.resolve(kind).resolve(name);
        try {
            Files.createDirectories(directory);
        } catch (IOException e) {
            LOG.warn("Directory {} not created: {}", directory, e.toString());
        }
        return directory;
    }

    /** Adds what every hook of a node gets. */
    Hook.Call call(String event, String id, Path lock, Map<String, ?> input, Map<String, String> own) {
        Map<String, Object> json = new TreeMap<>(input);
        json.put("node", node);
        Map<String, String> variables = new TreeMap<>(own);
        variables.putAll(environment);
        variables.put("SURESTATE_NODE", node);
        variables.put("SLURMD_NODENAME", node);
        return new Hook.Call(event, event + "-" + id, lock, json, variables);
    }
}
