package io.surestate.dist;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A cluster runs in the foreground, and is stopped and started again as somebody at a terminal does. */
@Tag("packaging")
class DevIT {
    /** The first start after a build makes the class-data archives. */
    private static final Duration SOON = Duration.ofMinutes(3);

    @TempDir
    private Path directory;

    private final List<Shell.Running> started = new ArrayList<>();

    /** Ends what a failed test has left running. The server and the agent end with the command. */
    @AfterEach
    void endAll() {
        for (Shell.Running dev : started) {
            new Shell(Map.of()).run("kill -INT " + dev.process().pid(), 10);
            dev.process().onExit().orTimeout(30, TimeUnit.SECONDS).join();
        }
    }

    private Shell.Running startDev(Shell shell, String arguments, String readyLine) {
        Shell.Running dev = shell.start("./ssctl dev " + arguments);
        started.add(dev);
        await().atMost(SOON).until(() -> {
            assertThat(dev.process().isAlive()).as(dev.text()).isTrue();
            return dev.text().contains(readyLine);
        });
        return dev;
    }

    private static void interrupt(Shell shell, Shell.Running dev) throws InterruptedException {
        assertThat(shell.run("kill -INT " + dev.process().pid(), 10).exit()).isZero();
        assertThat(dev.process().waitFor(30, TimeUnit.SECONDS)).as(dev.text()).isTrue();
        assertThat(dev.process().exitValue()).as(dev.text()).isZero();
    }

    @Test
    void aPoolOfSimulatedNodesGrowsForAJob() throws IOException, InterruptedException {
        int port = ServerPorts.take();
        Shell shell = new Shell(Map.of("SSCTL_SERVER", "127.0.0.1:" + port));
        Shell.Running dev = startDev(shell, "--port " + port + " --fake-nodes 20x8 --pool", "can start 20");
        Shell.Result ran =
                shell.run("./ssctl job run --pool fake --count 3 --gpus 8 --env FAKE_RUN_MILLIS=1 --wait -- true", 120);
        assertThat(ran.exit()).as(ran.output()).isZero();
        assertThat(shell.run("./ssctl get pool fake -o yaml", 60).output()).containsPattern("off\"?: 17");
        interrupt(shell, dev);
    }

    @ParameterizedTest
    @CsvSource({"2xnvl72, gpu:4, 'fake-[00000-00015,00018-00033]'", "1xcloudmatrix384, npu:16, fake-[00000-00031]"})
    void segmentsRunOnSimulatedSupernodes(String nodes, String devices, String expected)
            throws IOException, InterruptedException {
        int port = ServerPorts.take();
        Shell shell = new Shell(Map.of("SSCTL_SERVER", "127.0.0.1:" + port, "FAKE_RUN_MILLIS", "1"));
        Shell.Running dev = startDev(shell, "--port " + port + " --fake-nodes " + nodes, "simulated nodes are ready");
        Shell.Result ran =
                shell.run("./ssctl slurm sbatch --wait -N 32 --segment 16 --gres " + devices + " --wrap true", 120);
        assertThat(ran.exit()).as(ran.output()).isZero();
        assertThat(ran.output()).doesNotContain("ignored");
        assertThat(shell.run("./ssctl slurm sacct -X -n -P -o NodeList", 60).output())
                .contains(expected);
        interrupt(shell, dev);
    }

    @Test
    void eachRegionGetsThePool() throws IOException, InterruptedException {
        // The second region begins ten ports later.
        int port = ServerPorts.take(13);
        Shell shell = new Shell(Map.of("SSCTL_SERVER", "127.0.0.1:" + port));
        Shell.Running dev = startDev(shell, "--port " + port + " --regions 2 --fake-nodes 2x8 --pool", "can start 2");
        Shell.Result ran = shell.run(
                "./ssctl job run --regions region-2 --pool fake --gpus 8 --env FAKE_RUN_MILLIS=1 --wait -- true", 120);
        assertThat(ran.exit()).as(ran.output()).isZero();
        interrupt(shell, dev);
    }

    @Test
    void keepsItsStateOverARestartAndStopsCleanly() throws IOException, InterruptedException {
        int port = ServerPorts.take();
        Shell shell = new Shell(Map.of("SSCTL_SERVER", "127.0.0.1:" + port));
        String arguments = "--port " + port + " --data-dir " + directory.resolve("dev");

        Shell.Running first = startDev(shell, arguments, "is ready");
        Shell.Result ran = shell.run("./ssctl job run --name once --follow -- echo it ran", 60);
        assertThat(ran.exit()).as(ran.output()).isZero();
        assertThat(ran.output()).contains("it ran");
        interrupt(shell, first);

        Shell.Running second = startDev(shell, arguments + " --fake-nodes 20x8", "simulated nodes are ready");
        Shell.Result finished = shell.run("./ssctl job list --all -o name", 60);
        assertThat(finished.output()).contains("once");
        Shell.Result gang =
                shell.run("./ssctl job run --name gang --count 20 --gpus 8 -e FAKE_RUN_MILLIS=500 --wait -- train", 60);
        assertThat(gang.exit()).as(gang.output()).isZero();
        interrupt(shell, second);
    }

    @Test
    void theExampleSchedulerPlacesItsJob() throws IOException, InterruptedException {
        int port = ServerPorts.take();
        Shell shell = new Shell(Map.of("SSCTL_SERVER", "127.0.0.1:" + port));
        assumeTrue(
                shell.run("/usr/bin/python3 -c 'import grpc'", 60).exit() == 0,
                "skipped: python3-grpcio is not installed");
        Shell.Running dev = startDev(shell, "--port " + port + " --fake-nodes 20x8", "simulated nodes are ready");
        Shell.Running scheduler =
                shell.start("env PYTHONPATH=$(ls dist/target/surestate/python/*.whl) /usr/bin/python3 "
                        + "conf/examples/scheduler/best_fit.py");
        started.add(scheduler);
        Shell.Result submitted = shell.run("./ssctl job submit -f conf/examples/scheduler/job.yaml", 60);
        assertThat(submitted.exit()).as(submitted.output()).isZero();
        await().atMost(SOON)
                .untilAsserted(() -> assertThat(
                                shell.run("./ssctl job get train -o json", 60).output())
                        .as(scheduler.text())
                        .containsPattern("RUNNING|SUCCEEDED"));
        interrupt(shell, scheduler);
        interrupt(shell, dev);
    }

    @Test
    void thePythonExampleRunsFromTheWheel() throws IOException, InterruptedException {
        Shell shell = new Shell(Map.of());
        assumeTrue(shell.run("python3 --version", 60).exit() == 0, "skipped: python3 is not installed");
        Shell.Running dev = startDev(shell, "--port " + ServerPorts.take(), "Ctrl-C");
        Matcher url = Pattern.compile("HTTP API +(\\S+)").matcher(dev.text());
        Matcher example = Pattern.compile("(?s)```python\n(.*?)```")
                .matcher(Files.readString(Shell.source().resolve("docs/use/python.md")));
        assertThat(url.find() && example.find()).isTrue();
        Path program = Files.writeString(directory.resolve("example.py"), example.group(1));
        Shell.Result ran = shell.run(
                "env SURESTATE_URL=" + url.group(1) + " PYTHONPATH=$(ls dist/target/surestate/python/*.whl) python3 -S "
                        + program,
                120);
        assertThat(ran.output()).isEqualTo("hello from rank 0\ngreet SUCCEEDED\nnodes: 1\n");
        interrupt(shell, dev);
    }
}
