package io.surestate.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.surestate.api.v1.GetStatusResponse;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobType;
import io.surestate.api.v1.ListJobsRequest;
import io.surestate.api.v1.ListJobsResponse;
import io.surestate.api.v1.ListNodesRequest;
import io.surestate.api.v1.ListNodesResponse;
import io.surestate.api.v1.ListResourcesRequest;
import io.surestate.api.v1.ListResourcesResponse;
import io.surestate.api.v1.ListServersRequest;
import io.surestate.api.v1.ListServersResponse;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodeState;
import io.surestate.api.v1.NodeUsage;
import io.surestate.api.v1.ServerRole;
import io.surestate.manifest.dialect.ManifestWriter;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks where {@code ssctl diff --replay} reads a history, and where it starts. One node runs a queue of jobs of ten minutes. */
class DiffReplayTest {

    private static final long ORIGIN = 1_800_000_000_000L;
    private static final long RUN = 600_000;
    private static final int JOBS = 6;

    private final FakeCluster leader = new FakeCluster();
    private final FakeCluster follower = new FakeCluster();

    @TempDir
    Path directory;

    @AfterEach
    void stop() {
        leader.close();
        follower.close();
    }

    private static List<Job> jobsFrom(int first) {
        return IntStream.range(first, JOBS)
                .mapToObj(number -> {
                    Job.Builder job = Job.newBuilder()
                            .setTenant("lab")
                            .setName("j" + number)
                            .setUid(number + "-0")
                            .setCreatedMillis(ORIGIN + number);
                    job.getSpecBuilder()
                            .setType(JobType.JOB_TYPE_BATCH)
                            .addGroupsBuilder()
                            .setName("main")
                            .setCount(1)
                            .addCommand("true")
                            .getResourcesBuilder()
                            .setCpuMillicores(1_000);
                    job.getStatusBuilder()
                            .setAllocatedMillis(ORIGIN + number * RUN)
                            .setFinishedMillis(ORIGIN + (number + 1) * RUN);
                    return job.build();
                })
                .toList();
    }

    /** The server has purged so many of the jobs. */
    private static void serve(FakeCluster server, int purged) {
        Node.Builder node = Node.newBuilder().setName("n1");
        node.getStatusBuilder().setState(NodeState.NODE_STATE_READY);
        node.getSpecBuilder().addNumaBuilder().addCoreIds(0);
        GetStatusResponse.Builder status = GetStatusResponse.newBuilder();
        status.getMetaBuilder().getHistoryMarksBuilder().setPurgedMillis(purged == 0 ? 0 : ORIGIN + purged * RUN);
        server.alsoInStatus = status.build();
        server.clusterMillis = ORIGIN + 10 * RUN;
        server.replies.put(ListResourcesRequest.class, ListResourcesResponse.getDefaultInstance());
        server.replies.put(
                ListNodesRequest.class,
                ListNodesResponse.newBuilder()
                        .addNodes(node)
                        .addUsages(NodeUsage.getDefaultInstance())
                        .build());
        server.replies.put(
                ListJobsRequest.class,
                ListJobsResponse.newBuilder().addAllJobs(jobsFrom(purged)).build());
    }

    private void listFollower() {
        ListServersResponse.Builder servers = ListServersResponse.newBuilder();
        servers.addServersBuilder()
                .setRole(ServerRole.SERVER_ROLE_LEADER)
                .setClientAddress(leader.address())
                .setAppliedRevision(9);
        servers.addServersBuilder()
                .setRole(ServerRole.SERVER_ROLE_FOLLOWER)
                .setClientAddress(follower.address())
                .setAppliedRevision(8);
        leader.replies.put(ListServersRequest.class, servers.build());
    }

    private JsonNode replay(String... options) throws IOException {
        CommandRun run = CommandRun.of(
                leader,
                Stream.concat(Stream.of("diff", "--replay", "1d", "-o", "json"), Stream.of(options))
                        .toArray(String[]::new));
        assertThat(run.code()).as(run.err()).isZero();
        return new ObjectMapper().readTree(run.out());
    }

    @Test
    void theHistoryIsReadFromAFollower() throws IOException {
        serve(leader, 0);
        serve(follower, 0);
        listFollower();

        assertThat(replay().at("/effects/0/jobs").asInt()).isEqualTo(JOBS);
        assertThat(leader.requests).hasOnlyElementsOfType(ListServersRequest.class);
        assertThat(follower.requests)
                .filteredOn(ListJobsRequest.class::isInstance)
                .singleElement()
                .satisfies(request -> assertThat(
                                ((ListJobsRequest) request).getRead().getStale())
                        .isTrue());
    }

    @Test
    void theLeaderAnswersIfTheFollowerIsGone() throws IOException {
        serve(leader, 0);
        listFollower();
        follower.close();

        assertThat(replay().at("/effects/0/jobs").asInt()).isEqualTo(JOBS);
    }

    @Test
    void useCountsFromTheFirstJobAndAnExternalSchedulerIsNoted() throws IOException {
        serve(leader, 0);
        ListJobsResponse.Builder jobs = ListJobsResponse.newBuilder().addAllJobs(jobsFrom(0));
        jobs.getJobsBuilder(0).getSpecBuilder().setScheduler("mine");
        leader.replies.put(ListJobsRequest.class, jobs.build());

        // The one core was busy for six of the ten periods since the first job.
        assertThat(CommandRun.of(leader, "diff", "--replay", "30d").out())
                .containsPattern("(59.9|60.0|60.1)% /")
                .containsPattern("the period is from 20[-0-9T:]+Z to 20[-0-9T:]+Z")
                .contains("an external scheduler");
    }

    @Test
    void aPurgedHistoryIsReplayedFromWhereItIsComplete() throws IOException {
        serve(leader, 2);

        assertFaithful(replay(), 1);
    }

    @ParameterizedTest
    @CsvSource({"0, 0, 0", "0, 2, 1", "2, 2, 1"})
    void soIsAnExportThatLacksTheFirstJobs(int purged, int lacking, int caveats) throws IOException {
        serve(leader, purged);
        StringWriter lines = new StringWriter();
        for (Job job : jobsFrom(lacking)) {
            try (JsonGenerator json = new ObjectMapper().createGenerator(lines)) {
                new ManifestWriter().write(job, json);
            }
            lines.write('\n');
        }
        Path export = Files.writeString(directory.resolve("history.jsonl"), lines.toString());

        JsonNode report = replay("--history", export.toString());

        assertFaithful(report, caveats);
        // The idle time before the first job and since the export does not count.
        assertThat(report.at("/effects/0/present/cpuUtilization").asDouble()).isEqualTo(1, within(0.01));
    }

    private static void assertFaithful(JsonNode report, int caveats) {
        assertThat(report.at("/effects/0/recorded/meanWaitSeconds").asDouble()).isGreaterThan(1_000);
        assertThat(report.get("errorSeconds").asDouble()).isCloseTo(0, within(5.0));
        assertThat(report.get("caveats")).hasSize(caveats);
    }
}
