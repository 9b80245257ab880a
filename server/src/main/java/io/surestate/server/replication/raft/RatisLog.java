package io.surestate.server.replication.raft;

import com.google.protobuf.CodedOutputStream;
import io.surestate.log.v1.LogEntry;
import io.surestate.server.replication.disk.Directories;
import io.surestate.server.replication.log.DamagedLogException;
import io.surestate.server.replication.log.Elections;
import io.surestate.server.replication.log.FollowerTerm;
import io.surestate.server.replication.log.LeaderConfirmation;
import io.surestate.server.replication.log.Leadership;
import io.surestate.server.replication.log.LogConsumer;
import io.surestate.server.replication.log.LogConsumer.SnapshotPosition;
import io.surestate.server.replication.log.Membership;
import io.surestate.server.replication.log.MembershipChangedException;
import io.surestate.server.replication.log.Peers;
import io.surestate.server.replication.log.ProposalFailedException;
import io.surestate.server.replication.log.ReplicatedLog;
import io.surestate.server.replication.log.SnapshotSource;
import io.surestate.server.replication.log.Voter;
import io.surestate.server.replication.raft.PendingProposals.Proposal;
import io.surestate.statemachine.AppliedEntry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import javax.net.ssl.SSLContext;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SnapshotManagementRequest;
import org.apache.ratis.protocol.exceptions.LeaderNotReadyException;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.apache.ratis.protocol.exceptions.RaftException;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.metrics.SegmentedRaftLogMetrics;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The replicated log on Apache Ratis. Thread-safe. Proposals are submitted inside the process, each with a call id of its own; a
 * follower refuses them with a hint and asks the leader for read indexes.
 */
public final class RatisLog implements ReplicatedLog {
    /** Long pauses of a machine that is only busy are shorter. */
    private static final int STALL_ELECTIONS_MAX = 10;

    /** The systemd unit kills the server 30 s after the stop signal. */
    private static final Duration CLOSE_MAX = Duration.ofSeconds(20);

    private static final long PUBLISH_MILLIS_MAX = 60_000;
    private static final Logger LOG = LoggerFactory.getLogger(RatisLog.class);

    private final RaftSettings settings;
    private final LogConsumer consumer;
    private final Peers peerCalls;
    private final RatisStateMachine stateMachine;
    private final RatisMembers members;
    private final SnapshotStore snapshots;
    private final RaftServer server;
    private final RaftPeerId self;
    private final RaftGroupId groupId;
    private final PendingProposals proposals = new PendingProposals();
    private final StableVoters voters = new StableVoters(this::configuration);
    private final VoteFilter votes = new VoteFilter();
    private final Object leadershipLock = new Object();
    private final LogHealth health;
    private volatile Leadership leadership = Leadership.UNKNOWN;
    private volatile boolean closing;
    private volatile LongConsumer commitNanos = nanos -> {};

    /** Opens the server's state through the consumer; takes part only after {@link #start()}. */
    public RatisLog(RaftSettings settings, LogConsumer consumer, Peers peerCalls, SnapshotSource snapshotSource) {
        this(settings, consumer, peerCalls, snapshotSource, Optional.empty(), ConnectionCheck.NONE);
    }

    /** As above, with mutual TLS if there is a context. */
    public RatisLog(
            RaftSettings settings,
            LogConsumer consumer,
            Peers peerCalls,
            SnapshotSource snapshotSource,
            Optional<SSLContext> tls,
            ConnectionCheck check) {
        this.snapshots = new SnapshotStore(settings.directory());
        this.settings = settings;
        this.peerCalls = peerCalls;
        this.consumer = consumer;
        this.self = RaftPeerId.valueOf(settings.self());
        this.groupId = settings.groupId();
        List<RaftPeer> peers =
                settings.firstVoters().stream().map(RatisMembers::toPeer).toList();
        this.stateMachine = new RatisStateMachine(
                consumer,
                proposals,
                snapshots,
                snapshotSource,
                settings,
                this::refreshLeadership,
                this::askToPublishSnapshot,
                this::failed);
        try {
            new MetadataFiles(settings.logDirectory()).recover();
            this.server = RaftServer.newBuilder()
                    .setServerId(self)
                    .setGroup(RaftGroup.valueOf(groupId, peers))
                    .setStateMachine(stateMachine)
                    .setProperties(settings.toProperties())
                    .setParameters(PeerTransport.parameters(tls, check, voters, votes))
                    .setOption(RaftStorage.StartupOption.RECOVER)
                    .build();
        } catch (IOException cannotOpen) {
            throw new UncheckedIOException(cannotOpen);
        }
        this.members = new RatisMembers(server, groupId, settings, voters);
        this.health = new LogHealth(
                stateMachine, members, settings.electionTimeoutMin().multipliedBy(STALL_ELECTIONS_MAX), this::failed);
    }

