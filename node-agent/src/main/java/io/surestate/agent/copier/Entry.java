package io.surestate.agent.copier;

import java.time.Instant;

/**
 * Describes what one name of a source becomes in the copy.
 *
 * @param path is that in the copy, which is empty for the top
 * @param target is the text of a symbolic link, or the path of the first name of a hard link
 */
record Entry(Kind kind, String path, Place place, Status status, String target) {
    /** The text of a shorter link lies in its inode. */
    private static final int SHORT_LINK_BYTES = 60;

    enum Kind {
        DIRECTORY,
        FILE,
        SPECIAL,
        LINK,
        HARD_LINK
    }

    /**
     * Says where an entry lies in the source.
     *
     * @param parent is the descriptor of its directory
     * @param real is its path without links, which is empty for the root
     * @param height counts the directories between it and the top, or the link out of the set that has led to it
     */
    record Place(int parent, String name, String real, int height) {}

    /** Returns its name in the copy. */
    String name() {
        return path.isEmpty() ? "data" : path.substring(path.lastIndexOf('/') + 1);
    }

    /** Returns the space that it takes beside the content of a file. */
    long overhead() {
        return kind == Kind.DIRECTORY || (kind == Kind.LINK && target.length() >= SHORT_LINK_BYTES) ? Status.BLOCK : 0;
    }

    Entry with(Status fresh) {
        return new Entry(kind, path, place, fresh, target);
    }

    /** Returns a hash in which any change shows. Unlike the time of modification, nobody can set the time of change back. */
    long stamp() {
        long state =
                kind == Kind.FILE ? hash(hash(status.size(), status.changed()), status.modified()) : hash(0, target);
        return hash(hash(state, kind.name()), path);
    }

    private static long hash(long start, Instant time) {
        return mix(mix(start, time.getEpochSecond()), time.getNano());
    }

    private static long hash(long start, String text) {
        long hash = start;
        for (int index = 0; index < text.length(); index++) {
            hash = mix(hash, text.charAt(index));
        }
        return hash;
    }

    private static long mix(long hash, long value) {
        return Long.rotateLeft(hash * 0x9e3779b97f4a7c15L, 29) ^ value;
    }
}
