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
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Asks {@code ssctl-step.pl} for the operations of a step, each in one frame of words that are separated by NUL. Thread-safe. */
final class RemoteSrun implements SrunProcess.ThinClient {
    /** These are the lock types of fcntl(2). */
    private static final int F_RDLCK = 0;

    private static final int F_WRLCK = 1;
    private static final int F_UNLCK = 2;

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
    public boolean lockShared(List<SlotRange> ranges) throws IOException {
        return lock(F_RDLCK, ranges.size(), ranges.stream()).size() == ranges.size();
    }

    @Override
    public List<Integer> lockFree(SlotRange range, int wanted) throws IOException {
        return wanted == 0
                ? List.of()
                : lock(
                        F_WRLCK,
                        wanted,
                        LongStream.range(0, range.size()).mapToObj(offset -> new SlotRange(range.start() + offset, 1)));
    }

    @Override
    public void unlock(SlotRange range) throws IOException {
        lock(F_UNLCK, 1, Stream.of(range));
    }

    /** Tries the ranges until so many have succeeded, and returns the positions of those among them. */
    private List<Integer> lock(int type, int wanted, Stream<SlotRange> ranges) throws IOException {
        return ask(
                        "lock",
                        Integer.toString(type),
                        Integer.toString(wanted),
                        ranges.map(SlotRange::text).collect(Collectors.joining("\0")))
                .lines()
                .map(Integer::valueOf)
                .toList();
    }

    @Override
    public void printNotice(String line) throws IOException {
        ask("notice", line);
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
