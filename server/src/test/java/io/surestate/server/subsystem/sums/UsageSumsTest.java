package io.surestate.server.subsystem.sums;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.surestate.api.JobClasses;
import io.surestate.api.JobFilters;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.HistoryLimits;
import io.surestate.api.v1.Hold;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.ListUsageSumsRequest;
import io.surestate.api.v1.ListUsageSumsResponse;
import io.surestate.api.v1.Plan;
import io.surestate.api.v1.PlanResult;
import io.surestate.api.v1.TaskGroup;
import io.surestate.api.v1.TenantUpdate;
import io.surestate.api.v1.UsageDimension;
import io.surestate.api.v1.UsageKey;
import io.surestate.api.v1.UsageSum;
import io.surestate.log.v1.CommitPlan;
import io.surestate.log.v1.ConfirmHold;
import io.surestate.log.v1.CordonNode;
import io.surestate.log.v1.DeleteHistory;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.HoldPlan;
import io.surestate.log.v1.PutTenant;
import io.surestate.log.v1.RaiseFeatureLevel;
import io.surestate.log.v1.ReleaseAllocations;
import io.surestate.log.v1.RequeueJob;
import io.surestate.log.v1.SetHistoryLimits;
import io.surestate.server.api.Visibility;
import io.surestate.server.fixture.BatchCluster;
import io.surestate.server.fixture.LoneServer;
import io.surestate.statemachine.StateView;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.history.HistoryRecord;
import io.surestate.statemachine.history.StoredSums;
import io.surestate.statemachine.job.TaskReports;
import io.surestate.statemachine.state.ClusterState;
import java.nio.file.Path;
import java.time.Instant;
import java.time.YearMonth;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the sums with a plain model, which counts each second for which a task holds its allocation. */
class UsageSumsTest {
    private static final long HALF_HOUR = 1_800_000;
    private static final long DAY = 48 * HALF_HOUR;
    private static final ZoneId ZONE = ZoneId.of("Asia/Kolkata");
    private static final List<UsageDimension> ALL = List.of(
            UsageDimension.USAGE_DIMENSION_TENANT,
            UsageDimension.USAGE_DIMENSION_USER,
            UsageDimension.USAGE_DIMENSION_MODEL,
            UsageDimension.USAGE_DIMENSION_MONTH);

    private final Map<String, Held> model = new LinkedHashMap<>();
    private final List<String> names = new ArrayList<>();
    private BatchCluster cluster;

    /** An allocation has been held for so many seconds up to a time. */
    private record Held(String key, long gpus, long seconds, long untilMillis) {}

    private void start(int level) {
        cluster = new BatchCluster(level).gpuNode("a", 4, "A100").gpuNode("h", 4, "H100");
    }

    private void submit(Random random) {
        String name = "j" + names.size();
        names.add(name);
        cluster.submit("t" + random.nextInt(2), name, spec -> {
            spec.setPriority(random.nextInt(3)).getRetryBuilder().setMaxAttempts(2);
            spec.addAnnotationsBuilder().setKey(JobClasses.USER_ANNOTATION).setValue("u" + random.nextInt(2));
            TaskGroup.Builder group = spec.getGroupsBuilder(0).setCount(1 + random.nextInt(2));
            int gpus = random.nextInt(4);
            if (gpus > 0) {
                group.getResourcesBuilder()
                        .addDevicesBuilder()
                        .setKind(DeviceKind.DEVICE_KIND_GPU)
                        .setCount(gpus);
            }
        });
    }

    private void advance(int seconds) {
        for (int second = 0; second < seconds; second++) {
            ClusterState state = cluster.view().state();
            state.nodes().stream()
                    .flatMap(node -> node.allocations().stream())
                    .filter(TaskReports::mayRun)
                    .forEach(held -> {
                        Job job = state.job(held.getTask().getJobUid())
                                .orElseThrow()
                                .job();
                        int gpus = held.getClaim().getDevicesCount();
                        String key = String.join(
                                " ",
                                job.getTenant(),
                                JobFilters.owner(job),
                                gpus == 0 ? "" : held.getNode().toUpperCase(Locale.ROOT) + "100");
                        model.merge(
                                held.getId(),
                                new Held(key, gpus, 1, cluster.inSeconds(1)),
                                (before, now) -> new Held(key, gpus, before.seconds() + 1, now.untilMillis()));
                    });
            cluster.advanceSeconds(1);
        }
    }

