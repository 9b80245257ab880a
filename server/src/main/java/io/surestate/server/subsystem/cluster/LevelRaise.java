package io.surestate.server.subsystem.cluster;

import io.surestate.api.Roles;
import io.surestate.api.v1.Server;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.RaiseFeatureLevel;
import io.surestate.server.replication.commit.GroupCommit;
import io.surestate.statemachine.decision.FeatureLevels;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Raises a cluster to the oldest feature level that is served. This takes one log entry, so Raft first settles logs that differ.
 * A migration on each server could keep an entry that was never committed. The leader makes one attempt at a time.
 */
public final class LevelRaise {
    private static final Logger LOG = LoggerFactory.getLogger(LevelRaise.class);

    private final GroupCommit commit;
    private final Supplier<CompletableFuture<List<Server>>> voters;
    private volatile String loggedObstacle = "";

    /** @param voters asks every server that votes for its status */
    public LevelRaise(GroupCommit commit, Supplier<CompletableFuture<List<Server>>> voters) {
        this.commit = commit;
        this.voters = voters;
    }

    /** Completes when the attempt is over, whether or not the level has risen. */
    public CompletableFuture<?> attempt() {
        return voters.get().thenCompose(this::propose);
    }

    private CompletableFuture<Void> propose(List<Server> servers) {
        int level = FeatureLevels.OLDEST_SERVED;
        Optional<String> obstacle = LevelSupport.obstacleToMajority(level, servers);
        if (obstacle.isPresent()) {
            if (!obstacle.get().equals(loggedObstacle)) {
                loggedObstacle = obstacle.get();
                LOG.warn(
                        "No client is served until the feature level is {}, but {}. Upgrade these servers.",
                        level,
                        obstacle.get());
            }
            return CompletableFuture.completedFuture(null);
        }
        return commit.submit(Envelope.newBuilder()
                        .setPrincipal(Roles.LEADER)
                        .setRaiseFeatureLevel(RaiseFeatureLevel.newBuilder().setLevel(level))
                        .build())
                .thenAccept(done -> LOG.info("Raised the feature level to {}: revision={}", level, done.revision()));
    }
}
