package io.surestate.server.replication.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.server.replication.raft.PendingProposals.Proposal;
import io.surestate.statemachine.AppliedEntry;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.junit.jupiter.api.Test;

class PendingProposalsTest {
    private static final AppliedEntry APPLIED = new AppliedEntry(7, 0, List.of(), List.of());

    private final PendingProposals proposals = new PendingProposals();

    private static StateMachineLogEntryProto entry(PendingProposals of, Proposal proposal) {
        return StateMachineLogEntryProto.newBuilder()
                .setClientId(of.clientId().toByteString())
                .setCallId(proposal.callId())
                .build();
    }

    @Test
    void aProposalIsAnsweredOnceItIsAppliedWithoutAWordOfRatis() {
        Proposal proposal = proposals.open();
        CompletableFuture<AppliedEntry> applied = new CompletableFuture<>();
        proposals.committed(entry(proposals, proposal), applied);
        assertThat(proposal.applied()).isNotDone();
        applied.complete(APPLIED);
        assertThat(proposal.applied()).isCompletedWithValue(APPLIED);
    }

    @Test
    void whatOthersProposedAnswersNobodyHere() {
        Proposal mine = proposals.open();
        PendingProposals others = new PendingProposals();
        proposals.committed(entry(others, others.open()), CompletableFuture.completedFuture(APPLIED));
        assertThat(mine.applied()).isNotDone();
    }

    @Test
    void aRefusalThatComesAfterTheEntryWasCommittedIsTooLate() {
        Proposal proposal = proposals.open();
        CompletableFuture<AppliedEntry> applied = new CompletableFuture<>();
        proposals.committed(entry(proposals, proposal), applied);
        proposals.fail(proposal, new IllegalStateException("not leader"));
        applied.complete(APPLIED);
        assertThat(proposal.applied()).isCompletedWithValue(APPLIED);
    }

    @Test
    void aRefusalIsCertainOnlyBeforeTheAppend() {
        Proposal refused = proposals.open();
        Proposal appended = proposals.open();
        proposals.appending(new PendingProposals().clientId(), refused.callId());
        proposals.appending(proposals.clientId(), appended.callId());
        assertThat(refused.mayBeAppended()).isFalse();
        assertThat(appended.mayBeAppended()).isTrue();
    }
}
