package io.surestate.cli.resident;

import com.google.common.primitives.Bytes;
import io.surestate.api.step.SlotRange;
import io.surestate.command.RawText;
import io.surestate.command.SrunProcess;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Asks {@code ssctl-step.pl} for the operations of a step, each in one frame of words that are separated by NUL. Thread-safe. */
final class RemoteSrun implements SrunProcess.ThinClient {
    private final ClientStreams streams;

    RemoteSrun(ClientStreams streams) {
        this.streams = streams;
    }

    private String ask(String... words) throws IOException {
        return RawText.decode(ByteBuffer.wrap(streams.ask(Frames.STEP, RawText.encode(String.join("\0", words)))));
    }

    /** A client whose step is queued hangs up, and starts over when its turn has come. */
    @Override
    public String askOwner(String request) throws IOException {
        return ask("owner", request);
    }

    @Override
    public boolean lockSlots(List<SlotRange> ranges) throws IOException {
        return !ask("lock", ranges.stream().map(SlotRange::text).collect(Collectors.joining("\0")))
                .isEmpty();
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
        ask("spawn", String.join("\0", command));
        return streams.childExit();
    }

    @Override
    public void exec(Path planFile, byte[] plan, List<String> command, Map<String, String> variables)
            throws IOException {
        export(variables);
        streams.ask(Frames.STEP, Bytes.concat(RawText.encode("store\0" + planFile + "\0"), plan));
        streams.tell(Frames.STEP, RawText.encode("exec\0" + String.join("\0", command)));
    }

    private void export(Map<String, String> variables) throws IOException {
        for (Map.Entry<String, String> variable : variables.entrySet()) {
            ask("export", variable.getKey(), variable.getValue());
        }
    }
}
