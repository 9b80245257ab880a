package io.surestate.server.replication.divergence;

import io.surestate.api.v1.StateDigest;
import io.surestate.server.replication.log.Voter;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares this replica's digest with those of the other voters. Each server judges only itself, so a leader that has
 * diverged stops like any other. One thread polls; any may read.
 */
public final class DivergenceMonitor {
    /** How often to call {@link #poll}. */
    public static final long POLL_MILLIS = 1_000;

    /** A server that has not applied the revision yet is asked again, until the next comparison begins. */
    static final int POLLS_PER_COMPARISON = 5;

    private static final Logger LOG = LoggerFactory.getLogger(DivergenceMonitor.class);

    private final Supplier<Optional<StateDigest>> newest;
    private final Supplier<List<Voter>> voters;
    private final Replicas replicas;
    private final Consumer<DivergedException> onDiverged;
    private final Map<String, Boolean> mismatches = new ConcurrentHashMap<>();
    private Optional<Comparison> comparison = Optional.empty();
    private int polls;
    private boolean diverged;
    private volatile long verifiedMillis;

    /** The other servers. Each call ends within {@link #POLL_MILLIS}. */
    public interface Replicas {
        /** Fails if the server does not have that revision. */
        CompletableFuture<StateDigest> digest(Voter server, long revision);

        CompletableFuture<?> reportDivergence(Voter server);
    }

    /**
     * @param newest this server's digest with its id; empty while it has no state
     * @param onDiverged must stop the server
     */
    public DivergenceMonitor(
            Supplier<Optional<StateDigest>> newest,
            Supplier<List<Voter>> voters,
            Replicas replicas,
            Consumer<DivergedException> onDiverged) {
        this.newest = newest;
        this.voters = voters;
        this.replicas = replicas;
        this.onDiverged = onDiverged;
    }

    /** Waits for the other servers, so it needs a thread of its own. */
    public void poll(long wallMillis) {
        if (diverged) {
            return;
        }
        if (comparison.isEmpty() || ++polls == POLLS_PER_COMPARISON) {
            polls = 0;
            List<Voter> members = voters.get();
            mismatches.keySet().retainAll(members.stream().map(Voter::id).toList());
            comparison = newest.get()
                    .filter(own -> members.stream().anyMatch(voter -> voter.id().equals(own.getServerId())))
                    .map(own -> new Comparison(own, members));
        }
        comparison.ifPresent(running -> advance(running, wallMillis));
    }

    private void advance(Comparison running, long wallMillis) {
        List<Voter> asked = running.unanswered();
        awaitAll(
                asked,
                voter ->
                        replicas.digest(voter, running.revision()).thenAccept(digest -> running.answer(voter, digest)));
        // Only new answers count: an older one must not clear what a server has reported since.
        asked.forEach(
                voter -> running.differs(voter).ifPresent(differs -> record(voter.id(), differs, running.revision())));
        if (running.isVerified()) {
            verifiedMillis = wallMillis;
        }
        running.divergence().ifPresent(finding -> {
            diverged = true;
            awaitAll(voters.get(), replicas::reportDivergence);
            onDiverged.accept(new DivergedException(finding));
        });
    }

    private void record(String server, boolean differs, long revision) {
        Boolean before = mismatches.put(server, differs);
        if (differs && !Boolean.TRUE.equals(before)) {
            LOG.error(
                    "Replica mismatch: the state of server {} differs from this one's at revision {}",
                    server,
                    revision);
        }
    }

    private static void awaitAll(List<Voter> servers, Function<Voter, CompletableFuture<?>> call) {
        CompletableFuture.allOf(servers.stream().map(call).toArray(CompletableFuture[]::new))
                .exceptionally(unreachable -> null)
                .join();
    }

    /** Another server stops because it has diverged, perhaps before this one has compared them. */
    public void reported(String server) {
        if (voters.get().stream().anyMatch(voter -> voter.id().equals(server))) {
            LOG.error("Replica mismatch: server {} has diverged and stops", server);
            mismatches.put(server, true);
        }
    }

    /** For each server that was compared, whether it differed the last time. */
    public Map<String, Boolean> mismatches() {
        return Map.copyOf(mismatches);
    }

    /** When a majority last had this server's state; 0 = not yet. */
    public long verifiedMillis() {
        return verifiedMillis;
    }
}
