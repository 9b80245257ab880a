package io.surestate.scheduler.cluster;

import static io.surestate.scheduler.cluster.TestCluster.MINUTE;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.TextFormat;
import io.surestate.api.Names;
import io.surestate.api.v1.ConfigResource;
import io.surestate.api.v1.Eviction;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.Plan;
import io.surestate.api.v1.PlanConflict;
import io.surestate.log.v1.CommitPlan;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.PutResources;
import io.surestate.scheduler.AvoidedNodes;
import io.surestate.scheduler.DefaultScheduler;
import io.surestate.scheduler.PendingGang;
import io.surestate.scheduler.Schedule;
import io.surestate.scheduler.cluster.job.JobFacts;
import io.surestate.scheduler.cluster.usage.UsageTracker;
import io.surestate.scheduler.tenant.DecayedUsage;
import io.surestate.scheduler.tenant.QuotaAccounts;
import io.surestate.scheduler.view.NodeSignals;
import io.surestate.scheduler.view.PlacementViews;
import io.surestate.scheduler.virtual.VirtualCluster;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.Conservation;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.value.PendingJob;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;
import net.jqwik.api.statistics.Statistics;

/** The ledger's limits on external schedulers are those that the built-in scheduler obeys. */
class LedgerLimitsTest {
    private static final String SEED = "20261230";
    private static final List<String> CLASS_LIMITS = List.of(
            "per_user {running_jobs: 1}",
            "per_tenant {nodes: 3}",
            "per_user {amounts {devices {name: 'h' amount: 4}}}",
            "total {amounts {cpu_millicores: 16000}}");

    @Property(tries = 3, seed = SEED)
    void theLedgerAgreesWithTheScheduler(@ForAll long seed) {
        assertThat(compare(seed)).contains("started");
    }

    @Tag("scheduling")
    @Property(tries = 100, seed = SEED)
    void theLedgerAgreesWithTheSchedulerOnEveryRule(@ForAll long seed) {
        Set<String> seen = compare(seed);
        for (String expected : List.of("QUOTA", "CLASS_LIMIT", "RESERVATION", "preempted", "grew")) {
            Statistics.label(expected).collect(seen.contains(expected));
            Statistics.label(expected).coverage(coverage -> coverage.check(true).count(count -> count >= 5));
        }
    }

    /** Returns what has happened. */
    private static Set<String> compare(long seed) {
        Random random = new Random(seed);
        RandomWorkload workload = new RandomWorkload(seed, true);
        TestCluster test = workload.cluster;
        Set<String> seen = new TreeSet<>();
        test.observer = plan -> acceptsAsExternal(test, plan, seen);
        put(
                test,
                "reservation {name: 'r' nodes: 'h-0' tenants: '%s' start_millis: %d duration_millis: %d %s}"
                        .formatted(
                                RandomWorkload.TENANTS.get(random.nextInt(4)),
                                test.now() + random.nextInt(60) * MINUTE,
                                20 * MINUTE,
                                random.nextBoolean() ? "repeat: RECURRENCE_DAILY" : ""));
        for (int i = 0; i < 20; i++) {
            if (i % 10 == 0) {
                put(test, "jobclass {name: 'q' qos: true " + CLASS_LIMITS.get(random.nextInt(4)) + "}");
            }
            Job.Builder job = workload.nextJob().setPrincipal("u" + random.nextInt(2));
            job.getSpecBuilder().setQos(random.nextBoolean() ? "q" : "");
            if (random.nextInt(3) == 0) {
                job.getSpecBuilder().getGroupsBuilder(0).setCount(3).setMinCount(1);
            }
            test.submit(job, (1 + random.nextInt(15)) * MINUTE);
            test.pass(random.nextInt(8) * MINUTE);
            refusesWhatExceeds(test, seen);
            assertThat(Conservation.problems(test.state())).isEmpty();
        }
        return seen;
    }

    private static void put(TestCluster test, String text) {
        try {
            test.cluster.apply(Envelope.newBuilder()
                    .setPutResources(
                            PutResources.newBuilder().addResources(TextFormat.parse(text, ConfigResource.class))));
        } catch (TextFormat.ParseException malformed) {
            throw new AssertionError(malformed);
        }
    }