    /** Throws {@link DamagedLogException} where the disk does not hold what this server confirmed, or {@link MembershipChangedException}. */
    public void start() {
        try {
            server.start();
        } catch (IOException | RuntimeException cannotStart) {
            for (Throwable cause = cannotStart; cause != null; cause = cause.getCause()) {
                if (cause instanceof DamagedLogException || cause instanceof MembershipChangedException) {
                    throw (RuntimeException) cause;
                }
            }
            throw new IllegalStateException(cannotStart);
        }
    }

    /** Reports how long each proposal takes until it is applied, and each fsync of the log. Call after {@link #start}. */
    public void observe(LongConsumer commitNanos, LongConsumer fsyncNanos) {
        this.commitNanos = commitNanos;
        try {
            if (server.getDivision(groupId).getRaftLog().getRaftLogMetrics() instanceof SegmentedRaftLogMetrics metrics
                    && metrics.getSyncTimer() instanceof RatisMetrics.SyncTimer timer) {
                timer.listen(fsyncNanos);
            }
        } catch (IOException notStarted) {
            throw new UncheckedIOException(notStarted);
        }
    }

    /** Periodically records the commit index, so that a truncated log is detected at start. */
    public void noteReached() {
        try {
            stateMachine.noteReached();
        } catch (IOException cannotWrite) {
            // The previous record is still valid, and other writes will report a full disk.
            return;
        }
    }

    @Override
    public CompletableFuture<AppliedEntry> propose(LogEntry entry) {
        Proposal proposal = proposals.open();
        long start = System.nanoTime();
        proposal.applied().thenRun(() -> commitNanos.accept(System.nanoTime() - start));
        submit(proposal, Message.valueOf(encode(entry))).whenComplete((reply, failure) -> {
            if (failure != null) {
                proposals.fail(proposal, failure);
            }
        });
        return proposal.applied();
    }

    /**
     * Not by Ratis' own reads: an idle leader answers those without asking anybody, because its commit index was acknowledged before, and
     * so may answer after it was replaced.
     */
    @Override
    public CompletableFuture<Long> readIndex() {
        try {
            RaftServer.Division division = server.getDivision(groupId);
            DivisionInfo info = division.getInfo();
            long term = info.getCurrentTerm();
            if (!info.isLeader()) {
                return readIndexOfLeader(info);
            }
            if (!info.isLeaderReady()) {
                return CompletableFuture.failedFuture(
                        ProposalFailedException.rejected("the new leader is not ready yet"));
            }
            long committed = division.getRaftLog().getLastCommittedIndex();
            return LeaderConfirmation.ask(term, members.others(), peerCalls).thenApply(confirmed -> committed);
        } catch (IOException notThereYet) {
            return CompletableFuture.failedFuture(ProposalFailedException.rejected("the log is not open"));
        }
    }

    private CompletableFuture<Long> readIndexOfLeader(DivisionInfo info) {
        RaftPeerId leader = info.getLeaderId();
        return leader == null || leader.equals(self)
                ? CompletableFuture.failedFuture(ProposalFailedException.notLeader(Optional.empty()))
                : peerCalls.readIndex(leader.toString(), new FollowerTerm(settings.self(), info.getCurrentTerm()));
    }

    @Override
    public Optional<Long> readIndexFor(FollowerTerm asking) {
        try {
            RaftServer.Division division = server.getDivision(groupId);
            long term = division.getInfo().getCurrentTerm();
            return division.getInfo().isLeaderReady()
                            && LeaderConfirmation.isConfirmedBy(asking, term, members.others())
                    ? Optional.of(division.getRaftLog().getLastCommittedIndex())
                    : Optional.empty();
        } catch (IOException notThereYet) {
            return Optional.empty();
        }
    }

    @Override
    public long currentTerm() {
        try {
            return server.getDivision(groupId).getInfo().getCurrentTerm();
        } catch (IOException notThereYet) {
            return -1;
        }
    }

    private CompletableFuture<RaftClientReply> submit(Proposal proposal, Message message) {
        if (closing) {
            return CompletableFuture.failedFuture(ProposalFailedException.rejected("the server is stopping"));
        }
        RaftClientRequest request = RaftClientRequest.newBuilder()
                .setClientId(proposals.clientId())
                .setServerId(self)
                .setGroupId(groupId)
                .setCallId(proposal.callId())
                .setMessage(message)
                .setType(RaftClientRequest.writeRequestType())
                .build();
        CompletableFuture<RaftClientReply> reply;
        try {
            // The server's own method hands the request to another thread and waits for it.
            reply = ((RaftClientAsynchronousProtocol) server.getDivision(groupId)).submitClientRequestAsync(request);
        } catch (IOException | RuntimeException failed) {
            String reason = String.valueOf(failed.getMessage());
            return CompletableFuture.failedFuture(
                    proposal.mayBeAppended()
                            ? ProposalFailedException.unknown(reason)
                            : ProposalFailedException.rejected(reason));
        }
        return reply.handle((answer, failure) -> {
            if (failure != null) {
                throw ProposalFailedException.unknown(String.valueOf(failure.getMessage()));
            }
            RaftException refused = answer.getException();
            if (refused == null && answer.isSuccess()) {
                return answer;
            }
            // A leader that steps down also says "not leader", and its successor may commit the entry all the same.
            throw proposal.mayBeAppended()
                    ? ProposalFailedException.unknown(String.valueOf(refused))
                    : refusal(refused);
        });
    }

