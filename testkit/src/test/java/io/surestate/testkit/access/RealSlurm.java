package io.surestate.testkit.access;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.surestate.testkit.cluster.DefaultSignals;
import io.surestate.testkit.example.Repository;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.stream.Stream;

/** Slurm with slurmdbd and four nodes of 64 CPUs and 8 GPUs. Skips the test where it cannot run. */
public final class RealSlurm implements AutoCloseable {
    private static final String DAEMONS = """
            ClusterName=site
            SlurmctldHost=localhost(127.0.0.1)
            SlurmUser=root
            StateSaveLocation=/run/state
            SlurmdSpoolDir=/run/%n
            SlurmdPidFile=/run/%n.pid
            ProctrackType=proctrack/linuxproc
            TaskPlugin=task/none
            AccountingStorageType=accounting_storage/slurmdbd
            AccountingStorageTRES=gres/gpu
            GresTypes=gpu
            SelectType=select/cons_tres
            SelectTypeParameters=CR_CPU_Memory
            SchedulerParameters=batch_sched_delay=0,sched_min_interval=0,sched_interval=1
            SlurmdParameters=config_overrides
            MailProg=/bin/true
            """;
    private static final String FOUR_NODES = """
            NodeName=fake-[00000-00003] NodeHostname=localhost NodeAddr=127.0.0.1 Port=[17000-17003] CPUs=64 RealMemory=524288 Gres=gpu:8
            """;

    private final Process process;
    private final BufferedReader output;
    private final Writer input;

    record Result(int exitCode, String output) {}

    /**
     * Starts the daemons.
     *
     * @param conf further lines of slurm.conf, where one line with {@code NodeName} may name other nodes
     * @param rules commands that fill the accounting database
     */
    public RealSlurm(Path directory, String conf, String rules) throws IOException {
        assumeTrue(
                System.getProperty("user.name").equals("root")
                        && Stream.of("", System.getenv().getOrDefault("SURESTATE_DAEMONS", "") + "/slurm")
                                .anyMatch(root -> Files.exists(Path.of(root + "/usr/sbin/slurmdbd"))),
                "needs root, and slurmdbd as .ci/long unpacks it");
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        Files.writeString(
                directory.resolve("slurm.conf"), DAEMONS + (conf.contains("NodeName=") ? "" : FOUR_NODES) + conf);
        Files.writeString(directory.resolve("rules"), rules);
        process = DefaultSignals.process(
                        Repository.file("testkit/src/test/workflows/real-slurm").toString(), directory.toString())
                .redirectErrorStream(true)
                .start();
        output = process.inputReader(UTF_8);
        input = process.outputWriter(UTF_8);
        assertThat(read().exitCode()).isZero();
    }

    private Result read() throws IOException {
        StringBuilder text = new StringBuilder();
        for (String line = output.readLine(); line != null; line = output.readLine()) {
            if (line.matches("exit [0-9]+")) {
                return new Result(
                        Integer.parseInt(line.substring("exit ".length())),
                        text.toString().strip());
            }
            text.append(line).append('\n');
        }
        throw new AssertionError("Slurm has ended: " + text);
    }

    /** As root, in the directory. */
    Result run(String command) {
        try {
            input.write(command + "\n");
            input.flush();
            return read();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    public String succeed(String command) {
        Result result = run(command);
        assertThat(result.exitCode()).as("%s: %s", command, result).isZero();
        return result.output();
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
