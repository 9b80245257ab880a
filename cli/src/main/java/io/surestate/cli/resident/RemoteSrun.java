package io.surestate.cli.resident;

import com.google.common.primitives.Ints;
import com.google.protobuf.ByteString;
import io.surestate.command.RawText;
import io.surestate.command.SrunProcess;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Asks {@code ssctl-step.pl} for the operations of a step, each in one frame of words that follow their lengths. Thread-safe. */
final class RemoteSrun implements SrunProcess.ThinClient {
    private final ClientStreams streams;

    RemoteSrun(ClientStreams streams) {
        this.streams = streams;
    }

    private String ask(String... words) throws IOException {
        return ask(words[0], List.of(words).subList(1, words.length));
    }

    private String ask(String operation, List<String> words) throws IOException {
        return RawText.decode(ByteBuffer.wrap(streams.ask(Frames.STEP, frame(operation, words))));
    }

    private static byte[] frame(String operation, List<String> words, byte[]... raw) {
        ByteArrayOutputStream frame = new ByteArrayOutputStream();
        Stream.concat(Stream.concat(Stream.of(operation), words.stream()).map(RawText::encode), Stream.of(raw))
                .forEach(word -> {
                    frame.writeBytes(Ints.toByteArray(word.length));
                    frame.writeBytes(word);
                });
        return frame.toByteArray();
    }

    /** A client whose step is queued hangs up, and starts over when its turn has come. */
    @Override
    public String askOwner(String request) throws IOException {
        return ask("owner", request);
    }

    @Override
    public boolean contains(Path file, int bytesMax, Pattern pattern) {
        try {
            return !ask("contains", file.toString(), Integer.toString(bytesMax), pattern.pattern())
                    .isEmpty();
        } catch (IOException unreadable) {
            return false;
        }
    }

    @Override
    public Path realPath(Path file) throws IOException {
        return Path.of(ask("resolve", file.toString()));
    }

    @Override
    public void truncate(Path file) throws IOException {
        ask("truncate", file.toString());
    }

    @Override
    public CompletableFuture<Integer> startChild(List<String> command, Map<String, String> variables)
            throws IOException {
        export(variables);
        ask("spawn", command);
        return streams.childExit();
    }

    @Override
    public void exec(Path planFile, byte[] plan, List<String> command, Map<String, String> variables)
            throws IOException {
        export(variables);
        streams.ask(Frames.STEP, frame("store", List.of(planFile.toString()), plan));
        streams.tell(Frames.STEP, frame("exec", command));
    }

    @Override
    public ByteString recall(String key) throws IOException {
        return ByteString.copyFrom(streams.ask(Frames.STEP, frame("recall", List.of(key))));
    }

    @Override
    public Optional<String> keep(String key, ByteString value, int usedInput, ByteString output, ByteString errors)
            throws IOException {
        byte[] answer = streams.ask(
                Frames.STEP,
                frame(
                        "keep",
                        List.of(key, Integer.toString(usedInput)),
                        value.toByteArray(),
                        output.toByteArray(),
                        errors.toByteArray()));
        // A failure is the number of the error, a space and its text.
        return Optional.of(RawText.decode(ByteBuffer.wrap(answer)))
                .filter(failure -> !failure.isEmpty())
                .map(failure -> failure.substring(failure.indexOf(' ') + 1));
    }

    private void export(Map<String, String> variables) throws IOException {
        for (Map.Entry<String, String> variable : variables.entrySet()) {
            ask("export", variable.getKey(), variable.getValue());
        }
    }
}
