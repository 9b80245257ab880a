package io.surestate.server.replication.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.surestate.log.v1.SnapshotManifest;
import io.surestate.server.replication.log.Voter;
import io.surestate.statemachine.store.DamagedFileException;
import io.surestate.statemachine.store.SnapshotDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.NetUtils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Two Ratis servers: the leader has only a snapshot and the follower an older one, so there is no quorum until the snapshot arrives. */
class SnapshotTransferTest {
    private static final int FILES = 100;
    private static final int INDEX = 1_000;
    private static final Duration SOON = Duration.ofMinutes(2);

    @TempDir
    private Path directory;

    private Duration electionTimeout = Duration.ofSeconds(2);
    private final List<Voter> voters = List.of(voter("s1"), voter("s2"));

    @Tag("slow")
    @Test
    void sendsManySmallFilesInOneAttempt() throws Exception {
        writeSnapshot(FILES, 10);
        Replica follower = new Replica("s2", -1);

        transferTo(follower);

        assertThat(follower.chunks).as("each file and the manifest, once").hasValue(FILES + 1);
    }

    @Tag("slow")
    @Test
    void startsAgainAfterTheFollowerFailedAChunk() throws Exception {
        writeSnapshot(2, 5 << 20);
        Replica follower = new Replica("s2", 3);

        transferTo(follower);

        assertThat(follower.chunks).hasValueGreaterThanOrEqualTo(3 + 11);
    }

    @Tag("slow")
    @Test
    void aSnapshotThatIsDamagedOnArrivalIsRefusedAndSentAgain() throws Exception {
        writeSnapshot(2, 100);
        Replica follower = new Replica("s2", -1);
        follower.beforeInstall = () -> {
            if (follower.installs.get() == 1) {
                flip(transfers().get(0).resolve("s_1_" + INDEX + "/0.sst"));
            }
        };

        transferTo(follower);

        assertThat(follower.installs).hasValue(2);
    }

    @Tag("slow")
    @Test
    void aDamagedFileIsReportedByTheSenderAndItsTransferLeavesNothing() throws Exception {
        writeSnapshot(2, 5 << 20);
        writeFollowersSnapshot();
        Replica leader = new Replica("s1", -1);
        Replica follower = new Replica("s2", -1);
        RaftServer first = leader.start();
        try {
            flip(snapshot("s1").resolve("1.sst"));
            try (RaftServer second = follower.start()) {
                await().atMost(SOON).until(() -> leader.faults.size() > 1);
                assertThat(committed(second)).isLessThan(committed(first));
                first.close();
                await().atMost(SOON).until(() -> transfers().isEmpty());
            }
        } finally {
            first.close();
        }
        assertThat(leader.faults.get(0))
                .isInstanceOf(DamagedFileException.class)
                .hasMessageContaining("1.sst");
        assertThat(follower.chunks).hasPositiveValue();
        assertThat(follower.installs).hasValue(0);
    }

    /** Longer than three keepalive pings, after which a gRPC server closes the connection unless it permits them. */
    @Test
    @Tag("replication")
    void aReceiverWithASlowDiskIsWaitedFor() throws Exception {
        electionTimeout = Duration.ofMinutes(1);
        writeSnapshot(2, 100);
        Replica follower = new Replica("s2", -1);
        follower.beforeInstall =
                () -> await().pollDelay(Duration.ofSeconds(45)).atMost(SOON).until(() -> true);
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        Logger senders = (Logger) LoggerFactory.getLogger(SnapshotSendingAppender.class);
        senders.addAppender(lines);
        try {
            transferTo(follower);
        } finally {
            senders.detachAppender(lines);
        }

        assertThat(lines.list)
                .extracting(ILoggingEvent::getFormattedMessage)
                .containsExactly("Snapshot of revision 1000 sent to server s2");
    }

    @Tag("slow")
    @Test
    void acceptsAReplyThatArrivesBeforeTheSendReturns() throws Exception {
        SnapshotTransfer transfer = new SnapshotTransfer(() -> true, () -> {}, () -> {});
        AtomicInteger sent = new AtomicInteger();

        InstallSnapshotReplyProto last = transfer.send(
                chunks(),
                chunk -> transfer.onNext(InstallSnapshotReplyProto.newBuilder()
                        .setRequestIndex(sent.getAndIncrement())
                        .build()));

        assertThat(last.getRequestIndex()).isEqualTo(FILES - 1);
    }

    @Tag("slow")
    @Test
    void sendsNoMoreThanTheWindowWithoutAReply() {
        SnapshotTransfer transfer = new SnapshotTransfer(() -> true, () -> {}, () -> {});
        List<InstallSnapshotRequestProto> sent = new ArrayList<>();
        transfer.onError(new IOException("connection reset"));

        assertThatThrownBy(() -> transfer.send(chunks(), sent::add)).hasMessage("connection reset");
        assertThat(sent).hasSize(SnapshotTransfer.WINDOW_CHUNKS);
    }

