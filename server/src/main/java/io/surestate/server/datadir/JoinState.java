package io.surestate.server.datadir;

import io.surestate.api.v1.ErrorCode;
import io.surestate.manifest.config.ConfigException;
import io.surestate.server.config.ServerConfig;
import io.surestate.server.error.Refused;
import io.surestate.server.replication.apply.Views;
import io.surestate.server.replication.log.MembershipChangedException;
import io.surestate.server.replication.log.ReplicatedLog;
import io.surestate.server.replication.log.Voter;
import io.surestate.server.subsystem.cluster.ServerRegistry;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Whether this server has started its Raft log. A joining server waits until a leader adds it, so that it cannot be
 * mistaken for a lost voter with the same id. Thread-safe.
 */
public final class JoinState implements ServerRegistry.Part {
    private final ServerConfig config;
    private final DataDir dataDir;
    private final ReplicatedLog log;
    private final Runnable start;
    private final Views views;
    private final Consumer<Throwable> fault;
    private volatile boolean begun;
    /** History id of the cluster that is adding this server; empty until then. Guarded by this. */
    private String welcomedBy = "";

    /**
     * @param start of the log
     * @param fault called when this server has a fatal error
     */
    public JoinState(
            ServerConfig config,
            DataDir dataDir,
            ReplicatedLog log,
            Runnable start,
            Views views,
            Consumer<Throwable> fault) {
        this.config = config;
        this.dataDir = dataDir;
        this.log = log;
        this.start = start;
        this.views = views;
        this.fault = fault;
    }

    @Override
    public boolean begun() {
        return begun;
    }

    @Override
    public boolean wasVoter() {
        return dataDir.wasVoter();
    }

    /** What this server waits for; empty once its log runs. */
    public Optional<String> waitsFor() {
        return begun
                ? Optional.empty()
                : Optional.of("server: " + config.serverId() + " waits to be added (expected: ssctl server add "
                        + config.self().client() + ")");
    }

    /** Does nothing the second time. */
    public synchronized void begin() {
        if (begun) {
            return;
        }
        begun = true;
        try {
            start.run();
        } catch (MembershipChangedException changed) {
            throw new ConfigException(changed.getMessage() + ". " + DataDir.wayBack(config.serverId()));
        }
        dataDir.used();
        requireKnownAddresses();
    }

    /** Starts the log at a leader's request. A failed start is fatal for this process. */
    public synchronized void welcome(String history) {
        if (!begun) {
            dataDir.diskSpaceProblem().ifPresent(lack -> {
                throw Refused.of(ErrorCode.ERROR_CODE_ILLEGAL_STATE, lack);
            });
        }
        requireSameCluster(history);
        try {
            begin();
        } catch (RuntimeException cannotStart) {
            fault.accept(cannotStart);
            throw cannotStart;
        }
    }

    /** Two clusters may have one name, and a log can follow one of them. */
    private void requireSameCluster(String history) {
        String own = views.newest().state().meta().getHistoryId();
        String known = own.isEmpty() ? welcomedBy : own;
        if (!known.isEmpty() && !known.equals(history)) {
            throw Refused.of(
                    ErrorCode.ERROR_CODE_ILLEGAL_STATE,
                    "server: " + config.serverId() + " joins another cluster of the name " + config.clusterId()
                            + " (expected: a server with an empty directory, and a name for each cluster)");
        }
        welcomedBy = history;
    }

    /** Peers take addresses from the log, so a server cannot change its address by configuration. */
    private void requireKnownAddresses() {
        Voter mine = config.self().voter();
        Optional<Voter> known = log.voters().stream()
                .filter(voter -> voter.id().equals(mine.id()) && !voter.equals(mine))
                .findFirst();
        if (log.voters().size() > 1 && known.isPresent()) {
            throw new ConfigException("servers: " + mine.id() + " is peer " + mine.peerAddress() + ", client "
                    + mine.clientAddress() + " (expected: peer " + known.get().peerAddress() + ", client "
                    + known.get().clientAddress() + ", as the others know it; to move it, ssctl server remove "
                    + mine.id()
                    + ", then rejoin it with an empty directory)");
        }
    }
}
