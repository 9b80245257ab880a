package io.surestate.agent.cache;

import java.util.stream.Stream;

/** An amount of a file system. Each directory and link counts as a file. */
public record Space(long bytes, long files) {
    public static final Space NONE = new Space(0, 0);

    public static Space sum(Stream<Space> amounts) {
        return amounts.reduce(NONE, Space::plus);
    }

    public Space plus(Space other) {
        return new Space(bytes + other.bytes, files + other.files);
    }

    /** Neither part falls below 0. */
    public Space minus(Space other) {
        return new Space(Math.max(0, bytes - other.bytes), Math.max(0, files - other.files));
    }

    public boolean isWithin(Space limit) {
        return bytes <= limit.bytes && files <= limit.files;
    }
}
