package io.surestate.scheduler.estimate;

import static io.surestate.scheduler.cluster.TestCluster.HOUR;
import static io.surestate.scheduler.cluster.TestCluster.MINUTE;
import static io.surestate.scheduler.cluster.TestCluster.START;
import static io.surestate.scheduler.cluster.TestCluster.devices;
import static io.surestate.scheduler.cluster.TestCluster.job;
import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.AdvanceReservation;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobExplanation;
import io.surestate.api.v1.Recurrence;
import io.surestate.api.v1.StartBasis;
import io.surestate.scheduler.cluster.ClusterQueue;
import io.surestate.scheduler.cluster.RandomWorkload;
import io.surestate.scheduler.cluster.TestCluster;
import io.surestate.scheduler.virtual.VirtualCluster;
import io.surestate.statemachine.resource.ResourceKinds;
import io.surestate.statemachine.state.Change;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.value.PendingJob;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;
import net.jqwik.api.statistics.Statistics;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ExplainerTest {
    private final TestCluster cluster = new TestCluster().nodes(2, "h", 8).nodes(1, "a", 2);

    private JobExplanation explain(String name) {
        return Explainer.explain(cluster.snapshot(name), cluster.live(name));
    }

    @Test
    void namesEachConstraintTheBindingOneTheSmallestChangeAndTheStart() {
        cluster.run(job("t", "running", 2, 5, HOUR));
        Job.Builder waits = job("t", "waits", 2, 4, HOUR);
        waits.getSpecBuilder().getGroupsBuilder(0).getResourcesBuilder().setCpuMillicores(1_000);
        cluster.run(waits);
        JobExplanation why = explain("waits");
        assertThat(why.getConstraintsList())
                .extracting(effect -> effect.getConstraint() + " " + effect.getExcludedNodes())
                .containsExactly("deviceModel 1", "devices 3", "cpu 0");
        assertThat(why.getBindingConstraint()).isEqualTo("devices");
        assertThat(why.getSuggestion()).isEqualTo("request 3 gpu per task");
        assertThat(why.getExpectedStartMillis()).isEqualTo(START + HOUR);
        assertThat(why.getWaitsForList()).containsExactly("the end of job running, predicted for 2027-01-15T09:00:00Z");
    }

    @Test
    void aVictimWaitsForTheStopOfItsOwnTasks() {
        cluster.tenant("owner", tenant -> tenant.setGuaranteed(devices("gpu", 16)));
        cluster.run(job("guest", "victim", 2, 8, 0));
        cluster.pass(MINUTE);
        cluster.hang("victim");
        cluster.run(job("owner", "claimant", 2, 8, 0));

        assertThat(explain("victim").getReason())
                .isEqualTo("the stop of job victim on node h-0, due by 2027-01-15T08:01:05Z, and of 1 further task;"
                        + " it is RESTARTING");
    }

    @Test
    void namesExpansionMemory() {
        Job.Builder waits = job("t", "waits", 1, 1, HOUR);
        waits.getSpecBuilder().getGroupsBuilder(0).getResourcesBuilder().setExpansionMemoryBytes(1);
        cluster.run(waits);
        assertThat(explain("waits").getConstraintsList())
                .extracting(effect -> effect.getConstraint() + " " + effect.getExcludedNodes())
                .contains("expansionMemory 3");
    }

    @Test
    void suggestsTheLongestTimeLimitThatBackfillsAndSaysTheSameOfADraft() {
        cluster.run(job("t", "running", 1, 8, 90 * MINUTE));
        cluster.run(job("t", "head", 2, 8, MINUTE));
        Job draft = job("t", "behind", 1, 8, 2 * HOUR).setUid("draft").build();
        JobExplanation before = Explainer.explainDraft(cluster.queue.snapshotWith(draft), draft);
        cluster.run(draft.toBuilder());
        assertThat(explain("behind")).isEqualTo(before);
        assertThat(before.getBindingConstraint()).isEqualTo("backfillReservation");
        assertThat(before.getSuggestion()).isEqualTo("set timeLimit to 1h30m");
        assertThat(before.getPosition()).isEqualTo(2);
        assertThat(before.getExpectedStartMillis()).isEqualTo(START + 91 * MINUTE);
    }

    @ParameterizedTest
    @CsvSource({"t,1000,set priority to 6", "t,5,''", "other,1000,''"})
    void suggestsAPriorityOnlyWithinTheTenantAndItsLimit(String tenantOfHead, int highest, String suggestion) {
        cluster.tenant("t", tenant -> tenant.getLimitsBuilder().setMaxPriority(highest));
        cluster.run(job("t", "running", 1, 8, 30_000));
        Job.Builder head = job(tenantOfHead, "head", 2, 8, HOUR);
        head.getSpecBuilder().setPriority(5);
        cluster.run(head);
        Job.Builder behind = job("t", "behind", 1, 1, HOUR);
        cluster.reserve(AdvanceReservation.newBuilder()
                .setName("other-model")
                .addNodes("a-0")
                .setStartMillis(START)
                .setDurationMillis(9 * HOUR));
        cluster.run(behind);

        assertThat(explain("behind").getSuggestion()).isEqualTo(suggestion);
    }

    @Test
    void suggestsAHigherQuotaWhereNothingElseHelps() {
        cluster.tenant("t", tenant -> tenant.setMax(devices("gpu", 2))).run(job("t", "running", 1, 2, 0));
        cluster.run(job("t", "waits", 1, 3, 0));
        JobExplanation why = explain("waits");
        assertThat(why.getBindingConstraint()).isEqualTo("quota");
        assertThat(why.getSuggestion()).isEqualTo("have an operator raise the maximum gpu of tenant t to 5");
        assertThat(why.getStartBasis()).isEqualTo(StartBasis.START_BASIS_UNSPECIFIED);
    }

    @Test
    void saysWhyThereIsNoExpectedStart() {
        cluster.run(job("t", "endless", 2, 8, 0));
        cluster.run(job("t", "waits", 1, 8, 0));
        cluster.run(job("t", "never", 3, 8, 0));
        assertThat(explain("waits").getWaitsForList())
                .singleElement()
                .asString()
                .endsWith("such as job endless");
        assertThat(explain("never").getWaitsForList())
                .singleElement()
                .asString()
                .startsWith("new hardware");
    }

    @Test
    void estimatesTheEndOfAReservationAndOfADependency() {
        cluster.reserve(AdvanceReservation.newBuilder()
                .setName("firmware")
                .addNodes("h-0")
                .setStartMillis(START + HOUR)
                .setDurationMillis(HOUR));
        cluster.run(job("t", "wide", 2, 8, 3 * HOUR));
        Job.Builder dependent = job("t", "dependent", 1, 1, 0);
        dependent.getSpecBuilder().getDependenciesBuilder().addAfterOk("wide");
        cluster.run(dependent);
        assertThat(explain("wide").getBindingConstraint()).isEqualTo("reservation");
        assertThat(explain("wide").getExpectedStartMillis()).isEqualTo(START + 2 * HOUR);
        assertThat(explain("dependent").getStartBasis()).isEqualTo(StartBasis.START_BASIS_EARLIEST);
        assertThat(explain("dependent").getExpectedStartMillis()).isEqualTo(START + 5 * HOUR);
    }

    @Test
    void hasNoExpectedStartForAJobThatARecurringReservationKeepsOut() {
        cluster.reserve(AdvanceReservation.newBuilder()
                .setName("nightly")
                .addNodes("h-0")
                .addNodes("h-1")
                .setStartMillis(START + HOUR)
                .setDurationMillis(HOUR)
                .setRepeat(Recurrence.RECURRENCE_DAILY));
        cluster.run(job("t", "other", 1, 1, MINUTE));
        cluster.run(job("t", "endless", 1, 8, 0));
        JobExplanation why = explain("endless");
        assertThat(why.getStartBasis()).isEqualTo(StartBasis.START_BASIS_UNSPECIFIED);
        assertThat(why.getReason()).startsWith("it cannot use reservation nightly");
    }

    @Test
    void aDraftThatWouldPreemptCanStartNow() {
        cluster.tenant("owner", tenant -> tenant.setGuaranteed(devices("gpu", 8)))
                .run(job("t", "borrower", 2, 8, 0));
        Job draft = job("owner", "mine", 1, 8, 0).setUid("draft").build();
        JobExplanation why = Explainer.explainDraft(cluster.queue.snapshotWith(draft), draft);
        assertThat(why.getStartBasis()).isEqualTo(StartBasis.START_BASIS_NOW);
        assertThat(why.getWaitsForList()).containsExactly("the preemption of job borrower");
    }

    @Test
    void extrapolatesBeyondTheSimulatedJobs() {
        IntStream.range(0, 702).forEach(i -> cluster.submit(job("t", "j" + i, 1, 8, HOUR)));
        cluster.settle();
        JobExplanation why = explain("j701");
        assertThat(why.getStartBasis()).isEqualTo(StartBasis.START_BASIS_EXTRAPOLATED);
        assertThat(why.getExpectedStartMillis()).isBetween(START + 350 * HOUR, START + 351 * HOUR);
    }

    /** A queue with the same past usage, on a copy of the state, starts the changed job, or the same job under the changed quota. */
    @Property(tries = 60, seed = "20261226")
    @Tag("scheduling")
    void aSuggestionIsTrueOnACopyOfTheState(@ForAll long seed) {
        RandomWorkload workload = new RandomWorkload(seed, true);
        TestCluster live = workload.cluster;
        for (int i = 0; i < 6; i++) {
            live.submit(workload.nextJob());
            live.pass(2_000);
        }
        int suggestions = 0;
        for (PendingJob pending : live.state().pending()) {
            Job job = live.state().job(pending.uid()).orElseThrow().job();
            Optional<Suggestion> found = new StartTrials(live.snapshot(job.getName())).smallestChange(job);
            if (found.isPresent()) {
                suggestions++;
                TestCluster copy = new TestCluster(
                        VirtualCluster.of(applied(live.state(), found.get())),
                        ClusterQueue.continuing(live.snapshot(job.getName())));
                copy.cluster.advance(live.now());
                copy.settle();
                assertThat(copy.startOf(job.getName())).as(found.get().text()).isNotNegative();
            }
        }
        Statistics.collect(suggestions > 0);
        Statistics.coverage(coverage -> coverage.check(true).percentage(percent -> percent > 30));
    }

    /** The job is replaced under its uid, since its task count may differ. */
    private static ClusterState applied(ClusterState state, Suggestion suggestion) {
        Job job = suggestion.job();
        List<Change> changes = new ArrayList<>(List.of(new Change.JobFinished(job, List.of()), new Change.JobPut(job)));
        state.job(job.getUid()).orElseThrow().tasks().stream()
                .limit(job.getSpec().getGroups(0).getCount())
                .forEach(task -> changes.add(new Change.TaskPut(task)));
        suggestion.tenant().ifPresent(tenant -> changes.add(ResourceKinds.TENANT.change(tenant)));
        return state.apply(changes);
    }

    /** With exact time limits and no further jobs, one tenant's estimate is what happens. */
    @Property(tries = 12, seed = "20261226")
    @Tag("scheduling")
    void anExpectedStartComesTrue(@ForAll long seed) {
        Random random = new Random(seed);
        TestCluster live = new TestCluster().nodes(6, "h", 1);
        IntStream.range(0, 12)
                .forEach(i ->
                        live.run(job("t", "j" + i, 1 + random.nextInt(6), 1, (1 + random.nextInt(50)) * MINUTE + i)));
        Map<String, Long> expected = new TreeMap<>();
        for (PendingJob pending : live.state().pending()) {
            Job job = live.state().job(pending.uid()).orElseThrow().job();
            expected.put(
                    job.getName(),
                    Explainer.explain(live.snapshot(job.getName()), job).getExpectedStartMillis() - START);
        }
        live.pass(24 * HOUR);
        assertThat(expected)
                .isNotEmpty()
                .allSatisfy((name, start) -> assertThat(live.startOf(name)).isEqualTo(start));
    }

    @Test
    void looksPastYearsOfRecurringWindowsThatChangeNothing() {
        cluster.run(job("t", "long", 2, 8, 900 * 24 * HOUR));
        cluster.reserve(AdvanceReservation.newBuilder()
                .setName("nightly")
                .addNodes("a-0")
                .setStartMillis(START + HOUR)
                .setDurationMillis(HOUR)
                .setRepeat(Recurrence.RECURRENCE_DAILY));
        cluster.run(job("t", "waits", 1, 8, HOUR));
        JobExplanation why = explain("waits");
        assertThat(why.getStartBasis()).isEqualTo(StartBasis.START_BASIS_SIMULATED);
        assertThat(why.getExpectedStartMillis()).isEqualTo(START + 900 * 24 * HOUR);
    }
}