    /** Runs jobs that are long, short, retried, requeued, cancelled, never started or still running. */
    private void work(Random random, boolean clockSteps) {
        for (int step = 0; step < 60; step++) {
            List<String> running = cluster.running();
            String some = running.isEmpty() ? "" : running.get(random.nextInt(running.size()));
            int choice = some.isEmpty() ? 0 : random.nextInt(9);
            switch (choice) {
                case 3, 4 -> cluster.succeed(some);
                case 5 -> cluster.fail(some);
                case 6 ->
                    cluster.cancel(
                            cluster.job(names.get(random.nextInt(names.size()))).getName());
                case 7 ->
                    cluster.run(Envelope.newBuilder()
                            .setRequeueJob(RequeueJob.newBuilder()
                                    .setTenant(cluster.job(some).getTenant())
                                    .setJob(some)));
                case 8 -> cluster.server.jumpWall(clockSteps ? (1 + random.nextInt(1_000)) * HALF_HOUR + 7_000 : 0);
                default -> submit(random);
            }
            advance(choice == 8 ? 70 : 1 + random.nextInt(random.nextBoolean() ? 5 : 500));
        }
    }

    private Map<String, List<Long>> expected(long start, long end) {
        Map<String, List<Long>> sums = new TreeMap<>();
        for (Held held : model.values()) {
            for (long at = held.untilMillis() - 1_000 * held.seconds(); at < held.untilMillis(); at += 1_000) {
                if (at >= start && at < end) {
                    String key = held.key() + " "
                            + YearMonth.from(Instant.ofEpochMilli(at).atZone(ZONE));
                    sums.merge(
                            key,
                            List.of(1_000 * held.gpus(), 1_000L),
                            (a, b) -> List.of(a.get(0) + b.get(0), a.get(1) + b.get(1)));
                }
            }
        }
        return sums;
    }

    private static ListUsageSumsResponse sums(LoneServer server, ListUsageSumsRequest.Builder request) {
        return new SumsQuery(request.build(), ZONE, "", Visibility.ALL)
                .answer(
                        server.core().applyLoop().views().newest(),
                        server.core().clock().wallMillis(),
                        server.core().agents().telemetry())
                .build();
    }

    private static ListUsageSumsRequest.Builder window(long start, long end) {
        return ListUsageSumsRequest.newBuilder().setStartMillis(start).setEndMillis(end);
    }

    private static Map<String, List<Long>> reported(LoneServer server, long start, long end) {
        Map<String, List<Long>> sums = new TreeMap<>();
        ListUsageSumsRequest.Builder request = window(start, end).addAllBy(ALL);
        request.getPageBuilder().setSize(7);
        do {
            ListUsageSumsResponse page = sums(server, request);
            for (UsageSum sum : page.getSumsList()) {
                UsageKey key = sum.getKey();
                assertThat(sums.put(
                                String.join(" ", key.getTenant(), key.getUser(), key.getModel(), key.getMonth()),
                                List.of(
                                        sum.getAmounts().getDeviceMillisHeld(),
                                        sum.getAmounts().getCpuMillisHeld())))
                        .isNull();
            }
            request.getPageBuilder().setToken(page.getPage().getNextPageToken());
        } while (!request.getPage().getToken().isEmpty());
        return sums;
    }

    /** The windows begin and end near the ends of allocations, at multiples of the unit. */
    private void assertRandomWindows(LoneServer server, Random random, long unitMillis) {
        List<Held> all = List.copyOf(model.values());
        for (int i = 0; i < 12; i++) {
            long[] ends = random.ints(2, 0, all.size())
                    .mapToLong(n -> all.get(n).untilMillis() + 1_000L * random.nextInt(2_000) - 1_000_000)
                    .map(time -> time - time % unitMillis)
                    .sorted()
                    .toArray();
            long end = i == 0 ? Long.MAX_VALUE : ends[1] + unitMillis;
            assertThat(reported(server, ends[0], end))
                    .as("%d to %d", ends[0], end)
                    .isEqualTo(expected(ends[0], end));
        }
        assertThat(reported(server, 0, Long.MAX_VALUE)).isNotEmpty().isEqualTo(expected(0, Long.MAX_VALUE));
    }

