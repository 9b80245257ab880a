package io.surestate.statemachine.ledger;

import static io.surestate.statemachine.fixture.Plans.commit;
import static io.surestate.statemachine.fixture.Plans.device;
import static io.surestate.statemachine.fixture.Plans.hold;
import static io.surestate.statemachine.fixture.Plans.named;
import static io.surestate.statemachine.fixture.Plans.on;
import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.Claim;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.PlanConflict;
import io.surestate.api.v1.PlanMode;
import io.surestate.log.v1.Envelope;
import io.surestate.statemachine.fixture.Commands;
import io.surestate.statemachine.fixture.Plans;
import io.surestate.statemachine.fixture.TestCluster;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ConflictAdviceTest {
    private final TestCluster cluster = TestCluster.with();

    ConflictAdviceTest() {
        cluster.run(Commands.register(Plans.accelerated("n1", 2)));
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private GangPlacement.Builder gang(String name, int device) {
        return named(name, on(cluster, "n1", device(device)));
    }

    private long revisionOf(Envelope command) {
        return cluster.runAll(command).revision();
    }

    private PlanConflict conflict(int level, Envelope command) {
        cluster.run(Commands.raiseLevel(level));
        return cluster.run(command).getPlan().getConflicts(0);
    }

    private void assertSince(long revision, Envelope command) {
        PlanConflict conflict = conflict(3, command);
        assertThat(conflict.getSinceRevision()).isEqualTo(revision);
        assertThat(conflict.getPermanent()).isFalse();
    }

    private void assertPermanent(Envelope command) {
        PlanConflict conflict = conflict(3, command);
        assertThat(conflict.getPermanent()).as(conflict.getMessage()).isTrue();
        assertThat(conflict.getSinceRevision()).isZero();
        assertThat(conflict.getMessage()).endsWith("; waiting does not help: change the plan");
    }

    @Test
    void changesOfANodeCarryTheirRevision() {
        Envelope plan = commit(gang("a", 0));
        String held =
                cluster.run(hold(30_000, gang("h", 1))).getPlan().getHold().getId();
        long cordoned = revisionOf(Commands.cordon("n1", ""));
        assertSince(cordoned, plan);
        assertSince(cordoned, Plans.confirm(held));
        assertSince(revisionOf(Commands.suspect("n1", cluster.epoch("n1"))), plan);
    }

    @Test
    void changesOfAJobCarryTheirRevision() {
        String uid = cluster.submit("a", Commands.gang(1)).getUid();
        Envelope plan = Commands.plan(Plans.gang(cluster, uid).build());
        assertSince(revisionOf(plan), plan);
    }

    @Test
    void takenNamesAndDevicesCarryTheRevisionOfTheirHolder() {
        long taken = revisionOf(commit(gang("a", 0)));
        assertSince(taken, commit(gang("a", 1)));
        assertSince(taken, commit(gang("b", 0)));
    }

    @Test
    void whatAnEarlierGangOfThePlanTookCarriesThePlansRevision() {
        PlanConflict conflict =
                conflict(3, commit(Plans.plan(PlanMode.PLAN_MODE_PER_GROUP, gang("a", 0), gang("b", 0))));
        assertThat(conflict.getSinceRevision()).isEqualTo(cluster.state().revision());
    }

    @Test
    void evictionsThatComeTooEarlyOrTooLateCarryARevision() {
        String id = cluster.run(hold(30_000, gang("h", 1))).getPlan().getHold().getId();
        Allocation held = cluster.state().heldBy(id).get(0);
        Envelope plan = commit(gang("a", 0).addEvictions(Plans.evict(held)));
        assertThat(conflict(3, plan).getSinceRevision()).isGreaterThanOrEqualTo(held.getRevision());
        long released = revisionOf(Plans.releaseHold(id));
        assertThat(conflict(3, plan).getSinceRevision()).isGreaterThanOrEqualTo(released);
    }

    @Test
    void plansThatContradictThemselvesOrTheHardwareArePermanent() {
        assertPermanent(commit(gang("a", 0), gang("b", 0)));
        assertPermanent(commit(gang("a", 0), gang("a", 1)));
        assertPermanent(commit(gang("a", 9)));
        cluster.start("holder", Commands.gang(1));
        Claim tooMuch =
                Claim.newBuilder().setMemoryBytes(Commands.NODE_MEMORY + 1).build();
        assertPermanent(commit(named("a", on(cluster, "n1", tooMuch))));
    }

    @Test
    void jobsOfOthersAndJobsThatAreGoneArePermanent() {
        Envelope plan =
                commit(Plans.gang(cluster, cluster.submit("a", Commands.gang(1)).getUid()));
        assertPermanent(plan);
        assertPermanent(plan.toBuilder().setTenant("other").build());
        cluster.run(Commands.cancel("a"));
        assertPermanent(plan);
    }

    @Test
    void belowLevelThreeConflictsAreAsBefore() {
        assertThat(conflict(2, commit(gang("a", 9))).getMessage()).endsWith(")");
        cluster.run(Commands.cordon("n1", ""));
        assertThat(conflict(2, commit(gang("a", 0))).getSinceRevision()).isZero();
    }
}
