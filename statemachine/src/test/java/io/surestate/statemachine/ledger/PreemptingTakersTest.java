package io.surestate.statemachine.ledger;

import static io.surestate.statemachine.fixture.WholeNodes.spec;
import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.ConflictKind;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.LeaseEnd;
import io.surestate.api.v1.PlanConflict;
import io.surestate.api.v1.PlanResult;
import io.surestate.api.v1.TaskState;
import io.surestate.log.v1.Envelope;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.fixture.Commands;
import io.surestate.statemachine.fixture.Plans;
import io.surestate.statemachine.fixture.TestCluster;
import io.surestate.statemachine.fixture.WholeNodes;
import io.surestate.statemachine.state.value.JobState;
import io.surestate.statemachine.state.value.PendingJob;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Growth, spares and replacements wait for their victims as starts do, and each of them can be placed elsewhere meanwhile. */
class PreemptingTakersTest {
    private final WholeNodes site = new WholeNodes();
    private final TestCluster cluster = site.cluster;

    @AfterEach
    void close() {
        site.close();
    }

    private final String first = site.run("first", "n7");
    private final String second = site.run("second", "n8");

    /** Runs an elastic gang on n1 and n2, which waits for a task on n7 and a spare on n8. */
    private String growing() {
        String uid = site.run("train", spec(1, 3, 1), "n1", "n2");
        site.commit(site.preempting(uid, 2, "n7", "n8"));
        return uid;
    }

    /** Leaves a gang that restarts in place on n1, and waits for a replacement on n7. */
    private String replacing() {
        String uid = site.run("train", spec(2, 2, 0), "n1", "n2");
        cluster.loseNode("n2");
        site.stopped(uid);
        site.commit(site.preempting(uid, 1, "n7"));
        return uid;
    }

    private JobState state(String uid) {
        return JobState.of(cluster.job(uid));
    }

    private List<String> offered() {
        return cluster.state().growing().stream().map(PendingJob::uid).toList();
    }

    private List<String> nominated(String uid) {
        return cluster.state().nominatedFor(uid).stream()
                .map(Allocation::getNode)
                .toList();
    }

    private void pass(long millis, String uid) {
        cluster.advance(millis);
        Envelope.Builder timers = Envelope.newBuilder();
        timers.getReconcileJobsBuilder().addJobsBuilder().setJobUid(uid);
        cluster.run(timers.build());
    }

    @Test
    void aGangRunsOnUntilItsLastVictimHasEndedAndThenGrowsAtOnce() {
        String uid = growing();

        site.stopped(first);
        assertThat(state(uid)).isEqualTo(JobState.RUNNING);
        assertThat(site.nodes(uid)).containsExactly("n1", "n2", "");
        assertThat(offered()).isEmpty();
        assertThat(cluster.state().nominatedJobs()).containsExactly(uid);

        site.stopped(second);
        assertThat(site.nodes(uid)).containsExactly("n1", "n2", "n7");
        assertThat(cluster.state().sparesOf(uid))
                .extracting(Allocation::getNode)
                .containsExactly("n8");
        assertThat(cluster.job(uid).getStatus().getAttempt()).isOne();
        assertThat(cluster.state().nominatedJobs()).isEmpty();
    }

    @Test
    void belowItsLevelAGangGrowsAtOnceOrNotAtAllAndANominatedJobTakesNoPlacement() {
        try (WholeNodes old = new WholeNodes(FeatureLevels.NOMINATED_GROWTH - 1)) {
            old.run("victim", "n2");
            String runs = old.run("train", spec(1, 2, 0), "n1");
            String waits = old.cluster.submit("urgent", spec(1, 1, 0).build()).getUid();

            assertThat(old.propose(old.preempting(runs, 1, "n2")).getCommittedList())
                    .isEmpty();
            old.commit(old.preempting(waits, 0, "n2"));
            assertThat(old.propose(old.gang(waits, 0, "n3").setSupersede(true)).getCommittedList())
                    .isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"resize", "own node lost", "nominated node lost", "shrunk", "nomination evicted"})
    void aGangThatChangesGivesItsNominationsUpAndIsOfferedAgain(String change) {
        String uid = growing();

        switch (change) {
            case "resize" -> cluster.run(Commands.resize("train", 2));
            case "own node lost" -> cluster.loseNode("n2");
            case "nominated node lost" -> cluster.loseNode("n7");
            case "shrunk" -> evict(site.on("n2").get(0));
            default -> evict(cluster.state().nominatedFor(uid).get(0));
        }

        assertThat(state(uid)).isEqualTo(JobState.RUNNING);
        assertThat(nominated(uid)).isEmpty();
        assertThat(offered()).containsExactly(uid);
    }