    @ParameterizedTest
    @EnumSource(names = {"USAGE_DIMENSION_HOUR", "USAGE_DIMENSION_DAY"})
    void theSumsOfEachHourAndDayAgreeWithTheModel(UsageDimension step) {
        start(FeatureLevels.NEWEST);
        // The work begins half an hour before a local midnight.
        cluster.server.jumpWall(1_100 * DAY + 36 * HALF_HOUR);
        advance(70);
        work(new Random(1), false);
        long length = step == UsageDimension.USAGE_DIMENSION_HOUR ? 2 * HALF_HOUR : DAY;
        long start = model.values().stream()
                        .mapToLong(held -> held.untilMillis() - 1_000 * held.seconds())
                        .min()
                        .orElseThrow()
                + 1_000;
        long end = start + 40 * length;

        List<UsageSum> sums =
                sums(cluster.server, window(start, end).addBy(step)).getSumsList();

        assertThat(sums).hasSizeGreaterThan(1).allSatisfy(sum -> {
            long from = sum.getKey().getStartMillis();
            assertThat(sum.getAmounts().getCpuMillisHeld())
                    .isEqualTo(expectedCpu(Math.max(start, from), Math.min(end, from + length)));
        });
        assertThat(sums.stream()
                        .mapToLong(sum -> sum.getAmounts().getCpuMillisHeld())
                        .sum())
                .isEqualTo(expectedCpu(start, end));
        assertThatThrownBy(() -> sums(cluster.server, window(0, 0).addBy(step))).hasMessageContaining("of the window");
    }

    private long expectedCpu(long start, long end) {
        return expected(start, end).values().stream().mapToLong(List::getLast).sum();
    }

    private void raiseLevel() {
        cluster.run(Envelope.newBuilder()
                .setRaiseFeatureLevel(RaiseFeatureLevel.newBuilder().setLevel(FeatureLevels.OLDEST_SERVED)));
    }

