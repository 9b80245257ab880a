package io.surestate.sim.site;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.limits.PoolLimits;
import io.surestate.api.v1.ArrayElement;
import io.surestate.api.v1.AttestationState;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.Node;
import io.surestate.sim.Progress;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A replay follows what users asked for, and not what the cluster made of it. */
class StatedReplayTest extends LedgerReplayFixture {
    /** Records an array that was submitted at minute 1, whose gangs ran for ten minutes each and became jobs one by one. */
    private Job.Builder sweep(int elements, int maxRunning) {
        for (int index = 0; index < elements; index++) {
            gang("lab/sweep_" + index, Math.max(1, 10 * index - 9), 1 + 10 * index, 11 + 10 * index)
                    .setElement(ArrayElement.newBuilder().setArrayUid("sweep").setIndex(index));
        }
        Job.Builder array = gang("lab/sweep", 1, 1, 1 + 10 * elements);
        array.getSpecBuilder().getArrayBuilder().setMaxRunning(maxRunning);
        array.getStatusBuilder().getArrayBuilder();
        return array;
    }

    /** Returns the mean waits in minutes: as recorded, on the present nodes, and with ten more. */
    private List<Long> waits() {
        Rehearsal.Effect all = Rehearsal.of(recording(), site(), site().withNodesLike("h100", 10), Progress.unseen())
                .effects()
                .get(0);
        return Stream.of(
                        all.today().recorded(),
                        all.today().replayed(),
                        all.proposed().replayed())
                .map(figures -> Math.round(figures.meanWait() / 60))
                .toList();
    }

    @ParameterizedTest
    @CsvSource({"0, 20, 1", "2, 8, 21", "1, 0, 41"})
    void elementsWaitFromTheSubmissionOfTheirArrayAsFarAsItLetsThemRun(int maxRunning, long wait, int lastOnMoreNodes) {
        sweep(5, maxRunning);
        job("lab/gather", 1, 51, 52).getSpecBuilder().getDependenciesBuilder().addAfterOk("sweep");

        assertStartsAsRecorded();
        assertThat(starts(site().withNodesLike("h100", 10)))
                .containsEntry("lab/sweep_4", lastOnMoreNodes)
                .containsEntry("lab/gather", lastOnMoreNodes + 10);
        jobs.remove(jobs.size() - 1);
        assertThat(waits()).containsExactly(wait, wait, 0L);
    }

    @Test
    void anArrayOfHigherPriorityTakesEveryNodeThatBecomesFree() {
        gang("lab/blocker", 1, 1, 10);
        job("lab/low", 2, 20, 30);
        for (int index = 0; index < 2; index++) {
            job("lab/sweep_" + index, 3, 10, 20)
                    .setElement(ArrayElement.newBuilder().setArrayUid("sweep").setIndex(index))
                    .getSpecBuilder()
                    .setPriority(100);
        }
        job("lab/sweep", 3, 10, 20).getStatusBuilder().getArrayBuilder();

        assertStartsAsRecorded();
    }

    @Test
    void aTenthOfACoreCountsAsATenthInTheUtilization() {
        Job.Builder job = job("lab/small", 1, 1, 100);
        List<Double> used = Stream.of(1_000, 100)
                .map(millicores -> {
                    job.getSpecBuilder()
                            .getGroupsBuilder(0)
                            .getResourcesBuilder()
                            .setCpuMillicores(millicores);
                    return Rehearsal.of(recording(), site(), site(), Progress.unseen())
                            .effects()
                            .get(0)
                            .today()
                            .recorded()
                            .cpuUtilization();
                })
                .toList();
        assertThat(used.get(1) / used.get(0)).isBetween(0.099, 0.101);
    }

    @Test
    void elementsThatAreStillQueuedTakeAddedNodes() {
        sweep(1, 0).getStatusBuilder().clearFinishedMillis().getArrayBuilder().setQueued("1-3");
        job("speech/late", 5, 11, 21);

        assertThat(starts(site().withNodesLike("h100", 2))).containsEntry("speech/late", 11);
    }

    @Test
    void aDependentJobFollowsItsPredecessorInTheReplay() {
        gang("lab/blocker", 1, 1, 30);
        job("lab/first", 2, 30, 40);
        job("lab/second", 2, 40, 50).getSpecBuilder().getDependenciesBuilder().addAfterOk("first");
        job("lab/beside", 2, 35, 36).getSpecBuilder().getDependenciesBuilder().addAfter("first+5");

        assertStartsAsRecorded();
        assertThat(starts(site().withNodesLike("h100", 2)))
                .containsEntry("lab/second", 12)
                .containsEntry("lab/beside", 7);
    }

    @Test
    void aJobThatStatedNoLimitGetsTheProposedDefault() {
        rules = "tenant: {name: lab, limits: {defaultTimeLimit: 10h}}";
        job("lab/short", 1, 1, 10).getStatusBuilder().getStatedBuilder();
        job("lab/long", 1, 1, 100).getStatusBuilder().getStatedBuilder();
        job("lab/stated", 20, 20, 30);
        Job.Builder next = job("lab/next", 2, 100, 110);
        next.getSpecBuilder()
                .setTimeLimitMillis(20 * MINUTE)
                .getDependenciesBuilder()
                .addAfterOk("long");
        Job.Builder cleanUp = job("lab/clean-up", 2, 110, 111);
        cleanUp.getSpecBuilder()
                .setTimeLimitMillis(20 * MINUTE)
                .getDependenciesBuilder()
                .addAfterAny("next");

        Rehearsal rehearsal = rehearse("tenant: {name: lab, limits: {maxTimeLimit: 1h}}");

        assertThat(ids(rehearsal.refused())).containsExactly("lab/next", "lab/stated");
        assertThat(ids(rehearsal.timedOut())).containsExactly("lab/long");
    }

