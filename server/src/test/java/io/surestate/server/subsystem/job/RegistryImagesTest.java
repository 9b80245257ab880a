package io.surestate.server.subsystem.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.task.DataSets;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.GetJobResponse;
import io.surestate.api.v1.Heartbeat;
import io.surestate.api.v1.Hello;
import io.surestate.api.v1.ImagePull;
import io.surestate.api.v1.ImageResolution;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.NodeImages;
import io.surestate.api.v1.ResolvedImage;
import io.surestate.api.v1.ServerMessage;
import io.surestate.api.v1.StatusReport;
import io.surestate.api.v1.TaskReport;
import io.surestate.api.v1.TaskState;
import io.surestate.api.v1.Telemetry;
import io.surestate.server.error.Refused;
import io.surestate.server.fixture.LoneServer;
import io.surestate.server.subsystem.node.session.AgentHub;
import io.surestate.server.subsystem.node.session.AgentLink;
import io.surestate.statemachine.state.JobEntry;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the leader does for jobs whose images come from registries. */
class RegistryImagesTest {
    private static final String IMAGE = "python:3";
    private static final String COMPLETE = "docker.io/library/python:3";
    private static final String FIRST = "sha256:" + "1".repeat(64);
    private static final String MOVED = "sha256:" + "2".repeat(64);

    private final LoneServer server = LoneServer.leading();
    private final AgentHub hub = server.core().agents();

    private final class Agent implements AgentLink {
        private final String node;
        private List<DesiredTask> tasks = List.of();
        private long sequence;

        Agent(String node, String rack, String version) {
            this.node = node;
            Hello.Builder hello = LoneServer.hello(node, "a", 2).toBuilder().setAgentVersion(version);
            hello.getSpecBuilder().addDomainsBuilder().setLevel("rack").setName(rack);
            hub.hello(this, hello.build());
            server.settle();
        }

        @Override
        public void send(ServerMessage message) {
            tasks = message.hasDesired() ? message.getDesired().getTasksList() : tasks;
        }

        @Override
        public void refuse(Refused reason) {
            throw reason;
        }

        void resolve(String reference, String digest) {
            report(StatusReport.newBuilder()
                    .addImages(ImageResolution.newBuilder()
                            .setAllocationId(tasks.get(0).getAllocation().getId())
                            .setImage(ResolvedImage.newBuilder()
                                    .setReference(reference)
                                    .setDigest(digest))));
        }

        void end(TaskState state) {
            Allocation allocation = tasks.get(0).getAllocation();
            report(StatusReport.newBuilder()
                    .addTasks(TaskReport.newBuilder()
                            .setAllocationId(allocation.getId())
                            .setEpoch(allocation.getEpoch())
                            .setState(state)));
        }

        private void report(StatusReport.Builder report) {
            hub.report(
                    this,
                    report.setSequence(++sequence)
                            .setNodeEpoch(server.node(node).getStatus().getEpoch())
                            .build());
            server.advance(300);
        }

        void has(NodeImages.Builder images) {
            heartbeat(Heartbeat.newBuilder().setImages(images));
        }

        void heartbeat(Heartbeat.Builder content) {
            hub.heartbeat(
                    this, content.setTelemetry(Telemetry.getDefaultInstance()).build());
            server.settle();
        }

        List<String> digests() {
            return tasks.get(0).getImagesList().stream()
                    .map(ResolvedImage::getDigest)
                    .toList();
        }
    }

    private Agent agent(String node, String rack) {
        return new Agent(node, rack, "0.8.0");
    }

    /** Each task fills a node. */
    private void submit(int tasks, Consumer<JobSpec.Builder> change) {
        Job.Builder job = LoneServer.job("train", tasks, 2_000).toBuilder();
        job.getSpecBuilder().getGroupsBuilder(0).setImage(IMAGE);
        change.accept(job.getSpecBuilder());
        server.submit(job.build());
        server.advance(300);
    }

    @Test
    void allTasksGetTheDigestThatWasReportedFirst() {
        Agent one = agent("n1", "r1");
        Agent two = agent("n2", "r1");
        submit(2, spec -> {});
        assertThat(one.digests()).isEmpty();
        one.resolve("not:its", MOVED);
        two.resolve(IMAGE, FIRST);
        assertThat(one.digests()).containsExactly(FIRST);
        one.resolve(IMAGE, MOVED);
        assertThat(one.digests()).containsExactly(FIRST);
        assertThat(two.digests()).containsExactly(FIRST);
    }

