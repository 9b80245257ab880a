package io.surestate.testkit.example;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.TaskGroup;
import io.surestate.testkit.cluster.Api;
import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.InProcessSsctl;
import io.surestate.testkit.cluster.JvmCluster;
import io.surestate.testkit.cluster.ProcessCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The example in Go at work, where the Debian packages that its build script names are installed. */
@Tag("scheduling")
class GoExampleTest {
    private static final Duration SOON = Duration.ofMinutes(2);

    @TempDir
    private Path directory;

    private Process start(Path output, String... command) throws IOException {
        return new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
    }

    private void build() throws Exception {
        for (String file : List.of(
                "/usr/bin/go",
                "/usr/bin/protoc",
                "/usr/bin/protoc-gen-go",
                "/usr/bin/protoc-gen-go-grpc",
                "/usr/share/gocode/src/google.golang.org/grpc",
                "/usr/share/gocode/src/github.com/golang/protobuf/proto/registry.go",
                "/usr/include/google/protobuf/descriptor.proto")) {
            assumeTrue(Files.exists(Path.of(file)), file + " is missing; .ci/packages all installs it");
        }
        Path output = directory.resolve("build.log");
        Process build = start(
                output,
                Repository.file("conf/examples/go-scheduler/build").toString(),
                Repository.file("proto/src/main/protobuf").toString());
        assertThat(build.waitFor()).as(Files.readString(output)).isZero();
    }

    @Test
    void placesJobsBacksOffAtAQuotaAndOutlivesItsServer() throws Exception {
        build();
        ClusterLayout layout = ClusterLayout.of(directory.resolve("cluster"), 1);
        InProcessSsctl ssctl = new InProcessSsctl(
                directory, Map.of("SSCTL_SERVER", layout.endpoint(0).toString()));
        Path log = directory.resolve("scheduler.log");
        try (JvmCluster cluster = JvmCluster.start(layout);
                ProcessCluster agents = ProcessCluster.of(layout);
                Api api = Api.of(layout)) {
            agents.startFakeNodes("fakes", "2x8");
            await().atMost(SOON).ignoreExceptions().until(() -> api.readyNodes() == 2);
            Process scheduler = start(
                    log,
                    directory.resolve("go-scheduler").toString(),
                    layout.endpoint(0).toString());
            try {
                ssctl.succeed("tenant create default --max gpu=8");
                api.submit(job("small", 1));
                api.submit(job("large", 2));
                awaitSuccess(api, "small", log);
                await().atMost(SOON)
                        .untilAsserted(() -> assertThat(Files.readString(log))
                                .contains("placed small", "refused large: CONFLICT_KIND_QUOTA: quota on gpu"));

                cluster.restart(0);
                ssctl.succeed("tenant set default --max none");
                awaitSuccess(api, "large", log);
                assertThat(Files.readString(log)).containsOnlyOnce("placed small");
            } finally {
                scheduler.destroyForcibly().waitFor();
            }
        }
    }

    private static Job job(String name, int tasks) {
        Job.Builder job = Job.newBuilder().setName(name);
        TaskGroup.Builder group = job.getSpecBuilder().setScheduler("go").addGroupsBuilder();
        group.setName("worker").setCount(tasks).addCommand("train");
        group.addEnvBuilder().setName("FAKE_RUN_MILLIS").setValue("200");
        group.getResourcesBuilder()
                .setCpuMillicores(2_000)
                .setMemoryBytes(1L << 30)
                .addDevicesBuilder()
                .setKind(DeviceKind.DEVICE_KIND_GPU)
                .setCount(6);
        return job.build();
    }

    private static void awaitSuccess(Api api, String name, Path log) {
        await().atMost(SOON)
                .untilAsserted(
                        () -> assertThat(api.job(name).getJob().getStatus().getPhase())
                                .as(Files.readString(log))
                                .isEqualTo(JobPhase.JOB_PHASE_SUCCEEDED));
    }
}
