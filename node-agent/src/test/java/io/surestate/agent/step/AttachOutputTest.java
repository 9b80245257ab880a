package io.surestate.agent.step;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.DataInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Calls attach as srun does when its streams break. */
class AttachOutputTest extends StepFixture {
    private static final String MARKER = "\0surestate-output-chunks\0";

    private record Chunk(long number, boolean continues, String output, String errors) {}

    private Process attachFrom(long chunk, String plan) throws IOException {
        String fields = "output-chunks " + chunk + " 4096\0" + plan;
        Process attach = step(fields, "attach", "s", Integer.toString(fields.length()), "0");
        assertThat(text(attach, MARKER.length())).isEqualTo(MARKER);
        return attach;
    }

    private static String text(Process attach, int bytes) throws IOException {
        return new String(attach.getInputStream().readNBytes(bytes), StandardCharsets.UTF_8);
    }

    private static Chunk next(Process attach) throws IOException {
        DataInputStream in = new DataInputStream(attach.getInputStream());
        long number = in.readLong();
        boolean continues = in.readBoolean();
        int output = in.readInt();
        int errors = in.readInt();
        return new Chunk(number, continues, text(attach, output), text(attach, errors));
    }

    private static void acknowledge(Process attach) throws IOException {
        attach.getOutputStream().write(0);
        attach.getOutputStream().flush();
    }

    private static String lines(int count) {
        return IntStream.rangeClosed(1, count)
                .mapToObj(line -> "0: " + line + "\n")
                .collect(Collectors.joining());
    }

    @Test
    void eachLineArrivesOnceWhetherAChunkOrItsAcknowledgementIsLost() throws Exception {
        String plan = plan("seq 5000; seq 1000 >&2", 1);
        StringBuilder output = new StringBuilder();
        StringBuilder errors = new StringBuilder();
        int length = lines(5_000).length() + lines(1_000).length();
        Process attach = attachFrom(0, plan);
        for (long number = 0; output.length() + errors.length() < length; number++) {
            Chunk chunk = next(attach);
            assertThat(chunk.number()).isEqualTo(number);
            output.append(chunk.output());
            errors.append(chunk.errors());
            if (number % 3 == 0) {
                attach.destroyForcibly().waitFor();
                attach = attachFrom(number, plan);
                assertThat(next(attach)).isEqualTo(chunk);
                acknowledge(attach);
            } else {
                // The earlier call lives on, with or without its acknowledgement.
                if (number % 3 == 1) {
                    acknowledge(attach);
                }
                attach = attachFrom(number + 1, plan);
            }
        }

        assertThat(result(attach)).isEqualTo(new Result(0, ""));
        assertThat(output).hasToString(lines(5_000));
        assertThat(errors).hasToString(lines(1_000));
    }

    @Test
    void anUnbufferedPromptIsNotHeldBack() throws Exception {
        Process attach =
                attachFrom(0, plan("printf name; until [ -e answered ]; do sleep 0.05; done", 1, "unbuffered 1"));

        assertThat(next(attach)).isEqualTo(new Chunk(0, false, "0: name", ""));
        Files.createFile(task.resolve("answered"));
        acknowledge(attach);
        next(attach);
        acknowledge(attach);
        assertThat(attach.waitFor()).isZero();
    }

    @Test
    void aLargePipeIsEmptiedAfterTheDaemonHasGone() throws Exception {
        String plan = plan("true", 1);
        assertThat(result(attach(plan, "")).exitCode()).isZero();
        // The number is that of F_SETPIPE_SZ.
        String fill = "open P, '+<', shift; fcntl P, 1031, 1 << 20; syswrite P, 'x' x 500_000; syswrite STDOUT, 1; <>";
        assertThat(start(Map.of(), "", "perl", "-e", fill, ".surestate-batch/step-s/out")
                        .getInputStream()
                        .read())
                .isPositive();

        assertThat(result(attach(plan, "")).output()).hasSize(500_000);
    }
}
