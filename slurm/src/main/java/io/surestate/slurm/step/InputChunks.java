package io.surestate.slurm.step;

import com.google.protobuf.ByteString;
import io.surestate.api.limits.AgentLimits;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.StandardInput;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Reads the input of srun on a thread of its own, at most one chunk ahead of whoever sends it. Thread-safe. */
public final class InputChunks {
    private static final int CHUNK_BYTES = 4 << 20;
    private static final Duration END_WAIT = Duration.ofMillis(500);
    private static final Duration BACKGROUND_POLL = Duration.ofSeconds(1);

    /** This says whether the whole input is in the first chunk. It is false if that is not known soon. */
    private final CompletableFuture<Boolean> complete = new CompletableFuture<>();

    private ByteString pending = ByteString.EMPTY;
    private boolean ended;
    private Optional<IOException> failure = Optional.empty();

    private InputChunks() {}

    public static InputChunks ofStandardInput(CliContext context) {
        StandardInput kind = context.caller().input();
        return kind == StandardInput.WRITE_ONLY
                ? start(context, InputStream.nullInputStream(), false)
                : start(context, context.in(), kind == StandardInput.TERMINAL);
    }

    public static InputChunks ofFile(CliContext context, Path file) {
        context.caller().requireLocal(file);
        try {
            return start(context, Files.newInputStream(file), false);
        } catch (IOException unreadable) {
            throw CliException.usage("--input: " + file + " (expected: a readable file)");
        }
    }

    static InputChunks of(CliContext context, InputStream in) {
        return start(context, in, false);
    }

    private static InputChunks start(CliContext context, InputStream in, boolean terminal) {
        InputChunks chunks = new InputChunks();
        chunks.complete.completeOnTimeout(false, terminal ? 0 : END_WAIT.toMillis(), TimeUnit.MILLISECONDS);
        context.threads().newThread(() -> chunks.readAll(context, in, terminal)).start();
        return chunks;
    }

    private void readAll(CliContext context, InputStream in, boolean terminal) {
        byte[] buffer = new byte[AgentLimits.EXEC_CHUNK_BYTES_MAX];
        while (true) {
            try {
                int length = in.read(buffer);
                if (length < 0) {
                    end(Optional.empty());
                    return;
                }
                add(ByteString.copyFrom(buffer, 0, length));
            } catch (IOException failed) {
                if (!terminal) {
                    end(Optional.of(failed));
                    return;
                }
                // A terminal cannot be read from the background.
                context.pause().sleep(BACKGROUND_POLL);
            }
        }
    }

    private synchronized void add(ByteString data) {
        pending = pending.concat(data);
        notifyAll();
        if (pending.size() >= CHUNK_BYTES) {
            complete.complete(false);
            await(() -> pending.isEmpty());
        }
    }

    private synchronized void end(Optional<IOException> cause) {
        ended = true;
        failure = cause;
        complete.complete(cause.isEmpty());
        notifyAll();
    }

    private synchronized void await(BooleanSupplier condition) {
        try {
            while (!condition.getAsBoolean()) {
                wait();
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw CliException.refused("INTERRUPTED: stopped reading the input");
        }
    }

    /** Returns all of a short input that ends at once, such as /dev/null or a small file. The caller must ask before {@link #next}. */
    public Optional<ByteString> whole() {
        boolean known = complete.join();
        synchronized (this) {
            return known ? Optional.of(pending) : Optional.empty();
        }
    }

    /** Waits for data, and returns what has arrived. An empty chunk is the end. */
    public synchronized ByteString next() {
        await(() -> ended || !pending.isEmpty());
        if (pending.isEmpty() && failure.isPresent()) {
            throw CliException.refused(
                    "srun: the input cannot be read: " + failure.get().getMessage());
        }
        ByteString chunk = pending;
        pending = ByteString.EMPTY;
        notifyAll();
        return chunk;
    }
}
