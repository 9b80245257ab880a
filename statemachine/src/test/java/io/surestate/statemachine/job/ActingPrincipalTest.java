package io.surestate.statemachine.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.Services;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Service;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.PutResources;
import io.surestate.log.v1.RequeueJob;
import io.surestate.statemachine.Core;
import io.surestate.statemachine.Decision;
import io.surestate.statemachine.decision.ApplyContext;
import io.surestate.statemachine.fixture.Commands;
import io.surestate.statemachine.fixture.TestCluster;
import io.surestate.statemachine.resource.ResourceKinds;
import io.surestate.statemachine.state.Change;
import io.surestate.statemachine.state.ClusterState;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Who is recorded as having changed a job or a service, on both sides of the feature level. */
class ActingPrincipalTest {
    private final TestCluster cluster = TestCluster.with("n1");
    private final Core core = new Core((index, command, fault) -> {});

    @AfterEach
    void close() {
        cluster.close();
    }

    private ClusterState at(int level) {
        ClusterState state = cluster.state();
        return state.apply(new Change.MetaPut(
                state.meta().toBuilder().setFeatureLevel(level).build()));
    }

    private Decision decide(ClusterState state, Envelope.Builder command, String principal) {
        return core.decide(
                state,
                command.setPrincipal(principal).build(),
                new ApplyContext(100, TestCluster.TERM, cluster.timeMillis(), cluster.timeMillis(), 0));
    }

    private static List<String> named(Decision decision) {
        return decision.changes().stream()
                .filter(Change.JobEventAppended.class::isInstance)
                .map(change -> ((Change.JobEventAppended) change).event())
                .filter(event -> !event.getPrincipal().isEmpty())
                .map(event -> event.getKind().name().replace("JOB_EVENT_KIND_", "") + " " + event.getPrincipal())
                .toList();
    }

    @ParameterizedTest
    @CsvSource({"9, bob, ''", "10, bob, bob", "10, leader, ''", "10, anonymous, ''"})
    void aCancelledJobNamesAPersonFromLevel10(int level, String principal, String recorded) {
        String uid = cluster.start("j", Commands.gang(1)).getUid();

        Decision decision = decide(at(level), Commands.cancel(uid).toBuilder(), principal);

        assertThat(decision.outcome().getJob().getStatus().getCancelledBy()).isEqualTo(recorded);
        assertThat(named(decision)).isEqualTo(recorded.isEmpty() ? List.of() : List.of("CANCEL_REQUESTED bob"));
    }

    @Test
    void aRequeueAndItsHoldAreNamedButNotWhatFollowsFromThem() {
        String uid = cluster.start("j", Commands.gang(1)).getUid();
        Envelope.Builder requeue = Envelope.newBuilder()
                .setRequeueJob(RequeueJob.newBuilder()
                        .setTenant(Commands.TENANT)
                        .setJob(uid)
                        .setHold(true));

        assertThat(named(decide(at(10), requeue, "bob"))).containsExactly("HELD bob", "REQUEUED bob");
    }

    private static Envelope.Builder put(String command, String restarted) {
        Service.Builder service = Service.newBuilder().setName("chat").setTenant(Commands.TENANT);
        service.getTemplateBuilder()
                .addPorts("http")
                .addGroupsBuilder()
                .setName("main")
                .setCount(1)
                .addCommand(command);
        if (!restarted.isEmpty()) {
            service.getTemplateBuilder()
                    .addAnnotationsBuilder()
                    .setKey(Services.RESTARTED)
                    .setValue(restarted);
        }
        return Envelope.newBuilder()
                .setPutResources(PutResources.newBuilder()
                        .addResources(ResourceKinds.SERVICE.wrap(ResourceKinds.SERVICE.admit(service.build()))));
    }

    @ParameterizedTest
    @CsvSource({"9, serve, bob", "10, serve, alice", "10, other, bob"})
    void onlyARestartKeepsTheOwnerOfAService(int level, String command, String owner) {
        ClusterState created = decide(at(level), put("serve", ""), "alice").next();

        ClusterState changed = decide(created, put(command, "now"), "bob").next();

        assertThat(ResourceKinds.SERVICE.in(changed).values())
                .extracting(Service::getPrincipal)
                .containsExactly(owner);
    }

    @Test
    void ofTwoMembersWhoCreateAServiceTheSecondIsRefused() {
        ClusterState created = decide(at(10), put("serve", "").setOwnServicesOnly(true), "alice")
                .next();

        TestCluster.assertRefused(
                decide(created, put("other", "").setOwnServicesOnly(true), "bob")
                        .outcome(),
                ErrorCode.ERROR_CODE_PERMISSION_DENIED);
    }
}
