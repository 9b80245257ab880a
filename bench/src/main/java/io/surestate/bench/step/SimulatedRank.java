package io.surestate.bench.step;

import com.google.protobuf.ByteString;
import io.surestate.api.StepProtocol;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.BitSet;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Does what {@code bench/steps.d/rank} and its supervisor do on a real node, towards srun's PMI exchange. Thread-safe. */
final class SimulatedRank {
    private static final int LINES = 100;
    private static final String PADDING = "0".repeat(64);
    private static final int TERMINATED = StepProtocol.SIGNAL_BASE + 15;

    /** Ranks check their keys in turn, since a thousand busy threads would make the nodes' connections time out. */
    private static final Object CHECKING = new Object();

    private final Socket srun = new Socket();
    private boolean started;
    private ByteString unsent = ByteString.EMPTY;
    private ByteString chunk = ByteString.EMPTY;
    private long chunkNumber = -1;

    /** This is negative until the rank has ended. */
    private int exitCode = -1;

    synchronized void startOnce(Map<String, String> plan, Executor threads) {
        if (!started) {
            started = true;
            threads.execute(() -> run(plan));
        }
    }

    private void run(Map<String, String> plan) {
        String rank = plan.getOrDefault("rank", "");
        String value = PADDING + plan.get("pmi-job-id") + "-";
        String[] exchange = plan.getOrDefault("pmi-exchange", "").split(" ", -1);
        try (srun) {
            srun.connect(new InetSocketAddress(exchange[0], Integer.parseInt(exchange[1])));
            BufferedReader in =
                    new BufferedReader(new InputStreamReader(srun.getInputStream(), StandardCharsets.ISO_8859_1));
            int keys = barrier(exchange[2] + "\nput " + rank + " " + value + rank + "\n", in, value);
            print(rank, keys, 0);
            print(rank, keys + barrier("", in, value), LINES);
            end(0);
        } catch (IOException failed) {
            System.err.println("rank " + rank + ": " + failed);
            end(1);
        }
    }

    /** Sends these lines, and returns how many ranks' keys the barrier has brought with the right value. */
    private int barrier(String lines, BufferedReader in, String value) throws IOException {
        srun.getOutputStream().write((lines + "barrier\n").getBytes(StandardCharsets.ISO_8859_1));
        String first = in.readLine();
        synchronized (CHECKING) {
            return countKeys(first, in, value);
        }
    }

    private static int countKeys(@Nullable String first, BufferedReader in, String value) throws IOException {
        BitSet right = new BitSet();
        for (String line = first; !"barrier".equals(line); line = in.readLine()) {
            if (line == null || !line.startsWith("put ")) {
                throw new IOException("srun has sent: " + line);
            }
            String[] words = line.split(" ", 3);
            right.set(Integer.parseInt(words[1]), words[2].equals(value + words[1]));
        }
        return right.cardinality();
    }

    private synchronized void print(String rank, int keys, int before) {
        unsent = unsent.concat(ByteString.copyFromUtf8(IntStream.rangeClosed(before + 1, before + LINES)
                .mapToObj(line -> "rank " + rank + " keys " + keys + " line " + line + " " + PADDING + "\n")
                .collect(Collectors.joining())));
        notifyAll();
    }

    private synchronized void end(int code) {
        if (exitCode < 0) {
            exitCode = code;
        }
        notifyAll();
    }

    void stop() {
        end(TERMINATED);
        try {
            srun.close();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    synchronized int exitCode() {
        return exitCode;
    }

    /** Returns the chunk with this number, or nothing after the last. Only the newest is kept. */
    synchronized ByteString awaitChunk(long number, int bytesMax) throws InterruptedException {
        while (number > chunkNumber && unsent.isEmpty() && exitCode < 0) {
            wait();
        }
        if (number > chunkNumber && !unsent.isEmpty()) {
            int length = Math.min(bytesMax, unsent.size());
            ByteBuffer header = ByteBuffer.allocate(Long.BYTES + 1 + 2 * Integer.BYTES)
                    .putLong(number)
                    .put((byte) 1)
                    .putInt(length)
                    .putInt(0);
            chunk = ByteString.copyFrom(header.array()).concat(unsent.substring(0, length));
            unsent = unsent.substring(length);
            chunkNumber = number;
        }
        return number == chunkNumber ? chunk : ByteString.EMPTY;
    }
}
