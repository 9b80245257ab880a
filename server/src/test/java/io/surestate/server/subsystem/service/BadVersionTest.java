package io.surestate.server.subsystem.service;

import static io.surestate.server.subsystem.service.ServiceCluster.oneGpu;
import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.Services;
import io.surestate.api.v1.Replica;
import io.surestate.api.v1.RolloutState;
import io.surestate.api.v1.Service;
import io.surestate.api.v1.TaskState;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Versions that become ready and then fail, with the default {@code stableAfter}. */
class BadVersionTest {
    private final ServiceCluster at = new ServiceCluster(4);
    private final Set<RolloutState> states = new HashSet<>();

    private static Service.Builder spec(String command, int replicas) {
        return ServiceCluster.spec(command, replicas).clearRollout();
    }

    @BeforeEach
    void start() {
        at.start(spec("v1", 2));
        at.pass(10);
    }

    /** Lets time pass, and fails each of these replicas once it has been ready for its lifetime. */
    private void crash(int seconds, int lifetime, Predicate<Replica> which) {
        Map<String, Integer> ages = new HashMap<>();
        for (int second = 0; second < seconds; second++) {
            at.pass(1);
            states.add(at.status().getRollout());
            at.ready().stream()
                    .filter(which)
                    .filter(replica -> ages.merge(replica.getName(), 1, Integer::sum) > lifetime)
                    .forEach(replica -> at.cluster.fail(replica.getName()));
        }
    }

    private void assertBackOnVersionOne() {
        assertThat(at.status().getRollout()).isEqualTo(RolloutState.ROLLOUT_STATE_FAILED);
        assertThat(at.versions()).containsExactly(1L, 1L);
    }

    @Test
    void oneThatCrashesSoonAfterItListensReplacesNothing() {
        at.apply(spec("v2", 2));
        crash(60, 6, replica -> replica.getVersion() == 2);

        assertBackOnVersionOne();
        assertThat(at.cluster.running()).containsExactly("chat-1", "chat-2");
        assertThat(states).doesNotContain(RolloutState.ROLLOUT_STATE_COMPLETE);
    }

    @Test
    void oneThatWorksInASingleReplicaIsTakenBackWhole() {
        at.apply(spec("v2", 2));
        crash(90, 6, replica -> replica.getVersion() == 2 && !replica.getName().equals("chat-3"));

        assertBackOnVersionOne();
        assertThat(at.fewestReady).isEqualTo(2);
        assertThat(states).doesNotContain(RolloutState.ROLLOUT_STATE_COMPLETE);
    }

    @Test
    void versionsThatCrashAfterTheirRolloutsAreTakenBackInTurn() {
        for (String command : List.of("v2", "v3")) {
            at.apply(spec(command, 2));
            at.pass(40);
            assertThat(at.status().getRollout()).isEqualTo(RolloutState.ROLLOUT_STATE_COMPLETE);
        }
        crash(250, 30, replica -> replica.getVersion() > 1);

        assertBackOnVersionOne();
        assertThat(Services.undoTarget(at.service()).orElseThrow().getNumber()).isOne();
    }

    @Test
    void oneThatHasServedForTenMinutesIsNotTakenBack() {
        at.apply(spec("v2", 2));
        at.pass(620);
        crash(40, 3, replica -> true);
        at.pass(40);

        assertThat(at.versions()).containsExactly(2L, 2L);
    }

    @Test
    void oneThatWasAppliedWithoutReplicasIsTriedWhenTheyStart() {
        at.apply(spec("v2", 0));
        at.pass(5);
        assertThat(at.status().getRollout()).isEqualTo(RolloutState.ROLLOUT_STATE_COMPLETE);
        at.apply(spec("v2", 2));
        crash(60, 6, replica -> replica.getVersion() == 2);

        assertBackOnVersionOne();
    }

    @Test
    void oneWhoseProbeKeepsFlappingFailsAtItsStartupTimeout() {
        at.apply(spec("v2", 2));
        for (int round = 0; round < 8; round++) {
            at.pass(5);
            at.failing.add("chat-3");
            at.pass(2);
            at.failing.clear();
        }

        assertBackOnVersionOne();
        assertThat(at.status().getLastFailure()).contains("not ready for 10 s in a row");
    }

    @Test
    void aGangWhoseFirstTaskExitsWithZeroIsReplaced() {
        Service.Builder gang = spec("head", 1);
        oneGpu(gang.getTemplateBuilder()
                .addGroupsBuilder()
                .setName("worker")
                .setCount(1)
                .addCommand("work"));
        at.apply(gang);
        at.pass(20);
        at.cluster.report(
                at.cluster.tasks("chat-3").subList(0, 1), report -> report.setState(TaskState.TASK_STATE_SUCCEEDED));
        at.pass(10);

        assertThat(at.ready()).extracting(Replica::getName).containsExactly("chat-4");
        assertThat(at.status().getLastFailure()).contains("has exited");
    }
}
