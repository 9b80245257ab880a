package io.surestate.agent.copier;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * Looks up and opens files with an account's rights. Only the effective ids of the calling thread change, and only during a call, so the
 * account cannot signal or trace this process. Thread-safe.
 */
final class SourceFiles {
    private static final int UNCHANGED = -1;
    private static final int AT_EMPTY_PATH = 0x1000;
    private static final int AT_STATX_FORCE_SYNC = 0x2000;
    private static final int STATX_BASIC_STATS = 0x7ff;
    private static final int O_NOCTTY = 0400;
    private static final int O_NONBLOCK = 04000;
    private static final int SEEK_DATA = 3;
    private static final int SEEK_HOLE = 4;
    private static final long FUSE_SUPER_MAGIC = 0x65735546;
    private static final int BUFFER_BYTES = 32 << 10;

    private final long agent = Syscall.GETEUID.attempt();
    private final long account;

    /** Holds a file that is open for reading, and its status since then. */
    record Open(int descriptor, Status status) implements AutoCloseable {
        @Override
        public void close() throws IOException {
            Syscall.CLOSE.run(descriptor);
        }
    }

    /** Receives a part of a file. */
    interface Extents {
        /** The last argument says that the file system does not show its holes, as NFS before 4.2 does not. */
        void accept(long start, long end, boolean hidesHoles) throws IOException;
    }

    /** Takes the account's user, group and further groups, or none for the agent's own. Later threads inherit the groups. */
    SourceFiles(long[] ids) throws IOException {
        account = ids.length == 0 ? agent : ids[0];
        if (ids.length > 0 && (agent == 0 || account != agent)) {
            int[] groups = Arrays.stream(ids).skip(2).mapToInt(id -> (int) id).toArray();
            try (Arena arena = Arena.ofConfined()) {
                Syscall.SETGROUPS.run(groups.length, arena.allocateFrom(ValueLayout.JAVA_INT, groups));
            }
            Syscall.SETRESGID.run(UNCHANGED, ids[1], UNCHANGED);
        }
    }

    /** Returns the account's user, unless that is the agent's. */
    Optional<Long> otherUser() {
        return Optional.of(account).filter(user -> user != agent);
    }

    /** Works as {@link Syscall#attempt} does. */
    long attempt(Syscall call, Object... arguments) throws IOException {
        if (account == agent) {
            return call.attempt(arguments);
        }
        Syscall.SETRESUID.run(UNCHANGED, account, UNCHANGED);
        long result = call.attempt(arguments);
        Syscall.SETRESUID.run(UNCHANGED, agent, UNCHANGED);
        return result;
    }

    private long call(Syscall call, Object... arguments) throws IOException {
        return Syscall.checked(attempt(call, arguments));
    }

    /** Returns a descriptor for lookups in a directory. It follows no link. */
    int openDirectory(int parent, String name) throws IOException {
        return (int) call(Syscall.OPENAT, parent, name, Syscall.O_PATH | Syscall.O_DIRECTORY | Syscall.O_NOFOLLOW);
    }

    /** Follows links, and returns a descriptor or the negated errno. Only the opening of a directory makes an automounter mount it. */
    long follow(int parent, String path) throws IOException {
        long directory = attempt(Syscall.OPENAT, parent, path, Syscall.O_PATH | Syscall.O_DIRECTORY);
        return directory == -Syscall.ENOTDIR ? attempt(Syscall.OPENAT, parent, path, Syscall.O_PATH) : directory;
    }

    /** Opening makes a client of NFS or of an object store ask its server. */
    Open open(Entry file) throws IOException {
        long descriptor = attempt(
                Syscall.OPENAT, file.place().parent(), file.place().name(), Syscall.O_NOFOLLOW | O_NONBLOCK | O_NOCTTY);
        requireUnchanged(descriptor != -Syscall.ENOENT);
        Status status = status((int) Syscall.checked(descriptor), "", true);
        requireUnchanged(status.type() == Status.FILE);
        return new Open((int) descriptor, status);
    }

    static void requireUnchanged(boolean unchanged) throws IOException {
        if (!unchanged) {
            throw new IOException("changed during the copy (expected: files that nobody writes any more)");
        }
    }

    /** Returns the status of a name in a directory, or without one that of the descriptor. A fresh one is not from a client's cache. */
    Status status(int descriptor, String name, boolean fresh) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment statx = arena.allocate(Status.BYTES, Long.BYTES);
            int flags = Syscall.AT_SYMLINK_NOFOLLOW | AT_EMPTY_PATH | (fresh ? AT_STATX_FORCE_SYNC : 0);
            var _ = call(Syscall.STATX, descriptor, name, flags, STATX_BASIC_STATS, statx);
            return Status.of(statx.asByteBuffer().order(ByteOrder.nativeOrder()));
        }
    }

    String readLink(int parent, String name) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment text = arena.allocate(Status.BLOCK + 1);
            var _ = call(Syscall.READLINKAT, parent, name, text, Status.BLOCK);
            return text.getString(0, StandardCharsets.ISO_8859_1);
        }
    }

    /** Returns the sorted names in a directory, and stops after more than so many. The dot needs the right to enter it. */
    List<String> list(int directory, long most) throws IOException {
        int listing = (int) call(Syscall.OPENAT, directory, ".", Syscall.O_DIRECTORY);
        List<String> names = new ArrayList<>();
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment buffer = arena.allocate(BUFFER_BYTES, Long.BYTES);
            for (long bytes;
                    names.size() <= most && (bytes = call(Syscall.GETDENTS, listing, buffer, BUFFER_BYTES)) > 0; ) {
                // A record has its length at byte 16 and its name at byte 19.
                for (long at = 0; at < bytes; at += buffer.get(ValueLayout.JAVA_CHAR, at + 16)) {
                    String name = buffer.getString(at + 19, StandardCharsets.ISO_8859_1);
                    if (!name.equals(".") && !name.equals("..")) {
                        names.add(name);
                    }
                }
            }
        }
        Syscall.CLOSE.run(listing);
        Collections.sort(names);
        return names;
    }

    boolean isInUserSpace(int descriptor) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment statfs = arena.allocate(Status.BYTES, Long.BYTES);
            return attempt(Syscall.FSTATFS, descriptor, statfs) == 0
                    && statfs.get(ValueLayout.JAVA_LONG, 0) == FUSE_SUPER_MAGIC;
        }
    }

    /** Passes on each part of a file that is not a hole. */
    void extents(Open file, Extents extents) throws IOException {
        long size = file.status().size();
        long firstHole = file.status().isDense() ? size : attempt(Syscall.LSEEK, file.descriptor(), 0, SEEK_HOLE);
        if (firstHole < 0 || firstHole >= size) {
            extents.accept(0, size, !file.status().isDense());
            return;
        }
        for (long end = 0, start;
                end < size && (start = attempt(Syscall.LSEEK, file.descriptor(), end, SEEK_DATA)) != -Syscall.ENXIO; ) {
            end = Math.min(size, call(Syscall.LSEEK, file.descriptor(), Syscall.checked(start), SEEK_HOLE));
            if (start < end) {
                extents.accept(start, end, false);
            }
        }
    }
}
