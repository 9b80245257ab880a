package io.surestate.operator.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.surestate.operator.harness.Commands;
import io.surestate.operator.spec.ClusterNames;
import io.surestate.operator.spec.ClusterSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the command of the agent's pod with its volumes, on a node whose files are a directory, and with a shell script as the agent. */
@Tag("slow")
class AgentPodTest {
    private static final String RUN_POD = "src/test/resources/io/surestate/operator/harness/run-pod.sh";

    private final JsonNode pod = new AgentObjects(
                    new ClusterNames("main", "surestate", "cluster.local"),
                    new ClusterSpec(JsonNodeFactory.instance.objectNode(), "surestate"),
                    "cluster",
                    "version")
            .daemonSet(new NodeBuilder()
                    .withNewMetadata()
                    .withName("gpu-1")
                    .endMetadata()
                    .build())
            .at("/spec/template/spec");
    private final JsonNode container = pod.at("/containers/0");
    private final List<ProcessHandle> started = new ArrayList<>();

    @TempDir
    Path directory;

    @AfterEach
    void stop() {
        started.forEach(ProcessHandle::destroyForcibly);
    }

    @Test
    void theKubeletNeverEvictsTheAgent() {
        assertThat(pod.path("priorityClassName").asText()).isEqualTo("system-node-critical");
    }

    @Test
    void theProbeFailsOnlyOnceTheHeartbeatHasStopped() throws IOException {
        Path heartbeat = directory.resolve("heartbeat");
        ProcessBuilder probe = new ProcessBuilder(words(container.at("/livenessProbe/exec/command")));
        probe.environment().put("SURESTATE_HEARTBEAT_FILE", heartbeat.toString());

        assertThat(exitCode(probe.start())).as("before the first beat").isZero();
        Files.createFile(heartbeat);
        assertThat(exitCode(probe.start())).isZero();
        Files.setLastModifiedTime(heartbeat, FileTime.fromMillis(0));
        assertThat(exitCode(probe.start())).isOne();
    }

    @Test
    void aNewAgentDoesNotInheritTheHeartbeatOfTheLast() throws IOException {
        Files.createFile(onNode("run/surestate-agent").resolve("surestate-heartbeat"));

        assertThat(exitCode(start("test ! -e \"${SURESTATE_HEARTBEAT_FILE:?}\"")))
                .isZero();
    }

    @Test
    void thePodEndsWithTheAgentsExitCode() throws IOException {
        assertThat(exitCode(start("exit 2"))).isEqualTo(2);
    }

    @Test
    void sigtermReachesTheAgent() throws IOException {
        Process runtime = start("trap 'exit 7' TERM; echo ready; while sleep 0.1; do :; done");
        awaitOutput("ready");

        runtime.destroy();

        assertThat(exitCode(runtime)).isEqualTo(7);
    }

    @Test
    void sigkillEndsTheAgentButNotWhatItHasStarted() throws IOException {
        Process runtime = start("setsid sleep 600 & echo \"$$ $! ready\"; exec sleep 600");
        String[] pids =
                awaitOutput("ready").lines().reduce("", (first, last) -> last).split(" ", -1);
        ProcessHandle agent = ProcessHandle.of(Long.parseLong(pids[0])).orElseThrow();
        ProcessHandle launcher = ProcessHandle.of(Long.parseLong(pids[1])).orElseThrow();
        started.addAll(List.of(agent, launcher));
        // The runtime's SIGKILL reaches only the pod's cgroup, which the agent has left.
        assertThat(agent.pid()).isNotEqualTo(runtime.pid());

        runtime.destroyForcibly();

        eventually(() -> agent.info().command().isEmpty());
        assertThat(launcher.info().command()).isPresent();
    }

    @Test
    void onCgroupsV2TheAgentMovesToALeaf() throws IOException {
        Path top = onNode("sys/fs/cgroup");
        Files.createFile(top.resolve("cgroup.controllers"));
        Files.createFile(top.resolve("cgroup.procs"));

        assertThat(exitCode(start("true"))).isZero();

        assertThat(top.resolve("cgroup.procs")).isEmptyFile();
        assertThat(top.resolve("surestate-agent/cgroup.procs")).hasContent("0");
    }

    @Test
    void onCgroupsV1TheAgentMovesToTheTopOfEachHierarchy() throws IOException {
        Path memory = Files.createFile(onNode("sys/fs/cgroup/memory").resolve("cgroup.procs"));
        Path freezer = Files.createFile(onNode("sys/fs/cgroup/freezer").resolve("cgroup.procs"));

        assertThat(exitCode(start("true"))).isZero();

        assertThat(List.of(memory, freezer))
                .allSatisfy(procs -> assertThat(procs).hasContent("0"));
    }

