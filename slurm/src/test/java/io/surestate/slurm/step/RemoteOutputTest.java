package io.surestate.slurm.step;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.surestate.api.v1.ExecResponse;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.NoSuchElementException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RemoteOutputTest {
    private static final ByteString MARKER = ByteString.copyFromUtf8("\0surestate-output-chunks\0");

    private final ByteArrayOutputStream printed = new ByteArrayOutputStream();
    private final PrintStream out = new PrintStream(printed, false, StandardCharsets.UTF_8);
    private final RemoteOutput node = new RemoteOutput(out, out, 1_024);
    private int acknowledged;

    private static ByteString chunk(long number, boolean continues, String output) {
        return ByteString.copyFrom(ByteBuffer.allocate(17)
                        .putLong(number)
                        .put((byte) (continues ? 1 : 0))
                        .putInt(output.length())
                        .array())
                .concat(ByteString.copyFromUtf8(output));
    }

    private void copyUntilBroken(ByteString... messages) {
        var stream = Stream.of(messages)
                .map(data -> ExecResponse.newBuilder().setOutput(data).build())
                .iterator();
        assertThatThrownBy(() -> node.copy(stream::next, () -> acknowledged++))
                .isInstanceOf(NoSuchElementException.class);
    }

    @Test
    void aChunkThatWasCutOffIsAskedForAgainAndItsLineStaysWhole() {
        ByteString second = chunk(1, true, "o\nthree");
        copyUntilBroken(MARKER.concat(chunk(0, true, "one\ntw")), second.substring(0, 20));
        out.println("of another node");

        assertThat(node.field().toStringUtf8()).isEqualTo("output-chunks 1 8192\0");
        copyUntilBroken(MARKER, second.substring(0, 5), second.substring(5));
        node.finish();

        assertThat(printed).hasToString("one\nof another node\ntwo\nthree");
        assertThat(acknowledged).isEqualTo(2);
    }

    @Test
    void anUnbufferedPromptIsPrintedAtOnce() {
        copyUntilBroken(MARKER, chunk(0, false, "name? "));

        assertThat(printed).hasToString("name? ");
    }

    @Test
    void anOlderNodeGetsNoAcknowledgementWhichWouldEndIt() {
        copyUntilBroken(ByteString.copyFromUtf8("plain"), MARKER, chunk(0, false, ""));

        assertThat(printed.toString(StandardCharsets.UTF_8)).startsWith("plain" + MARKER.toStringUtf8());
        assertThat(acknowledged).isZero();
    }
}
