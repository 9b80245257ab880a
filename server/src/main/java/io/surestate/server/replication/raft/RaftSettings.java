package io.surestate.server.replication.raft;

import io.surestate.api.limits.ApiLimits;
import io.surestate.server.replication.log.Voter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/**
 * Holds one server's Raft configuration.
 *
 * @param self is the id of this server, which must be among {@code configured}
 * @param clusterId names the Raft group, so that servers of different clusters never talk to each other
 * @param configured lists the servers of the configuration file. The founders of a cluster must all have the same list, which
 *     becomes the first set of voters. A server that joins an existing cluster needs to list only itself.
 * @param joins is true if the server was set up with --join, and so learns the voters from the log that the leader sends it
 * @param directory holds the log and the snapshots
 * @param electionTimeoutMin is the shortest time without a leader after which a follower starts an election. The longest is twice that.
 * @param snapshotEveryEntries is the number of applied entries after which a snapshot is due
 * @param segmentBytes is the size of one log file; the log is deleted in whole files
 */
public record RaftSettings(
        String self,
        String clusterId,
        List<Voter> configured,
        boolean joins,
        Path directory,
        Duration electionTimeoutMin,
        long snapshotEveryEntries,
        long segmentBytes) {
    private static final String APPENDER_RETRY = "1ms,10,100ms,20,500ms,1000000";
    /** Room for the frame that Ratis puts around an entry. */
    private static final int FRAME_BYTES = 64 << 10;

    /** How long a server that is brought up to date may say nothing: it may be busy with a large snapshot. */
    static final TimeDuration JOINING_SILENCE_MAX = TimeDuration.valueOf(1, TimeUnit.MINUTES);

    /** Closed files of the log whose entries stay in memory, beside the open one, for followers that are a little behind. */
    private static final int SEGMENTS_CACHED = 1;

    /** Each proposal has an id of its own, so that no answer is ever asked for again. */
    private static final TimeDuration ANSWERS_KEPT = TimeDuration.valueOf(1, TimeUnit.SECONDS);

    private static final long PREALLOCATED_BYTES = 4 << 20;

    public RaftSettings {
        configured = List.copyOf(configured);
    }

    private Voter selfConfigured() {
        return configured.stream()
                .filter(voter -> voter.id().equals(self))
                .findFirst()
                .orElseThrow();
    }

    RaftGroupId groupId() {
        return RaftGroupId.valueOf(UUID.nameUUIDFromBytes(clusterId.getBytes(StandardCharsets.UTF_8)));
    }

    /** Where Ratis keeps the segments, the term and the vote. */
    Path logDirectory() {
        return directory.resolve("log").resolve(groupId().getUuid().toString()).resolve("current");
    }

    Path reachedFile() {
        return directory.resolve("reached");
    }

    /** The initial configuration; empty for a joining server. */
    List<Voter> firstVoters() {
        return joins ? List.of() : configured;
    }

    RaftProperties toProperties() {
        RaftProperties p = new RaftProperties();
        RaftServerConfigKeys.setStorageDir(p, List.of(directory.resolve("log").toFile()));
        RaftServerConfigKeys.setRemovedGroupsDir(p, directory.resolve("removed").toFile());
        RaftConfigKeys.Rpc.setType(p, new PeerTransport());
        timeouts(p);
        logAndSnapshots(p);
        String address = selfConfigured().peerAddress();
        int colon = address.lastIndexOf(':');
        GrpcConfigKeys.Server.setHost(p, address.substring(0, colon));
        GrpcConfigKeys.Server.setPort(p, Integer.parseInt(address.substring(colon + 1)));
        return p;
    }

    private void timeouts(RaftProperties p) {
        RaftServerConfigKeys.Rpc.setTimeoutMin(p, millis(electionTimeoutMin.toMillis()));
        RaftServerConfigKeys.Rpc.setTimeoutMax(p, millis(2 * electionTimeoutMin.toMillis()));
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(p, millis(150));
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(p, millis(300));
        RaftServerConfigKeys.setStagingTimeout(p, JOINING_SILENCE_MAX);
        RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(p, millis(4 * electionTimeoutMin.toMillis()));
    }

    private void logAndSnapshots(RaftProperties p) {
        SizeInBytes message = SizeInBytes.valueOf(ApiLimits.MESSAGE_BYTES_MAX);
        RaftServerConfigKeys.Log.setLogMetadataEnabled(p, false);
        // Followers append on the stream's thread. Composing takes two more threads per entry, and on two cores starts
        // a new one.
        RaftServerConfigKeys.Log.setAppendEntriesComposeEnabled(p, false);
        RaftServerConfigKeys.Log.setSegmentSizeMax(p, SizeInBytes.valueOf(segmentBytes));
        RaftServerConfigKeys.Log.setSegmentCacheNumMax(p, SEGMENTS_CACHED);
        RaftServerConfigKeys.Log.setQueueByteLimit(p, message);
        RaftServerConfigKeys.RetryCache.setExpiryTime(p, ANSWERS_KEPT);
        RaftServerConfigKeys.Log.setPreallocatedSize(
                p, SizeInBytes.valueOf(Math.min(segmentBytes, PREALLOCATED_BYTES)));
        RaftServerConfigKeys.Log.setPurgeGap(p, 1);
        RaftServerConfigKeys.Log.setPurgeUptoSnapshotIndex(p, true);

        RaftServerConfigKeys.Log.setWriteBufferSize(p, SizeInBytes.valueOf(ApiLimits.MESSAGE_BYTES_MAX + FRAME_BYTES));
        RaftServerConfigKeys.Log.Appender.setBufferByteLimit(p, message);
        p.set(RaftServerConfigKeys.Log.Appender.RETRY_POLICY_KEY, APPENDER_RETRY);
        // GroupCommit batches already.
        RaftServerConfigKeys.Log.Appender.setWaitTimeMin(p, TimeDuration.ZERO);
        RaftServerConfigKeys.Snapshot.setAutoTriggerEnabled(p, true);
        // Only when it stops: else a SnapshotSchedule says when, and Ratis is asked to publish.
        RaftServerConfigKeys.Snapshot.setAutoTriggerThreshold(p, Long.MAX_VALUE);
        RaftServerConfigKeys.Snapshot.setRetentionFileNum(p, SnapshotStore.SNAPSHOTS_KEPT);
        GrpcConfigKeys.setMessageSizeMax(p, SizeInBytes.valueOf(2L * ApiLimits.MESSAGE_BYTES_MAX));
        RaftServerConfigKeys.Log.Appender.setSnapshotChunkSizeMax(p, SizeInBytes.valueOf(SnapshotTransfer.CHUNK_BYTES));
    }

    private static TimeDuration millis(long millis) {
        return TimeDuration.valueOf(millis, TimeUnit.MILLISECONDS);
    }
}
