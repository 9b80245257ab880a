package io.surestate.agent.copier;

import java.nio.ByteBuffer;
import java.time.Instant;

/** Holds the fields of statx(2) that a copy needs. */
record Status(
        int names, int mode, String identity, long device, long size, long blocks, Instant changed, Instant modified) {
    static final int BYTES = 256;
    static final int BLOCK = 4096;
    static final int DIRECTORY = 0040000;
    static final int FILE = 0100000;
    static final int LINK = 0120000;
    static final int CHARACTER_DEVICE = 0020000;
    static final int BLOCK_DEVICE = 0060000;

    /** A file with fewer holes is copied without looking for them. */
    private static final long SMALL_HOLES = 64 << 10;

    static Status of(ByteBuffer statx) {
        long device = statx.getLong(136);
        return new Status(
                statx.getInt(16),
                statx.getChar(28),
                device + " " + statx.getLong(32),
                device,
                statx.getLong(40),
                statx.getLong(48),
                time(statx, 96),
                time(statx, 112));
    }

    private static Instant time(ByteBuffer statx, int offset) {
        return Instant.ofEpochSecond(
                Math.clamp(statx.getLong(offset), Instant.MIN.getEpochSecond(), Instant.MAX.getEpochSecond()),
                statx.getInt(offset + Long.BYTES));
    }

    int type() {
        return mode & 0170000;
    }

    long storedBytes() {
        return blocks * 512;
    }

    boolean isDense() {
        return size - SMALL_HOLES <= storedBytes();
    }

    /** Rounds up to whole blocks. A file can claim nearly any size, and the agent adds sizes up. */
    static long inBlocks(long bytes) {
        return Math.ceilDiv(Math.min(bytes, Progress.BYTES_MAX), BLOCK) * BLOCK;
    }
}
