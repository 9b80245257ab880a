package io.surestate.bench.faults.testbed;

import io.surestate.bench.faults.history.Event;
import io.surestate.bench.faults.history.Event.Exited;
import io.surestate.testkit.cluster.ProcessCluster;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/** Starts and stops servers and agents, and restarts those that exit as their systemd units do. Not thread-safe. */
public final class Supervisor {
    private static final long RESTART_MILLIS = 2_000;
    private static final int NO_RESTART = 2;

    private final ProcessCluster cluster;
    private final Consumer<Event> history;
    private final Set<String> running = new TreeSet<>();
    private final Map<String, Long> restarts = new TreeMap<>();

    Supervisor(ProcessCluster cluster, Consumer<Event> history) {
        this.cluster = cluster;
        this.history = history;
    }

    /** Takes over a process that was started elsewhere. */
    void adopt(String name) {
        running.add(name);
    }

    /** Does nothing if it runs. */
    public void start(String name) {
        poll();
        restarts.remove(name);
        if (running.add(name)) {
            launch(name);
        }
    }

    /** Starts a server that is down and has an empty disk, so that it can be added. */
    public void join(String server) {
        cluster.joinServer(Testbed.SERVERS.indexOf(server));
        adopt(server);
    }

    /** SIGKILL, and no restart. Returns the exit code. */
    public int kill(String name) {
        process(name).ifPresent(ProcessHandle::destroyForcibly);
        return stop(name);
    }

    /** SIGTERM, and no restart. Returns the exit code, or -1 if it was not running. */
    public int stop(String name) {
        restarts.remove(name);
        if (!running.remove(name)) {
            return -1;
        }
        int server = Testbed.SERVERS.indexOf(name);
        return server >= 0 ? cluster.stopServer(server) : cluster.stopAgent(name);
    }

    /** Empty while it is down. */
    public Optional<ProcessHandle> process(String name) {
        return running.contains(name) ? Optional.of(cluster.process(name)) : Optional.empty();
    }

    void poll() {
        long now = Uptime.millis();
        for (String name : List.copyOf(running)) {
            if (!cluster.process(name).isAlive()) {
                int code = stop(name);
                history.accept(new Exited(name, code, now));
                if (code != NO_RESTART) {
                    restarts.put(name, now + RESTART_MILLIS);
                }
            }
        }
        Map.copyOf(restarts).forEach((name, due) -> {
            if (now >= due) {
                restarts.remove(name);
                running.add(name);
                launch(name);
            }
        });
    }

    private void launch(String name) {
        int server = Testbed.SERVERS.indexOf(name);
        if (server >= 0) {
            cluster.restartServer(server);
        } else {
            cluster.restartAgent(name);
        }
    }
}
