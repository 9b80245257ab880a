package io.surestate.server.provider;

import com.fasterxml.jackson.databind.JsonNode;
import io.surestate.daemon.Hook;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.eclipse.jetty.server.Request;

/** An operator's program that speaks JSON, run as a hook. */
record ProgramProvider(Hook hook) implements PoolProvider {
    @Override
    public Set<String> list(String pool, List<String> nodes) throws IOException {
        return names(passed(run("list", "", Map.of("pool", pool))), "running");
    }

    @Override
    public NoCapacity add(Request request) throws IOException {
        Hook.Result result =
                run("add", request.idempotencyKey(), Map.of("pool", request.pool(), "nodes", request.nodes()));
        Set<String> refused = result.answer().has("noCapacity") ? names(result, "noCapacity") : Set.of();
        if (refused.isEmpty()) {
            passed(result);
        }
        return new NoCapacity(refused, result.answer().path("message").asText(""));
    }

    @Override
    public void remove(Request request) throws IOException {
        passed(run(
                "remove",
                request.idempotencyKey(),
                Map.of("pool", request.pool(), "nodes", request.nodes(), "force", request.force())));
    }

    @Override
    public Set<String> status(String pool, List<String> nodes) throws IOException {
        return names(passed(run("status", "", Map.of("pool", pool, "nodes", nodes))), "off");
    }

    private Hook.Result run(String verb, String key, Map<String, ?> input) {
        return hook.run(new Hook.Call(verb, key, hook.program(), input, Map.of()));
    }

    private static Hook.Result passed(Hook.Result result) throws IOException {
        if (!result.passed()) {
            throw new IOException(result.failure());
        }
        return result;
    }

    private static Set<String> names(Hook.Result result, String member) throws IOException {
        JsonNode list = result.answer().path(member);
        if (!list.isArray() || !list.valueStream().allMatch(JsonNode::isTextual)) {
            throw new IOException("answer: no list " + member + " (expected: {\"" + member + "\": [node names]})");
        }
        return list.valueStream().map(JsonNode::asText).collect(Collectors.toSet());
    }
}