    private Optional<Collection<RaftPeer>> configuration() {
        try {
            return Optional.of(server.getDivision(groupId).getRaftConf().getCurrentPeers());
        } catch (IOException notThereYet) {
            return Optional.empty();
        }
    }

    private void failed(Throwable cause) {
        if (!closing) {
            consumer.failed(cause);
        }
    }

    private static ProposalFailedException refusal(@org.jspecify.annotations.Nullable RaftException refused) {
        if (refused instanceof NotLeaderException notLeader) {
            RaftPeer leader = notLeader.getSuggestedLeader();
            return ProposalFailedException.notLeader(
                    leader == null
                            ? Optional.empty()
                            : Optional.of(leader.getId().toString()));
        }
        if (refused instanceof LeaderNotReadyException) {
            return ProposalFailedException.rejected("the new leader is not ready yet");
        }
        return ProposalFailedException.unknown(String.valueOf(refused));
    }

    private static ByteString encode(LogEntry entry) {
        byte[] bytes = new byte[entry.getSerializedSize()];
        try {
            CodedOutputStream out = CodedOutputStream.newInstance(bytes);
            entry.writeTo(out);
            out.checkNoSpaceLeft();
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return UnsafeByteOperations.unsafeWrap(bytes);
    }

    @Override
    public Leadership leadership() {
        return leadership;
    }

    /** Reads the truth from Ratis and tells the consumer what changed. Ratis is asked outside the lock, which its own threads may want. */
    private void refreshLeadership() {
        observe().ifPresent(seen -> {
            synchronized (leadershipLock) {
                if (isNewer(seen)) {
                    leadership = seen;
                    consumer.leadershipChanged(seen);
                }
            }
        });
    }

    /** Terms never go back, and within a term a leader does not become less ready: such an observation is only late. */
    private boolean isNewer(Leadership seen) {
        boolean late = seen.term() < leadership.term()
                || (seen.term() == leadership.term() && leadership.ready() && seen.leading() && !seen.ready());
        return !late && !seen.equals(leadership);
    }

    private Optional<Leadership> observe() {
        try {
            DivisionInfo info = server.getDivision(groupId).getInfo();
            if (info.isLeader()) {
                return Optional.of(Leadership.leader(info.getCurrentTerm(), settings.self(), info.isLeaderReady()));
            }
            RaftPeerId leader = info.getLeaderId();
            return Optional.of(Leadership.follower(
                    info.getCurrentTerm(), Optional.ofNullable(leader).map(RaftPeerId::toString)));
        } catch (IOException notThereYet) {
            return Optional.empty();
        }
    }

    /** Ratis publishes snapshots on the thread that hands entries over, and purges the log after. */
    private void askToPublishSnapshot() {
        SnapshotManagementRequest request =
                SnapshotManagementRequest.newCreate(ClientId.randomId(), self, groupId, 1, PUBLISH_MILLIS_MAX, 1);
        server.snapshotManagementAsync(request).whenComplete((reply, failure) -> {
            if (failure != null || !reply.isSuccess()) {
                LOG.warn("Snapshot not published yet: {}", failure == null ? reply : failure.getMessage());
            }
        });
    }

    /** Periodically checks what Ratis does not report: lost leadership, stalled apply, a closed log. */
    public void poll() {
        refreshLeadership();
        stateMachine.writeSnapshotIfDue();
        try {
            health.check(server.getDivision(groupId), leadership);
        } catch (IOException notThereYet) {
            return;
        }
    }

    @Override
    public Optional<String> applyStall() {
        return health.applyStall();
    }

    @Override
    public List<Voter> voters() {
        return members.voters();
    }

    @Override
    public Set<String> reachable() {
        return members.reachable();
    }

    public Optional<Path> newestSnapshot() {
        return snapshots.newestDirectory();
    }

    /** -1 = there is none. */
    public long newestSnapshotIndex() {
        return snapshots.newestIndex();
    }

    /** Moves a snapshot into the empty directory of a log, which will begin behind it. */
    public static void beginWith(Path logDirectory, Path snapshot, SnapshotPosition position) throws IOException {
        SnapshotStore snapshots = new SnapshotStore(logDirectory);
        Files.createDirectories(snapshots.getSnapshotDir().toPath());
        snapshots.publish(snapshot, position);
        Directories.sync(logDirectory);
    }

    public Elections elections() {
        return new RatisElections(server, groupId, votes);
    }

    /** Membership changes. */
    public Membership membership() {
        return members;
    }

    @Override
    public void close() {
        closing = true;
        stateMachine.stopping();
        var _ = LogShutdown.close(server, groupId, CLOSE_MAX);
    }
}
