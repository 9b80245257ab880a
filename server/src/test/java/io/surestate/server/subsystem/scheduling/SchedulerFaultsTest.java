package io.surestate.server.subsystem.scheduling;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.limits.NodeLimits;
import io.surestate.api.v1.Heartbeat;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.NodeState;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.Telemetry;
import io.surestate.api.v1.WaitCode;
import io.surestate.scheduler.rule.Rule;
import io.surestate.scheduler.view.NodeSignals;
import io.surestate.server.fixture.LoneServer;
import io.surestate.server.fixture.NoAgent;
import io.surestate.statemachine.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A pass that throws, or that takes very long, leaves the rest of the leader working. */
class SchedulerFaultsTest {
    private final LoneServer server = LoneServer.leading();
    private final SchedulingLoop scheduling = server.core().scheduling();

    private Job job(String name) {
        return server.state().liveJob("default", name).orElseThrow().job();
    }

    private static NodeSignals throwingForImages(NodeSignals real) {
        return new NodeSignals() {
            @Override
            public Set<Rule> pressure(String node) {
                return real.pressure(node);
            }

            @Override
            public Telemetry of(String node) {
                return real.of(node);
            }

            @Override
            public boolean hasImages(String node, List<String> references) {
                throw new IllegalStateException("injected");
            }
        };
    }

    @Test
    void aPassThatThrowsCostsOneJobAndIsCounted() {
        scheduling.wrapSignals(SchedulerFaultsTest::throwingForImages);
        server.core().agents().hello(new NoAgent(), LoneServer.hello("n1", "i", 4));
        server.settle();
        Job.Builder faulty = LoneServer.job("faulty", 1, 1_000).toBuilder();
        faulty.getSpecBuilder().getGroupsBuilder(0).setImage("registry.example/a:1");
        server.holdScheduler();
        server.submit(LoneServer.job("before", 1, 1_000));
        server.submit(faulty.build());
        server.submit(LoneServer.job("after", 1, 1_000));

        server.releaseScheduler();

        assertThat(server.faults()).isEmpty();
        assertThat(Stream.of("before", "faulty", "after")
                        .map(name -> job(name).getStatus().getPhase()))
                .containsExactly(JobPhase.JOB_PHASE_RUNNING, JobPhase.JOB_PHASE_PENDING, JobPhase.JOB_PHASE_RUNNING);
        assertThat(scheduling.waitReason(job("faulty")).orElseThrow().getCode())
                .isEqualTo(WaitCode.WAIT_CODE_SCHEDULER_ERROR);
        StateView view = server.core().applyLoop().views().newest();
        assertThat(scheduling.reason(view, job("faulty")).orElseThrow()).contains("set it aside");
        assertThat(scheduling.planner().orElseThrow().failures()).isOne();
        assertThat(scheduling.statistics().getJobsSetAside()).isOne();

        server.cancel("faulty");
        server.advance(100);
        assertThat(scheduling.statistics().getJobsSetAside()).isZero();
    }

    @Test
    void aDeadNodeIsNoticedInTimeDuringAPassOfTenSeconds() {
        NoAgent alive = new NoAgent();
        server.core().agents().hello(alive, LoneServer.hello("alive", "i", 4));
        server.core().agents().hello(new NoAgent(), LoneServer.hello("dead", "i", 4));
        server.settle();
        server.holdScheduler();
        server.submit(LoneServer.job("waits", 1, 1_000));

        List<NodeState> dead = new ArrayList<>();
        for (int second = 1; second <= 10; second++) {
            server.core()
                    .agents()
                    .heartbeat(alive, Heartbeat.newBuilder().setSequence(second).build());
            server.advance(LoneServer.HEARTBEAT_MILLIS);
            dead.add(server.node("dead").getStatus().getState());
        }

        assertThat(dead.indexOf(NodeState.NODE_STATE_SUSPECTED)).isBetween(2, NodeLimits.HEARTBEATS_MISSED_MAX);
        assertThat(server.node("alive").getStatus().getState()).isEqualTo(NodeState.NODE_STATE_READY);
        assertThat(job("waits").getStatus().getPhase()).isEqualTo(JobPhase.JOB_PHASE_PENDING);
        server.releaseScheduler();
        assertThat(server.state().liveJob("default", "waits").orElseThrow().tasks())
                .extracting(Task::getNode)
                .containsExactly("alive");
    }
}
