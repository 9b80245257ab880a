package io.surestate.server.controller;

import io.surestate.api.limits.LogLimits;
import io.surestate.api.v1.NodeState;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.Tick;
import io.surestate.server.replication.apply.Views;
import io.surestate.server.replication.commit.ClusterClock;
import io.surestate.server.replication.commit.GroupCommit;
import io.surestate.statemachine.cluster.WallOffset;
import io.surestate.statemachine.ledger.Drains;
import io.surestate.statemachine.state.ClusterState;
import java.util.OptionalLong;

/**
 * Advances cluster time in the log: a Tick when something expires, and, while a freeze runs, a hold is active, a drain
 * has a deadline, a device is on probation, a node is suspected or a job waits out its backoff, a mark each second, so
 * that whoever leads next starts at most that far behind. Idle clusters write nothing but one mark when the wall clock
 * has moved against cluster time.
 */
public final class Deadlines implements Controller {
    private static final long MARK_MILLIS = 1_000;
    private static final long TICK_MILLIS = 100;
    /** Bounds how long other commands wait behind a backlog of expired outcomes. */
    private static final int TICKS_AT_ONCE_MAX = 8;

    private static final int BACKOFFS_LOOKED_AT = 100;

    private final Views views;
    private final ClusterClock clock;
    private final GroupCommit commit;
    private final Proposals proposals;
    /** Counts the ticks and marks that are proposed and not answered yet. */
    private int unanswered;

    private long lastTickMillis;

    /** Holds a revision without pending deadlines. Time alone adds none, so an idle leader need not scan its nodes again. */
    private long quietRevision;

    public Deadlines(ControllerContext context, GroupCommit commit) {
        this.views = context.views();
        this.clock = context.clock();
        this.proposals = context.proposals();
        this.commit = commit;
    }

    @Override
    public void begin(long term) {
        unanswered = 0;
        lastTickMillis = 0;
        quietRevision = 0;
    }

    @Override
    public void poll() {
        ClusterState state = views.newest().state();
        long now = clock.millis();
        if (unanswered > 0 || !state.initialised()) {
            return;
        }
        if (now - lastTickMillis >= TICK_MILLIS && anyDue(state, now)) {
            lastTickMillis = now;
            tick(ticksNeeded(state, now));
        } else if (now - state.meta().getTimeMillis() >= MARK_MILLIS
                && (deadlinePending(state, now) || WallOffset.isOutdated(state.meta(), now, clock.wallMillis()))) {
            unanswered = 1;
            long term = proposals.term();
            commit.markTime().whenComplete((revision, failure) -> proposals.onLoop(term, () -> unanswered--));
        }
    }

    private void tick(int count) {
        unanswered = count;
        for (int i = 0; i < count; i++) {
            proposals.propose(
                    Envelope.newBuilder().setTick(Tick.getDefaultInstance()), (outcome, failure) -> unanswered--);
        }
    }

    /** A tick removes a bounded number of expired outcomes, and the rest still count against their principal's limit. */
    private static int ticksNeeded(ClusterState state, long now) {
        int expired = state.requests().expiredOutcomeCount(now);
        int ticks = (expired + LogLimits.EXPIRIES_PER_TICK_MAX - 1) / LogLimits.EXPIRIES_PER_TICK_MAX;
        return Math.max(1, Math.min(ticks, TICKS_AT_ONCE_MAX));
    }

    private static boolean anyDue(ClusterState state, long now) {
        return isDue(state.requests().earliestExpiryMillis(), now)
                || isDue(state.holdTable().earliestHoldMillis(), now)
                || Drains.anyDue(state, now)
                || state.nodesOnProbation().stream().anyMatch(entry -> entry.probationEndsMillis() <= now);
    }

    private static boolean isDue(OptionalLong deadline, long now) {
        return deadline.isPresent() && deadline.getAsLong() <= now;
    }

    private boolean deadlinePending(ClusterState state, long now) {
        if (state.revision() != quietRevision && hasDeadline(state, now)) {
            return true;
        }
        quietRevision = state.revision();
        return false;
    }

    private static boolean hasDeadline(ClusterState state, long now) {
        boolean backoff = state.pending().stream()
                .limit(BACKOFFS_LOOKED_AT)
                .flatMap(pending -> state.job(pending.uid()).stream())
                .anyMatch(entry -> entry.job().getStatus().getNotBeforeMillis() > now);
        return backoff
                || state.meta().getFrozenUntilMillis() > now
                || state.holdTable().active() > 0
                || Drains.anyPending(state, now)
                || state.nodesOnProbation().stream()
                        .anyMatch(entry -> entry.node().getStatus().getQuarantinedCount() > 0)
                || state.nodes().stream()
                        .anyMatch(entry -> entry.node().getStatus().getState() == NodeState.NODE_STATE_SUSPECTED);
    }

    @Override
    public void end() {
        unanswered = 0;
    }
}
