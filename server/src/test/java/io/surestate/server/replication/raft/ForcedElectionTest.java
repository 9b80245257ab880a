package io.surestate.server.replication.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.surestate.log.v1.SnapshotManifest;
import io.surestate.server.replication.log.Elections;
import io.surestate.server.replication.log.Elections.LastEntry;
import io.surestate.server.replication.log.Voter;
import io.surestate.statemachine.store.SnapshotDirectory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc.RaftServerProtocolServiceImplBase;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.apache.ratis.util.NetUtils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A server with a snapshot and an empty log, whose only peer refuses pre-votes and never answers a real vote. */
@Tag("slow")
class ForcedElectionTest {
    private static final Duration SOON = Duration.ofMinutes(1);

    @TempDir
    private Path directory;

    private final List<RequestVoteRequestProto> requests = new CopyOnWriteArrayList<>();
    private Server peer;
    private RaftServer server;
    private Elections elections;

    @BeforeEach
    void start() throws IOException {
        peer = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(new Peer())
                .build()
                .start();
        List<Voter> voters = List.of(
                new Voter("s1", "127.0.0.1:" + NetUtils.getFreePort(), ""),
                new Voter("s2", "127.0.0.1:" + peer.getPort(), ""));
        SnapshotDirectory.seal(
                Files.createDirectories(directory.resolve("snapshots/s_3_40")), SnapshotManifest.getDefaultInstance());
        RaftSettings settings =
                new RaftSettings("s1", "forced", voters, false, directory, Duration.ofSeconds(1), 100, 1 << 20);
        server = RaftServer.newBuilder()
                .setServerId(RaftPeerId.valueOf("s1"))
                .setGroup(RaftGroup.valueOf(
                        settings.groupId(),
                        voters.stream().map(RatisMembers::toPeer).toList()))
                .setStateMachine(new Installed())
                .setProperties(settings.toProperties())
                .build();
        server.start();
        elections = new RatisElections(server, settings.groupId(), new VoteFilter());
    }

    @AfterEach
    void stop() throws IOException {
        peer.shutdownNow();
        server.close();
    }

    @Test
    void anEmptyLogEndsAtTheSnapshot() {
        assertThat(elections.lastEntry()).isEqualTo(new LastEntry(3, 40));
    }

    @Test
    void aCandidateThatGetsNoAnswerReturnsToPreVotes() {
        await().atMost(SOON).until(() -> !requests.isEmpty() && elections.start("s2"));

        await().atMost(SOON)
                .until(() -> requests.stream().anyMatch(vote -> vote.getPreVote() && vote.getCandidateTerm() > 0));

        // A paused process can miss the deadline of a round.
        assertThat(requests).filteredOn(vote -> !vote.getPreVote()).hasSizeBetween(1, 2);
    }

    private final class Peer extends RaftServerProtocolServiceImplBase {
        @Override
        public void requestVote(RequestVoteRequestProto request, StreamObserver<RequestVoteReplyProto> candidate) {
            requests.add(request);
            if (request.getPreVote()) {
                candidate.onNext(RequestVoteReplyProto.newBuilder()
                        .setServerReply(RaftRpcReplyProto.newBuilder()
                                .setReplyId(request.getServerRequest().getReplyId()))
                        .build());
                candidate.onCompleted();
            }
        }
    }

    private final class Installed extends BaseStateMachine {
        private final SnapshotStore snapshots = new SnapshotStore(directory);

        @Override
        public void initialize(RaftServer raft, RaftGroupId group, RaftStorage storage) throws IOException {
            super.initialize(raft, group, storage);
            snapshots.init(storage);
            setLastAppliedTermIndex(snapshots.getLatestSnapshot().getTermIndex());
            getLifeCycle().startAndTransition(() -> {});
        }

        @Override
        public StateMachineStorage getStateMachineStorage() {
            return snapshots;
        }
    }
}
