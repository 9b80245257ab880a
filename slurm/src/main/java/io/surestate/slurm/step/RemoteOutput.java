package io.surestate.slurm.step;

import com.google.protobuf.ByteString;
import io.surestate.api.StepProtocol;
import io.surestate.api.v1.ExecResponse;
import io.surestate.command.OutputClosedException;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.util.function.Supplier;

/**
 * Prints the output of a step's tasks on one other node, once and in whole lines, over any number of streams. The node sends numbered
 * chunks, and keeps each until it is acknowledged. The output of any other command is plain. Not thread-safe.
 */
final class RemoteOutput {
    private static final ByteString MARKER = ByteString.copyFromUtf8("\0" + StepProtocol.CHUNKS_MARKER + "\0");

    /** A chunk begins with its number, whether its last lines may continue, and the lengths of its output and its errors. */
    private static final int HEADER_BYTES = Long.BYTES + 1 + 2 * Integer.BYTES;

    /** All nodes of a job together send about so much of each stream before they wait for srun. */
    private static final int JOB_BYTES = 8 << 20;

    private static final int CHUNK_BYTES_MIN = 4 << 10;
    private static final int CHUNK_BYTES_MAX = 64 << 10;
    private static final int LINE_BYTES_MAX = 64 << 10;

    private final Printer printer;
    private final Lines output = new Lines();
    private final Lines errors = new Lines();
    private final int chunkBytes;
    private long nextChunk;

    interface Printer {
        /**
         * Throws {@link OutputClosedException} if a text cannot be printed.
         *
         * @param position lets another instance go on after these texts
         */
        void print(ByteString output, ByteString errors, ByteString position);
    }

    /** @param nodes counts those of the job */
    RemoteOutput(PrintStream out, PrintStream err, int nodes) {
        this(
                (output, errors, position) -> {
                    write(out, output);
                    write(err, errors);
                },
                ByteString.EMPTY,
                nodes);
    }

    /** @param position is the last one that a printer has got, or empty at the start */
    RemoteOutput(Printer printer, ByteString position, int nodes) {
        this.printer = printer;
        this.chunkBytes = Math.max(CHUNK_BYTES_MIN, Math.min(CHUNK_BYTES_MAX, JOB_BYTES / nodes));
        if (!position.isEmpty()) {
            ByteBuffer fields = position.asReadOnlyByteBuffer();
            nextChunk = fields.getLong();
            output.held = ByteString.copyFrom(fields, fields.getInt());
            errors.held = ByteString.copyFrom(fields);
        }
    }

    private ByteString position() {
        ByteBuffer numbers = ByteBuffer.allocate(Long.BYTES + Integer.BYTES)
                .putLong(nextChunk)
                .putInt(output.held.size());
        return ByteString.copyFrom(numbers.flip()).concat(output.held).concat(errors.held);
    }

    private static void write(PrintStream to, ByteString text) {
        if (!text.isEmpty()) {
            to.write(text.toByteArray(), 0, text.size());
            OutputClosedException.throwIfClosed(to);
        }
    }

    private void print(ByteString outputLines, ByteString errorLines) {
        printer.print(outputLines, errorLines, position());
    }

    /** Returns the field that asks for the chunks which have not been printed. It must be the first of the plan. */
    ByteString field() {
        return ByteString.copyFromUtf8("output-chunks " + nextChunk + " " + chunkBytes + "\0");
    }

    /** Prints what one stream brings, and returns the exit code of its command. */
    int copy(Supplier<ExecResponse> stream, Runnable acknowledge) {
        boolean first = true;
        boolean chunked = false;
        ByteString received = ByteString.EMPTY;
        ExecResponse response = stream.get();
        for (; !response.hasEnd(); response = stream.get()) {
            if (response.hasError()) {
                print(ByteString.EMPTY, errors.add(response.getError(), false));
                continue;
            }
            ByteString data = response.getOutput();
            if (first && data.startsWith(MARKER)) {
                chunked = true;
                data = data.substring(MARKER.size());
            }
            first = false;
            if (!chunked) {
                print(output.add(data, false), ByteString.EMPTY);
                continue;
            }
            received = received.concat(data);
            if (printIfWhole(received)) {
                received = ByteString.EMPTY;
                acknowledge.run();
            }
        }
        return response.getEnd().getExitCode();
    }

    private boolean printIfWhole(ByteString chunk) {
        if (chunk.size() < HEADER_BYTES) {
            return false;
        }
        ByteBuffer header = chunk.substring(0, HEADER_BYTES).asReadOnlyByteBuffer();
        long number = header.getLong();
        boolean continues = header.get() != 0;
        int outputEnd = HEADER_BYTES + header.getInt();
        if (chunk.size() < outputEnd + header.getInt()) {
            return false;
        }
        nextChunk = number + 1;
        print(
                output.add(chunk.substring(HEADER_BYTES, outputEnd), continues),
                errors.add(chunk.substring(outputEnd), continues));
        return true;
    }

    /** Prints the last lines, if they have no end. */
    void finish() {
        if (!output.held.isEmpty() || !errors.held.isEmpty()) {
            print(output.add(ByteString.EMPTY, false), errors.add(ByteString.EMPTY, false));
        }
    }

    /** Holds back the start of a line, so that the lines of other nodes do not land inside it. */
    private static final class Lines {
        private ByteString held = ByteString.EMPTY;

        /** Returns what can be printed now. */
        ByteString add(ByteString more, boolean continues) {
            byte[] text = held.concat(more).toByteArray();
            int end = text.length;
            while (continues && end > 0 && text[end - 1] != '\n' && text[end - 1] != '\r') {
                end--;
            }
            if (text.length - end >= LINE_BYTES_MAX) {
                end = text.length;
            }
            held = ByteString.copyFrom(text, end, text.length - end);
            return ByteString.copyFrom(text, 0, end);
        }
    }
}
