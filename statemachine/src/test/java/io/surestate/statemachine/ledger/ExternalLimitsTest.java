package io.surestate.statemachine.ledger;

import static io.surestate.statemachine.fixture.Plans.commit;
import static io.surestate.statemachine.fixture.Plans.device;
import static io.surestate.statemachine.fixture.Plans.hold;
import static io.surestate.statemachine.fixture.Plans.named;
import static io.surestate.statemachine.fixture.Plans.on;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.TextFormat;
import io.surestate.api.Names;
import io.surestate.api.Roles;
import io.surestate.api.quota.Quantities;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.AllocationState;
import io.surestate.api.v1.ClusterQueueSettings;
import io.surestate.api.v1.ConfigResource;
import io.surestate.api.v1.ConflictKind;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.Hello;
import io.surestate.api.v1.JobPatch;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.Plan;
import io.surestate.api.v1.PlanConflict;
import io.surestate.api.v1.PlanMode;
import io.surestate.api.v1.PlanResult;
import io.surestate.log.v1.AmendJob;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.Outcome;
import io.surestate.log.v1.PutResources;
import io.surestate.log.v1.WindowStart;
import io.surestate.statemachine.StateEngine;
import io.surestate.statemachine.cluster.Restore;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.fixture.Commands;
import io.surestate.statemachine.fixture.Placer;
import io.surestate.statemachine.fixture.Plans;
import io.surestate.statemachine.fixture.TestCluster;
import io.surestate.statemachine.resource.ResourceKinds;
import io.surestate.statemachine.state.Conservation;
import io.surestate.statemachine.store.InMemoryStateStore;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ExternalLimitsTest {
    private static final long HOUR = 3_600_000;
    private static final long DAY = 24 * HOUR;

    private final TestCluster cluster = TestCluster.with();

    @BeforeEach
    void start() {
        cluster.run(Commands.raiseLevel(FeatureLevels.EXTERNAL_LIMITS));
        cluster.run(Commands.register(Plans.accelerated("n1", 4)));
        cluster.run(Commands.register(Plans.accelerated("n2", 4)));
        limit(true);
    }

    /** Whatever a test has done, a server that loads a snapshot, or restores it, counts the same. */
    @AfterEach
    void reopen(@TempDir Path directory) {
        cluster.engine().checkpoint(directory.resolve("snapshot"));
        try (cluster;
                StateEngine reopened = StateEngine.open(InMemoryStateStore.open(directory.resolve("snapshot")))) {
            Quantities used = cluster.state().quotas().ofSubtree(Commands.TENANT);
            assertThat(reopened.view().state().quotas().ofSubtree(Commands.TENANT))
                    .isEqualTo(used);
            reopened.restoreAs(new Restore("c2", "h2", 1_000_000));
            assertThat(reopened.view().state().quotas().ofSubtree(Commands.TENANT))
                    .isEqualTo(used);
            assertThat(Conservation.problems(reopened.view().state())).isEmpty();
        }
    }

    private Outcome tryPut(String... resources) {
        PutResources.Builder put = PutResources.newBuilder();
        for (String text : resources) {
            try {
                put.addResources(TextFormat.parse(text, ConfigResource.class));
            } catch (TextFormat.ParseException malformed) {
                throw new AssertionError(malformed);
            }
        }
        return cluster.run(Envelope.newBuilder().setPutResources(put).build());
    }

    private void put(String... resources) {
        assertThat(tryPut(resources).getRejected().getMessage()).isEmpty();
    }

    private void limit(boolean on) {
        put("queuesettings {name: 'cluster' limit_external_schedulers: " + on + "}");
    }

    private static String tenant(String name, String parent, String resource, int max) {
        return "tenant {name: '%s' parent: '%s' weight: 1 max {devices {name: '%s' amount: %d}}}"
                .formatted(name, parent, resource, max);
    }

    private void quota(int gpus) {
        put(tenant(Commands.TENANT, "", "gpu", gpus));
    }

    private void reserve(long afterMillis, String more) {
        put("reservation {name: 'r' nodes: 'n1' start_millis: %d duration_millis: %d %s}"
                .formatted(cluster.timeMillis() + afterMillis, HOUR, more));
    }

    private GangPlacement.Builder gpu(String name, int ordinal) {
        return named(name, on(cluster, "n1", device(ordinal)));
    }

    private static JobSpec.Builder spec(int tasks) {
        return Commands.accelerated(tasks, 1, "H100").toBuilder().setScheduler(Plans.SCHEDULER);
    }

    private GangPlacement.Builder job(String name, JobSpec.Builder spec) {
        return Plans.gang(cluster, cluster.submit(name, spec.build()).getUid());
    }

    private List<Allocation> allocations() {
        return cluster.state().nodes().stream()
                .flatMap(node -> node.allocations().stream())
                .toList();
    }

    private PlanResult accepted(Envelope command) {
        Outcome outcome = cluster.run(command);
        assertThat(outcome.hasPlan()).as("%s", outcome).isTrue();
        assertThat(outcome.getPlan().getConflictsList()).isEmpty();
        return outcome.getPlan();
    }

    private PlanConflict refused(Envelope command, ConflictKind kind) {
        List<Allocation> before = allocations();
        List<PlanConflict> conflicts = cluster.run(command).getPlan().getConflictsList();
        assertThat(conflicts).isNotEmpty().allSatisfy(conflict -> {
            assertThat(conflict.getKind()).as(conflict.getMessage()).isEqualTo(kind);
            assertThat(conflict.getPermanent()).isFalse();
            assertThat(conflict.getSinceRevision()).isEqualTo(cluster.state().revision());
        });
        assertThat(allocations()).isEqualTo(before);
        return conflicts.get(0);
    }

    private PlanConflict overQuota(Envelope command) {
        return refused(command, ConflictKind.CONFLICT_KIND_QUOTA);
    }

    private PlanConflict reserved(Envelope command) {
        return refused(command, ConflictKind.CONFLICT_KIND_RESERVATION);
    }

    @Test
    void atTheNewestLevelLimitsBindWithoutTheSetting() {
        limit(false);
        accepted(commit(gpu("a", 0)));
        cluster.run(Commands.raiseLevel(FeatureLevels.EXTERNAL_LIMITS_ALWAYS));
        assertThat(cluster.state().quotas().isEnabled()).as("without any limit").isFalse();

        reserve(HOUR, "");
        reserved(commit(gpu("b", 1)));

        quota(1);
        overQuota(commit(named("c", on(cluster, "n2", device(0)))));
    }

    @Test
    void raisingTheLevelCountsWhatWasAllocatedBeforeIt() {
        limit(false);
        quota(1);
        accepted(commit(gpu("a", 0), gpu("b", 1)));

        cluster.run(Commands.raiseLevel(FeatureLevels.EXTERNAL_LIMITS_ALWAYS));

        assertThat(overQuota(commit(gpu("c", 2))).getMessage()).contains("with 2 in use");
    }

    @Test
    void theSettingCountsWhatWasAllocatedBeforeIt() {
        limit(false);
        quota(1);
        accepted(commit(gpu("a", 0), gpu("b", 1)));
        assertThat(cluster.state().quotas().ofTenant(Commands.TENANT).isZero()).isTrue();

        limit(true);
        PlanConflict conflict = overQuota(commit(gpu("c", 2)));

        assertThat(conflict.getMessage())
                .isEqualTo("quota on gpu of tenant default: 1 more, with 2 in use (expected: at most 1 in all)");
        assertThat(List.of(conflict.getAsked(), conflict.getFree())).containsExactly(1_000L, 0L);
        accepted(commit(named("onlyCores", on(cluster, "n1", Plans.core(0, 500)))));
    }

    @Test
    void theSettingNeedsItsLevel() {
        assertThat(ResourceKinds.QUEUE_SETTINGS.levelOf(ClusterQueueSettings.newBuilder()
                        .setLimitExternalSchedulers(true)
                        .build()))
                .isEqualTo(FeatureLevels.EXTERNAL_LIMITS);
    }

    @Test
    void theGangsOfAPlanCountTogether() {
        quota(2);
        assertThat(overQuota(commit(gpu("a", 0), gpu("b", 1), gpu("c", 2))).getGang())
                .isEqualTo(2);

        Plan each = Plans.plan(PlanMode.PLAN_MODE_PER_GROUP, gpu("a", 0), gpu("b", 1), gpu("c", 2));
        assertThat(cluster.run(commit(each)).getPlan().getCommittedCount()).isEqualTo(2);
    }

    @Test
    void onlyTheLeaderItselfIsExempt() {
        quota(1);
        GangPlacement gang =
                job("own", spec(2).setScheduler(Names.SCHEDULER_DEFAULT)).build();
        Envelope ofLeader = Commands.plan(gang);

        overQuota(ofLeader.toBuilder()
                .setTenant(Commands.TENANT)
                .setPrincipal(Roles.LEADER)
                .build());
        accepted(ofLeader);
    }

    @Test
    void anAncestorCountsItsDescendantsAsTheTreeAndTheDeviceClassesAreNow() {
        put("units {model: 'A100' classes: 'fast'}");
        put(tenant("org", "", "fast", 1), tenant("other", "org", "gpu", 9), tenant(Commands.TENANT, "org", "gpu", 9));
        accepted(commit(gpu("a", 0)).toBuilder().setTenant("other").build());
        put("units {model: 'H100' classes: 'fast'}");
        assertThat(overQuota(commit(gpu("b", 1))).getWhat()).isEqualTo("quota on fast of tenant org");

        assertThat(tryPut(tenant("org", "other", "fast", 1)).hasRejected()).isTrue();
        put(tenant("other", "", "gpu", 9));
        accepted(commit(gpu("b", 1)));
    }

    @Test
    void aNodeThatReturnsWithOtherDevicesIsCountedAgain() {
        put("units {model: 'H100' classes: 'fast'}", tenant(Commands.TENANT, "", "fast", 1));
        accepted(commit(gpu("a", 0)));
        overQuota(commit(named("b", on(cluster, "n2", device(0)))));

        Hello.Builder hello = Plans.accelerated("n1", 4).setIncarnation("next");
        hello.getSpecBuilder().getDevicesBuilderList().forEach(device -> device.setModel("A100"));
        assertThat(cluster.run(Commands.register(hello)).hasNode()).isTrue();
        accepted(commit(named("b", on(cluster, "n2", device(0)))));
    }

    private void loseAnAllocatedDevice() {
        quota(1);
        accepted(commit(gpu("a", 3)));
        for (String incarnation : List.of("second", "third")) {
            assertThat(cluster.run(Commands.register(Plans.accelerated("n1", 2).setIncarnation(incarnation)))
                            .hasNode())
                    .isTrue();
        }
    }

    @Test
    void aDeviceThatVanishesUnderItsHolderStillCounts() {
        cluster.run(Commands.raiseLevel(FeatureLevels.VANISHED_DEVICES));
        loseAnAllocatedDevice();
        overQuota(commit(named("b", on(cluster, "n2", device(0)))));
    }

    @Test
    void belowItsLevelAVanishedDeviceDoesNotCount() {
        loseAnAllocatedDevice();
        accepted(commit(named("b", on(cluster, "n2", device(0)))));
    }

    @Test
    void anEvictionMakesRoomAndANominationCounts() {
        quota(1);
        accepted(commit(job("victim", spec(1))));
        Allocation victim = allocations().get(0);
        GangPlacement.Builder heir = named("heir", on(cluster, victim.getNode(), victim.getClaim()))
                .setNominate(true)
                .addEvictions(Plans.evict(victim));

        overQuota(commit(heir.clone().addPlacements(on(cluster, "n2", device(3)))));
        assertThat(accepted(commit(heir)).getCommitted(0).getState())
                .isEqualTo(AllocationState.ALLOCATION_STATE_NOMINATED);
        overQuota(commit(gpu("third", 3)));
    }

    @Test
    void anEvictedNamedAllocationCountsForLaterPlansUntilItIsReleased() {
        quota(1);
        accepted(commit(gpu("a", 0)));
        accepted(commit(gpu("b", 1).addEvictions(Plans.evict(allocations().get(0)))));
        Envelope again =
                commit(gpu("c", 2).addEvictions(Plans.evict(allocations().get(1))));

        overQuota(again);
        cluster.run(Plans.release("a"));
        accepted(again);
    }

    @Test
    void aJobMovesAboveItsQuotaButNotIntoAReservation() {
        String uid = accepted(commit(job("j", spec(1)))).getCommitted(0).getJobUid();
        accepted(commit(named("other", on(cluster, "n2", device(3)))));
        quota(1);
        Allocation place =
                allocations().stream().filter(Allocation::hasTask).findFirst().orElseThrow();
        GangPlacement.Builder move = Placer.move(cluster.state(), uid, List.of(place)).toBuilder();
        String reservation = "reservation {name: 'r' nodes: 'n1' nodes: 'n2' duration_millis: 9000 %s}";

        put(reservation.formatted(""));
        reserved(commit(move));
        put(reservation.formatted("tenants: 'default'"));
        accepted(commit(move));
    }

    @Test
    void aMoveCannotGrowAJobBeyondItsQuota() {
        JobSpec.Builder elastic = spec(2);
        elastic.getGroupsBuilder(0).setMinCount(1);
        String uid = accepted(commit(job("j", elastic).removePlacements(1)))
                .getCommitted(0)
                .getJobUid();
        quota(1);

        overQuota(commit(Placer.move(cluster.state(), uid, allocations()).toBuilder()));
        overQuota(commit(Plans.gang(cluster, uid)));
    }

    @Test
    void aHoldCountsAndIsCheckedAgainWhenItIsConfirmed() {
        quota(2);
        String id = accepted(hold(HOUR, job("j", spec(2)))).getHold().getId();
        overQuota(hold(HOUR, gpu("more", 3)));

        quota(1);
        assertThat(overQuota(Plans.confirm(id)).getMessage()).contains("2 more, with 0 in use");
        quota(2);
        accepted(Plans.confirm(id));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            per_user {running_jobs: 1}                              | limit on jobs of user anonymous in class q
            per_tenant {nodes: 2}                                   | limit on nodes of tenant default in class q
            total {amounts {devices {name: 'gpu' amount: 2}}}       | limit on gpu of class q
            """)
    void aClassLimitsItsOwnJobsUntilTheyAreAskedToStop(String limit, String what) {
        put("jobclass {name: 'q' qos: true " + limit + "}");
        accepted(commit(job("first", spec(2).setQos("q"))));
        accepted(commit(job("classless", spec(1))));
        GangPlacement.Builder second = job("second", spec(1).setQos("q"));

        assertThat(refused(commit(second), ConflictKind.CONFLICT_KIND_CLASS_LIMIT)
                        .getWhat())
                .isEqualTo(what);
        cluster.run(Commands.cancel("first"));
        accepted(commit(second));
    }

    @Test
    void aRunningJobGrowsAtTheLimitOnJobs() {
        put("jobclass {name: 'q' qos: true total {running_jobs: 1}}");
        JobSpec.Builder elastic = spec(2).setQos("q");
        elastic.getGroupsBuilder(0).setMinCount(1);
        String uid = accepted(commit(job("j", elastic).removePlacements(1)))
                .getCommitted(0)
                .getJobUid();
        put("jobclass {name: 'q' qos: true total {running_jobs: 0}}");

        accepted(commit(Plans.gang(cluster, uid)));
    }

    @Test
    void aHeldJobCountsForTheClassThatItHasNow() {
        put("jobclass {name: 'p' qos: true}", "jobclass {name: 'q' qos: true total {running_jobs: 1}}");
        accepted(hold(HOUR, job("held", spec(1).setQos("p"))));
        Outcome changed = cluster.run(Envelope.newBuilder()
                .setAmendJob(AmendJob.newBuilder()
                        .setTenant(Commands.TENANT)
                        .setJob("held")
                        .setChanges(JobPatch.newBuilder().setJobClass("").setQos("q")))
                .build());
        assertThat(changed.getJob().getSpec().getQos()).isEqualTo("q");
        GangPlacement.Builder next = job("next", spec(1).setQos("q"));

        refused(commit(next), ConflictKind.CONFLICT_KIND_CLASS_LIMIT);
        cluster.run(Commands.cancel("held"));
        accepted(commit(next));
    }

    @Test
    void onlyWhatEndsBeforeAWindowOrIsAdmittedUsesItsNodes() {
        reserve(HOUR, "");
        PlanConflict conflict =
                reserved(commit(named("a", on(cluster, "n2", device(3)), on(cluster, "n1", device(3)))));
        assertThat(conflict.getPlacement()).isOne();
        assertThat(conflict.getMessage()).startsWith("n1 reservation r: 1970-01-01T01:16:40Z to 1970-01-01T02:16:40Z");
        reserved(commit(job("endless", spec(1))));
        GangPlacement.Builder tooLong =
                job("long", spec(1).setTimeLimitMillis(HOUR + 1).setMinTimeLimitMillis(60_000));
        reserved(commit(tooLong));
        accepted(commit(tooLong.setTimeLimitMillis(HOUR)));

        put(tenant("org", "", "gpu", 9), tenant(Commands.TENANT, "org", "gpu", 9));
        reserve(HOUR, "tenants: 'org'");
        accepted(commit(gpu("a", 3)));
    }

    @Test
    void neitherAHoldNorItsLateConfirmationReachesIntoAWindow() {
        reserve(2 * HOUR, "");
        GangPlacement.Builder gang = job("j", spec(1).setTimeLimitMillis(HOUR));
        reserved(hold(2 * HOUR + 1, gang));
        String id = accepted(hold(2 * HOUR, gang)).getHold().getId();

        cluster.advance(HOUR + 1);
        reserved(Plans.confirm(id));
    }

    @Test
    void aWindowRecursAtTheTimeThatTheLeaderHasLookedUp() {
        reserve(0, "repeat: RECURRENCE_DAILY time_zone: 'Europe/Berlin'");
        long revision = cluster.state().revision();
        cluster.advance(10 * DAY - 2 * HOUR);
        Envelope.Builder plan = commit(job("j", spec(1).setTimeLimitMillis(2 * HOUR))).toBuilder();
        WindowStart.Builder earlier = plan.getCommitPlanBuilder()
                .addWindowStartsBuilder()
                .setReservation("r")
                .setRevision(revision)
                .setStartMillis(cluster.timeMillis() + HOUR);

        reserved(plan.build());
        reserved(commit(gpu("endless", 3)));
        earlier.setRevision(revision - 1);
        accepted(plan.build());
    }
}