    private void purge() {
        names.forEach(cluster::cancel);
        cluster.run(Envelope.newBuilder()
                .setSetHistoryLimits(SetHistoryLimits.newBuilder()
                        .setLimits(HistoryLimits.newBuilder().setAgeMillis(2 * HALF_HOUR))));
        cluster.server.stall(2 * DAY);
        cluster.server.advance(30_000);
        assertThat(cluster.view().history().jobsBefore("", 1)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    @Tag("simulation")
    @Tag("smoke")
    void sumsAgreeWithTheModelAlsoAfterAPurgeANewLeaderAndARestore(int seed, @TempDir Path directory) {
        Random random = new Random(seed);
        start(FeatureLevels.NEWEST);
        work(random, seed > 1);
        assertRandomWindows(cluster.server, random, 1_000);

        purge();
        cluster.newLeader();
        assertRandomWindows(cluster.server, random, HALF_HOUR);
        assertThat(sums(cluster.server, window(0, 0)).getCompleteFromMillis()).isZero();
        assertThat(sums(cluster.server, window(0, HALF_HOUR)).getApproximate()).isFalse();
        long within = model.values().iterator().next().untilMillis() - 1;
        assertThat(sums(cluster.server, window(0, within)).getApproximate()).isTrue();

        cluster.server.backUp(directory.resolve("backup"));
        assertRandomWindows(cluster.server.restored(directory.resolve("backup")), random, HALF_HOUR);
    }

    @Test
    void aClusterOfAnEarlierReleaseGetsItsSumsFromItsHistory() {
        Random random = new Random(4);
        start(FeatureLevels.USAGE_SUMS - 1);
        work(random, false);
        raiseLevel();
        assertRandomWindows(cluster.server, random, 1_000);
        advance(5);
        purge();
        assertRandomWindows(cluster.server, random, HALF_HOUR);
    }

    @Test
    void aClusterThatHadDeletedHistorySaysFromWhenItsSumsAreComplete() {
        start(FeatureLevels.USAGE_SUMS - 1);
        submit(new Random(5));
        advance(5);
        names.forEach(cluster::cancel);
        cluster.run(Envelope.newBuilder()
                .setSetHistoryLimits(SetHistoryLimits.newBuilder()
                        .setLimits(HistoryLimits.newBuilder().setAgeMillis(2 * HALF_HOUR))));
        cluster.server.stall(2 * DAY);
        HistoryRecord oldest =
                cluster.view().history().records().jobsAfter("", 1).records().get(0);
        cluster.run(Envelope.newBuilder()
                .setDeleteHistory(DeleteHistory.newBuilder()
                        .addAllRows(oldest.rows())
                        .setBytes(oldest.bytes())
                        .setJobs(1)));
        raiseLevel();

        assertThat(sums(cluster.server, window(0, 0)).getCompleteFromMillis()).isEqualTo(cluster.inSeconds(-3_600));
    }

    private Envelope.Builder byPlatform() {
        return Envelope.newBuilder().setTenant("t0").setPrincipal("platform");
    }

    private Plan.Builder namedGpu(String name, int ordinal) {
        Plan.Builder plan = Plan.newBuilder().setScheduler("mine");
        plan.addGangsBuilder()
                .setName(name)
                .addPlacementsBuilder()
                .setNode("a")
                .setNodeEpoch(cluster.view()
                        .state()
                        .node("a")
                        .orElseThrow()
                        .node()
                        .getStatus()
                        .getEpoch())
                .getClaimBuilder()
                .addDevicesBuilder()
                .setOrdinal(ordinal)
                .setMilli(1_000);
        return plan;
    }

    private void assertLeased(long seconds, long endMillis) {
        assertThat(sums(cluster.server, window(0, endMillis).addAllBy(ALL).setLeases(true))
                        .getSumsList())
                .extracting(sum -> sum.getKey().getUser() + " " + sum.getKey().getModel() + " "
                        + sum.getAmounts().getDeviceMillisHeld())
                .containsExactly("platform A100 " + seconds * 1_000);
        assertThat(sums(cluster.server, window(0, endMillis)).getSumsList()).isEmpty();
    }

    @Test
    void leasesHaveSumsOfTheirOwnThatIncludeThoseOfAnEarlierLevelAndOutlastAPurge() {
        start(FeatureLevels.LEASES - 1);
        Envelope.Builder release = byPlatform()
                .setReleaseAllocations(ReleaseAllocations.newBuilder().setName("old"));
        cluster.run(byPlatform().setCommitPlan(CommitPlan.newBuilder().setPlan(namedGpu("old", 0))));
        advance(10);
        cluster.run(release);
        raiseLevel();
        assertLeased(10, 0);
        advance(30);
        assertLeased(10, 0);

        Hold hold = cluster.run(byPlatform()
                        .setHoldPlan(HoldPlan.newBuilder()
                                .setPlan(namedGpu("new", 1))
                                .setTtlMillis(60_000)))
                .getPlan()
                .getHold();
        advance(20);
        assertLeased(30, 0);
        cluster.run(byPlatform().setConfirmHold(ConfirmHold.newBuilder().setHold(hold.getId())));
        advance(5);
        cluster.run(byPlatform()
                .setReleaseAllocations(ReleaseAllocations.newBuilder().setName("new")));
        advance(30);
        assertLeased(35, cluster.inSeconds(-32) + 2_000);
        assertLeased(33, cluster.inSeconds(-32));

        purge();
        assertThat(cluster.view().history().allocations("", 1)).isEmpty();
        assertLeased(35, 0);
    }

    @Test
    void aJobCountsAsALeaseWhileAHoldKeepsItAndAsAJobAfterwards() {
        start(FeatureLevels.NEWEST);
        Job job = cluster.submit(
                "t0",
                "j",
                spec -> spec.setScheduler("mine")
                        .getGroupsBuilder(0)
                        .clearResources()
                        .getResourcesBuilder()
                        .addDevicesBuilder()
                        .setKind(DeviceKind.DEVICE_KIND_GPU)
                        .setCount(1));
        Plan.Builder plan = namedGpu("", 0);
        plan.getGangsBuilder(0)
                .setJobUid(job.getUid())
                .setGeneration(job.getGeneration())
                .setAttempt(job.getStatus().getAttempt())
                .getPlacementsBuilder(0)
                .setGroup(job.getSpec().getGroups(0).getName());
        PlanResult held = cluster.run(byPlatform()
                        .setHoldPlan(HoldPlan.newBuilder().setPlan(plan).setTtlMillis(60_000)))
                .getPlan();
        assertThat(held.getConflictsList()).isEmpty();
        advance(20);
        assertLeased(20, 0);

        cluster.run(byPlatform()
                .setConfirmHold(ConfirmHold.newBuilder().setHold(held.getHold().getId())));
        advance(7);
        cluster.succeed("j");
        advance(30);

        assertThat(Stream.of(true, false)
                        .map(leases -> sums(cluster.server, window(0, 0).setLeases(leases))
                                .getSums(0)
                                .getAmounts()
                                .getDeviceMillisHeld()))
                .containsExactly(20_000L, 7_000L);
    }

    @Test
    void aStepBackOfTheWallClockChangesNoHours() {
        start(FeatureLevels.NEWEST);
        cluster.server.jumpWall(DAY);
        cluster.submit("j", spec -> {});
        advance(100);
        cluster.server.jumpWall(-2 * HALF_HOUR);
        advance(100);
        cluster.succeed("j");
        advance(20);

        assertThat(sums(cluster.server, window(0, 0)).getSums(0).getAmounts().getCpuMillisHeld())
                .isEqualTo(200_000);
    }

    @Test
    void aPeriodThatEndsAboutNowHasThePurgedJobsOfThisHalfHour() {
        start(FeatureLevels.NEWEST);
        cluster.submit("j", spec -> {});
        advance(100);
        cluster.succeed("j");
        advance(20);
        cluster.run(Envelope.newBuilder()
                .setDeleteHistory(DeleteHistory.newBuilder().setLastId("1").setEndedMillis(cluster.inSeconds(0))));

        ListUsageSumsResponse open = sums(cluster.server, window(0, 0));
        assertThat(open.getSums(0).getAmounts().getCpuMillisHeld()).isEqualTo(100_000);
        assertThat(open.getApproximate()).isFalse();
        assertThat(sums(cluster.server, window(0, cluster.inSeconds(-1)))
                        .getSums(0)
                        .getAmounts()
                        .getCpuMillisHeld())
                .isBetween(99_000L, 100_000L);
    }

    @Test
    void capacityOutlastsItsHistory() {
        start(FeatureLevels.NEWEST);
        long began = cluster.inSeconds(0);
        advance(1_000);
        cluster.run(Envelope.newBuilder().setCordonNode(CordonNode.newBuilder().setNode("a")));
        advance(2_000);
        ListUsageSumsResponse before = sums(cluster.server, window(0, 2 * HALF_HOUR));

        purge();

        assertThat(before.getCapacity().getCpuMillisHeld()).isEqualTo(128 * (2 * HALF_HOUR - began));
        assertThat(before.getDown().getDeviceMillisHeld()).isEqualTo(4 * (2 * HALF_HOUR - began - 1_000_000));
        assertThat(cluster.view().state().meta().getHistoryMarks().getPurgedMillis())
                .isGreaterThan(began);
        assertThat(sums(cluster.server, window(0, 2 * HALF_HOUR))).isEqualTo(before);
    }

    @Test
    void aTenantIncludesThoseBelowItOnRequestAndABoundCallerSeesOnlyItsOwn() {
        start(FeatureLevels.NEWEST);
        for (TenantUpdate.Builder tenant : List.of(
                TenantUpdate.newBuilder().setName("lab"),
                TenantUpdate.newBuilder().setName("vision").setParent("lab"))) {
            assertThat(cluster.run(Envelope.newBuilder()
                                    .setPutTenant(PutTenant.newBuilder()
                                            .setCreate(true)
                                            .setTenant(tenant)))
                            .hasRejected())
                    .isFalse();
        }
        List.of("lab", "vision", "other").forEach(tenant -> cluster.submit(tenant, "of-" + tenant, spec -> {}));
        advance(10);
        ListUsageSumsRequest.Builder request =
                window(0, 0).setTenant("lab").setSubtenants(true).addBy(UsageDimension.USAGE_DIMENSION_TENANT);
        Function<UsageSum, String> line =
                sum -> sum.getKey().getTenant() + " " + sum.getAmounts().getCpuMillisHeld();

        assertThat(sums(cluster.server, request).getSumsList()).map(line).containsExactly("lab 20000", "vision 10000");
        assertThat(sums(cluster.server, request.clone().setSubtenants(false)).getSumsList())
                .map(line)
                .containsExactly("lab 10000");
        assertThat(new SumsQuery(request.build(), ZONE, "lab", Visibility.ALL)
                        .answer(
                                cluster.view(),
                                cluster.inSeconds(0),
                                cluster.server.core().agents().telemetry())
                        .getSumsList())
                .map(line)
                .containsExactly("lab 10000");
    }

    @Test
    void anOlderViewDoesNotCountAnAllocationTwice() {
        start(FeatureLevels.NEWEST);
        cluster.submit("j", spec -> {});
        advance(5);
        StateView older = cluster.view();
        cluster.succeed("j");
        advance(20);

        assertThatThrownBy(() -> new SumsQuery(window(0, 0).build(), ZONE, "", Visibility.ALL)
                        .answer(
                                older,
                                cluster.inSeconds(0),
                                cluster.server.core().agents().telemetry()))
                .isInstanceOf(StoredSums.OutdatedViewException.class);
    }
}
