package io.surestate.server.raft;

import io.surestate.server.log.Leadership;
import io.surestate.server.log.LogStoppedException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.LifeCycle;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What Ratis does not tell of a log: that the state does not follow it, and that it closed itself over a defect. A leader whose state
 * stands answers nothing and would lead on for ever, so it hands over. One thread looks.
 */
final class LogHealth {
    private static final Logger LOG = LoggerFactory.getLogger(LogHealth.class);
    /** Where Ratis has a reason to tell, it does so right after closing. */
    private static final int LOOKS_AT_CLOSED_MAX = 10;

    private final RatisStateMachine stateMachine;
    private final RatisMembers members;
    private final Consumer<Throwable> failed;
    private final Standstill standstill;
    private int looksAtClosed;
    private volatile boolean handingOver;

    /**
     * @param standstillMax how long nothing may be applied while entries wait
     * @param failed told where this server cannot go on
     */
    LogHealth(
            RatisStateMachine stateMachine, RatisMembers members, Duration standstillMax, Consumer<Throwable> failed) {
        this.stateMachine = stateMachine;
        this.members = members;
        this.standstill = new Standstill(standstillMax);
        this.failed = failed;
    }

    /** To be called now and then. */
    void look(RaftServer.Division division, Leadership leadership) {
        LifeCycle.State state = division.getInfo().getLifeCycleState();
        if (state == LifeCycle.State.CLOSED) {
            looksAtClosed++;
            if (looksAtClosed == LOOKS_AT_CLOSED_MAX) {
                failed.accept(new LogStoppedException(
                        "log: closed by a defect (expected: open; an error logged before this says more)"));
            }
        } else if (state == LifeCycle.State.RUNNING && stateMachine.getLifeCycleState() == LifeCycle.State.RUNNING) {
            lookAtState(division.getRaftLog().getLastCommittedIndex(), leadership);
        }
    }

    private void lookAtState(long committed, Leadership leadership) {
        boolean stood = standstill.reason().isPresent();
        standstill.look(committed, stateMachine.applied(), stateMachine.applyCpuNanos(), System.nanoTime());
        standstill.reason().ifPresent(reason -> {
            if (!stood) {
                LOG.error("action=stand-still reason=\"{}\"", reason);
            }
            if (leadership.leading() && !handingOver && members.reachable().size() > 1) {
                giveUpLead(leadership, reason);
            }
        });
    }

    /** Ratis lets only a leader hand over that was ready once, and would soon elect this one again if it just stepped down. */
    private void giveUpLead(Leadership leadership, String reason) {
        if (!leadership.ready()) {
            failed.accept(new LogStoppedException(reason));
            return;
        }
        handingOver = true;
        members.handOver().whenComplete((next, failure) -> {
            handingOver = false;
            LOG.warn(
                    "action=give-up-lead result={}",
                    failure == null ? next + " leads" : "failed reason=\"" + failure.getMessage() + "\"");
        });
    }

    /** Why the state does not follow the log; empty while it does. */
    Optional<String> standstill() {
        return standstill.reason();
    }
}
