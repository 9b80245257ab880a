package io.surestate.agent.hooks;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.HealthReport;
import io.surestate.api.v1.RepairOrder;
import io.surestate.daemon.Hook;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs real hooks and supervisors. An agent that is not polled again has died, so that the next one knows only what is on the disk. */
@Tag("slow")
@Timeout(120)
class RepairsTest {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final RepairOrder ORDER = RepairOrder.newBuilder().setId(9).build();

    /** The hook's parent is its supervisor. A crash ends both at once. */
    private static final String FUNCTIONS = """
            crash() { kill -KILL $PPID $$; }
            shut_down() { kill -TERM $PPID $$; }
            announce() { echo '{"rebooting": true}'; until [ -e hooks/repair/result ]; do sleep 0.01; done; }
            """;

    @TempDir
    Path dir;

    private boolean reboots;

    private void writeHook(String script) throws IOException {
        Path file = dir.resolve("hook");
        Files.writeString(file, "#!/bin/sh\ncd " + dir + "\necho run >>runs\n" + FUNCTIONS + script + "\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    }

    private Repairs agent(String boot, Executor threads) {
        return new Repairs(
                new HookHost("n", boot, dir.resolve("hooks"), threads),
                new Repairs.Settings(new Hook(dir.resolve("hook"), LIMIT), 1, reboots));
    }

    private Repairs begin(String script) throws IOException {
        writeHook(script);
        Repairs agent = agent("first", Runnable::run);
        agent.begin(ORDER);
        return agent;
    }

    private Repairs restart(String boot) {
        Repairs agent = agent(boot, Runnable::run);
        agent.ordered(Optional.of(ORDER));
        return agent;
    }

    private static String verdict(Repairs agent) {
        agent.poll(0);
        if (agent.inProgress()) {
            return "waits";
        }
        HealthReport.Builder report = HealthReport.newBuilder().setChecked(true);
        agent.addTo(report);
        assertThat(report.getRepairedId()).isEqualTo(ORDER.getId());
        return report.getRepairError().isEmpty() ? "passed" : report.getRepairError();
    }

    private Path file(String name) throws IOException {
        return Files.createDirectories(dir.resolve("hooks/repair")).resolve(name);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            exit 0                          | false | first  | passed
            echo brökén; exit 1             | false | first  | exit code 1: brökén
            exit 1                          | true  | second | exit code 1
            exit 0                          | true  | first  | waits
            exit 0                          | true  | second | passed
            crash                           | false | first  | no result
            crash                           | true  | second | no result
            kill -KILL $PPID                | false | first  | no result
            kill -TERM $PPID; exit 3        | false | first  | exit code 3
            shut_down                       | true  | first  | waits
            shut_down                       | true  | second | passed
            shut_down                       | false | second | killed by a shutdown
            kill -TERM $$                   | true  | second | killed by signal 15
            kill -KILL $$                   | true  | second | killed by signal 9
            announce; crash                 | false | first  | waits
            echo text; announce; crash      | false | second | passed
            announce; echo bye; shut_down   | false | second | passed
            announce; exit 1                | true  | second | exit code 1
            printf '# '; announce; crash    | true  | second | no result
            echo '{"rebooting": false}'     | true  | first  | passed
            """)
    void theNextAgentReportsWhatTheHookDid(String script, boolean toReboot, String boot, String expected)
            throws IOException {
        reboots = toReboot;
        begin(script);

        assertThat(verdict(restart(boot))).startsWith(expected);
        assertThat(verdict(restart(boot))).as("after another restart").startsWith(expected);
    }

    @Test
    void theNextAgentWaitsForAHookThatStillRuns() throws IOException {
        writeHook("until [ -e proceed ]; do sleep 0.01; done; exit 4");
        Executor threads = work -> Thread.ofPlatform().start(work);
        agent("first", threads).begin(ORDER);
        while (!Files.exists(dir.resolve("runs"))) {
            Thread.onSpinWait();
        }
        Repairs next = agent("first", threads);
        assertThat(verdict(next)).isEqualTo("waits");

        Files.createFile(dir.resolve("proceed"));
        do {
            next.poll(0);
        } while (next.inProgress());

        assertThat(verdict(next)).isEqualTo("exit code 4");
    }

    @Test
    void aKilledSupervisorFailsTheRepairOfALiveAgent() throws IOException {
        reboots = true;

        assertThat(verdict(begin("crash"))).startsWith("no result");
    }

    /** The hook and its child hold a lock for as long as one of them runs. */
    @Test
    void aRepairDoesNotEndBeforeTheHookOfAKilledSupervisor() throws IOException {
        Repairs agent = begin("exec 9>alive; flock 9; sleep 25 & kill -KILL $PPID; wait");
        assertThat(verdict(agent)).startsWith("no result");

        assertThat(verdict(begin("flock -n alive true"))).isEqualTo("passed");
    }

    @Test
    void aRebootThatComesTooLateMendsNothing() throws IOException {
        reboots = true;
        Repairs agent = begin("shut_down");
        agent.poll(0);
        agent.poll(LIMIT.toMillis());

        assertThat(verdict(restart("second"))).isEqualTo("the machine did not reboot within 2m");
    }

    @Test
    void theResultOfAnotherRunDoesNotCount() throws IOException {
        begin("exit 0");
        Files.writeString(file("last"), Files.readString(file("last")).replace("9\n", "10\n"));
        Repairs next = agent("first", Runnable::run);
        next.poll(0);
        HealthReport.Builder report = HealthReport.newBuilder().setChecked(true);
        next.addTo(report);
        assertThat(report.getRepairError()).startsWith("no result");

        begin("crash");
        assertThat(verdict(restart("first"))).as("of the same id").startsWith("no result");
    }

    @Test
    void aChangedResultIsNoResult() throws IOException {
        begin("exit 1");
        Files.writeString(file("result"), Files.readString(file("result")).replace("exit 1", "exit 0"));

        assertThat(verdict(restart("first"))).contains("damaged");
    }

    @Test
    void noTruncatedJournalPassesOrRepeatsAFailedRepair() throws IOException {
        assertThat(verdict(begin("exit 1"))).isEqualTo("exit code 1");
        byte[] whole = Files.readAllBytes(file("last"));
        for (int length = 0; length < whole.length; length++) {
            Files.write(file("last"), Arrays.copyOf(whole, length));
            assertThat(verdict(restart("second"))).isNotIn("passed", "waits");
        }
        Files.delete(file("last"));
        assertThat(verdict(restart("second"))).contains("damaged");
    }

    @Test
    void aDamagedJournalDoesNotFailALaterOrder() throws IOException {
        Files.write(file("last"), new byte[] {-1});
        Repairs agent = agent("first", Runnable::run);
        agent.ordered(Optional.empty());
        agent.ordered(Optional.of(ORDER));

        assertThat(agent.isNew(ORDER)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"first", "second"})
    void aRepairThatTheLastReleaseBeganHasNoResult(String boot) throws IOException {
        reboots = true;
        Files.writeString(file("last"), "9\nfirst\n");

        assertThat(verdict(restart(boot))).startsWith("no result").contains("0.8.0");
    }

    @ParameterizedTest
    @CsvSource({"'', passed", "exit code 2, exit code 2"})
    void aRepairThatTheLastReleaseEndedKeepsItsResult(String error, String expected) throws IOException {
        Files.writeString(file("last"), "9\nended\n" + error);

        assertThat(verdict(restart("second"))).isEqualTo(expected);
    }
}
