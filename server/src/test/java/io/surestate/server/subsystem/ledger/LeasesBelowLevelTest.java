package io.surestate.server.subsystem.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Plan;
import io.surestate.log.v1.CommitPlan;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.HoldPlan;
import io.surestate.log.v1.ReleaseAllocations;
import io.surestate.log.v1.RenewHold;
import io.surestate.server.fixture.BatchCluster;
import io.surestate.statemachine.decision.FeatureLevels;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** An upgraded leader protects leases before the level is raised, and proposes nothing that an older server would apply differently. */
class LeasesBelowLevelTest {
    private final BatchCluster cluster = new BatchCluster(FeatureLevels.LEASES - 1).node("n", 1);

    private Optional<ErrorCode> refusal(Envelope.Builder command) {
        return LedgerService.refusalBelowLevel(cluster.view(), command.setTenant("t"))
                .map(refused -> refused.detail().getCode());
    }

    @Test
    void theLeaderRefusesWhatApplyCannot() {
        Plan.Builder plan = Plan.newBuilder();
        plan.addGangsBuilder()
                .setName("a")
                .addPlacementsBuilder()
                .setNode("n")
                .setNodeEpoch(cluster.view()
                        .state()
                        .node("n")
                        .orElseThrow()
                        .node()
                        .getStatus()
                        .getEpoch())
                .getClaimBuilder()
                .setMemoryBytes(1);
        cluster.run(Envelope.newBuilder()
                .setTenant("t")
                .setPrincipal("ann")
                .setCommitPlan(CommitPlan.newBuilder().setPlan(plan)));
        Envelope.Builder release = Envelope.newBuilder()
                .setReleaseAllocations(ReleaseAllocations.newBuilder().setName("a"));
        plan.addLabelsBuilder().setKey("k");

        assertThat(refusal(release.setPrincipal("ann"))).isEmpty();
        assertThat(refusal(release.setPrincipal("bob"))).contains(ErrorCode.ERROR_CODE_PERMISSION_DENIED);
        assertThat(refusal(release.setAnyOwner(true))).isEmpty();
        assertThat(refusal(
                        Envelope.newBuilder().setHoldPlan(HoldPlan.newBuilder().setPlan(plan))))
                .contains(ErrorCode.ERROR_CODE_ILLEGAL_STATE);
        assertThat(refusal(Envelope.newBuilder().setRenewHold(RenewHold.getDefaultInstance())))
                .contains(ErrorCode.ERROR_CODE_ILLEGAL_STATE);
    }
}