    private static VirtualCluster copy(TestCluster test) {
        VirtualCluster copy = VirtualCluster.of(test.state());
        copy.advance(test.now());
        return copy;
    }

    /** The empty tenant is that of the leader. */
    private static List<PlanConflict> commit(VirtualCluster cluster, String tenant, GangPlacement gang) {
        return cluster.apply(Envelope.newBuilder()
                        .setTenant(tenant)
                        .setCommitPlan(CommitPlan.newBuilder()
                                .setPlan(Plan.newBuilder()
                                        .setScheduler(Names.SCHEDULER_DEFAULT)
                                        .addGangs(gang))))
                .getPlan()
                .getConflictsList();
    }

    /** A client cannot evict other tenants, so the leader does that first. */
    private static void acceptsAsExternal(TestCluster test, Plan plan, Set<String> seen) {
        VirtualCluster copy = copy(test);
        for (GangPlacement gang : plan.getGangsList()) {
            Optional<Job> job = copy.state().job(gang.getJobUid()).map(JobEntry::job);
            String tenant = job.map(Job::getTenant).orElse("");
            Map<Boolean, List<Eviction>> own = gang.getEvictionsList().stream()
                    .collect(Collectors.partitioningBy(eviction -> test.state()
                            .allocation(
                                    eviction.getAllocation().getNode(),
                                    eviction.getAllocation().getId())
                            .filter(victim ->
                                    tenant.isEmpty() || victim.getTenant().equals(tenant))
                            .isPresent()));
            if (!own.get(false).isEmpty()) {
                assertThat(commit(
                                copy,
                                "",
                                GangPlacement.newBuilder()
                                        .addAllEvictions(own.get(false))
                                        .build()))
                        .isEmpty();
            }
            assertThat(commit(
                            copy,
                            tenant,
                            gang.toBuilder()
                                    .clearEvictions()
                                    .addAllEvictions(own.get(true))
                                    .build()))
                    .isEmpty();
            job.ifPresent(placed -> seen.add(
                    placed.getStatus().getPhase() == JobPhase.JOB_PHASE_RUNNING
                            ? "grew"
                            : gang.getEvictionsCount() > 0 ? "preempted" : "started"));
        }
    }

    /** Places each waiting job without regard to any limit, and asks both the ledger and the scheduler's own accounts. */
    private static void refusesWhatExceeds(TestCluster test, Set<String> seen) {
        ClusterState state = test.state();
        UsageTracker tracker = new UsageTracker(new DecayedUsage(MINUTE));
        tracker.follow(state, test.now());
        for (PendingJob next : state.pending()) {
            Job job = state.job(next.uid()).orElseThrow().job();
            PendingGang pending = new PendingGang(
                    job.getUid(),
                    job.getGeneration(),
                    job.getStatus().getAttempt(),
                    List.of(job.getSpec()),
                    List.of(),
                    AvoidedNodes.of(job, Set.of()));
            Schedule schedule =
                    DefaultScheduler.probing().place(PlacementViews.of(state, NodeSignals.NONE), List.of(pending));
            for (GangPlacement gang : schedule.plan().getGangsList()) {
                Set<String> kinds = commit(copy(test), job.getTenant(), gang).stream()
                        .map(conflict -> conflict.getKind().name().replace("CONFLICT_KIND_", ""))
                        .collect(Collectors.toSet());
                assertThat(kinds).isEqualTo(expected(tracker, job, gang, test.now()));
                seen.addAll(kinds);
            }
        }
    }

    private static Set<String> expected(UsageTracker tracker, Job job, GangPlacement gang, long now) {
        Set<String> kinds = new TreeSet<>();
        QuotaAccounts accounts = tracker.rules().accounts(job);
        tracker.usage()
                .violation(accounts, tracker.held(gang), 1)
                .ifPresent(violation -> kinds.add(violation.limit().isPresent() ? "CLASS_LIMIT" : "QUOTA"));
        if (tracker.calendar(now).closedTo(tracker.tree().path(job.getTenant()), JobFacts.limit(job)).stream()
                .anyMatch(
                        window -> gang.getPlacementsList().stream().anyMatch(task -> window.hasNode(task.getNode())))) {
            kinds.add("RESERVATION");
        }
        return kinds;
    }
}
