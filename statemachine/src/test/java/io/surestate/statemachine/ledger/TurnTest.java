package io.surestate.statemachine.ledger;

import static io.surestate.statemachine.fixture.TestCluster.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.limits.LedgerLimits;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.AllocationState;
import io.surestate.api.v1.ConflictKind;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.PlanConflict;
import io.surestate.api.v1.PlanMode;
import io.surestate.api.v1.PlanResult;
import io.surestate.api.v1.Turn;
import io.surestate.log.v1.ClaimTurns;
import io.surestate.log.v1.Envelope;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.fixture.Commands;
import io.surestate.statemachine.fixture.Plans;
import io.surestate.statemachine.fixture.TestCluster;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class TurnTest {
    private final TestCluster cluster = TestCluster.with();

    @BeforeEach
    void register() {
        cluster.run(Commands.raiseLevel(FeatureLevels.TURNS));
        cluster.run(Commands.register(Plans.accelerated("n1", 2)));
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private String submit(String name) {
        return cluster.submit(
                        name,
                        Commands.gang(1, 1_000, 10)
                                .setScheduler(Plans.SCHEDULER)
                                .build())
                .getUid();
    }

    private static ClaimTurns.Builder claims(String... uids) {
        return ClaimTurns.newBuilder().setScheduler(Plans.SCHEDULER).addAllClaim(List.of(uids));
    }

    private static Envelope of(ClaimTurns.Builder claims) {
        return Plans.from().setClaimTurns(claims).build();
    }

    private Turn turn(String uid) {
        return cluster.job(uid).getStatus().getTurn();
    }

    /** Has the queue plan the job, and returns that gang. */
    private GangPlacement grant(String uid) {
        cluster.run(of(claims(uid)));
        GangPlacement gang = Plans.gang(cluster, uid).setPredictedRunMillis(77).build();
        assertThat(cluster.run(Commands.plan(gang)).getPlan().getConflictsList())
                .isEmpty();
        return gang.toBuilder().clearPredictedRunMillis().build();
    }

    private List<AllocationState> states() {
        return cluster.state().node("n1").orElseThrow().allocations().stream()
                .map(Allocation::getState)
                .toList();
    }

    @Test
    void theQueueHoldsResourcesForAClaimAndStartsNothing() {
        String uid = submit("a");
        GangPlacement.Builder gang = Plans.gang(cluster, uid);
        assertThat(cluster.run(Commands.plan(gang.build())).getPlan().getConflictsList())
                .extracting(PlanConflict::getKind)
                .containsExactly(ConflictKind.CONFLICT_KIND_SCHEDULER);

        grant(uid);

        assertThat(cluster.job(uid).getStatus().getPhase()).isEqualTo(JobPhase.JOB_PHASE_PENDING);
        assertThat(states()).containsExactly(AllocationState.ALLOCATION_STATE_HELD);
        assertThat(cluster.run(Commands.plan(Plans.gang(cluster, uid).build()))
                        .getPlan()
                        .getCommittedList())
                .as("a second turn at once")
                .isEmpty();
        cluster.run(Plans.confirm(turn(uid).getHold()));
        assertThat(cluster.job(uid).getStatus().getPhase()).isEqualTo(JobPhase.JOB_PHASE_RUNNING);
        assertThat(cluster.job(uid).getStatus().hasTurn()).isFalse();
    }

    @Test
    void aTurnCannotBeRenewed() {
        String uid = submit("a");
        grant(uid);

        TestCluster.assertRefused(
                cluster.run(Plans.renew(turn(uid).getHold(), 60_000, 0)), ErrorCode.ERROR_CODE_ILLEGAL_STATE);
    }

    @Test
    void aClientThatNamesTheBuiltInSchedulerGrantsNoTurn() {
        String uid = submit("a");
        cluster.run(of(claims(uid)));

        cluster.run(Plans.commit(Plans.plan(PlanMode.PLAN_MODE_PER_GROUP, Plans.gang(cluster, uid)).toBuilder()
                .setScheduler("default")
                .build()));

        assertThat(states()).isEmpty();
    }

    @Test
    void theJobsOfOnePlanCanExchangeWhatIsHeldForThem() {
        String first = submit("a");
        String second = submit("b");
        GangPlacement one = grant(first);
        GangPlacement other = grant(second);

        PlanResult result = cluster.run(Plans.commit(
                        one.toBuilder().setPlacements(0, other.getPlacements(0)),
                        other.toBuilder().setPlacements(0, one.getPlacements(0))))
                .getPlan();

        assertThat(result.getConflictsList()).isEmpty();
        assertThat(states()).hasSize(2).containsOnly(AllocationState.ALLOCATION_STATE_BOUND);
        assertThat(cluster.job(first).getStatus().hasTurn()).isFalse();
        assertThat(cluster.job(first).getStatus().getPredictedRunMillis()).isEqualTo(77);
    }

    @Test
    void eachMissedTurnDoublesTheWaitForTheNext() {
        String uid = submit("a");
        grant(uid);
        cluster.run(Plans.releaseHold(turn(uid).getHold()));
        assertThat(turn(uid).getNotBeforeMillis()).isEqualTo(cluster.timeMillis() + 1_000);

        grant(uid);
        cluster.advance(LedgerLimits.TURN_MILLIS);
        cluster.run(Commands.tick());

        assertThat(states()).isEmpty();
        assertThat(turn(uid).getHold()).isEmpty();
        assertThat(turn(uid).getMissed()).isEqualTo(2);
        assertThat(turn(uid).getNotBeforeMillis()).isEqualTo(cluster.timeMillis() + 2_000);
    }

    @Test
    void aWithdrawalReleasesWhatIsHeld() {
        String uid = submit("a");
        grant(uid);

        cluster.run(of(claims().addWithdraw(uid)));

        assertThat(states()).isEmpty();
        assertThat(cluster.job(uid).getStatus().hasTurn()).isFalse();
    }

    private static Envelope by(String principal, Envelope command) {
        return command.toBuilder().setPrincipal(principal).build();
    }

    /** Grants the turn that the principal {@code ann} claims at this feature level. */
    private GangPlacement.Builder grantToAnn(int level) {
        cluster.run(Commands.raiseLevel(level));
        String uid = submit("a");
        cluster.run(by("ann", of(claims(uid))));
        return grant(uid).toBuilder();
    }

    @Test
    void anotherPrincipalNeitherTakesNorFreesWhatIsHeld() {
        GangPlacement.Builder gang = grantToAnn(FeatureLevels.OWNED_TURNS);
        Turn granted = turn(gang.getJobUid());
        GangPlacement.Builder stale = gang.clone().setAttempt(99);

        for (Envelope command : List.of(
                Plans.commit(gang),
                Plans.hold(60_000, gang),
                Plans.commit(Plans.plan(PlanMode.PLAN_MODE_PER_GROUP, stale)),
                of(claims().addWithdraw(gang.getJobUid())))) {
            cluster.run(by("bob", command));

            assertThat(turn(gang.getJobUid())).isEqualTo(granted);
            assertThat(states()).containsExactly(AllocationState.ALLOCATION_STATE_HELD);
        }
        cluster.run(by("ann", Plans.commit(gang)));
        assertThat(states()).containsExactly(AllocationState.ALLOCATION_STATE_BOUND);
    }

    @Test
    void anAdminTakesWhatIsHeldForAnotherPrincipal() {
        Envelope plan = by("bob", Plans.commit(grantToAnn(FeatureLevels.OWNED_TURNS)));

        cluster.run(plan.toBuilder().setAnyOwner(true).build());

        assertThat(states()).containsExactly(AllocationState.ALLOCATION_STATE_BOUND);
    }

    @Test
    void theLeaderWithdrawsTheClaimOfAnyPrincipal() {
        String uid = grantToAnn(FeatureLevels.OWNED_TURNS).getJobUid();

        cluster.run(Envelope.newBuilder()
                .setClaimTurns(ClaimTurns.newBuilder().addWithdraw(uid))
                .build());

        assertThat(states()).isEmpty();
    }

    @Test
    void anyPrincipalTakesWhatIsHeldBelowTheFeatureLevel() {
        cluster.run(by("bob", Plans.commit(grantToAnn(FeatureLevels.OWNED_TURNS - 1))));

        assertThat(states()).containsExactly(AllocationState.ALLOCATION_STATE_BOUND);
    }

    @Test
    void theEndOfAJobFreesWhatIsHeldForItsTurn() {
        grantToAnn(FeatureLevels.OWNED_TURNS);

        cluster.run(Commands.cancel("a"));

        assertThat(states()).isEmpty();
    }

    @Test
    void belowTheFeatureLevelTheHoldOutlastsItsJob() {
        grantToAnn(FeatureLevels.OWNED_TURNS - 1);

        cluster.run(Commands.cancel("a"));

        assertThat(states()).containsExactly(AllocationState.ALLOCATION_STATE_HELD);
    }

    @Test
    void onlyPendingJobsOfThatSchedulerAndTenantAreClaimed() {
        String own = submit("own");
        String builtin = cluster.submit("builtin", Commands.gang(1)).getUid();
        String running = submit("running");
        cluster.run(Plans.commit(Plans.gang(cluster, running)));

        cluster.run(of(claims(builtin, running, "none")));
        cluster.run(of(claims(builtin).setScheduler("default")));
        cluster.run(of(claims(own).setScheduler("other")));
        cluster.run(of(claims(own)).toBuilder().setTenant("physics").build());
        assertThat(List.of(own, builtin, running))
                .noneMatch(uid -> cluster.job(uid).getStatus().hasTurn());

        cluster.run(of(claims(own).setAllTenants(true)).toBuilder()
                .setTenant("physics")
                .build());
        assertThat(turn(own).getClaimant()).isEqualTo("anonymous");
        assertRefused(
                cluster.run(of(claims().addAllClaim(Collections.nCopies(LedgerLimits.TURNS_PER_REQUEST_MAX + 1, own)))),
                ErrorCode.ERROR_CODE_TOO_LARGE);
    }

    @Test
    void claimsNeedTheirFeatureLevel() {
        try (TestCluster older = TestCluster.with()) {
            older.run(Commands.raiseLevel(FeatureLevels.TURNS - 1));
            assertRefused(older.run(of(claims("any"))), ErrorCode.ERROR_CODE_ILLEGAL_STATE);
        }
    }
}