    private static Iterator<InstallSnapshotRequestProto> chunks() {
        return Collections.nCopies(FILES, InstallSnapshotRequestProto.getDefaultInstance())
                .iterator();
    }

    private List<Path> transfers() {
        try (Stream<Path> children = Files.list(directory.resolve("s2/incoming"))) {
            return children.toList();
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    private static void flip(Path file) {
        try {
            byte[] bytes = Files.readAllBytes(file);
            bytes[0] ^= 1;
            Files.write(file, bytes);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private void writeFollowersSnapshot() throws IOException {
        SnapshotDirectory.seal(
                Files.createDirectories(directory.resolve("s2/snapshots/s_1_1")),
                SnapshotManifest.getDefaultInstance());
    }

    private void transferTo(Replica follower) throws IOException {
        writeFollowersSnapshot();
        try (RaftServer first = new Replica("s1", -1).start();
                RaftServer second = follower.start()) {
            await().atMost(SOON).until(() -> committed(first) > INDEX && committed(second) > INDEX);
        }
        assertThat(SnapshotDirectory.verify(snapshot("s2")))
                .isPresent()
                .isEqualTo(SnapshotDirectory.verify(snapshot("s1")));
    }

    private static long committed(RaftServer server) throws IOException {
        return server.getDivision(server.getGroupIds().iterator().next())
                .getRaftLog()
                .getLastCommittedIndex();
    }

    private void writeSnapshot(int files, int bytes) throws IOException {
        Path snapshot = Files.createDirectories(snapshot("s1"));
        Random random = new Random(1);
        for (int i = 0; i < files; i++) {
            byte[] content = new byte[bytes];
            random.nextBytes(content);
            Files.write(snapshot.resolve(i + ".sst"), content);
        }
        SnapshotDirectory.seal(snapshot, SnapshotManifest.getDefaultInstance());
    }

    private Path snapshot(String server) {
        return directory.resolve(server + "/snapshots/s_1_" + INDEX);
    }

    private static Voter voter(String id) {
        return new Voter(id, "127.0.0.1:" + NetUtils.getFreePort(), "");
    }

    private final class Replica extends BaseStateMachine {
        final AtomicInteger chunks = new AtomicInteger();
        final AtomicInteger installs = new AtomicInteger();
        final List<Throwable> faults = new CopyOnWriteArrayList<>();
        volatile Runnable beforeInstall = () -> {};
        private final String id;
        private final int failingChunk;
        private final SnapshotStore snapshots;

        Replica(String id, int failingChunk) {
            this.id = id;
            this.failingChunk = failingChunk;
            this.snapshots = new SnapshotStore(directory.resolve(id));
        }

        RaftServer start() throws IOException {
            RaftSettings settings = new RaftSettings(
                    id, "transfer", voters, false, directory.resolve(id), electionTimeout, 100, 1 << 20);
            RaftServer server = RaftServer.newBuilder()
                    .setServerId(RaftPeerId.valueOf(id))
                    .setGroup(RaftGroup.valueOf(
                            RaftGroupId.valueOf(new UUID(1, 1)),
                            voters.stream().map(RatisMembers::toPeer).toList()))
                    .setStateMachine(this)
                    .setProperties(settings.toProperties())
                    .build();
            server.start();
            return server;
        }

        @Override
        public void initialize(RaftServer server, RaftGroupId group, RaftStorage storage) throws IOException {
            super.initialize(server, group, storage);
            snapshots.init(storage);
            reinitialize();
        }

        @Override
        public void notifyLogFailed(Throwable cause, LogEntryProto entry) {
            faults.add(cause);
        }

        @Override
        public void pause() {
            installs.incrementAndGet();
            beforeInstall.run();
            try {
                if (!snapshots.incoming().accept()) {
                    throw new IOException("refused");
                }
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            }
            getLifeCycle().transition(LifeCycle.State.PAUSING);
            getLifeCycle().transition(LifeCycle.State.PAUSED);
        }

        @Override
        public void reinitialize() {
            snapshots.refresh();
            Optional.ofNullable(snapshots.getLatestSnapshot())
                    .ifPresent(latest -> setLastAppliedTermIndex(latest.getTermIndex()));
            getLifeCycle().startAndTransition(() -> {});
        }

        @Override
        public StateMachineStorage getStateMachineStorage() {
            return snapshots;
        }

        /** Ratis calls this once for each chunk that it writes. */
        @Override
        public SnapshotInfo getLatestSnapshot() {
            boolean chunk = StackWalker.getInstance()
                    .walk(frames ->
                            frames.anyMatch(frame -> frame.getMethodName().equals("appendSnapshot")));
            if (chunk && chunks.incrementAndGet() == failingChunk) {
                throw new IllegalStateException("injected failure");
            }
            return super.getLatestSnapshot();
        }
    }
}
