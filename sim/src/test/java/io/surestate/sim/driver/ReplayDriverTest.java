package io.surestate.sim.driver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.Quota;
import io.surestate.api.v1.TenantUpdate;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.PutTenant;
import io.surestate.scheduler.virtual.VirtualCluster;
import io.surestate.sim.batch.LogJobs;
import io.surestate.sim.external.PlainNodes;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReplayDriverTest implements ReplayHooks {
    private final VirtualCluster cluster = PlainNodes.cluster(2, 1, false);
    private final ReplayDriver driver = new ReplayDriver(cluster, this);
    private final List<String> events = new ArrayList<>();
    private final List<Long> passes = new ArrayList<>();
    private long elapsed;

    @Override
    public void afterPass() {
        passes.add(cluster.timeMillis() / 1_000);
    }

    @Override
    public void elapsing(long millis) {
        elapsed += millis;
    }

    private void note(String event) {
        events.add(cluster.timeMillis() / 1_000 + " " + event);
    }

    private String submit(long second, int number, Job.Builder job, long seconds) {
        driver.advanceTo(second * 1_000);
        return driver.submit(LogJobs.complete(job, number, 0, seconds), new SimulatedJob() {
            @Override
            public long start(GangPlacement gang) {
                note("start j" + number);
                return seconds * 1_000;
            }

            @Override
            public void preempted() {
                note("preempt j" + number);
            }

            @Override
            public void ended() {
                note("end j" + number);
            }
        });
    }

    private void finish() {
        driver.runWhile(() -> driver.scheduled() > 0);
        assertThat(driver.unfinished()).isZero();
        assertThat(cluster.state().jobs()).isEmpty();
    }

    @Test
    void onePassSeesTheEndsActionsAndSubmissionsOfAnInstant() {
        driver.at(11_000, () -> note("first action"));
        driver.at(11_000, () -> note("second action"));
        submit(1, 1, LogJobs.onCores(2), 10);
        submit(11, 2, LogJobs.onCores(2), 100);
        submit(11, 3, LogJobs.onCores(2), 5);
        finish();

        assertThat(events)
                .containsExactly(
                        "1 start j1",
                        "11 end j1",
                        "11 first action",
                        "11 second action",
                        "11 start j3",
                        "16 end j3",
                        "16 start j2",
                        "116 end j2");
        assertThat(passes).containsExactly(1L, 11L, 16L, 116L);
        assertThat(elapsed).isEqualTo(116_000);
    }

    @Test
    void aPreemptedJobLosesItsEndAndStartsAgain() {
        cluster.apply(Envelope.newBuilder()
                .setPutTenant(PutTenant.newBuilder()
                        .setCreate(true)
                        .setTenant(TenantUpdate.newBuilder()
                                .setName("owner")
                                .setGuaranteed(Quota.newBuilder().setCpuMillicores(2_000)))));
        cluster.apply(Envelope.newBuilder()
                .setPutTenant(PutTenant.newBuilder()
                        .setCreate(true)
                        .setTenant(TenantUpdate.newBuilder().setName("log"))));
        submit(1, 1, LogJobs.onCores(2), 2_000);
        submit(1_000, 2, LogJobs.onCores(2).setTenant("owner"), 500);
        finish();

        assertThat(events)
                .containsExactly(
                        "1 start j1",
                        "1000 preempt j1",
                        "1000 start j2",
                        "1500 end j2",
                        "1500 start j1",
                        "3500 end j1");
    }

    @Test
    void aJobThatLosesANodeStartsAgainAtOnceOnAnother() {
        String uid = submit(1, 1, LogJobs.onCores(1), 100);
        driver.at(
                5_000,
                () -> driver.loseNode(
                        cluster.state().job(uid).orElseThrow().tasks().get(0).getNode()));
        finish();

        assertThat(events).containsExactly("1 start j1", "5 preempt j1", "5 start j1", "105 end j1");
    }

    @Test
    void aGangFreesItsOtherNodesUntilTheLostOneReturns() {
        Node node = cluster.state().nodes().iterator().next().node();
        submit(1, 1, LogJobs.onCores(2), 100);
        submit(2, 2, LogJobs.onCores(1), 10);
        driver.at(5_000, () -> driver.loseNode(node.getName()));
        driver.at(200_000, () -> cluster.register(node.getName(), node.getSpec()));
        finish();

        assertThat(events)
                .containsExactly("1 start j1", "5 preempt j1", "5 start j2", "15 end j2", "200 start j1", "300 end j1");
    }

    @Test
    void aCancelledJobEndsOnceAndFreesItsNodes() {
        String first = submit(1, 1, LogJobs.onCores(2), 100);
        submit(2, 2, LogJobs.onCores(2), 10);
        driver.at(5_000, () -> driver.cancel(first));
        driver.at(6_000, () -> driver.cancel(first));
        finish();

        assertThat(events).containsExactly("1 start j1", "5 end j1", "5 start j2", "15 end j2");
        assertThat(cluster.timeMillis()).isEqualTo(15_000);
    }

    @Test
    void aRunWithoutAnEndLastsUntilTheReplayFinishesIt() {
        driver.advanceTo(1_000);
        String open =
                driver.submit(LogJobs.complete(LogJobs.onCores(2), 1, 0, 100), gang -> SimulatedJob.UNTIL_FINISHED);
        driver.at(50_000, () -> driver.finish(open));
        submit(2, 2, LogJobs.onCores(2), 10);
        finish();

        assertThat(events).containsExactly("50 start j2", "60 end j2");
    }

    @Test
    void passesEveryHourOnlyWhileAJobWaits() {
        submit(1, 1, LogJobs.onCores(3), 10_000);
        driver.at(8_000_000, () -> cluster.register("late", PlainNodes.spec(1, 0, 0, "")));
        finish();

        assertThat(passes).containsExactly(1L, 3_601L, 7_201L, 8_000L, 18_000L);
    }

    @Test
    void clustersThatRunTogetherShareTheirClock() {
        ReplayDriver other = new ReplayDriver(VirtualCluster.empty(), ReplayHooks.NONE);
        other.at(5_000, () -> {});
        other.at(12_000, () -> note("too late"));
        submit(1, 1, LogJobs.onCores(2), 10);
        ReplayDriver.runTogether(List.of(driver, other), 11_000);

        assertThat(events).containsExactly("1 start j1", "11 end j1");
        assertThat(passes).containsExactly(1L, 5L, 11L);
    }

    @Test
    void failsWhenNothingMoreCanHappen() {
        assertThatIllegalStateException().isThrownBy(() -> driver.runWhile(() -> true));
    }

    @Test
    void anElasticJobThatShrinksKeepsItsEnd() {
        cluster.apply(Envelope.newBuilder()
                .setPutTenant(PutTenant.newBuilder()
                        .setCreate(true)
                        .setTenant(TenantUpdate.newBuilder().setName("log").setPreemptLowerPriority(true))));
        Job.Builder elastic = LogJobs.onCores(1);
        elastic.getSpecBuilder().getGroupsBuilder(0).setCount(2).setMinCount(1);
        Job.Builder urgent = LogJobs.onCores(1);
        urgent.getSpecBuilder().setPriority(1);
        submit(1, 1, elastic, 2_000);
        submit(1_000, 2, urgent, 500);
        finish();

        assertThat(events).containsExactly("1 start j1", "1000 start j2", "1500 end j2", "2001 end j1");
    }
}
