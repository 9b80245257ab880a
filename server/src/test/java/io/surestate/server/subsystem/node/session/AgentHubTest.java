package io.surestate.server.subsystem.node.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.limits.AgentLimits;
import io.surestate.api.limits.NodeLimits;
import io.surestate.api.v1.DesiredState;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.DiagnosisOrder;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.GangNode;
import io.surestate.api.v1.Heartbeat;
import io.surestate.api.v1.Hello;
import io.surestate.api.v1.NodeState;
import io.surestate.api.v1.OutputRequest;
import io.surestate.api.v1.ServerMessage;
import io.surestate.api.v1.StatusReport;
import io.surestate.api.v1.TaskReport;
import io.surestate.api.v1.TaskState;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.LogEntry;
import io.surestate.server.error.Refused;
import io.surestate.server.fixture.LoneServer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class AgentHubTest {
    private static final long SILENCE_MILLIS = 3 * LoneServer.HEARTBEAT_MILLIS;

    private final LoneServer server = LoneServer.leading();
    private final AgentHub hub = server.core().agents();

    private static final class Heard implements AgentLink {
        private final List<ServerMessage> messages = new ArrayList<>();
        private final List<Refused> refusals = new ArrayList<>();
        private long sequence;
        private boolean reading = true;

        @Override
        public boolean ready() {
            return reading;
        }

        @Override
        public void send(ServerMessage message) {
            messages.add(message);
        }

        @Override
        public void refuse(Refused reason) {
            refusals.add(reason);
        }

        /** What it was told last that it should run. */
        DesiredState placed() {
            return messages.stream()
                    .filter(ServerMessage::hasDesired)
                    .map(ServerMessage::getDesired)
                    .reduce((before, after) -> after)
                    .orElseThrow();
        }

        long timesPlaced() {
            return messages.stream().filter(ServerMessage::hasDesired).count();
        }

        List<Long> acknowledged() {
            return messages.stream()
                    .filter(ServerMessage::hasHeartbeatAck)
                    .map(message -> message.getHeartbeatAck().getSequence())
                    .toList();
        }

        List<Long> leases() {
            return messages.stream()
                    .filter(ServerMessage::hasHeartbeatAck)
                    .map(message -> message.getHeartbeatAck().getLeaseMillis())
                    .toList();
        }
    }

    private Heard register(String node, String incarnation) {
        Heard link = new Heard();
        hub.hello(link, LoneServer.hello(node, incarnation, 4));
        server.settle();
        return link;
    }

    private void beat(Heard link) {
        hub.heartbeat(link, Heartbeat.newBuilder().setSequence(++link.sequence).build());
        server.settle();
    }

    /** Everything that the node was to start runs. */
    private void reportRunning(Heard link) {
        StatusReport.Builder report = StatusReport.newBuilder()
                .setSequence(1)
                .setNodeEpoch(server.node("n1").getStatus().getEpoch());
        link.placed()
                .getTasksList()
                .forEach(task -> report.addTasks(TaskReport.newBuilder()
                        .setAllocationId(task.getAllocation().getId())
                        .setEpoch(task.getAllocation().getEpoch())
                        .setTask(task.getAllocation().getTask())
                        .setState(TaskState.TASK_STATE_RUNNING)));
        hub.report(link, report.build());
        server.settle();
    }

    private NodeState state(String node) {
        return server.node(node).getStatus().getState();
    }

    @Test
    void aHelloIsAnsweredOnceTheRegistrationIsCommitted() {
        server.log().hold();
        Heard link = register("n1", "a");
        assertThat(link.messages).isEmpty();
        server.log().release();
        server.settle();
        assertThat(link.messages.get(0).getWelcome().getEpoch()).isPositive();
        assertThat(link.messages.get(1).hasDesired()).isTrue();
    }

    @Test
    void aNamedAllocationSendsNothingToTheAgent() {
        Heard link = register("n1", "a");
        Envelope.Builder command = Envelope.newBuilder().setTenant("default");
        command.getCommitPlanBuilder()
                .getPlanBuilder()
                .setScheduler("own")
                .addGangsBuilder()
                .setName("gang")
                .addPlacementsBuilder()
                .setNode("n1")
                .setNodeEpoch(server.node("n1").getStatus().getEpoch())
                .getClaimBuilder()
                .setMemoryBytes(1);

        var _ = server.core().commit().submit(command.build());
        server.advance(LoneServer.HEARTBEAT_MILLIS);

        assertThat(server.state().named("default", "gang")).hasSize(1);
        assertThat(link.timesPlaced()).isEqualTo(1);
    }

    @Test
    void aHeartbeatRenewsTheLeaseOnlyAfterAConfirmedRound() {
        Heard link = register("n1", "a");
        server.log().confirmReads(false);
        beat(link);
        assertThat(link.leases()).isEmpty();
        server.log().confirmReads(true);
        beat(link);
        assertThat(link.leases()).containsExactly(LoneServer.LEASE_MILLIS);
    }

    @Test
    void aDeposedLeaderRenewsNoLeaseWithTheReadIndexOfItsSuccessor() {
        Heard link = register("n1", "a");
        server.log().followUnannounced(2, "s2");
        beat(link);
        assertThat(link.leases()).isEmpty();
        assertThat(leasesWhileRegistering(LoneServer.hello("n1", "a", 4))).isEmpty();
    }

    @Test
    void aNewLeaderRenewsALeaseWithoutWaitingForTheRegistrationOrTheLeaderLoop() {
        register("n1", "a");
        Hello hello = LoneServer.hello("n1", "a", 4);
        server.log().lead(2);
        assertThat(leasesWhileRegistering(hello))
                .as("before earlier terms are applied")
                .isEmpty();
        server.settle();
        assertThat(leasesWhileRegistering(hello)).containsExactly(LoneServer.LEASE_MILLIS);
        server.log().confirmReads(false);
        assertThat(leasesWhileRegistering(hello)).isEmpty();
    }

    @Test
    void onlyTheAgentProcessInTheLedgerGetsALeaseWhileItRegisters() {
        register("n1", "a");
        Hello hello = LoneServer.hello("n1", "a", 4);
        assertThat(List.of(
                        hello.toBuilder().setNodeName("n2"),
                        hello.toBuilder().setNodeId("other"),
                        hello.toBuilder().setBootId("other"),
                        hello.toBuilder().setIncarnation("b")))
                .allSatisfy(other ->
                        assertThat(leasesWhileRegistering(other.build())).isEmpty());
    }

    @Test
    void aSuspectedNodeGetsNoLeaseWhileItRegisters() {
        register("n1", "a");
        Hello hello = LoneServer.hello("n1", "a", 4);
        server.log().hold();
        server.advance(2 * SILENCE_MILLIS);
        assertThat(state("n1")).isEqualTo(NodeState.NODE_STATE_READY);
        assertThat(leasesWhileRegistering(hello))
                .as("once the suspicion is proposed")
                .isEmpty();
        server.log().release();
        server.log().lead(2);
        server.settle();
        assertThat(leasesWhileRegistering(hello)).as("in the next term").isEmpty();
    }

    @Test
    void heartbeatsKeepANodeWhoseRegistrationWaitsFromBeingSuspected() {
        hub.closed(register("n1", "a"));
        server.log().hold();
        Heard waiting = register("n1", "a");
        for (int round = 0; round < 5; round++) {
            beat(waiting);
            server.advance(2 * LoneServer.HEARTBEAT_MILLIS);
        }
        assertThat(leasesWhileRegistering(LoneServer.hello("n1", "a", 4))).containsExactly(LoneServer.LEASE_MILLIS);
    }

    @Test
    void aNodeWhoseRegistrationsAreRejectedIsSuspectedDespiteItsHeartbeats() {
        hub.closed(register("n1", "a"));
        for (int round = 0; round < 6; round++) {
            Heard link = new Heard();
            hub.hello(
                    link,
                    LoneServer.hello("n1", "a", 4).toBuilder()
                            .setClusterId("other")
                            .build());
            beat(link);
            server.advance(LoneServer.HEARTBEAT_MILLIS);
        }
        assertThat(state("n1")).isEqualTo(NodeState.NODE_STATE_SUSPECTED);
    }

    @Test
    void theLateAnswerToAClearanceDoesNotCancelANewerSuspicion() {
        Heard link = register("n1", "a");
        server.advance(2 * SILENCE_MILLIS);
        server.log().hold();
        beat(link);
        server.advance(SILENCE_MILLIS);
        server.pass(LoneServer.HEARTBEAT_MILLIS / 2);
        server.log().release();
        server.log().hold();
        server.applyAheadOfAnswers();
        server.settle();
        assertThat(state("n1")).isEqualTo(NodeState.NODE_STATE_READY);
        assertThat(server.log().proposed())
                .flatExtracting(LogEntry::getCommandsList)
                .filteredOn(Envelope::hasSuspectNode)
                .hasSize(2);
        beat(link);
        assertThat(link.leases()).containsExactly(0L, 0L);
        server.log().release();
        server.settle();
        beat(link);
        assertThat(link.leases()).endsWith(LoneServer.LEASE_MILLIS);
    }

    @Test
    void aStalledLeaderLoopLeavesNoTwoHeartbeatsInARowUnanswered() {
        Heard link = register("n1", "a");
        arrive(link, 6);
        assertThat(link.acknowledged()).containsExactly(2L, 4L, 6L);
        assertThat(link.leases()).containsOnly(LoneServer.LEASE_MILLIS);
        server.settle();
        assertThat(link.acknowledged()).as("after the loop has caught up").containsExactly(2L, 4L, 6L);
    }

    @Test
    void aLeaderLoopThatKeepsUpAnswersEachHeartbeatItself() {
        Heard link = register("n1", "a");
        for (int answered = 0; answered < 3; answered++) {
            arrive(link, 1);
            assertThat(link.acknowledged()).hasSize(answered);
            server.settle();
        }
        assertThat(link.acknowledged()).containsExactly(1L, 2L, 3L);
    }

    @Test
    void aDiagnosisOrderIsDeliveredThoughItsHeartbeatWasAnsweredAheadOfTheLoop() {
        Heard link = new Heard();
        AgentSession session = new AgentSession(link, LoneServer.hello("n1", "a", 4), 1);
        DiagnosisOrder order = DiagnosisOrder.newBuilder().setId(7).build();
        session.acknowledgedAheadOfLoop(2);
        session.acknowledgeHeartbeat(1, LoneServer.LEASE_MILLIS, 1, List.of(order));
        assertThat(link.messages)
                .flatExtracting(message -> message.getHeartbeatAck().getDiagnoseList())
                .containsExactly(order);
    }

    @Test
    void noLeaseIsRenewedAheadOfTheLoopWithoutAQuorumOrUnderASuspicion() {
        Heard link = register("n1", "a");
        server.log().hold();
        server.advance(2 * SILENCE_MILLIS);
        arrive(link, 2);
        assertThat(link.leases()).as("once the suspicion is proposed").isEmpty();
        server.log().release();
        server.log().confirmReads(false);
        server.settle();
        server.log().confirmReads(true);
        arrive(link, 2);
        assertThat(link.leases()).as("once it is applied").isEmpty();
        server.settle();
        assertThat(state("n1")).isEqualTo(NodeState.NODE_STATE_READY);
        server.log().confirmReads(false);
        arrive(link, 2);
        assertThat(link.leases()).as("without a quorum").containsOnly(0L);
    }

    /** The desired state of that session may list tasks whose devices were given away meanwhile. */
    @Test
    void aSessionOfAnEarlierEpochGetsNoLeaseAheadOfTheLoop() {
        Heard earlier = register("n1", "a");
        hub.hello(new Heard(), LoneServer.hello("n1", "a", 4));
        server.applyAheadOfAnswers();
        arrive(earlier, 2);
        assertThat(earlier.leases()).isEmpty();
    }

    @Test
    void aClearedNodeGetsLeasesAheadOfTheLoopAgain() {
        Heard link = register("n1", "a");
        server.advance(2 * SILENCE_MILLIS);
        beat(link);
        arrive(link, 2);
        assertThat(link.leases()).containsExactly(0L, LoneServer.LEASE_MILLIS);
        assertThat(leasesWhileRegistering(LoneServer.hello("n1", "a", 4))).containsExactly(LoneServer.LEASE_MILLIS);
    }

    @Test
    void aSuspicionOfUnknownOutcomeWithholdsLeasesUntilARegistrationIsApplied() {
        Heard link = register("n1", "a");
        Hello hello = LoneServer.hello("n1", "a", 4);
        server.log().hold();
        server.advance(SILENCE_MILLIS + 500);
        server.log().timeOut();
        server.log().release();
        server.advance(LoneServer.HEARTBEAT_MILLIS);
        assertThat(state("n1")).as("by the second proposal").isEqualTo(NodeState.NODE_STATE_SUSPECTED);
        beat(link);
        assertThat(state("n1")).isEqualTo(NodeState.NODE_STATE_READY);
        assertThat(leasesWhileRegistering(hello)).isEmpty();
        hub.hello(new Heard(), hello);
        server.core().applyLoop().drain();
        assertThat(leasesWhileRegistering(hello)).containsExactly(LoneServer.LEASE_MILLIS);
    }

    /** Hands over heartbeats of node n1 as the gRPC service does, and leaves them in the queue of the leader loop. */
    private void arrive(Heard link, int heartbeats) {
        for (int i = 0; i < heartbeats; i++) {
            Heartbeat heartbeat =
                    Heartbeat.newBuilder().setSequence(++link.sequence).build();
            hub.renewAheadOfLoop(link, LoneServer.hello("n1", "a", 4), heartbeat.getSequence());
            hub.onLoop(() -> hub.heartbeat(link, heartbeat));
        }
    }

    private List<Long> leasesWhileRegistering(Hello hello) {
        Heard link = new Heard();
        hub.renewAheadOfLoop(link, hello, 1);
        return link.leases();
    }

    @Test
    void heartbeatsOfManyAgentsShareAConfirmedRound() {
        List<Heard> links =
                IntStream.range(0, 8).mapToObj(n -> register("n" + n, "a")).toList();
        server.advance(LoneServer.HEARTBEAT_MILLIS);
        links.forEach(this::beat);
        assertThat(links.stream().flatMap(link -> link.leases().stream())).hasSize(1);
        server.advance(LoneServer.HEARTBEAT_MILLIS / 2);
        assertThat(links).allSatisfy(link -> assertThat(link.leases()).containsExactly(LoneServer.LEASE_MILLIS));
    }

    @Test
    void aNodeIsSuspectedAfterThreeMissedHeartbeatsAndNotBefore() {
        Heard link = register("n1", "a");
        server.advance(SILENCE_MILLIS);
        beat(link);
        server.advance(SILENCE_MILLIS - 100);
        assertThat(state("n1")).isEqualTo(NodeState.NODE_STATE_READY);
        server.advance(1_000);
        assertThat(state("n1")).isEqualTo(NodeState.NODE_STATE_SUSPECTED);
    }

    @Test
    void aNewNodeIsNotSuspectedBetweenItsRegistrationAndTheAnswer() {
        server.advance(2 * SILENCE_MILLIS);
        server.log().hold();
        Heard link = register("n1", "a");
        server.pass(LoneServer.HEARTBEAT_MILLIS / 2);
        server.log().release();
        server.applyAheadOfAnswers();
        server.settle();
        beat(link);
        assertThat(link.leases()).containsExactly(LoneServer.LEASE_MILLIS);
        assertThat(server.log().proposed())
                .flatExtracting(LogEntry::getCommandsList)
                .noneMatch(Envelope::hasSuspectNode);
    }

    @Test
    void aSilentNodeIsAskedForNothingThatSomebodyWaitsFor() {
        Heard link = register("n1", "a");
        beat(link);
        assertThat(hub.requestOutput("n1", OutputRequest.getDefaultInstance())).isTrue();
        server.advance(2 * SILENCE_MILLIS);
        assertThat(hub.requestOutput("n1", OutputRequest.getDefaultInstance())).isFalse();
    }

    @Test
    void aSuspicionEndsOnlyByACommittedClearanceAndNoLeaseIsRenewedMeanwhile() {
        Heard link = register("n1", "a");
        server.advance(2 * SILENCE_MILLIS);
        assertThat(state("n1")).isEqualTo(NodeState.NODE_STATE_SUSPECTED);
        server.log().hold();
        beat(link);
        beat(link);
        assertThat(link.leases()).containsExactly(0L, 0L);
        assertThat(state("n1")).isEqualTo(NodeState.NODE_STATE_SUSPECTED);
        server.log().release();
        server.settle();
        assertThat(state("n1")).isEqualTo(NodeState.NODE_STATE_READY);
        beat(link);
        assertThat(link.leases()).containsExactly(0L, 0L, LoneServer.LEASE_MILLIS);
    }

    @Test
    void theLeaseIsWithheldFromTheMomentAtWhichTheSuspicionIsProposed() {
        Heard link = register("n1", "a");
        server.log().hold();
        server.advance(2 * SILENCE_MILLIS);
        assertThat(state("n1")).isEqualTo(NodeState.NODE_STATE_READY);
        beat(link);
        assertThat(link.leases()).containsExactly(0L);
    }

    @Test
    void theLeaseIsWithheldFromAStreamThatOpensWhileItsNodeIsAboutToBeSuspected() {
        hub.closed(register("n1", "a"));
        server.advance(SILENCE_MILLIS - 500);
        server.log().hold();
        Heard again = register("n1", "a");
        server.pass(1_000);
        server.log().release();
        server.log().hold();
        // The registration is applied and its silence seen; only then does the hub hear that it was committed.
        server.applyAheadOfAnswers();
        server.settle();
        assertThat(again.messages.get(0).hasWelcome()).isTrue();
        assertThat(state("n1")).isEqualTo(NodeState.NODE_STATE_READY);
        beat(again);
        assertThat(again.leases()).containsExactly(0L);
        server.log().release();
        server.settle();
        assertThat(state("n1")).isEqualTo(NodeState.NODE_STATE_READY);
        beat(again);
        assertThat(again.leases()).containsExactly(0L, LoneServer.LEASE_MILLIS);
    }

    @Test
    void aSuspectedNodeIsLostAfterLeaseAndMargin() {
        Heard link = register("n1", "a");
        server.advance(2 * SILENCE_MILLIS);
        server.advance(LoneServer.LEASE_MILLIS + LoneServer.MARGIN_MILLIS - SILENCE_MILLIS - 1_000);
        assertThat(state("n1")).isEqualTo(NodeState.NODE_STATE_SUSPECTED);
        server.advance(SILENCE_MILLIS + 2_000);
        assertThat(state("n1")).isEqualTo(NodeState.NODE_STATE_LOST);
        beat(link);
        assertThat(link.refusals)
                .singleElement()
                .satisfies(
                        refused -> assertThat(refused.detail().getCode()).isEqualTo(ErrorCode.ERROR_CODE_STALE_EPOCH));
    }

    @Test
    void aSecondLiveAgentOfANodeIsRefusedAndTheSameProcessIsNot() {
        Heard first = register("n1", "a");
        beat(first);
        Heard other = register("n1", "b");
        assertThat(other.refusals)
                .singleElement()
                .satisfies(refused ->
                        assertThat(refused.detail().getCode()).isEqualTo(ErrorCode.ERROR_CODE_NODE_CONFLICT));
        Heard again = register("n1", "a");
        assertThat(again.messages).isNotEmpty();
        assertThat(first.refusals).hasSize(1);
    }

    @Test
    void aMachineThatLostItsDataDirectoryIsNotifiedOfUntilItIsTakenOrGivesUp() {
        register("n1", "a");
        server.submit(LoneServer.job("stays", 1, 1_000));
        server.advance(2 * SILENCE_MILLIS + LoneServer.LEASE_MILLIS + LoneServer.MARGIN_MILLIS);
        assertThat(state("n1")).isEqualTo(NodeState.NODE_STATE_LOST);
        Hello emptied =
                LoneServer.hello("n1", "b", 4).toBuilder().setNodeId("new").build();
        Heard link = new Heard();
        hub.hello(link, emptied);
        server.settle();
        assertThat(hub.refusedAgents().all()).singleElement().satisfies(refused -> {
            assertThat(refused.getNode()).isEqualTo("n1");
            assertThat(refused.getReason())
                    .isEqualTo(link.refusals.get(0).detail().getMessage())
                    .contains("ssctl node fence n1 --powered-off");
        });
        register("n1", "a");
        assertThat(hub.refusedAgents().all()).isEmpty();
        hub.hello(new Heard(), emptied);
        server.advance(NodeLimits.REFUSED_AGENT_MILLIS_MAX + 100);
        assertThat(hub.refusedAgents().all()).isEmpty();
    }

    @Test
    void anotherAgentTakesOverOnceTheFirstOnesStreamEnded() {
        Heard first = register("n1", "a");
        hub.closed(first);
        Heard second = register("n1", "b");
        assertThat(second.messages.get(0).hasWelcome()).isTrue();
    }

    @Test
    void whenManyNodesFallSilentAtOnceTheLeaderDoubtsItselfFirst() {
        List<Heard> links = new ArrayList<>();
        for (int i = 0; i < 12; i++) {
            links.add(register("n" + i, "a"));
        }
        links.forEach(this::beat);
        server.advance(SILENCE_MILLIS + 500);
        assertThat(state("n0")).isEqualTo(NodeState.NODE_STATE_READY);
        server.advance(SILENCE_MILLIS + 1_000);
        assertThat(state("n0")).isEqualTo(NodeState.NODE_STATE_SUSPECTED);
        assertThat(state("n11")).isEqualTo(NodeState.NODE_STATE_SUSPECTED);
    }

    /** As after a change of leaders, when thousands of agents knock at one door. */
    @Test
    void ofManySilentNodesNoneIsSuspectedWhileTheyComeBack() {
        List<Heard> links = new ArrayList<>();
        for (int i = 0; i < 16; i++) {
            links.add(register("n" + i, "a"));
        }
        links.forEach(this::beat);
        server.advance(SILENCE_MILLIS + 500);
        links.subList(0, 4).forEach(this::beat);
        server.advance(SILENCE_MILLIS - 200);
        assertThat(state("n14")).isEqualTo(NodeState.NODE_STATE_READY);
        links.subList(0, 8).forEach(this::beat);
        server.advance(SILENCE_MILLIS - 200);
        assertThat(state("n14")).isEqualTo(NodeState.NODE_STATE_READY);
        links.subList(0, 15).forEach(this::beat);
        server.advance(SILENCE_MILLIS - 200);
        links.subList(0, 15).forEach(this::beat);
        server.advance(SILENCE_MILLIS - 200);
        links.subList(0, 15).forEach(this::beat);
        assertThat(state("n14")).isEqualTo(NodeState.NODE_STATE_READY);
        assertThat(state("n15")).isEqualTo(NodeState.NODE_STATE_SUSPECTED);
    }

    @Test
    void aLoopThatWasHeldUpDoesNotBlameTheNodes() {
        Heard link = register("n1", "a");
        server.advance(SILENCE_MILLIS);
        beat(link);
        server.stall(SILENCE_MILLIS + 2_000);
        assertThat(state("n1")).isEqualTo(NodeState.NODE_STATE_READY);
        beat(link);
        server.advance(1_000);
        assertThat(state("n1")).isEqualTo(NodeState.NODE_STATE_READY);
    }

    @Test
    void whoStopsLeadingSendsItsAgentsAwayAndRefusesNewOnes() {
        Heard link = register("n1", "a");
        server.log().follow(2, "s2");
        server.settle();
        Heard late = register("n2", "a");
        assertThat(List.of(link.refusals.get(0), late.refusals.get(0)))
                .allSatisfy(
                        refused -> assertThat(refused.detail().getCode()).isEqualTo(ErrorCode.ERROR_CODE_NOT_LEADER));
    }

    @Test
    void aReportIsAcknowledgedOnceCommittedAndOneOfAnEarlierEpochEndsTheStream() {
        Heard link = register("n1", "a");
        long epoch = server.node("n1").getStatus().getEpoch();
        hub.report(
                link,
                StatusReport.newBuilder().setNodeEpoch(epoch).setSequence(1).build());
        server.settle();
        assertThat(link.messages.get(link.messages.size() - 1).getReportAck().getSequence())
                .isEqualTo(1);
        hub.report(
                link,
                StatusReport.newBuilder().setNodeEpoch(epoch - 1).setSequence(2).build());
        server.settle();
        assertThat(link.refusals)
                .singleElement()
                .satisfies(
                        refused -> assertThat(refused.detail().getCode()).isEqualTo(ErrorCode.ERROR_CODE_STALE_EPOCH));
    }

    @Test
    void aGangLinesUpInTheOrderOfItsTasksAndItsNodesAreReportedOnce() {
        Heard first = register("n1", "a");
        Heard second = register("n2", "b");
        server.submit(LoneServer.job("gang", 6, 1_000));
        server.advance(1_000);
        List<DesiredState> reported = List.of(first.placed(), second.placed());
        assertThat(reported).allSatisfy(desired -> {
            assertThat(desired.getGangsList()).hasSize(1);
            assertThat(desired.getGangs(0).getTasks()).isEqualTo(6);
            assertThat(desired.getGangs(0).getNodesList())
                    .extracting(GangNode::getSlots)
                    .containsExactlyInAnyOrder(4, 2);
        });
        assertThat(reported.get(0).getGangs(0)).isEqualTo(reported.get(1).getGangs(0));
        assertThat(reported)
                .flatExtracting(DesiredState::getTasksList)
                .allSatisfy(task -> assertThat(task.getRank().getGlobal())
                        .isEqualTo(task.getAllocation().getTask().getIndex()))
                .hasSize(6);
        for (DesiredState desired : reported) {
            assertThat(desired.getTasksList())
                    .extracting(task -> task.getRank().getLocal())
                    .containsExactlyInAnyOrderElementsOf(
                            IntStream.range(0, desired.getTasksCount()).boxed().toList());
            String node = desired.getTasks(0).getAllocation().getNode();
            assertThat(desired.getTasksList())
                    .allSatisfy(task -> assertThat(desired.getGangs(0)
                                    .getNodes(task.getRank().getNode())
                                    .getName())
                            .isEqualTo(node));
        }
    }

    @Test
    void whatHasStartedIsNotNotifiedOfItsGangAgain() {
        Heard link = register("n1", "a");
        server.submit(LoneServer.job("gang", 2, 1_000));
        server.advance(1_000);
        reportRunning(link);
        assertThat(link.placed().getTasksList()).hasSize(2).noneMatch(DesiredTask::hasRank);
        assertThat(link.placed().getGangsList()).isEmpty();
    }

    @Test
    void whoHasTasksIsNotifiedOfChangesTogether() {
        Heard link = register("n1", "a");
        server.submit(LoneServer.job("gang", 4, 1_000));
        server.advance(1_000);
        long before = link.timesPlaced();
        List<DesiredTask> tasks = link.placed().getTasksList();
        for (int number = 0; number < tasks.size(); number++) {
            hub.report(
                    link,
                    StatusReport.newBuilder()
                            .setSequence(number + 1)
                            .setNodeEpoch(server.node("n1").getStatus().getEpoch())
                            .addTasks(TaskReport.newBuilder()
                                    .setAllocationId(
                                            tasks.get(number).getAllocation().getId())
                                    .setEpoch(tasks.get(number).getAllocation().getEpoch())
                                    .setTask(tasks.get(number).getAllocation().getTask())
                                    .setState(TaskState.TASK_STATE_RUNNING))
                            .build());
            server.settle();
        }
        assertThat(link.timesPlaced()).isEqualTo(before + 1);
        server.advance(1_000);
        assertThat(link.timesPlaced()).isEqualTo(before + 2);
        assertThat(link.placed().getTasksList()).hasSize(4).allMatch(DesiredTask::getStarted);
    }

    @Test
    void anAgentIsSentItsTasksAlsoWhenTheLeaderLoopRunsInTheMiddleOfAnApply() {
        Heard link = register("n1", "a");
        server.duringApply(server.core()::poll);
        server.submit(LoneServer.job("quick", 1, 1_000));
        server.advance(100);
        assertThat(link.placed().getTasksList()).hasSize(1);
        server.cancel("quick");
        server.advance(100);
        assertThat(link.placed().getTasksList()).singleElement().matches(DesiredTask::getStop);
    }

    @Test
    void aLostDesiredStateIsSentAgainMoreAndMoreSeldomUntilTheLedgerShowsTheTask() {
        Heard link = register("n1", "a");
        server.submit(LoneServer.job("slow", 1, 1_000));
        server.advance(100);
        long sent = link.timesPlaced();
        server.advance(AgentLimits.DESIRED_RESEND_MILLIS_MIN + 1_000);
        assertThat(link.timesPlaced()).isEqualTo(sent + 1);
        server.advance(AgentLimits.DESIRED_RESEND_MILLIS_MIN + 1_000);
        assertThat(link.timesPlaced()).isEqualTo(sent + 1);
        beat(link);
        server.advance(AgentLimits.DESIRED_RESEND_MILLIS_MIN);
        assertThat(link.timesPlaced()).isEqualTo(sent + 2);
        assertThat(link.placed().getTasksList()).hasSize(1);
        reportRunning(link);
        beat(link);
        long started = link.timesPlaced();
        server.advance(AgentLimits.DESIRED_RESEND_MILLIS_MAX);
        assertThat(link.timesPlaced()).isEqualTo(started);
    }

    @Test
    void anAgentThatDoesNotReadGetsOnlyTheNewestDesiredStateLater() {
        Heard link = register("n1", "a");
        link.reading = false;
        server.submit(LoneServer.job("first", 1, 100));
        server.submit(LoneServer.job("second", 1, 100));
        server.advance(500);
        assertThat(link.timesPlaced()).isOne();

        link.reading = true;
        server.settle();
        assertThat(link.timesPlaced()).isEqualTo(2);
        assertThat(link.placed().getTasksCount()).isEqualTo(2);
    }

    @Test
    void largeMessagesWaitWhileOtherAgentsHaveNotReadTheirs() {
        SendWindow window = new SendWindow(1 << 20);
        Heard stalled = new Heard();
        assertThat(window.acquire(stalled, 2 << 20)).isTrue();
        stalled.reading = false;

        assertThat(window.acquire(new Heard(), 100_000)).isFalse();
        assertThat(window.acquire(new Heard(), 1_000)).isTrue();
        stalled.reading = true;
        assertThat(window.acquire(new Heard(), 100_000)).isTrue();
    }
}