    private void evict(Allocation... victims) {
        GangPlacement.Builder gang = GangPlacement.newBuilder();
        Stream.of(victims).map(Plans::evict).forEach(gang::addEvictions);
        site.commit(gang);
    }

    @ParameterizedTest
    @ValueSource(strings = {"cancel", "task succeeded", "preempted"})
    void aGangThatEndsTakesNoNominationAlong(String end) {
        String uid = growing();

        switch (end) {
            case "cancel" -> cluster.run(Commands.cancel("train"));
            case "task succeeded" -> cluster.report(cluster.task(uid, 1), TaskState.TASK_STATE_SUCCEEDED);
            default -> evict(site.on("n2").get(0), site.on("n1").get(0));
        }
        site.stopped(first);
        site.stopped(second);

        assertThat(site.on("n7")).isEmpty();
        assertThat(site.on("n8")).isEmpty();
    }

    @Test
    void aRestartOrAMoveDoesNotWaitForTheVictimsOfGrowth() {
        String uid = growing();
        site.commit(site.gang(uid, 0, "n3", "n4")
                .setMove("drained")
                .addEvictions(Plans.evict(site.on("n1").get(0))));
        site.stopped(uid);
        assertThat(site.nodes(uid)).containsExactly("n3", "n4", "");

        site.commit(site.preempting(uid, 2, "n7"));
        cluster.report(cluster.task(uid, 1), TaskState.TASK_STATE_FAILED, report -> report.setExitCode(1));

        assertThat(state(uid)).isEqualTo(JobState.RESTARTING_IN_PLACE);
        assertThat(nominated(uid)).contains("n3").doesNotContain("n7");
    }

    @Test
    void aGangThatWaitsPreemptsNobodyElse() {
        String third = site.run("third", "n6");
        String runs = growing();
        String waits = cluster.submit("urgent", spec(1, 1, 0).build()).getUid();
        site.run("fourth", "n5");
        site.commit(site.preempting(waits, 0, "n5"));

        assertThat(Stream.of(site.preempting(runs, 2, "n6"), site.preempting(waits, 0, "n6"))
                        .map(gang -> gang.setSupersede(true))
                        .flatMap(gang -> site.propose(gang).getConflictsList().stream()))
                .extracting(PlanConflict::getKind)
                .containsExactly(ConflictKind.CONFLICT_KIND_JOB, ConflictKind.CONFLICT_KIND_JOB);
        assertThat(state(third)).isEqualTo(JobState.RUNNING);
    }

    @Test
    void growthOnFreeNodesSupersedesTheNominations() {
        String uid = growing();

        site.commit(site.gang(uid, 2, "n3").setSupersede(true));

        assertThat(site.nodes(uid)).containsExactly("n1", "n2", "n3");
        assertThat(nominated(uid)).isEmpty();
    }

    @Test
    void aNominatedJobStartsOnIdleNodesOrElseKeepsItsNominations() {
        String uid = cluster.submit("urgent", spec(2, 2, 0).build()).getUid();
        site.commit(site.preempting(uid, 0, "n1", "n7"));

        assertThat(site.propose(site.gang(uid, 0, "n1", "n8").setSupersede(true))
                        .getCommittedList())
                .isEmpty();
        assertThat(nominated(uid)).containsExactly("n1", "n7");

        site.commit(site.gang(uid, 0, "n1", "n2").setSupersede(true));
        assertThat(site.nodes(uid)).containsExactly("n1", "n2");
        assertThat(nominated(uid)).isEmpty();
    }

