package io.surestate.server.subsystem.cluster;

import io.surestate.server.replication.log.RemovedException;
import java.util.function.Consumer;

/**
 * Polls the leader to learn that this server became a voter or was removed. The local log may be stale, and a leader
 * just stops contacting a removed server. Polled by one thread.
 */
public final class MembershipMonitor {
    private final ServerRegistry registry;
    private final Runnable onVote;
    private final Consumer<Throwable> onRemoved;
    private volatile boolean asking;

    /**
     * @param onVote called when a server that joined became a voter
     * @param onRemoved gets a {@link RemovedException}
     */
    public MembershipMonitor(ServerRegistry registry, Runnable onVote, Consumer<Throwable> onRemoved) {
        this.registry = registry;
        this.onVote = onVote;
        this.onRemoved = onRemoved;
    }

    /** Call periodically; returns at once. */
    public void poll() {
        if (asking || !registry.membershipDiffers()) {
            return;
        }
        asking = true;
        boolean votes = registry.votes();
        registry.countedByLeader().thenAccept(counted -> {
            asking = false;
            if (counted.filter(said -> said == votes).isEmpty()) {
                return;
            }
            if (votes) {
                onVote.run();
            } else {
                onRemoved.accept(new RemovedException(registry.selfId()));
            }
        });
    }
}
