package io.surestate.server.replication.raft;

import org.apache.ratis.grpc.server.GrpcLogAppender;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.util.AwaitForSignal;
import org.jspecify.annotations.Nullable;

/** Ratis' log appender, which waits and sends heartbeats as {@link AppenderPace} says. Runs on the appender's thread. */
class PacedAppender extends GrpcLogAppender {
    private final AwaitForSignal wakeUp = new StickySignal();

    /** Each commit index is announced once; if that message is lost, the next heartbeat repeats it. */
    private long announced = RaftLog.INVALID_LOG_INDEX;

    private int closeAppends;
    private volatile boolean lingering;

    PacedAppender(RaftServer.Division server, LeaderState leader, FollowerInfo follower) {
        super(server, leader, follower);
    }

    @Override
    public AwaitForSignal getEventAwaitForSignal() {
        return wakeUp;
    }

    @Override
    public long getWaitTimeMs() {
        // Cleared before the state is read, so that a change after the read is either signalled or seen after a short
        // wait.
        lingering = false;
        if (hasAppendEntries()) {
            return super.getWaitTimeMs();
        }
        AppenderPace pace = pace();
        lingering = pace.isLingering();
        return pace.idleMillis();
    }

    /** Ratis also calls this, on any thread, for each reply and each commit, which leave nothing to send at once. */
    @Override
    public void notifyLogAppender() {
        if (!lingering || hasAppendEntries() || getHeartbeatWaitTimeMs() <= 0) {
            super.notifyLogAppender();
        }
    }

    /** Null = nothing is sent. */
    @Override
    public @Nullable AppendEntriesRequestProto newAppendEntriesRequest(long callId, boolean heartbeat)
            throws RaftLogIOException {
        AppenderPace pace = pace();
        if (hasAppendEntries()) {
            closeAppends = pace.countAppend();
        } else if (pace.isAnnouncementDue()) {
            closeAppends = pace.countAnnouncement();
            announced = getRaftLog().getLastCommittedIndex();
            return super.newAppendEntriesRequest(callId, true);
        }
        return heartbeat && pace.isHeartbeatNeedless() ? null : super.newAppendEntriesRequest(callId, heartbeat);
    }

    private AppenderPace pace() {
        return new AppenderPace(
                hasPendingDataRequests(),
                getRaftLog().getLastCommittedIndex()
                        > Math.max(announced, getFollower().getCommitIndex()),
                getFollower().getLastRpcResponseTime().elapsedTimeMs(),
                closeAppends,
                getHeartbeatWaitTimeMs());
    }
}
