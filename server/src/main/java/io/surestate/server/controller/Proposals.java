package io.surestate.server.controller;

import io.surestate.api.Roles;
import io.surestate.log.v1.Envelope;
import io.surestate.server.replication.commit.CommandOutcome;
import io.surestate.server.replication.commit.GroupCommit;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Proposes the commands of controllers. Every command carries the term that the controller began in, and the outcome comes back on the leader loop, and only
 * while that term lasts. Only the leader loop calls it.
 */
public final class Proposals {

    private final GroupCommit commit;
    private final Executor loop;
    private long term = -1;

    public Proposals(GroupCommit commit, Executor loop) {
        this.commit = commit;
        this.loop = loop;
    }

    void begin(long newTerm) {
        term = newTerm;
    }

    void end() {
        term = -1;
    }

    /** Returns the term in which controllers run, or -1 if there is none. */
    public long term() {
        return term;
    }

    /** Proposes a command; exactly one argument of the answer is null. An answer of an earlier term is dropped. */
    public void propose(Envelope.Builder command, BiConsumer<@Nullable CommandOutcome, @Nullable Throwable> answer) {
        long proposedIn = term;
        commit.submit(command.setRequiredTerm(proposedIn)
                        .setPrincipal(Roles.LEADER)
                        .build())
                .whenComplete((outcome, failure) -> onLoop(proposedIn, () -> answer.accept(outcome, failure)));
    }

    /** Runs the work on the leader loop if that term still lasts. Any thread may call this. */
    public void onLoop(long inTerm, Runnable work) {
        loop.execute(() -> {
            if (inTerm == term) {
                work.run();
            }
        });
    }

    /** Returns the controller that remembers the term. It must be the first of the list. */
    public Controller controller() {
        return new Controller() {
            @Override
            public String name() {
                return "Proposals";
            }

            @Override
            public void begin(long newTerm) {
                Proposals.this.begin(newTerm);
            }

            @Override
            public void poll() {
                // Nothing here depends on time.
            }

            @Override
            public void end() {
                Proposals.this.end();
            }
        };
    }
}
