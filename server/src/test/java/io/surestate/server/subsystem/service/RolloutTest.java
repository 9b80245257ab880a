package io.surestate.server.subsystem.service;

import static io.surestate.server.subsystem.service.ServiceCluster.oneGpu;
import static io.surestate.server.subsystem.service.ServiceCluster.spec;
import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.Services;
import io.surestate.api.v1.ConfigResource;
import io.surestate.api.v1.Replica;
import io.surestate.api.v1.ResourceRef;
import io.surestate.api.v1.RolloutPolicy;
import io.surestate.api.v1.RolloutState;
import io.surestate.api.v1.Service;
import io.surestate.api.v1.ServiceWait;
import io.surestate.api.v1.TaskState;
import io.surestate.api.v1.Tenant;
import io.surestate.log.v1.DeleteResources;
import io.surestate.log.v1.Envelope;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RolloutTest {
    @Test
    void replicasBecomeEndpointsAndAnIdleServiceWritesNothing() {
        ServiceCluster at = new ServiceCluster(3);
        at.start(spec("v1", 2));
        long revision = at.status().getRevision();
        at.pass(60);

        assertThat(at.ready())
                .extracting(Replica::getEndpoint)
                .hasSize(2)
                .allMatch(endpoint -> endpoint.matches("n[0-2]:20[5-9]\\d\\d"));
        assertThat(at.status().getRollout()).isEqualTo(RolloutState.ROLLOUT_STATE_COMPLETE);
        assertThat(at.status().getRevision()).isEqualTo(revision);
    }

    @Test
    void withASpareNodeNoReplicaIsMissingAtAnyTime() {
        ServiceCluster at = new ServiceCluster(4);
        at.start(spec("v1", 3));
        at.apply(spec("v2", 3));
        at.pass(30);

        assertThat(at.versions()).containsExactly(2L, 2L, 2L);
        assertThat(at.fewestReady).isEqualTo(3);
        assertThat(at.mostLive).isEqualTo(4);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void onAFullClusterTheQueueDoesNotGetWhatARolloutFrees(int surge) {
        ServiceCluster at = new ServiceCluster(3);
        at.start(spec("v1", 3));
        at.cluster.submit("waiting", job -> oneGpu(job.setPriority(5).getGroupsBuilder(0)));
        at.cluster.stopsTasks(false);
        at.apply(spec("v2", 3)
                .mergeRollout(RolloutPolicy.newBuilder().setMaxSurge(surge).build()));
        for (int round = 0; round < 4; round++) {
            at.pass(10);
            at.cluster.stopsTasks(true);
            at.cluster.stopsTasks(false);
        }

        assertThat(at.versions()).containsExactly(2L, 2L, 2L);
        assertThat(at.fewestReady).isEqualTo(2);
        assertThat(at.mostLive).isEqualTo(3 + surge);
        assertThat(at.cluster.phase("waiting")).isEqualTo("PENDING");
    }

    @Test
    void aRolloutThatMayStopNothingSaysSoAndGoesOnWithANewNode() {
        ServiceCluster at = new ServiceCluster(2);
        at.start(spec("v1", 2).setMinReady(2));
        at.apply(spec("v2", 2).setMinReady(2));
        at.pass(60);
        assertThat(at.status().getWaitsFor()).isEqualTo(ServiceWait.SERVICE_WAIT_MIN_READY);
        assertThat(at.versions()).containsExactly(1L, 1L);

        at.node(spec -> {});
        at.pass(20);
        assertThat(at.versions()).containsExactly(2L, 2L);
        assertThat(at.fewestReady).isEqualTo(2);
    }

    @Test
    void theStartupTimeoutBeginsAfterTheCopyOfADataSet() {
        ServiceCluster at = new ServiceCluster(1);
        at.cluster.startingNoTasks();
        Service.Builder service = spec("broken", 1);
        service.getTemplateBuilder()
                .getGroupsBuilder(0)
                .addDataSetsBuilder()
                .setName("w")
                .setPath("/m")
                .setVersion("1");
        at.apply(service);
        at.pass(90);
        assertThat(at.status().getMessage()).contains("copying its data sets");
        at.cluster.report(at.cluster.tasks("chat-1"), report -> report.setState(TaskState.TASK_STATE_RUNNING));
        at.pass(25);
        assertThat(at.status().getLastFailure()).isEmpty();

        at.pass(10);
        assertThat(at.status().getLastFailure()).startsWith("replica chat-1: not ready within 30 s");
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 4})
    void aVersionThatIsNeverReadyFallsBackAndGoingBackReplacesNothing(int nodes) {
        ServiceCluster at = new ServiceCluster(nodes);
        at.start(spec("v1", 3));
        at.apply(spec("broken", 3));
        at.pass(60);

        assertThat(at.status().getRollout()).isEqualTo(RolloutState.ROLLOUT_STATE_FAILED);
        assertThat(at.status().getLastFailure())
                .isEqualTo("replica chat-4: not ready within 30 s: GET /health: status 503");
        assertThat(at.versions()).containsExactly(1L, 1L, 1L);
        assertThat(at.fewestReady).isEqualTo(nodes - 1);

        List<Replica> serving = at.ready();
        at.apply(spec("v1", 3)
                .setTemplate(Services.undoTarget(at.service()).orElseThrow().getTemplate()));
        at.pass(5);
        assertThat(at.status().getRollout()).isEqualTo(RolloutState.ROLLOUT_STATE_COMPLETE);
        assertThat(at.ready()).isEqualTo(serving);
    }

    @Test
    void aVersionThatCrashesThreeTimesFallsBack() {
        ServiceCluster at = new ServiceCluster(2);
        at.start(spec("v1", 1));
        at.apply(spec("broken", 1));
        for (int replica = 2; replica <= 4; replica++) {
            at.pass(5);
            at.cluster.fail("chat-" + replica);
        }
        at.pass(20);

        assertThat(at.status().getRollout()).isEqualTo(RolloutState.ROLLOUT_STATE_FAILED);
        assertThat(at.status().getLastFailure()).contains("chat-4", "exit code 1");
        assertThat(at.cluster.running()).containsExactly("chat-1");
    }

    @Test
    void aCompletedRolloutRemembersTheVersionBefore() {
        ServiceCluster at = new ServiceCluster(2);
        at.start(spec("v1", 1));
        assertThat(Services.undoTarget(at.service())).isEmpty();
        at.start(spec("v2", 1));

        assertThat(Services.undoTarget(at.service())
                        .orElseThrow()
                        .getTemplate()
                        .getGroups(0)
                        .getCommand(0))
                .isEqualTo("v1");
    }

    @Test
    void eachReplicaHasABackoffOfItsOwn() {
        ServiceCluster at = new ServiceCluster(6);
        at.start(spec("v1", 6));
        List<Integer> gaps = new ArrayList<>();
        for (int replica : List.of(1, 2, 3, 4, 5, 6, 7, 13)) {
            at.cluster.succeed("chat-" + replica);
            int seconds = 0;
            for (; at.cluster.running().size() < 6; seconds++) {
                at.pass(1);
            }
            gaps.add(seconds);
        }

        // Replica 7 has replaced the first, and 13 has replaced 7.
        assertThat(gaps).containsExactly(2, 2, 2, 2, 2, 2, 3, 5);
    }

    @Test
    void aReplicaThatKeepsFailingIsReplacedEverMoreSlowly() {
        ServiceCluster at = new ServiceCluster(1);
        at.start(spec("v1", 1));
        List<Integer> gaps = new ArrayList<>();
        for (int replica = 1; replica <= 5; replica++) {
            at.cluster.succeed("chat-" + replica);
            int seconds = 0;
            for (; at.cluster.running().isEmpty(); seconds++) {
                at.pass(1);
            }
            gaps.add(seconds);
        }

        assertThat(gaps).isSorted().last().isEqualTo(17);
        assertThat(at.status().getLastFailure()).isEqualTo("replica chat-5: its program has exited");
    }

    @Test
    void anUnreadyReplicaLeavesTheEndpointsAtOnceAndIsReplacedAfterItsTimeout() {
        ServiceCluster at = new ServiceCluster(2);
        at.start(spec("v1", 2));
        at.failing.add("chat-1");
        at.pass(50);
        assertThat(at.ready()).extracting(Replica::getName).containsExactly("chat-2");
        assertThat(at.cluster.phase("chat-1")).isEqualTo("RUNNING");

        at.pass(20);
        assertThat(at.ready()).extracting(Replica::getName).containsExactly("chat-2", "chat-3");
    }

    @Test
    void aGangIsReadyOnlyWhileAllItsNodesAnswerAndALostOneIsReplacedWithoutBackoff() {
        ServiceCluster at = new ServiceCluster(4);
        Service.Builder gang = spec("prefill", 1);
        oneGpu(gang.getTemplateBuilder()
                .addGroupsBuilder()
                .setName("decode")
                .setCount(1)
                .addCommand("decode"));
        at.start(gang);
        at.cluster.silence(at.cluster.tasks("chat-1").get(1).getNode());
        at.pass(60);

        assertThat(at.fewestReady).isZero();
        assertThat(at.ready()).extracting(Replica::getName).containsExactly("chat-2");
        assertThat(at.status().getFailures()).isZero();
    }

    @Test
    void aNewLeaderKeepsTheEndpointsWhileItHasNoProbes() {
        ServiceCluster at = new ServiceCluster(2);
        at.start(spec("v1", 2));
        at.cluster.newLeader();
        at.pass(2);

        assertThat(at.fewestReady).isEqualTo(2);
    }

    @Test
    void aLimitOfTheTenantIsReportedAndItsQuotaHolds() {
        ServiceCluster at = new ServiceCluster(3);
        Tenant.Builder tenant = Tenant.newBuilder().setName("default").setWeight(1);
        tenant.getMaxBuilder().addDevicesBuilder().setName("gpu").setAmount(1);
        tenant.getLimitsBuilder().setMaxPendingJobs(1);
        at.put(ConfigResource.newBuilder().setTenant(tenant));
        at.apply(spec("v1", 3));
        at.pass(30);

        assertThat(at.ready()).hasSize(1);
        assertThat(at.status().getLastFailure()).contains("maxPendingJobs");
    }

    @Test
    void deletingAServiceCancelsItsReplicasAndNoOtherJob() {
        ServiceCluster at = new ServiceCluster(3);
        at.cluster.submit("chat-1", job -> {});
        at.start(spec("v1", 2));
        at.cluster.run(Envelope.newBuilder()
                .setDeleteResources(DeleteResources.newBuilder()
                        .addResources(
                                ResourceRef.newBuilder().setKind("service").setName(ServiceCluster.KEY))));

        assertThat(at.cluster.running()).containsExactly("chat-1");
    }
}
