package io.surestate.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class HookTest {
    private static final Duration PATIENT = Duration.ofMinutes(2);

    @TempDir
    Path dir;

    private Hook hook(String script, Duration limit) throws IOException {
        Path file = Files.createTempFile(dir, "hook", "");
        Files.writeString(file, "#!/bin/sh\ncd " + dir + "\n" + script + "\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
        return new Hook(file, limit);
    }

    private Hook.Call call(Map<String, ?> input) {
        return new Hook.Call("check", "k-1", dir, input, Map.of("FACT", "a b; $(c)"));
    }

    private Hook.Result run(String script) throws IOException {
        return hook(script, PATIENT).run(call(Map.of()));
    }

    /** A zombie does not count: nobody may reap it in a container. */
    private boolean lives(String pidFile) throws IOException {
        Path stat = Path.of("/proc", Files.readString(dir.resolve(pidFile)).strip(), "stat");
        try {
            return !Files.readString(stat).contains(") Z ");
        } catch (IOException gone) {
            return false;
        }
    }

    private void awaitEnd(String pidFile) throws IOException {
        while (lives(pidFile)) {
            Thread.onSpinWait();
        }
    }

    @Test
    void getsJsonAndVariablesAndAnswersWithJson() throws IOException {
        String large = "ü".repeat(15_000);
        Hook.Result result = hook(
                        "cat; echo \"$SURESTATE_HOOK $SURESTATE_IDEMPOTENCY_KEY $FACT $HOOK_INPUT\" >env", PATIENT)
                .run(call(Map.of("text", large)));

        assertThat(result.passed()).isTrue();
        assertThat(result.answer().path("idempotencyKey").asText()).isEqualTo("k-1");
        assertThat(result.answer().path("text").asText()).isEqualTo(large);
        assertThat(dir.resolve("env")).hasContent("check k-1 a b; $(c) ");
    }

    @Test
    void failsWithItsOutputOnOnePrintableLine() throws IOException {
        assertThat(run("printf 'GPU 3\\0is \\033[31mgone\\033[0m\\n'; echo giving up >&2; exit 124")
                        .failure())
                .isEqualTo("exit code 124: GPU 3 is gone; giving up");
        assertThat(run("echo '{\"message\": \"fan 2\"}'; echo noise >&2; exit 1")
                        .failure())
                .isEqualTo("exit code 1: fan 2");
        assertThat(run("kill $$").failure()).isEqualTo("killed by signal 15");
    }

    @Test
    void dropsWholeEscapeSequences() throws IOException {
        assertThat(
                        run("printf '\\033]0;title\\007\\033[2J\\033[?25l\\033(B\\033]8;;x\\033\\\\GPU 3 [is] gone\\033'; exit 1")
                                .failure())
                .isEqualTo("exit code 1: GPU 3 [is] gone");
        assertThat(run("printf %s '{\"message\": \"\\u009b2Kfan\\u202e2\\u001b]open\"}'; exit 1")
                        .failure())
                .isEqualTo("exit code 1: fan 2open");
    }

    @Test
    void failsIfItIsMissingOrItsInputIsTooLarge() throws IOException {
        assertThat(new Hook(dir.resolve("none"), PATIENT).run(call(Map.of())).failure())
                .startsWith("exit code 127")
                .contains("No such file");
        assertThat(hook("", PATIENT)
                        .run(call(Map.of("text", "x".repeat(Hook.INPUT_BYTES_MAX))))
                        .failure())
                .contains("expected: at most");
    }

    @Test
    void keepsTheEndOfAFloodOfOutput() throws IOException {
        assertThat(run("yes | head -c 5000000").passed()).isTrue();
        assertThat(run("yes | head -c 5000000; echo the cause; exit 1").failure())
                .endsWith("y; the cause")
                .hasSize(Hook.FAILURE_CHARS_MAX);
    }

    @Test
    void isKilledAtItsTimeLimit() throws IOException {
        assertThat(hook("trap '' TERM; sleep 600", Duration.ofMillis(200))
                        .run(call(Map.of()))
                        .failure())
                .isEqualTo("timed out after 200ms");
    }

    @Test
    @Timeout(120)
    void endsWithItsProgramAndLeavesOnlyWhatHasDetached() throws IOException {
        Hook.Result result = run("""
                sleep 600 & echo $! >child
                setsid sh -c 'echo $$ >flooder; exec yes' &
                setsid sh -c 'echo $$ >daemon; exec sleep 600' &
                until [ -s daemon ] && [ -s flooder ]; do sleep 0.01; done""");
        try {
            assertThat(result.passed()).isTrue();
            awaitEnd("child");
            awaitEnd("flooder");
            assertThat(lives("daemon")).isTrue();
            assertThat(run("").passed()).as("the daemon does not hold the lock").isTrue();
        } finally {
            ProcessHandle.of(Long.parseLong(
                            Files.readString(dir.resolve("daemon")).strip()))
                    .ifPresent(ProcessHandle::destroyForcibly);
        }
    }

    @Test
    void runsWithOneLockNeverOverlap() throws IOException {
        Hook hook = hook("mkdir inside || exit; sleep 0.1; rmdir inside", PATIENT);
        CompletableFuture<Hook.Result> other =
                CompletableFuture.supplyAsync(() -> hook.run(call(Map.of())), work -> new Thread(work).start());

        assertThat(hook.run(call(Map.of())).failure()).isEmpty();
        assertThat(other.join().failure()).isEmpty();
    }
}
