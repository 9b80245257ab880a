package io.surestate.testkit.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.Names;
import io.surestate.api.v1.DispatchState;
import io.surestate.api.v1.EndCode;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobRouting;
import io.surestate.api.v1.Termination;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.PutResources;
import io.surestate.log.v1.ReportDispatches;
import io.surestate.log.v1.RouteJob;
import io.surestate.log.v1.SubmitJob;
import io.surestate.scheduler.virtual.VirtualCluster;
import io.surestate.statemachine.cluster.Restore;
import io.surestate.statemachine.region.RouteJobHandler;
import io.surestate.statemachine.state.ClusterState;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RestoredOriginTest {
    private VirtualCluster origin = VirtualCluster.empty();
    private String uid = "";

    @BeforeEach
    void sendAJob() {
        PutResources.Builder regions = PutResources.newBuilder();
        List.of("here", "there")
                .forEach(name -> regions.addResourcesBuilder()
                        .getRegionBuilder()
                        .setName(name)
                        .setLocal(name.equals("here"))
                        .setPrice("1")
                        .setBitsPerSecond(1));
        origin.apply(Envelope.newBuilder().setPutResources(regions));
        send("j", false);
    }

    private void send(String name, boolean noRequeue) {
        Job.Builder job = Job.newBuilder().setName(name).setTenant("default");
        job.getSpecBuilder()
                .setScheduler(Names.SCHEDULER_DEFAULT)
                .addRegions("any")
                .setNoRequeue(noRequeue);
        job.getSpecBuilder()
                .addGroupsBuilder()
                .setName("main")
                .setCount(1)
                .getResourcesBuilder()
                .setCpuMillicores(1_000);
        uid = origin.apply(Envelope.newBuilder()
                        .setSubmitJob(SubmitJob.newBuilder().setJob(job)))
                .getJob()
                .getUid();
        origin.apply(Envelope.newBuilder()
                .setRouteJob(RouteJob.newBuilder()
                        .setJobUid(uid)
                        .setGeneration(job().getGeneration())
                        .setRouting(JobRouting.newBuilder().setRegion("there").setHistoryId("h"))));
    }

    private Job job() {
        return origin.state().job(uid).orElseThrow().job();
    }

    private void comesBack() {
        comesBack("h");
    }

    private void comesBack(String historyId) {
        ReportDispatches.Builder report = ReportDispatches.newBuilder().setHistoryId(historyId);
        report.addEntriesBuilder()
                .setJobUid(uid)
                .getReportBuilder()
                .setDispatchId(job().getStatus().getRouting().getDispatchId())
                .setState(DispatchState.DISPATCH_STATE_RETURNED);
        origin.apply(Envelope.newBuilder().setReportDispatches(report));
    }

    @Test
    void aJobThatComesBackIsRoutedAgain() {
        comesBack();

        assertThat(RouteJobHandler.isRoutable(job())).isTrue();
    }

    @Test
    void aJobEndsAsItsCopyDid() {
        List<Job> versions = new ArrayList<>();
        origin.onJobChange(versions::add);
        Termination end = Termination.newBuilder()
                .setCode(EndCode.END_CODE_OUT_OF_MEMORY)
                .setSignal(9)
                .build();
        ReportDispatches.Builder report = ReportDispatches.newBuilder().setHistoryId("h");
        report.addEntriesBuilder()
                .setJobUid(uid)
                .getReportBuilder()
                .setDispatchId(job().getStatus().getRouting().getDispatchId())
                .setState(DispatchState.DISPATCH_STATE_FINISHED)
                .setPhase(JobPhase.JOB_PHASE_FAILED)
                .setTermination(end);
        origin.apply(Envelope.newBuilder().setReportDispatches(report));

        assertThat(versions.get(versions.size() - 1).getStatus().getTermination())
                .isEqualTo(end);
    }

    @Test
    void afterARestoreItIsHeldBecauseItMayHaveRunElsewhereSinceTheBackup() {
        ClusterState backup = origin.state();
        origin = VirtualCluster.of(
                backup.at(1_000, backup.term()).apply(new Restore("c", "new", 1_000).changes(backup)));

        comesBack();

        assertThat(job().getSpec().getHeld()).isTrue();
        assertThat(RouteJobHandler.isRoutable(job())).isFalse();
    }

    @Test
    void aJobWithNoRequeueSurvivesARefusalButNoFence() {
        send("refused", true);
        comesBack();
        assertThat(RouteJobHandler.isRoutable(job())).isTrue();
        send("fenced", true);
        List<JobPhase> phases = new ArrayList<>();
        origin.onJobChange(job -> phases.add(job.getStatus().getPhase()));
        comesBack("");
        assertThat(phases).endsWith(JobPhase.JOB_PHASE_FAILED);
    }
}