    @Test
    void aLaterAttemptKeepsTheDigest() {
        Agent node = agent("n1", "r1");
        submit(1, spec -> {});
        node.resolve(IMAGE, FIRST);
        node.end(TaskState.TASK_STATE_LOST);
        server.advance(1_500);
        assertThat(node.tasks.get(0).getAllocation().getTask().getAttempt()).isEqualTo(2);
        assertThat(node.digests()).containsExactly(FIRST);
    }

    @Test
    void theElementsOfAnArrayShareTheDigest() {
        Agent one = agent("n1", "r1");
        Agent two = agent("n2", "r1");
        submit(1, spec -> spec.getArrayBuilder().setIndices("0-2"));
        one.resolve(IMAGE, FIRST);
        two.resolve(IMAGE, MOVED);
        assertThat(two.digests()).containsExactly(FIRST);
        one.end(TaskState.TASK_STATE_SUCCEEDED);
        assertThat(one.tasks.get(0).getElement().getIndex()).isEqualTo(2);
        assertThat(one.digests()).containsExactly(FIRST);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void aTaskGoesToTheNodeThatHasItsImage(int cached) {
        List<Agent> agents = List.of(agent("n1", "r1"), agent("n2", "r1"), agent("n3", "r2"));
        agents.get(cached).has(NodeImages.newBuilder().addCached(COMPLETE));
        submit(1, spec -> {});
        assertThat(agents.get(cached).tasks).hasSize(1);
    }

    @Test
    void aGangIsNotSplitAcrossRacksForItsImage() {
        List<Agent> agents = List.of(agent("n1", "r1"), agent("n2", "r2"), agent("n3", "r3"), agent("n4", "r3"));
        agents.subList(0, 2).forEach(agent -> agent.has(NodeImages.newBuilder().addCached(COMPLETE)));
        submit(2, spec -> spec.getGroupsBuilder(0).getTopologyBuilder().setPack("rack"));
        assertThat(agents).extracting(agent -> agent.tasks.size()).containsExactly(0, 0, 1, 1);
    }

    private static void withDataSet(JobSpec.Builder spec) {
        spec.getGroupsBuilder(0).addDataSetsBuilder().setName("w").setPath("/m").setVersion("1");
    }

    @Test
    void aNodeAndTheSchedulerAgreeOnTheIdOfADataSet() {
        Agent node = new Agent("n1", "r1", "0.8.0");
        submit(1, RegistryImagesTest::withDataSet);
        String id =
                DataSets.idsOf(server.state().jobs().iterator().next().job()).get(0);

        node.heartbeat(Heartbeat.newBuilder().addAllDataSets(DataSets.idsOf(node.tasks.get(0))));
        assertThat(hub.telemetry().holdersOf(id)).containsExactly("n1");
        node.heartbeat(Heartbeat.newBuilder());
        assertThat(hub.telemetry().holdersOf(id)).isEmpty();
    }

    @Test
    void aWaitingTaskShowsItsPull() {
        Agent node = agent("n1", "r1");
        submit(1, spec -> {});
        node.has(NodeImages.newBuilder()
                .addPulls(ImagePull.newBuilder().setReference("docker.io/other/job:1"))
                .addPulls(ImagePull.newBuilder()
                        .setReference(COMPLETE)
                        .setDoneBytes(3 << 20)
                        .setTotalBytes(9 << 20)));
        JobEntry job = server.state()
                .job(node.tasks.get(0).getAllocation().getTask().getJobUid())
                .orElseThrow();
        GetJobResponse.Builder reply =
                GetJobResponse.newBuilder().setJob(job.job()).addAllTasks(job.tasks());
        assertThat(StageWaits.concerns(reply)).isTrue();
        new PullProgress(hub.telemetry()::pulls).addTo(reply);
        assertThat(reply.getTasks(0).getReason()).isEqualTo("pulling " + COMPLETE + ": 3 of 9 MiB");
    }
}
