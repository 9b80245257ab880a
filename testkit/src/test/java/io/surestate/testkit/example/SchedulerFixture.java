package io.surestate.testkit.example;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.surestate.api.v1.GetJobResponse;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobsGrpc;
import io.surestate.api.v1.SubmitJobRequest;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskState;
import io.surestate.manifest.dialect.ManifestReader;
import io.surestate.testkit.cluster.Api;
import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.InProcessSsctl;
import io.surestate.testkit.cluster.JvmCluster;
import io.surestate.testkit.cluster.ProcessCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

/** Starts real servers, simulated nodes and copies of schedulers, and stops them after each test. */
abstract class SchedulerFixture {
    static final Duration SOON = SchedulerCopy.SOON;
    static final String FOREVER = "env: {FAKE_RUN_MILLIS: '3600000'}";
    static final String BRIEFLY = "env: {FAKE_RUN_MILLIS: '50'}";
    static final String WHOLE_NODE = "resources: {cpu: 1500m, memory: 1Gi, devices: [{kind: GPU, count: 8}]}";

    private final Deque<AutoCloseable> started = new ArrayDeque<>();
    private final List<SchedulerCopy> copies = new ArrayList<>();
    final Map<String, String> variables = new HashMap<>();
    String scheduler = "best-fit";

    @TempDir
    Path directory;

    ClusterLayout layout;
    Api api;

    @AfterEach
    void stop() throws Exception {
        copies.forEach(copy -> System.out.println(copy.log()));
        for (AutoCloseable one : started) {
            one.close();
        }
    }

    <T extends AutoCloseable> T closing(T one) {
        started.push(one);
        return one;
    }

    void use(ClusterLayout used) {
        layout = used;
        api = closing(Api.of(layout));
        variables.put("SSCTL_SERVER", SchedulerCopy.servers(layout));
    }

    JvmCluster startServers(int count) {
        use(ClusterLayout.of(directory, count).withDefaultTiming());
        return closing(JvmCluster.start(layout));
    }

    List<String> startNodes(int count) {
        closing(ProcessCluster.of(layout)).startFakeNodes("fakes", count + "x8");
        await().atMost(SOON).ignoreExceptions().until(() -> api.readyNodes() == count);
        return api.nodes().getNodesList().stream().map(node -> node.getName()).toList();
    }

    SchedulerCopy start(List<String> command, Map<String, String> own) throws IOException {
        SchedulerCopy copy = closing(SchedulerCopy.start(command, layout, own));
        copies.add(copy);
        return copy;
    }

    String ssctl(String line) {
        return new InProcessSsctl(directory, variables).succeed(line);
    }

    /** The fields of the job and of its one group are in YAML's flow style. Returns the uid. */
    String submit(String name, String jobFields, String groupFields) {
        Job job = new ManifestReader()
                .readJob(
                        name,
                        "{name: %s, scheduler: %s, groups: [{name: main, command: ['true'], %s}], %s}"
                                .formatted(name, scheduler, groupFields, jobFields));
        SubmitJobRequest.Builder request = SubmitJobRequest.newBuilder().setJob(job);
        request.getHeaderBuilder().setTenant(job.getTenant());
        return api.client()
                .call(JobsGrpc.getSubmitJobMethod(), request.build(), SOON)
                .getJob()
                .getUid();
    }

    GetJobResponse job(String uid) {
        return api.job(uid);
    }

    void awaitPhase(String uid, JobPhase phase) {
        await().atMost(SOON)
                .untilAsserted(() ->
                        assertThat(job(uid).getJob().getStatus().getPhase()).isEqualTo(phase));
    }

    void awaitSuccess(String uid) {
        awaitPhase(uid, JobPhase.JOB_PHASE_SUCCEEDED);
    }

    void awaitReason(String uid, String part) {
        await().atMost(SOON)
                .untilAsserted(() -> assertThat(job(uid).getJob().getStatus().getSchedulerReason())
                        .contains(part));
    }

    List<String> nodesOf(String uid) {
        return job(uid).getTasksList().stream()
                .filter(task -> task.getState() == TaskState.TASK_STATE_RUNNING)
                .map(Task::getNode)
                .toList();
    }
}
