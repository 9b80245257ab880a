package io.surestate.bench.faults.load;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.Node;
import io.surestate.bench.faults.history.Event;
import io.surestate.bench.faults.history.Event.Finished;
import io.surestate.bench.faults.history.Event.Operation;
import io.surestate.bench.faults.history.Event.Started;
import io.surestate.bench.faults.testbed.Testbed;
import io.surestate.client.ClusterClient;
import io.surestate.client.Endpoint;
import io.surestate.testkit.cluster.Api;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/** Long tasks, and for each server clients that write, read and watch. Used by one thread; the clients have their own. */
public final class Workload {
    private static final Duration PATIENCE = Duration.ofMinutes(3);
    private static final int SIMULATED_GANG = 10;

    private final Testbed testbed;
    private final Consumer<Event> history;
    private final Tasks tasks;
    private final Api api;
    private final StoredState stored;
    private final Map<String, Node> nodes = new ConcurrentHashMap<>();
    private final List<Session> sessions = new ArrayList<>();
    private final List<WatchLoop> watches = new CopyOnWriteArrayList<>();
    private final List<Thread> writing = new ArrayList<>();
    private final List<Thread> watching = new ArrayList<>();
    private volatile boolean stopping;

    public Workload(Testbed testbed, Consumer<Event> history) {
        this.testbed = testbed;
        this.history = history;
        tasks = new Tasks(testbed.scratch());
        api = Api.of(testbed.layout());
        stored = new StoredState(api.client());
    }

    /** All nodes must be ready. */
    public void start(long seed, int simulatedNodes, long writePauseMillis) {
        long revision = api.status().getRevision();
        stored.nodes().forEach(this::learn);
        List<Endpoint> servers = testbed.layout().endpoints();
        List<String> watchers =
                Testbed.SERVERS.stream().map(server -> "watch-" + server).toList();
        history.accept(new Started(
                seed, simulatedNodes, testbed.layout().timing().lease().toMillis(), revision, watchers));
        for (int server = 0; server < servers.size(); server++) {
            ClusterClient client = newClient();
            client.endpoints().hint(servers.get(server).toString());
            WatchLoop watch = new WatchLoop(watchers.get(server), client, revision, history, this::learn);
            watches.add(watch);
            watching.add(started(watch));
            String id = Testbed.SERVERS.get(server);
            Endpoint endpoint = servers.get(server);
            ServerProbe probe = new ServerProbe(id, () -> client.channel(endpoint), history, () -> stopping);
            writing.add(started(() -> probe.read(this::newestWatched)));
            writing.add(started(probe::watch));
        }
        submitLongJobs(new Session("setup", newClient(), servers.get(0), history), simulatedNodes);
        for (int server = 0; server < servers.size(); server++) {
            String name = "c" + (server + 1);
            Session session = new Session(name, newClient(), servers.get(server), history);
            sessions.add(session);
            writing.add(started(new WriteLoop(
                    name, session, tasks, this::node, new Random(seed + server), writePauseMillis, () -> stopping)));
        }
    }

    private void submitLongJobs(Session session, int simulatedNodes) {
        tasks.longJobs().forEach(job -> session.write(Requests.submit(Operation.RUN, job)));
        for (int first = 0; first < simulatedNodes; first += SIMULATED_GANG) {
            Job job = Tasks.simulatedJob(first, Math.min(SIMULATED_GANG, simulatedNodes - first));
            session.write(Requests.submit(Operation.SIMULATE, job));
        }
        session.client().close();
    }

    private ClusterClient newClient() {
        return Api.of(testbed.layout()).client();
    }

    private long newestWatched() {
        return watches.stream().mapToLong(WatchLoop::revision).max().orElseThrow();
    }

    private void learn(Node node) {
        nodes.merge(
                node.getName(),
                node,
                (old, same) -> old.getStatus().getEpoch() > node.getStatus().getEpoch() ? old : node);
    }

    private Node node(String name) {
        return Objects.requireNonNull(nodes.get(name));
    }

    private static Thread started(Runnable loop) {
        Thread thread = new Thread(loop);
        thread.setDaemon(true);
        thread.start();
        return thread;
    }

    public Tasks tasks() {
        return tasks;
    }

    /** Puts one writing client on each server. */
    public void spreadClients() {
        sessions.forEach(Session::goHome);
    }

    /** Whether every client has had its writes acknowledged for so long without interruption. */
    public boolean servedFor(Duration time) {
        return sessions.stream().allMatch(session -> session.servedMillis() >= time.toMillis());
    }

    /** Whether every client has had a write acknowledged after that time. */
    public boolean servedAfter(long millis) {
        return sessions.stream().allMatch(session -> session.acknowledged() > millis);
    }

    public boolean longTasksRun() {
        return tasks.longJobs().stream()
                .allMatch(job -> tasks.process(job.getName()).isPresent());
    }

    /** Stops the clients and tasks, and records the final state. The checker reports what did not end in time. */
    public void finish() {
        stopping = true;
        if (!testbed.await(PATIENCE, () -> writing.stream().noneMatch(Thread::isAlive))) {
            throw new IllegalStateException(
                    "a client's last write got no answer within " + PATIENCE.toSeconds() + " s");
        }
        tasks.stop();
        testbed.await(
                PATIENCE,
                () -> stored.jobs(false).stream().allMatch(job -> job.getName().startsWith(Tasks.SIMULATED)));
        long revision = api.status().getRevision();
        testbed.await(PATIENCE, () -> watches.stream().allMatch(watch -> watch.revision() >= revision));
        watching.forEach(Thread::interrupt);
        testbed.await(PATIENCE, () -> watching.stream().noneMatch(Thread::isAlive));
        stored.record(history);
        tasks.runs().forEach(history);
        history.accept(new Finished(revision));
    }
}
