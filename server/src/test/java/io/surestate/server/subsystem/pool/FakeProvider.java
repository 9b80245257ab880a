package io.surestate.server.subsystem.pool;

import io.surestate.server.provider.PoolProvider;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.eclipse.jetty.server.Request;

/** Machines that start and stop at once, unless a test says otherwise. */
final class FakeProvider implements PoolProvider {
    final Set<String> running = new TreeSet<>();
    final List<Request> added = new ArrayList<>();
    final List<Request> removed = new ArrayList<>();
    int capacity = Integer.MAX_VALUE;
    boolean fails;

    /** It reports success and nodes as off, and switches nothing off. */
    boolean lies;

    @Override
    public Set<String> list(String pool, List<String> nodes) {
        return Set.copyOf(running);
    }

    @Override
    public NoCapacity add(Request request) throws IOException {
        added.add(request);
        check();
        Set<String> refused = new TreeSet<>();
        request.nodes().forEach(node -> (running.size() < capacity ? running : refused).add(node));
        return new NoCapacity(refused, "sold out");
    }

    @Override
    public void remove(Request request) throws IOException {
        removed.add(request);
        check();
        if (!lies) {
            request.nodes().forEach(running::remove);
        }
    }

    @Override
    public Set<String> status(String pool, List<String> nodes) {
        return nodes.stream().filter(node -> lies || !running.contains(node)).collect(Collectors.toSet());
    }

    private void check() throws IOException {
        if (fails) {
            throw new IOException("timed out");
        }
    }
}
