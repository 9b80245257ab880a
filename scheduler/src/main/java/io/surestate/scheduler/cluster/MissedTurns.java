package io.surestate.scheduler.cluster;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.Turn;
import io.surestate.scheduler.cluster.job.ClusterTime;
import io.surestate.scheduler.cluster.job.JobFacts;
import io.surestate.statemachine.state.ClusterState;
import java.util.Set;
import java.util.TreeSet;

/**
 * Gives an external scheduler no turn for a moment after it has let one pass. Otherwise its jobs would hand the idle resources on to each
 * other. They stay in the queue meanwhile, so that a gang keeps its reservation.  Not thread-safe.
 */
final class MissedTurns {
    static final long PAUSE_MILLIS = 1_000;

    /** Holds the uids of the jobs whose turn has come. */
    private final Set<String> open = new TreeSet<>();

    /** Holds the end of the pause of each principal that claims turns. */
    private final Timers pauses = new Timers();

    void update(Job job) {
        if (JobFacts.hasItsTurn(job)) {
            open.add(job.getUid());
        }
    }

    /** Reads the ends of turns from the state, which shows them before the jobs are updated. Returns whether a pause has ended. */
    boolean follow(ClusterState state, ClusterTime now) {
        open.removeIf(uid -> {
            Turn turn = state.job(uid)
                    .map(entry -> entry.job().getStatus().getTurn())
                    .orElse(Turn.getDefaultInstance());
            if (turn.getHold().isEmpty() && turn.getMissed() > 0) {
                pauses.set(turn.getClaimant(), now.plus(PAUSE_MILLIS));
            }
            return turn.getHold().isEmpty();
        });
        return !pauses.takeDue(now).isEmpty();
    }

    boolean holdsBack(Job job) {
        return job.getStatus().hasTurn() && pauses.has(job.getStatus().getTurn().getClaimant());
    }

    /** Returns when the next pause ends, or {@link ClusterTime#NEVER}. */
    ClusterTime nextEnd() {
        return pauses.earliest();
    }
}
