package io.surestate.slurm.step;

import com.google.protobuf.ByteString;
import io.surestate.api.step.WordReader;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Holds the input that srun copies to a step's tasks, either whole or as a stream of chunks. A step that is resumed sends its last chunk
 * again with the same number and bytes, since only some of its nodes may have taken it. Not thread-safe.
 */
final class StepInput {
    private final CliContext context;
    private final StepProgress progress;
    private final boolean fromFile;
    private final InputChunks chunks;
    private final Optional<ByteString> whole;
    private Optional<ByteString> repeated = Optional.empty();
    private Position position;

    /**
     * Describes the latest chunk.
     *
     * @param number is {@link #WHOLE} for an input that is not streamed, and {@link #NO_CHUNK} before the first chunk
     */
    private record Position(long number, long offset, int size) {
        static final long WHOLE = -2;
        static final long NO_CHUNK = -1;

        static Position parse(String text) {
            WordReader in = new WordReader(text);
            return new Position(
                    in.number(WHOLE, Long.MAX_VALUE), in.number(0, Long.MAX_VALUE), in.upTo(Integer.MAX_VALUE));
        }

        String text() {
            return number + " " + offset + " " + size;
        }
    }

    /** @param file is read in the place of the standard input */
    StepInput(CliContext context, Optional<Path> file, StepProgress progress) {
        this.context = context;
        this.progress = progress;
        this.fromFile = file.isPresent();
        Optional<Position> kept = progress.recall(StepProgress.Fact.INPUT).map(Position::parse);
        if (kept.isEmpty()) {
            chunks = file.map(path -> InputChunks.ofFile(context, path))
                    .orElseGet(() -> InputChunks.ofStandardInput(context));
            whole = chunks.whole();
            position = whole.map(all -> new Position(Position.WHOLE, 0, all.size()))
                    .orElse(new Position(Position.NO_CHUNK, 0, 0));
            progress.keep(StepProgress.Fact.INPUT, position.text());
            return;
        }
        position = kept.get();
        try {
            InputStream in = file.isPresent() ? reopen(file.get(), position.offset()) : context.in();
            ByteString latest = ByteString.copyFrom(in.readNBytes(position.size()));
            whole = Optional.of(latest).filter(all -> kept.get().number() == Position.WHOLE);
            repeated = Optional.of(latest).filter(chunk -> kept.get().number() >= 0);
            chunks = fromFile || whole.isPresent()
                    ? InputChunks.of(context, fromFile ? in : InputStream.nullInputStream())
                    : InputChunks.ofStandardInput(context);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private static InputStream reopen(Path file, long offset) throws IOException {
        if (!Files.isRegularFile(file)) {
            throw CliException.refused(
                    "srun: the step cannot be resumed: --input: " + file + " (expected: a regular file)");
        }
        InputStream in = Files.newInputStream(file);
        in.skipNBytes(offset);
        return in;
    }

    /** Returns all of an input that is not streamed. */
    Optional<ByteString> whole() {
        return whole;
    }

    /** Returns when the input has ended, or no task reads it any more. */
    void stream(List<InputFeed> nodes) {
        ByteString first = repeated.orElseGet(this::next);
        repeated = Optional.empty();
        InputFeed.sendAll(context, position.number(), first, this::next, nodes);
    }

    private ByteString next() {
        ByteString chunk = chunks.next();
        int used = position.size();
        position = new Position(position.number() + 1, position.offset() + used, chunk.size());
        progress.keep(StepProgress.Fact.INPUT, position.text(), fromFile ? 0 : used);
        return chunk;
    }
}
