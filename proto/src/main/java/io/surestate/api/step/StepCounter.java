package io.surestate.api.step;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/** Reads and writes the content of a job's file of slots, which is the next step number. The caller holds {@link SlotRange#MUTEX}. */
public final class StepCounter {
    private static final int DIGITS = 10;
    private static final Pattern NUMBER = Pattern.compile("1?[0-9]{1,9}");

    private StepCounter() {}

    /** Returns 0 unless the file has a number, since the job can write anything. */
    public static int read(FileChannel file) throws IOException {
        ByteBuffer content = ByteBuffer.allocate(DIGITS);
        String stored = new String(content.array(), 0, Math.max(0, file.read(content, 0)), StandardCharsets.US_ASCII);
        return NUMBER.matcher(stored).matches() ? Integer.parseInt(stored) : 0;
    }

    public static void write(FileChannel file, int next) throws IOException {
        file.truncate(file.write(StandardCharsets.US_ASCII.encode(Integer.toString(next)), 0));
    }
}
