package io.surestate.agent.copier;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.PrimitiveIterator;
import java.util.concurrent.Executor;
import java.util.stream.LongStream;

/** Measures a source, copies it, and checks that it has not changed meanwhile. It is used once. */
final class TreeCopy {
    private static final int OTHERS_READ = 04;

    private final SourceFiles files;
    private final SourceTree tree;
    private final Progress progress;
    private final FileCopy content;
    private final Pipeline pipeline;
    private final LongStream.Builder stamps = LongStream.builder();

    TreeCopy(SourceFiles files, SourceTree tree, Progress progress, Executor workers, Instant now) {
        this.files = files;
        this.tree = tree;
        this.progress = progress;
        this.content = new FileCopy(files, progress, now);
        this.pipeline = new Pipeline(tree, workers);
    }

    void run() throws IOException {
        Measurement measured = new Measurement();
        tree.walk(measured);
        content.awaitTickAfter(measured.newest.orElseThrow(
                () -> new IOException("has no files (expected: some, and their file system mounted)")));
        int home = (int) Syscall.OPENAT.call(
                Syscall.AT_FDCWD, progress.begin(measured.bytes, measured.entries), Syscall.O_DIRECTORY);
        Syscall.FCHMOD.run(home, 0700);
        tree.walk(new Writing(home));
        pipeline.finish(0);
        Verification verified = new Verification();
        tree.walk(verified);
        pipeline.finish(0);
        SourceFiles.requireUnchanged(!verified.expected.hasNext());
        if (files.otherUser().isPresent()) {
            admit(home, files.otherUser().get());
        }
    }

    private final class Measurement implements SourceTree.Visitor {
        private long bytes;
        private long entries;
        private Optional<Instant> newest = Optional.empty();

        @Override
        public void visit(Entry entry) throws IOException {
            entries++;
            add(entry.overhead());
            progress.advance(0);
            Status status = entry.status();
            if (entry.kind() != Entry.Kind.FILE) {
                return;
            }
            newest = newest.filter(status.changed()::isBefore).or(() -> Optional.of(status.changed()));
            if (status.isDense() && (status.mode() & OTHERS_READ) != 0) {
                add(status.size());
                return;
            }
            // A file that cannot be read must show before other copies are evicted.
            try (SourceFiles.Open file = files.open(entry)) {
                long stored = file.status().storedBytes();
                files.extents(file, (start, end, hidesHoles) -> add(hidesHoles && stored > 0 ? stored : end - start));
            }
        }

        private void add(long more) {
            bytes = Math.min(bytes + Status.inBlocks(more), Progress.BYTES_MAX);
        }
    }

    /** The walk makes the directories. Workers meanwhile copy the files, since one at a time would mostly wait for its server. */
    private final class Writing implements SourceTree.Visitor {
        private final Deque<Integer> directories = new ArrayDeque<>();
        private int top;

        Writing(int home) {
            directories.push(home);
        }

        @Override
        public void visit(Entry entry) throws IOException {
            int into = directories.element();
            progress.claim(entry.overhead(), 1);
            progress.advance(entry.overhead());
            if (entry.kind() == Entry.Kind.FILE) {
                pipeline.add(
                        entry.path(),
                        () -> content.copyIfGranted(entry, into),
                        copied -> stamps.add((copied.isPresent() ? copied.get() : make(entry, into)).stamp()));
                return;
            }
            if (entry.kind() == Entry.Kind.DIRECTORY) {
                Syscall.MKDIRAT.run(into, entry.name(), 0700);
                directories.push((int) Syscall.OPENAT.call(into, entry.name(), Syscall.O_DIRECTORY));
                top = entry.path().isEmpty() ? directories.element() : top;
            }
            pipeline.add(entry.path(), () -> stamps.add(make(entry, into).stamp()));
        }

        private Entry make(Entry entry, int into) throws IOException {
            switch (entry.kind()) {
                case FILE -> {
                    return content.copy(entry, into);
                }
                case HARD_LINK -> Syscall.LINKAT.run(top, entry.target(), into, entry.name(), 0);
                case LINK -> Syscall.SYMLINKAT.run(entry.target(), into, entry.name());
                case SPECIAL ->
                    Syscall.MKNODAT.run(into, entry.name(), entry.status().type() | 0444, 0);
                case DIRECTORY -> {}
            }
            if (entry.kind() == Entry.Kind.LINK || entry.kind() == Entry.Kind.SPECIAL) {
                FileCopy.setTime(entry, into);
            }
            return entry;
        }

        @Override
        public void leave(Entry directory) throws IOException {
            int made = directories.pop();
            int into = directories.element();
            pipeline.add(directory.path(), () -> {
                Syscall.FCHMOD.run(made, 0555);
                Syscall.CLOSE.run(made);
                FileCopy.setTime(directory, into);
            });
        }

        @Override
        public void release(int descriptor) throws IOException {
            pipeline.add("", () -> Syscall.CLOSE.run(descriptor));
        }
    }

    /** If each entry is still as it was when it was opened, then the copy is what the source was at the end of the copying. */
    private final class Verification implements SourceTree.Visitor {
        private final PrimitiveIterator.OfLong expected = stamps.build().iterator();
        private final Map<Long, Boolean> inUserSpace = new HashMap<>();

        @Override
        public void visit(Entry entry) throws IOException {
            SourceFiles.requireUnchanged(expected.hasNext());
            long stamp = expected.nextLong();
            progress.advance(0);
            if (entry.kind() == Entry.Kind.FILE && isInUserSpace(entry)) {
                pipeline.add(
                        entry.path(),
                        () -> reopened(entry),
                        fresh -> SourceFiles.requireUnchanged(fresh.stamp() == stamp));
            } else {
                SourceFiles.requireUnchanged(entry.stamp() == stamp);
            }
        }

        /** A file system in user space, such as s3fs, can have a cache of its own, which only the opening of a file renews. */
        private boolean isInUserSpace(Entry entry) throws IOException {
            if (!inUserSpace.containsKey(entry.status().device())) {
                inUserSpace.put(
                        entry.status().device(),
                        files.isInUserSpace(entry.place().parent()));
            }
            return inUserSpace.getOrDefault(entry.status().device(), false);
        }

        private Entry reopened(Entry entry) throws IOException {
            try (SourceFiles.Open file = files.open(entry)) {
                return entry.with(file.status());
            }
        }

        @Override
        public void release(int descriptor) throws IOException {
            pipeline.add("", () -> Syscall.CLOSE.run(descriptor));
        }

        @Override
        public boolean isFresh() {
            return true;
        }
    }

    /**
     * Lets only the account through the directory. That stays the agent's, since its owner could put a link in place of the copy, which
     * root then mounts. Source: linux/posix_acl_xattr.h.
     */
    private static void admit(int home, long user) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            // After the version, each entry has permissions with a tag, and an id. The tags are the owner, a user, the
            // group, the mask and others.
            MemorySegment list = arena.allocateFrom(
                    ValueLayout.JAVA_INT, 2, 0x70001, 0, 0x10002, (int) user, 0x4, 0, 0x10010, 0, 0x20, 0);
            Syscall.FSETXATTR.run(home, "system.posix_acl_access", list, list.byteSize(), 0);
        } catch (IOException failed) {
            throw new IOException(
                    "cannot be opened to its account: " + failed.getMessage()
                            + " (expected: storage.dataSetDir on a file system with POSIX access control lists)",
                    failed);
        }
    }
}
