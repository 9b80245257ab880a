package io.surestate.scheduler.cluster;

import static io.surestate.scheduler.cluster.TestCluster.HOUR;
import static io.surestate.scheduler.cluster.TestCluster.MINUTE;
import static io.surestate.scheduler.cluster.TestCluster.devices;
import static io.surestate.scheduler.cluster.TestCluster.job;
import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.Plan;
import io.surestate.scheduler.view.NodeSignals;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks whom a preemption takes, in situations that are larger than those of the random clusters. */
class ReclaimTest extends RackFixture {
    private void fill(String tenant, int jobs, int gpus) {
        IntStream.range(0, jobs).forEach(at -> cluster.submit(job(tenant, tenant + at, 1, gpus, 0)));
        cluster.pass(1_000);
    }

    private List<String> victims() {
        return cluster.preemptions.stream().map(pair -> pair.get(1)).toList();
    }

    private static Job.Builder with(int priority, Job.Builder job) {
        job.getSpecBuilder().setPriority(priority);
        return job;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anUrgentJobTakesOneJobOfATenantThatIsFarBeyondItsGuarantee(boolean needsTheOldestNode) {
        racks("888");
        cluster.tenant("lab", tenant -> tenant.setGuaranteed(devices("gpu", 8)).setPreemptLowerPriority(true));
        fill("lab", 24, 4);
        Job.Builder urgent = with(5, job("lab", "urgent", 1, 4, 0));
        if (needsTheOldestNode) {
            group(urgent).addNodeSelector("name=" + cluster.nodesOf("lab0").get(0));
        }
        cluster.run(urgent);
        cluster.pass(MINUTE);
        assertThat(cluster.runningNames()).contains("urgent").hasSize(24);
        assertThat(victims()).hasSize(1);
    }

    @Test
    void aRackGangTakesTheRackWhoseVictimsLoseLeastTogether() {
        racks("8".repeat(26));
        guarantee("t", 32);
        Job.Builder lone = job("guest", "lone", 1, 1, 0);
        lone.getSpecBuilder().getGroupsBuilder(0).addNodeSelector("name=m3");
        cluster.run(lone);
        cluster.pass(10 * MINUTE);
        cluster.state().nodes().stream()
                .map(node -> node.node().getName())
                .filter(node -> !node.startsWith("m"))
                .forEach(node -> {
                    Job.Builder small = job("guest", node, 1, 4, 0);
                    group(small).addNodeSelector("name=" + node);
                    cluster.submit(small);
                });
        cluster.pass(1_000);
        assertThat(run(sliced(gang(8), 8))).isEqualTo("mmmmmmmm");
        assertThat(victims()).containsExactly("lone");
    }

    @Test
    void aGangThatHasJustStartedIsNotTheCheapestVictim() {
        racks("88");
        guarantee("t", 1);
        fill("small", 4, 1);
        cluster.pass(10 * MINUTE);
        cluster.run(job("guest", "large", 15, 4, 0));
        cluster.run(job("t", "claim", 1, 1, 0));
        cluster.pass(1_000);
        assertThat(victims()).singleElement().asString().startsWith("small");
    }

    @Test
    void aLowerPriorityGoesFirstAlthoughItLosesMore() {
        cluster.nodes(2, "h", 4);
        guarantee("t", 4);
        cluster.run(with(-100, job("guest", "low", 1, 4, 0)));
        cluster.pass(HOUR);
        cluster.run(with(900, job("guest", "high", 1, 4, 0)));
        cluster.run(job("t", "claim", 1, 4, 0));
        cluster.pass(1_000);
        assertThat(victims()).containsExactly("low");
    }

    @Test
    void aGangThatSavesItsStateLosesOnlyItsRestart() {
        cluster.nodes(2, "h", 4);
        guarantee("t", 4);
        Job.Builder saving = job("guest", "saving", 1, 4, 0);
        saving.getSpecBuilder().getSavesStateBuilder();
        cluster.run(saving);
        cluster.pass(HOUR);
        fill("guest", 1, 4);
        cluster.run(job("t", "claim", 1, 4, 0));
        assertThat(victims()).containsExactly("saving");
    }

    @Test
    void aGuaranteeOfGpusCoversAGangWhoseLauncherHasNone() {
        cluster.nodes(2, "h", 4);
        guarantee("t", 8);
        guarantee("late", 4);
        fill("guest", 2, 4);
        Job.Builder mixed = gang(2);
        mixed.getSpecBuilder()
                .addGroupsBuilder()
                .setName("launcher")
                .setCount(1)
                .addCommand("run")
                .getResourcesBuilder()
                .setCpuMillicores(1_000);
        cluster.run(mixed);
        cluster.run(job("late", "claim", 1, 4, 0));
        cluster.pass(MINUTE);
        assertThat(cluster.runningNames()).containsExactly("gang");
    }

    @Test
    void twoGangsShrinkBeforeOneStops() {
        cluster.nodes(8, "h", 4);
        guarantee("t", 16);
        for (String name : List.of("one", "other")) {
            Job.Builder elastic = job("guest", name, 4, 4, 0);
            group(elastic).setMinCount(2);
            cluster.run(elastic);
        }
        cluster.run(job("t", "claim", 4, 4, 0));
        cluster.pass(1_000);
        assertThat(Stream.of("one", "other", "claim")
                        .map(name -> cluster.nodesOf(name).size()))
                .containsExactly(2, 2, 4);
    }

    @Test
    void anElasticGangGetsItsWholeGuaranteeAtOnceAndKeepsIt() {
        racks("88");
        guarantee("t", 40);
        guarantee("late", 24);
        fill("guest", 16, 4);
        Job.Builder elastic = gang(12);
        group(elastic).setMinCount(2);
        List<Plan> plans = new ArrayList<>();
        cluster.observer = plans::add;
        cluster.run(elastic);
        assertThat(plans).hasSize(1);
        cluster.run(job("late", "claim", 6, 4, 0));
        cluster.pass(MINUTE);
        assertThat(Stream.of("t", "late", "guest").map(cluster::gpus)).containsExactly(40L, 24L, 0L);
    }

    @Test
    void aSmallJobReclaimsBehindManyThatCannot() {
        cluster.nodes(4, "h", 4);
        guarantee("t", 4);
        fill("guest", 4, 4);
        IntStream.range(0, 100).forEach(at -> cluster.submit(job("t", "large" + at, 2, 4, 0)));
        cluster.run(job("t", "small", 1, 4, 0));
        assertThat(cluster.runningNames()).contains("small");
    }

    @Test
    void onePlanMakesRoomForManyJobsAndLeavesTheBorrowerItsGuarantee() {
        racks("8888");
        guarantee("t", 128);
        guarantee("guest", 30);
        fill("guest", 32, 4);
        List<Plan> plans = new ArrayList<>();
        cluster.observer = plans::add;
        fill("t", 120, 1);
        cluster.pass(MINUTE);
        assertThat(plans.get(0).getGangsCount()).isGreaterThan(90);
        // The job that lay across the guarantee could not be divided.
        assertThat(cluster.gpus("guest")).isEqualTo(28);
        assertThat(cluster.gpus("t")).isEqualTo(100);
    }

    @Test
    void aNominatedJobStartsOnANodeThatComesFreeBeforeItsVictimHasStopped() {
        cluster.nodes(2, "h", 4);
        guarantee("t", 4);
        fill("guest", 2, 4);
        cluster.submit(job("t", "claim", 1, 4, 0));
        cluster.queue.follow(cluster.state(), cluster.now());
        cluster.queue.update(cluster.live("claim"));
        Plan plan = cluster.queue.plan(NodeSignals.NONE).orElseThrow();
        cluster.cluster.commit(plan);
        cluster.queue.follow(cluster.state(), cluster.now());
        cluster.queue.planned(plan, Map.of());
        assertThat(cluster.live("claim").getStatus().getPhase()).isEqualTo(JobPhase.JOB_PHASE_NOMINATED);
        finish(cluster.runningNames().get(0));
        assertThat(cluster.runningNames()).containsExactly("claim");
        assertThat(cluster.nodesOf("claim"))
                .doesNotContain(plan.getGangs(0).getPlacements(0).getNode());
    }
}
