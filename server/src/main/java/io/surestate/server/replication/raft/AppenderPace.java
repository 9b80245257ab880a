package io.surestate.server.replication.raft;

/**
 * When a leader sends one follower a heartbeat. Pure.
 *
 * @param unacknowledged whether entries were sent and not acknowledged yet
 * @param commitIndexBehind whether the follower has yet to hear of the newest commit
 * @param lastGapMillis for how long the follower had nothing to append before it was sent its newest entries
 * @param heartbeatInMillis until the next periodic heartbeat
 */
record AppenderPace(
        boolean unacknowledged,
        boolean commitIndexBehind,
        long sinceReplyMillis,
        long lastGapMillis,
        long heartbeatInMillis) {
    /** Under load the next entry comes sooner and carries the commit index. */
    private static final long LINGER_MILLIS = 3;

    /** How long to wait when there is no entry to send. Ratis 3.3.0 does not wait at all after a connection failed. */
    long idleMillis() {
        return Math.min(heartbeatInMillis, isLingering() && unacknowledged ? LINGER_MILLIS : announcementInMillis());
    }

    /** Whether the next wait is so short that replies and commits need not end it. That is so under steady load. */
    boolean isLingering() {
        return (unacknowledged || commitIndexBehind) && sinceReplyMillis < lingerMillis();
    }

    /**
     * Whether to send the commit index by itself. Ratis leaves it to the next entry or periodic heartbeat, so reads and
     * watches on a follower would lag by up to half an election timeout.
     */
    boolean isAnnouncementDue() {
        return announcementInMillis() <= 0;
    }

    /** While too many entries are unacknowledged, Ratis answers each reply with another heartbeat. */
    boolean isHeartbeatNeedless() {
        return unacknowledged && heartbeatInMillis > 0;
    }

    /** Behind unacknowledged entries a heartbeat names no previous entry, and the follower ignores its commit index. */
    private long announcementInMillis() {
        return commitIndexBehind && !unacknowledged ? lingerMillis() - sinceReplyMillis : Long.MAX_VALUE;
    }

    /** Another entry is expected only if the last one came soon too. */
    private long lingerMillis() {
        return lastGapMillis < LINGER_MILLIS ? LINGER_MILLIS : 0;
    }
}
