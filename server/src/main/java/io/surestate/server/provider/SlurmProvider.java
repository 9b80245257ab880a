package io.surestate.server.provider;

import io.surestate.api.HostRanges;
import io.surestate.daemon.Hook;
import io.surestate.daemon.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.eclipse.jetty.server.Request;

/**
 * Slurm's ResumeProgram and SuspendProgram. They cannot say what runs, so as in Slurm a node counts as off some time
 * after its suspension.
 */
final class SlurmProvider implements PoolProvider {
    private final Path resume;
    private final Path suspend;
    private final Duration suspendTimeout;
    private final Program.Bounds bounds;
    private final LongSupplier monotonicNanos;
    private final Map<String, Long> suspendedNanos = new HashMap<>();

    SlurmProvider(Path resume, Path suspend, Duration suspendTimeout, Duration timeLimit, LongSupplier monotonicNanos) {
        this.resume = resume;
        this.suspend = suspend;
        this.suspendTimeout = suspendTimeout;
        this.bounds =
                new Program.Bounds(Program.Bounds.ofSystem(timeLimit).searchPath(), timeLimit, Hook.OUTPUT_BYTES_MAX);
        this.monotonicNanos = monotonicNanos;
    }

    @Override
    public Set<String> list(String pool, List<String> nodes) {
        return Set.of();
    }

    /** No job has nodes before they register, so the file lists none. */
    @Override
    public NoCapacity add(Request request) throws IOException {
        request.nodes().forEach(suspendedNanos::remove);
        Path file = Files.createTempFile("surestate-resume-", ".json");
        try {
            Files.writeString(file, "{\"all_nodes_resume\":\"" + HostRanges.of(request.nodes()) + "\",\"jobs\":[]}\n");
            run(resume, request, Map.of("SLURM_RESUME_FILE", file.toString()));
        } finally {
            Files.deleteIfExists(file);
        }
        return NoCapacity.NONE;
    }

    @Override
    public void remove(Request request) throws IOException {
        if (!request.force()) {
            request.nodes().forEach(suspendedNanos::remove);
        }
        run(suspend, request, Map.of());
        request.nodes().forEach(node -> suspendedNanos.putIfAbsent(node, monotonicNanos.getAsLong()));
    }

    @Override
    public Set<String> status(String pool, List<String> nodes) {
        long now = monotonicNanos.getAsLong();
        return nodes.stream()
                .filter(node -> suspendedNanos.containsKey(node)
                        && now - suspendedNanos.getOrDefault(node, now) >= suspendTimeout.toNanos())
                .collect(Collectors.toSet());
    }

    private void run(Path program, Request request, Map<String, String> variables) throws IOException {
        Map<String, String> environment = new HashMap<>(variables);
        environment.put("SURESTATE_POOL", request.pool());
        environment.put("SURESTATE_IDEMPOTENCY_KEY", request.idempotencyKey());
        new Program(program.toString(), bounds, environment).execute(List.of(HostRanges.of(request.nodes())));
    }
}
