package io.surestate.bench.faults.testbed;

import java.nio.file.Path;

/** The clock of a history. Tasks read the same one, and no clock step moves it. */
public final class Uptime {
    private static final long NANOS_PER_MILLI = 1_000_000;
    private static final long OFFSET_MILLIS = readMillis() - System.nanoTime() / NANOS_PER_MILLI;

    private Uptime() {}

    public static long millis() {
        return System.nanoTime() / NANOS_PER_MILLI + OFFSET_MILLIS;
    }

    /** Converts the seconds that {@code /proc/uptime} begins with. */
    public static long parseMillis(String text) {
        return Math.round(1_000 * Double.parseDouble(text.split(" ", 2)[0]));
    }

    public static void sleep(long millis) {
        try {
            Thread.sleep(millis);
        } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(stop);
        }
    }

    private static long readMillis() {
        return parseMillis(TextFiles.read(Path.of("/proc/uptime")));
    }
}
