package io.surestate.server.raft;

import io.surestate.server.disk.Folders;
import io.surestate.server.log.LogConsumer.SnapshotPosition;
import io.surestate.statemachine.store.SnapshotFolder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.ratis.io.MD5Hash;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.SnapshotRetentionPolicy;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.util.MD5FileUtil;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The snapshots of one server: {@code snapshots/s_<term>_<index>/}, each a folder that a manifest completes. Only a
 * folder whose every file matches its manifest counts. An installed snapshot replaces the whole directory by a rename.
 */
final class SnapshotStore implements StateMachineStorage {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotStore.class);
    private static final Pattern NAME = Pattern.compile("s_(\\d+)_(\\d+)");
    private static final String MD5_SUFFIX = ".md5";

    /** The older one serves where the newest is damaged. */
    static final int SNAPSHOTS_KEPT = 2;

    private final Path store;
    private final Path incoming;

    private final AtomicLong written = new AtomicLong();
    private final Set<Path> damaged = ConcurrentHashMap.newKeySet();
    /** The snapshots that were the latest since the last refresh, by directory. */
    private final Map<Path, SendableSnapshot> sendable = new ConcurrentHashMap<>();

    private volatile Optional<SendableSnapshot> latest = Optional.empty();

    SnapshotStore(Path folder) {
        this.store = folder.resolve("snapshots");
        this.incoming = folder.resolve("incoming");
    }

    @Override
    public void init(RaftStorage storage) throws IOException {
        open();
    }

    /** Clears away what a crash left, and verifies the snapshots. */
    void open() throws IOException {
        recoverInstall();
        Files.createDirectories(store);
        Folders.delete(incoming);
        Files.createDirectories(incoming);
        refresh();
    }

    /** Looks at the disk again: after an install, and at start. */
    void refresh() {
        damaged.clear();
        sendable.clear();
        latest = newestFirst().filter(this::intact).findFirst().map(this::describe);
    }

    /** Index of the newest snapshot; -1 = none. */
    long newestIndex() {
        return latest.map(SendableSnapshot::getIndex).orElse(RaftLog.INVALID_LOG_INDEX);
    }

    /**
     * Entries up to there are in the older snapshot that is kept too, which a server needs where the newest is damaged; -1 = none. The
     * log must keep the others.
     */
    long purgeableIndex() {
        return newestFirst()
                .filter(folder -> !damaged.contains(folder))
                .skip(SNAPSHOTS_KEPT - 1L)
                .findFirst()
                .map(folder -> position(folder).index())
                .orElse(RaftLog.INVALID_LOG_INDEX);
    }

    /** -1 = none is. */
    long newestDamagedIndex() {
        return damaged.stream()
                .mapToLong(folder -> position(folder).index())
                .max()
                .orElse(RaftLog.INVALID_LOG_INDEX);
    }

    /** The follower that receives a snapshot needs the log from there on; {@link Long#MAX_VALUE} = none is being sent. */
    long oldestIndexBeingSent() {
        return sendable.values().stream()
                .filter(SendableSnapshot::isBeingSent)
                .mapToLong(SendableSnapshot::getIndex)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    Optional<Path> newestFolder() {
        return latest.map(info -> folder(new SnapshotPosition(info.getTerm(), info.getIndex())));
    }

    /** A folder that is not there yet, on the same file system, to write a snapshot into. */
    Path newFolder() throws IOException {
        incoming().deleteAbandoned();
        return incoming.resolve("own-" + written.incrementAndGet());
    }

    /** Makes a written folder the newest snapshot, in one step; deletes it where a newer one was installed meanwhile. */
    void publish(Path folder, SnapshotPosition position) throws IOException {
        if (position.index() <= newestIndex()) {
            Folders.delete(folder);
            return;
        }
        Path target = folder(position);
        Folders.delete(target);
        damaged.remove(target);
        Files.move(folder, target, StandardCopyOption.ATOMIC_MOVE);
        Folders.sync(store);
        latest = Optional.of(describe(target));
        for (Path replaced : damaged.stream()
                .filter(old -> position(old).index() < position.index())
                .toList()) {
            Folders.delete(replaced);
            damaged.remove(replaced);
        }
    }

    private boolean isBeingSent(Path folder) {
        SendableSnapshot snapshot = sendable.get(folder);
        return snapshot != null && snapshot.isBeingSent();
    }

    IncomingSnapshots incoming() {
        return new IncomingSnapshots(incoming);
    }

    @Override
    public @Nullable SnapshotInfo getLatestSnapshot() {
        return latest.orElse(null);
    }

    @Override
    public void format() {
        // Nothing of ours is to be wiped when Ratis formats its own folder.
    }

    @Override
    public void cleanupOldSnapshots(SnapshotRetentionPolicy policy) throws IOException {
        int kept = Math.max(1, policy.getNumSnapshotsRetained());
        for (Path old : newestFirst()
                .filter(folder -> !damaged.contains(folder))
                .skip(kept)
                .filter(folder -> !isBeingSent(folder))
                .toList()) {
            sendable.remove(old);
            Folders.delete(old);
        }
    }

    @Override
    public java.io.File getSnapshotDir() {
        return store.toFile();
    }

    @Override
    public java.io.File getTmpDir() {
        return incoming.toFile();
    }

    private Path folder(SnapshotPosition position) {
        return store.resolve("s_" + position.term() + "_" + position.index());
    }

    private Stream<Path> newestFirst() {
        return folders().stream()
                .sorted(Comparator.comparingLong(
                                (Path folder) -> position(folder).index())
                        .reversed());
    }

    private List<Path> folders() {
        if (!Files.isDirectory(store)) {
            return List.of();
        }
        try (Stream<Path> children = Files.list(store)) {
            return children.filter(child ->
                            NAME.matcher(child.getFileName().toString()).matches())
                    .toList();
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    /**
     * Ratis renames the snapshot directory aside, renames the installed one into place, and deletes the first. After a
     * crash in between, this restores the newest one set aside.
     */
    private void recoverInstall() throws IOException {
        List<Path> aside = directoriesSetAside();
        if (aside.isEmpty()) {
            return;
        }
        if (newestFirst().noneMatch(folder -> SnapshotFolder.verify(folder).isPresent())) {
            Path newest = aside.get(aside.size() - 1);
            LOG.warn("Interrupted snapshot install rolled back: {}", newest);
            Folders.delete(store);
            Files.move(newest, store, StandardCopyOption.ATOMIC_MOVE);
        }
        for (Path left : aside) {
            Folders.delete(left);
        }
    }

    private List<Path> directoriesSetAside() throws IOException {
        Path parent = store.toAbsolutePath().getParent();
        if (parent == null || !Files.isDirectory(parent)) {
            return List.of();
        }
        try (Stream<Path> siblings = Files.list(parent)) {
            return siblings.filter(path -> path.getFileName().toString().startsWith("snapshots.tmp"))
                    .sorted()
                    .toList();
        }
    }

    private boolean intact(Path folder) {
        boolean intact = SnapshotFolder.verifyQuickly(folder).isPresent();
        if (!intact) {
            damaged.add(folder);
            LOG.error("Corrupt snapshot ignored: {} is incomplete or differs from its checksums", folder);
        }
        return intact;
    }

    private static SnapshotPosition position(Path folder) {
        Matcher name = NAME.matcher(folder.getFileName().toString());
        if (!name.matches()) {
            throw new IllegalArgumentException("folder: " + folder + " (expected: s_<term>_<index>)");
        }
        return new SnapshotPosition(Long.parseLong(name.group(1)), Long.parseLong(name.group(2)));
    }

    private SendableSnapshot describe(Path folder) {
        SnapshotPosition position = position(folder);
        try (Stream<Path> children = Files.list(folder)) {
            List<FileInfo> files = children.filter(file -> !file.toString().endsWith(MD5_SUFFIX))
                    .sorted()
                    .map(file -> new FileInfo(file, storedMd5(file)))
                    .toList();
            SendableSnapshot described =
                    new SendableSnapshot(folder, files, TermIndex.valueOf(position.term(), position.index()));
            sendable.put(folder, described);
            return described;
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    /** Empty = Ratis computes it while it sends. */
    @SuppressWarnings("NullAway") // FileInfo takes null for "not known yet".
    private static MD5Hash storedMd5(Path file) {
        try {
            return MD5FileUtil.readStoredMd5ForFile(file.toFile());
        } catch (IOException unreadable) {
            return null;
        }
    }
}
