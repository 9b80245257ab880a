package io.surestate.agent.output;

import io.grpc.Channel;
import io.surestate.agent.launch.TaskExec;
import io.surestate.api.limits.AgentLimits;
import io.surestate.api.v1.AgentsGrpc;
import io.surestate.api.v1.ExecOrder;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** The commands that callers run within tasks of this node, a bounded number at one time. Thread-safe. */
public final class ExecSessions {
    private final Supplier<Channel> leader;
    private final TaskExec entry;
    private final Executor threads;
    private final ExecLimits limits = new ExecLimits();

    /** @param threads takes four pieces of work for each command at one time, some of which wait long */
    public ExecSessions(Supplier<Channel> leader, TaskExec entry, Executor threads) {
        this.leader = leader;
        this.entry = entry;
        this.threads = threads;
    }

    void handle(ExecOrder order) {
        ExecSession session = new ExecSession(order, entry, threads);
        AgentsGrpc.newStub(leader.get()).attachExec(session);
        threads.execute(() -> {
            Optional<Runnable> release = limits.open(order, () -> entry.cores(order.getAllocationId()));
            if (release.isEmpty()) {
                session.refuse((order.getStart().getPort() != 0
                                ? "forwarded connections to tasks of this node: " + AgentLimits.FORWARDS_PER_NODE_MAX
                                : "commands in tasks of this node: " + AgentLimits.EXECS_PER_NODE_MAX)
                        + " (expected: fewer at one time)");
                return;
            }
            try {
                session.run();
            } finally {
                release.get().run();
            }
        });
    }
}
