package io.surestate.statemachine.ledger;

import static io.surestate.statemachine.fixture.Plans.commit;
import static io.surestate.statemachine.fixture.Plans.device;
import static io.surestate.statemachine.fixture.Plans.named;
import static io.surestate.statemachine.fixture.Plans.on;
import static io.surestate.statemachine.fixture.Plans.renew;
import static io.surestate.statemachine.fixture.TestCluster.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.Roles;
import io.surestate.api.v1.AdvanceReservation;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.ConflictKind;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.Hold;
import io.surestate.api.v1.HoldState;
import io.surestate.api.v1.PlanResult;
import io.surestate.api.v1.QueueSettings;
import io.surestate.log.v1.CreateReservation;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.Outcome;
import io.surestate.log.v1.SetQueueSettings;
import io.surestate.statemachine.Core;
import io.surestate.statemachine.Decision;
import io.surestate.statemachine.cluster.Restore;
import io.surestate.statemachine.decision.ApplyContext;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.fixture.Commands;
import io.surestate.statemachine.fixture.Plans;
import io.surestate.statemachine.fixture.TestCluster;
import io.surestate.statemachine.state.Change;
import io.surestate.statemachine.state.ClusterState;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class HoldLeaseTest {
    private static final long TTL_MILLIS = 30_000;

    private final TestCluster cluster = TestCluster.with();

    HoldLeaseTest() {
        cluster.run(Commands.raiseLevel(FeatureLevels.LEASES));
        cluster.run(Commands.register(Plans.accelerated("n1", 2)));
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private static Envelope by(String principal, Envelope command) {
        return command.toBuilder()
                .setPrincipal(principal)
                .setAnyOwner(principal.equals("admin"))
                .build();
    }

    private GangPlacement.Builder gang(String name, int device) {
        return named(name, on(cluster, "n1", device(device)));
    }

    private Hold held(String owner) {
        return cluster.run(by(owner, Plans.hold(TTL_MILLIS, gang("a", 0))))
                .getPlan()
                .getHold();
    }

    private Allocation allocation(String name) {
        return cluster.state().named(Commands.TENANT, name).get(0);
    }

    private Allocation lastChange(Allocation allocation) {
        List<Allocation> changes = cluster.engine().view().history().changesOf(allocation.getId(), 10);
        return changes.get(changes.size() - 1);
    }

    private Decision belowLevel(Envelope command) {
        ClusterState state = cluster.state();
        return decide(
                state.apply(new Change.MetaPut(state.meta().toBuilder()
                        .setFeatureLevel(FeatureLevels.LEASES - 1)
                        .build())),
                command);
    }

    private Decision decide(ClusterState state, Envelope command) {
        return new Core((index, name, fault) -> {})
                .decide(
                        state,
                        command,
                        new ApplyContext(state.revision() + 1, TestCluster.TERM, cluster.timeMillis(), 0, 0));
    }

    @Test
    void aRenewalExtendsAHoldAndNeverShortensOrRevivesIt() {
        Hold hold = held("ann");
        cluster.advance(TTL_MILLIS - 1);
        Hold renewed = cluster.run(by("ann", renew(hold.getId(), TTL_MILLIS, 0)))
                .getPlan()
                .getHold();
        assertThat(renewed.getExpiresMillis()).isEqualTo(cluster.timeMillis() + TTL_MILLIS);
        assertThat(cluster.run(by("ann", renew(hold.getId(), 1_000, 0)))
                        .getPlan()
                        .getHold()
                        .getExpiresMillis())
                .isEqualTo(renewed.getExpiresMillis());
        assertRefused(cluster.run(by("ann", renew(hold.getId(), 999, 0))), ErrorCode.ERROR_CODE_INVALID_ARGUMENT);

        cluster.advance(TTL_MILLIS - 1);
        cluster.run(Commands.tick());
        Allocation kept = allocation("a");
        cluster.advance(1);

        assertRefused(cluster.run(by("ann", renew(hold.getId(), TTL_MILLIS, 0))), ErrorCode.ERROR_CODE_HOLD_OVER);
        assertThat(lastChange(kept).getReason()).isEqualTo("hold expired");
        assertThat(lastChange(kept).getChangedBy()).isEmpty();
    }

    @Test
    void fencingTokensRiseWithinAnEntryAndPastThoseThatARestoreLoses() {
        Hold first = held("ann");
        ClusterState backup = cluster.state();
        List<Outcome> outcomes = cluster.runAll(
                        by("ann", renew(first.getId(), TTL_MILLIS, first.getFencingToken())),
                        by("ann", renew(first.getId(), TTL_MILLIS, first.getFencingToken())),
                        by("ann", Plans.releaseHold(first.getId())),
                        by("bob", Plans.hold(TTL_MILLIS, gang("b", 0))))
                .outcomes();
        long revision = Restore.firstRevision(backup.revision(), 0);
        ClusterState restored = backup.at(revision, 1).apply(new Restore("c2", "h2", revision).changes(backup));

        assertRefused(outcomes.get(1), ErrorCode.ERROR_CODE_STALE_EPOCH);
        assertThat(Stream.of(
                                outcomes.get(0),
                                outcomes.get(3),
                                decide(restored, by("ann", renew(first.getId(), TTL_MILLIS, 0)))
                                        .outcome())
                        .map(outcome -> outcome.getPlan().getHold().getFencingToken()))
                .allMatch(token -> token > first.getFencingToken())
                .isSorted()
                .doesNotHaveDuplicates();
    }

    @Test
    void aDrainEndsRenewalsAndACordonDoesNot() {
        Hold hold = held("ann");
        cluster.run(Commands.cordon("n1", "later"));
        Hold renewed = cluster.run(by("ann", renew(hold.getId(), TTL_MILLIS + 1, 0)))
                .getPlan()
                .getHold();
        cluster.run(Commands.drain("n1", 0));

        PlanResult refused =
                cluster.run(by("ann", renew(hold.getId(), TTL_MILLIS + 2, 0))).getPlan();

        assertThat(renewed.getExpiresMillis()).isEqualTo(hold.getExpiresMillis() + 1);
        assertThat(refused.getConflicts(0).getKind()).isEqualTo(ConflictKind.CONFLICT_KIND_CORDONED);
        assertThat(cluster.state().hold(hold.getId())).contains(renewed);
    }

    @Test
    void aRenewalDoesNotReachIntoTheReservationOfAnotherTenant() {
        Hold hold = held("ann");
        cluster.run(Envelope.newBuilder()
                .setSetQueueSettings(SetQueueSettings.newBuilder()
                        .setSettings(QueueSettings.newBuilder().setLimitExternalSchedulers(true)))
                .build());
        cluster.run(Envelope.newBuilder()
                .setCreateReservation(CreateReservation.newBuilder()
                        .setReservation(AdvanceReservation.newBuilder()
                                .setName("firmware")
                                .addNodes("n1")
                                .setStartMillis(cluster.timeMillis() + 2 * TTL_MILLIS)
                                .setDurationMillis(TTL_MILLIS)))
                .build());

        assertThat(cluster.run(by("ann", renew(hold.getId(), 2 * TTL_MILLIS, 0)))
                        .getPlan()
                        .getHold()
                        .getFencingToken())
                .isGreaterThan(hold.getFencingToken());
        assertThat(cluster.run(by("ann", renew(hold.getId(), 2 * TTL_MILLIS + 1, 0)))
                        .getPlan()
                        .getConflicts(0)
                        .getKind())
                .isEqualTo(ConflictKind.CONFLICT_KIND_RESERVATION);
    }

    @Test
    void noOtherPrincipalEndsOrExtendsWhatAnOwnerHas() {
        Hold hold = held("ann");
        cluster.run(by("ann", commit(gang("bound", 1))));
        cluster.run(
                by("ann", commit(gang("next", 1).setNominate(true).addEvictions(Plans.evict(allocation("bound"))))));
        ClusterState before = cluster.state();

        for (Envelope command : List.of(
                Plans.confirm(hold.getId()),
                renew(hold.getId(), TTL_MILLIS, 0),
                Plans.releaseHold(hold.getId()),
                Plans.release("bound"),
                Plans.release(Plans.ref(allocation("bound"))),
                Plans.release("next"),
                commit(GangPlacement.newBuilder().addEvictions(Plans.evict(allocation("next")))))) {
            assertRefused(cluster.run(by("bob", command)), ErrorCode.ERROR_CODE_PERMISSION_DENIED);
            assertThat(decide(before, by("ann", command)).outcome().hasRejected())
                    .isFalse();
            assertThat(decide(before, by("admin", command)).outcome().hasRejected())
                    .isFalse();
        }

        assertThat(cluster.state().node("n1")).isEqualTo(before.node("n1"));
        assertThat(cluster.state().hold(hold.getId())).contains(hold);
    }

    @Test
    void theHistorySaysWhoEvictedAndWhoReleased() {
        Hold hold = held("ann");
        cluster.run(by("ann", commit(gang("bound", 1))));
        Allocation kept = allocation("a");
        Allocation bound = allocation("bound");

        cluster.run(by("bob", commit(GangPlacement.newBuilder().addEvictions(Plans.evict(bound)))));
        assertThat(allocation("bound").getChangedBy()).isEqualTo("bob");
        cluster.run(by("admin", Plans.release("bound")));

        assertThat(cluster.run(by("admin", Plans.releaseHold(hold.getId())))
                        .getHold()
                        .getEndedBy())
                .isEqualTo("admin");
        assertThat(List.of(lastChange(kept), lastChange(bound)))
                .allMatch(last -> last.getChangedBy().equals("admin")
                        && last.getPrincipal().equals("ann"));
        assertThat(lastChange(bound).getReason()).isEqualTo("released by admin");
    }

    @Test
    void whatHasNoOwnerIsReleasedByAnybodyInItsTenant() {
        for (String nobody : List.of("", Roles.ANONYMOUS)) {
            Hold hold = held(nobody);
            cluster.run(by(nobody, commit(gang("bound", 1))));

            assertThat(cluster.run(by("bob", Plans.releaseHold(hold.getId())))
                            .getHold()
                            .getState())
                    .isEqualTo(HoldState.HOLD_STATE_RELEASED);
            assertThat(cluster.run(by("bob", Plans.release("bound")))
                            .getReleased()
                            .getCount())
                    .isOne();
        }
    }

    @Test
    void labelsCountAsMemoryUntilTheirAllocationIsReleased() {
        long empty = cluster.state().heapBytes();
        long plain = decide(cluster.state(), commit(gang("a", 0))).next().heapBytes();
        GangPlacement.Builder labelled = gang("a", 0);
        labelled.addLabelsBuilder().setKey("k").setValue("v".repeat(200));

        cluster.run(commit(labelled));
        assertThat(cluster.state().heapBytes()).isGreaterThan(plain + 200);
        cluster.run(Plans.release("a"));
        assertThat(cluster.state().heapBytes()).isEqualTo(empty);
    }

    @Test
    void anEarlierLevelAppliesAsItsReleaseDid() {
        Hold hold = held("ann");
        GangPlacement.Builder labelled = gang("b", 1);
        labelled.addLabelsBuilder().setKey("k");
        Decision made = belowLevel(by("ann", Plans.hold(TTL_MILLIS, labelled)));

        assertThat(made.outcome().getPlan().getHold().getFencingToken()).isZero();
        assertThat(made.next().named(Commands.TENANT, "b").get(0).getLabelsList())
                .isEmpty();
        assertRefused(
                belowLevel(by("ann", renew(hold.getId(), TTL_MILLIS, 0))).outcome(),
                ErrorCode.ERROR_CODE_ILLEGAL_STATE);
        Hold released =
                belowLevel(by("bob", Plans.releaseHold(hold.getId()))).outcome().getHold();
        assertThat(released.getState()).isEqualTo(HoldState.HOLD_STATE_RELEASED);
        assertThat(released.getEndedBy()).isEmpty();
    }
}