    @Test
    void aJobThatNamedNoPartitionGetsTheProposedDefault() {
        rules = "jobclass: {name: small, default: true, nodes: [a100]}";
        for (Job.Builder job : List.of(job("lab/first", 1, 1, 10), job("lab/second", 2, 10, 20))) {
            job.getSpecBuilder().setJobClass("small");
            job.getStatusBuilder().getStatedBuilder();
        }

        assertStartsAsRecorded();
        assertThat(starts(site().with(objects("""
jobclass: {name: small, nodes: [a100]}
jobclass: {name: all, default: true, nodes: [a100, h100]}
""")))).containsEntry("lab/second", 2);
    }

    @ParameterizedTest
    @CsvSource({"slurm/user, 1", "slurm/mem, 0"})
    void aJobOfSbatchThatStatedNoMemoryGetsTheProposedDefault(String annotation, int refused) {
        JobSpec.Builder spec = job("lab/script", 1, 1, 10).getSpecBuilder();
        spec.addAnnotationsBuilder().setKey("slurm/ntasks").setValue("1");
        spec.addAnnotationsBuilder().setKey(annotation).setValue("1");

        assertThat(rehearse("jobclass: {name: all, default: true, nodes: [a100], defaultMemoryPerCpu: 2Gi}")
                        .refused())
                .hasSize(refused);
    }

    @Test
    void anElasticGangStartsWithWhatFits() {
        job("lab/blocker", 1, 1, 30);
        gang("lab/elastic", 2, 2, 20).getSpecBuilder().getGroupsBuilder(0).setMinCount(1);

        assertStartsAsRecorded();
    }

    @Test
    void aSpareTakesItsNode() {
        job("lab/guarded", 1, 1, 30).getSpecBuilder().getGroupsBuilder(0).setSpares(1);
        job("lab/next", 2, 30, 40);

        assertStartsAsRecorded();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aJobStaysInItsPoolOrOnAttestedNodes(boolean trusted) {
        Node.Builder special = node("h100", "H100").toBuilder();
        special.getSpecBuilder().setPool("fast");
        special.getStatusBuilder().getAttestationBuilder().setState(AttestationState.ATTESTATION_STATE_ATTESTED);
        for (Job.Builder job : List.of(job("lab/first", 1, 1, 10), job("lab/second", 2, 10, 20))) {
            job.getSpecBuilder()
                    .setTrusted(trusted)
                    .getGroupsBuilder(0)
                    .addAllPools(trusted ? List.of() : List.of("fast"));
        }
        Site site = new Site(List.of(node("a100", "A100"), special.build()), List.of(), List.of(), true);

        assertThat(starts(site)).containsEntry("lab/second", 10);
        assertThat(starts(site.withNodesLike("h100", 1))).containsEntry("lab/second", 2);
    }

    @Test
    void aJobThatWouldMissItsDeadlineNeverStarts() {
        job("lab/first", 1, 1, 100);
        job("lab/due", 2, 2, 10).getSpecBuilder().setDeadlineMillis(at(650));

        assertThat(ids(rehearse("tenant: {name: lab, max: {devices: {gpu: 8}}}").refused()))
                .containsExactly("lab/due");
    }

    @Test
    void aJobThatWasHeldOrRequeuedWaitsFromItsRelease() {
        gang("lab/blocker", 1, 1, 50);
        job("lab/again", 2, 50, 60)
                .setGeneration(2)
                .getStatusBuilder()
                .setRequeues(1)
                .setReleasedMillis(at(40));

        assertThat(waits()).containsExactly(5L, 5L, 0L);
    }

    @Test
    void theWaitAfterAPreemptionCounts() {
        rules = "tenant: {name: speech, guaranteed: {devices: {gpu: 8}}}";
        gang("lab/victim", 1, 1, 100)
                .getStatusBuilder()
                .setAttempt(2)
                .setPreemptions(1)
                .setAllocatedMillis(at(31))
                .setEarlierAttemptsMillis(10 * MINUTE);
        job("speech/urgent", 11, 11, 31);

        assertThat(waits()).containsExactly(10L, 10L, 0L);
    }

    @Test
    void addedNodesJoinTheirPoolAndPartitionHoweverManyTheyAre() {
        Node.Builder model = node("h100", "H100").toBuilder();
        model.getSpecBuilder().setPool("fast").addJobClasses("named");
        Site site =
                new Site(List.of(model.build()), objects("jobclass: {name: named, nodes: [h100]}"), List.of(), true);

        assertThat(site.withNodesLike("h100", PoolLimits.NODES_PER_POOL_MAX)
                        .build()
                        .state()
                        .nodes())
                .hasSize(PoolLimits.NODES_PER_POOL_MAX + 1)
                .allSatisfy(entry -> {
                    assertThat(entry.node().getSpec().getPool()).isEqualTo("fast");
                    assertThat(entry.node().getSpec().getJobClassesList()).containsExactly("named");
                });
    }
}
