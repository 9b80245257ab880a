package io.surestate.dist;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the examples of the pages on jobs and nodes: on simulated nodes what needs accelerators, on node-17 and
 * node-18 of this machine what needs processes. What root installs has its test in {@link PackagesIT}.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("packaging")
class NodeDocumentsIT {
    private static final Document JOBS = Document.of(
            "docs/start/configure.md",
            "docs/use/distributed.md",
            "docs/use/jobs.md",
            "docs/use/isolation.md",
            "docs/optional/hardware.md",
            "docs/operate/monitoring.md");
    private static final Document NODES = Document.of("docs/operate/nodes.md", "docs/use/recovery.md");
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final int SECONDS_MAX = 120;

    private static final String FIRST_EXEC = "ssctl job exec train -- nvidia-smi";
    private static final String SCRIPT_SUBMIT = "ssctl job submit train.sh -- --epochs 90";

    @TempDir
    private static Path directory;

    private final List<Shell.Running> running = new ArrayList<>();
    private Optional<Shell> opened = Optional.empty();

    @BeforeAll
    void startACluster() throws IOException {
        int port = ServerPorts.take();
        Path installed = Shell.source()
                .resolve("dist/target/surestate/bin")
                .toAbsolutePath()
                .normalize();
        Path tools = Files.createDirectories(directory.resolve("bin"));
        program(tools.resolve("nvidia-smi"), "#!/bin/sh\necho a GPU\n");
        program(tools.resolve("qpus"), "#!/bin/sh\ncat <<'END'\n" + JOBS.block("{\n  \"devices\"") + "END\n");
        Files.writeString(directory.resolve("greet.yaml"), JOBS.block("name: greet"));
        Files.writeString(directory.resolve("train.sh"), JOBS.block("#!/bin/bash"));
        Files.writeString(Files.createDirectories(directory.resolve("src")).resolve("train.py"), "pass\n");
        opened = Optional.of(new Shell(
                directory,
                Map.of(
                        "PATH", installed + ":" + tools + ":" + System.getenv("PATH"),
                        "SSCTL_SERVER", "127.0.0.1:" + port)));
        running.add(shell().start("ssctl dev --fake-nodes 4x8 --port " + port));
        running.add(shell().start("surestate-agent --config " + agent("node-17", port, tools) + " --config "
                + agent("node-18", port, tools)));
        await().atMost(PATIENCE).until(() -> running.get(0).text().contains("simulated nodes are ready"));
        await().atMost(PATIENCE)
                .until(() -> running.get(1).text().contains("Node node-17 registered")
                        && running.get(1).text().contains("Node node-18 registered"));
    }

    @AfterAll
    void endIt() throws InterruptedException {
        for (int i = running.size() - 1; i >= 0; i--) {
            interrupt(running.get(i));
        }
    }

    private Shell shell() {
        return opened.orElseThrow();
    }

    private static void program(Path file, String text) throws IOException {
        Files.writeString(file, text);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    private static Path agent(String name, int port, Path tools) throws IOException {
        return Files.writeString(directory.resolve(name + ".yaml"), """
                clusterId: dev
                nodeName: %s
                servers: ["127.0.0.1:%d"]
                dataDir: %s
                resources: {cores: "0", memory: 1Gi}
                domains: [{level: rack, name: r7}]
                discovery: {plugins: [%s]}
                """.formatted(
                        name, port, directory.resolve(name), tools.resolve("qpus")));
    }

    private void interrupt(Shell.Running program) throws InterruptedException {
        shell().run("kill -INT " + program.process().pid(), SECONDS_MAX);
        assertThat(program.process().waitFor(SECONDS_MAX, TimeUnit.SECONDS))
                .as(program.text())
                .isTrue();
    }

    private String run(String command) {
        Shell.Result result = shell().run(command, SECONDS_MAX);
        assertThat(result.exit()).as(command + "\n" + result.output()).isZero();
        return result.output();
    }

    /** Only real nodes have the plug-in's licences. Jobs of earlier examples may still fill their memory. */
    private void startTrainOnRealNodes() {
        for (String job : run("ssctl job list -o name").lines().toList()) {
            if (shell().run("ssctl job cancel " + job + " --force --yes", SECONDS_MAX)
                            .exit()
                    != 0) {
                // It has ended since it was listed.
                run("ssctl job get " + job);
            }
        }
        run("ssctl job run --name train --count 4 --cpu 100m --memory 16Mi --consumable licenses/q=1 --env PATH=$PATH"
                + " -- sh -c 'while [ -d $PWD ]; do sleep 1; done'");
        await().atMost(PATIENCE)
                .until(() -> run("ssctl job list --phase running -o name").contains("train"));
    }

    private String type(String command) throws InterruptedException {
        if (command.equals(FIRST_EXEC)) {
            startTrainOnRealNodes();
        } else if (command.equals(SCRIPT_SUBMIT)) {
            run("ssctl job cancel train --force --yes");
        }
        if (command.endsWith(" -w")) {
            Shell.Running watch = shell().start(command);
            await().atMost(PATIENCE).until(() -> !watch.text().isBlank());
            interrupt(watch);
            return watch.text();
        }
        return run(command.contains(" -it ") ? "script -q -e -c '" + command + "' /dev/null <<<'exit'" : command);
    }

    @Test
    void everyCommandForJobsWorks() throws InterruptedException {
        List<String> commands = JOBS.commands('$');
        assertThat(commands).contains(FIRST_EXEC, SCRIPT_SUBMIT).hasSizeGreaterThan(10);
        for (String command : commands) {
            // Simulated tasks take 30 s and have no output. DistributedLaunchTest runs the frameworks for real.
            type(command.replaceAll(" --(follow|wait)", "")
                    .replace(
                            "/etc/surestate",
                            Shell.source().resolve("conf").toAbsolutePath().toString()));
        }
    }

    @Test
    void everyCommandForNodesWorks() throws InterruptedException {
        assertThat(NODES.commands('$')).hasSizeGreaterThan(3);
        for (String command : NODES.commands('$')) {
            type(command);
        }
        assertThat(run("ssctl node get node-17"))
                .as("of the document's plug-in")
                .contains("Q20", "not calibrated");
    }

    @Test
    void whatIsShownOfAJobIsTaken() throws IOException {
        Files.writeString(
                directory.resolve("shown.yaml"),
                "name: shown\ngroups: [{name: main, command: ['true']}]\n" + NODES.block("checkpoint:")
                        + NODES.block("retry:"));
        assertThat(run("ssctl job submit -f shown.yaml")).contains("shown");
    }
}