    @Test
    void lockedMemoryIsUnlimited() throws IOException {
        assumeTrue(
                exitCode(new ProcessBuilder("sh", "-c", "ulimit -l unlimited").start()) == 0,
                "skipped: this process may not raise its limits");

        start("echo \"locked memory $(ulimit -l), ready\"");

        assertThat(awaitOutput("ready")).contains("locked memory unlimited");
    }

    @Test
    void theAgentFindsADriverThatIsInstalledAfterItsStart() throws IOException {
        List<String> files = List.of(
                "/etc/cdi/vendor.yaml",
                "/var/run/cdi/gpu.json",
                "/run/nvidia/driver/usr/lib/libcuda.so.1",
                "/usr/local/nvidia/toolkit/nvidia-cdi-hook");
        start("echo ready; until ls " + String.join(" ", files)
                + " /dev/infiniband/uverbs0 /dev/nvidia-uvm >/dev/null 2>&1; do sleep 0.1; done; echo found");
        awaitOutput("ready");

        for (String file : files) {
            Path path = Path.of(file.substring(1));
            Files.createFile(onNode(String.valueOf(path.getParent())).resolve(path.getFileName()));
        }
        makeNullDevice(onNode("dev/infiniband").resolve("uverbs0"));
        makeNullDevice(onNode("run/nvidia/driver/dev").resolve("nvidia-uvm"));

        awaitOutput("found");
    }

    /** Starts the pod's first process, with this script as {@code surestate-agent}. */
    private Process start(String agent) throws IOException {
        assumeTrue("root".equals(System.getProperty("user.name")), "skipped: only root can mount a pod's volumes");
        Path programs = Files.createDirectories(directory.resolve("programs"));
        Files.setAttribute(
                Files.writeString(programs.resolve("surestate-agent"), "#!/bin/sh\n" + agent), "unix:mode", 0755);
        Path devices = Files.createDirectories(directory.resolve("devices"));
        Path scratch = Files.createDirectories(directory.resolve("scratch"));
        List<String> command = new ArrayList<>(List.of("unshare", "--mount", "sh", RUN_POD, scratch.toString()));
        command.addAll(List.of("0:0", "rw", programs.toString(), "/programs", "ro", devices.toString(), "/dev", "rw"));
        Files.createFile(devices.resolve("null"));
        command.addAll(List.of("/dev/null", "/dev/null", "rw"));
        for (JsonNode mount : container.path("volumeMounts")) {
            for (JsonNode volume : pod.path("volumes")) {
                if (volume.get("name").equals(mount.get("name")) && volume.has("hostPath")) {
                    command.add(onNode(volume.at("/hostPath/path").asText().substring(1))
                            .toString());
                    command.add(mount.get("mountPath").asText());
                    command.add(mount.path("readOnly").asBoolean() ? "ro" : "rw");
                }
            }
        }
        command.add("--");
        command.addAll(words(container.get("command")));
        // The build may ignore or block the signals that the tests send.
        command.addAll(0, List.of("env", "--default-signal"));
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("output").toFile());
        builder.environment().put("PATH", "/programs:/usr/sbin:/usr/bin:/sbin:/bin");
        for (JsonNode variable : container.get("env")) {
            builder.environment()
                    .put(variable.get("name").asText(), variable.path("value").asText());
        }
        Process process = builder.start();
        started.add(process.toHandle());
        return process;
    }

    private Path onNode(String path) throws IOException {
        return Files.createDirectories(directory.resolve("node").resolve(path));
    }

    private String awaitOutput(String text) throws IOException {
        Path output = directory.resolve("output");
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(output).content().contains(text));
        return Files.readString(output);
    }

    private static void makeNullDevice(Path file) {
        Commands.run("", List.of("mknod", file.toString(), "c", "1", "3"));
    }

    /** A command as Kubernetes passes it on. */
    private static List<String> words(JsonNode command) {
        return command.valueStream()
                .map(word -> word.asText().replace("$$", "$"))
                .toList();
    }

    private static int exitCode(Process process) {
        eventually(() -> !process.isAlive());
        return process.exitValue();
    }

    private static void eventually(Callable<Boolean> condition) {
        await().atMost(Duration.ofMinutes(1)).until(condition);
    }
}