    @Test
    void aReplacementWaitsForAVictimThatTakesLongerThanTheWaitForReplacements() {
        String uid = replacing();
        assertThat(offered()).isEmpty();

        pass(10_000, uid);
        pass(3_600_000, uid);
        assertThat(state(uid)).isEqualTo(JobState.NOMINATED_IN_PLACE);

        site.stopped(first);
        assertThat(site.nodes(uid)).containsExactly("n1", "n7");
    }

    @Test
    void aReplacementIsWantedAgainIfItsNodeIsLost() {
        String uid = replacing();

        cluster.loseNode("n7");

        assertThat(nominated(uid)).containsExactly("n1");
        assertThat(offered()).containsExactly(uid);
    }

    @Test
    void aReplacementCanMoveToAnIdleNode() {
        String uid = replacing();
        pass(10_000, uid);

        site.commit(site.gang(uid, 1, "n3")
                .setSupersede(true)
                .addEvictions(Plans.evict(site.on("n7").get(1))));

        assertThat(site.nodes(uid)).containsExactly("n1", "n3");
    }

    @Test
    void aSpareOfARigidGangIsEvictedAlone() {
        String uid = site.run("train", spec(2, 2, 1), "n1", "n2", "n3");
        String urgent = cluster.submit("urgent", spec(1, 1, 0).build()).getUid();

        site.commit(site.preempting(urgent, 0, "n3"));

        assertThat(site.nodes(urgent)).containsExactly("n3");
        assertThat(state(uid)).isEqualTo(JobState.RUNNING);
        assertThat(cluster.job(uid).getStatus().getPreemptions()).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aGangThatIsPartlyOnASilentOrLostNodeIsPreempted(boolean lost) {
        String uid = site.run("train", spec(2, 2, 0).setOnLeaseEnd(LeaseEnd.LEASE_END_KEEP), "n1", "n2");
        if (lost) {
            cluster.loseNode("n2");
        } else {
            cluster.run(Commands.suspect("n2", cluster.epoch("n2")));
        }
        assertThat(state(uid)).isEqualTo(JobState.RUNNING);
        String urgent = cluster.submit("urgent", spec(1, 1, 0).build()).getUid();

        site.commit(site.preempting(urgent, 0, "n1")
                .addEvictions(Plans.evict(site.on("n2").get(0))));
        cluster.report(cluster.task(uid, 0), TaskState.TASK_STATE_CANCELLED);

        assertThat(site.nodes(urgent)).containsExactly("n1");
    }

    @Test
    void aPlanWithoutTheFieldsOfItsLevelGetsTheConflictsOfTheLevelBelow() {
        assertThat(conflictsOfPlainPlans(FeatureLevels.NEWEST))
                .hasSize(3)
                .isEqualTo(conflictsOfPlainPlans(FeatureLevels.NOMINATED_GROWTH - 1));
    }

    /** Proposes growth that would have to wait, and other nodes for a nominated job and for a complete restart. */
    private static List<PlanConflict> conflictsOfPlainPlans(int level) {
        try (WholeNodes own = new WholeNodes(level)) {
            own.run("victim", "n2");
            String runs = own.run("train", spec(1, 2, 0), "n1");
            String waits = own.cluster.submit("urgent", spec(1, 1, 0).build()).getUid();
            PlanResult growth = own.propose(own.preempting(runs, 1, "n2").clearNominateGrowth());
            assertThat(growth.getCommittedList()).isEmpty();
            own.commit(own.preempting(waits, 0, "n2"));
            PlanResult start = own.propose(own.gang(waits, 0, "n3"));

            own.run("other", "n6");
            String restarts = own.run("restarts", spec(2, 2, 0), "n4", "n5");
            own.cluster.loseNode("n5");
            own.stopped(restarts);
            own.commit(own.preempting(restarts, 1, "n6"));
            PlanResult restart = own.propose(own.gang(restarts, 1, "n7")
                    .addEvictions(Plans.evict(own.on("n6").get(1))));
            return Stream.of(growth, start, restart)
                    .flatMap(result -> result.getConflictsList().stream().limit(1))
                    .toList();
        }
    }
}
