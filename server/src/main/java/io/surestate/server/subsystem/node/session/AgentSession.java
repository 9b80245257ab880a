package io.surestate.server.subsystem.node.session;

import io.surestate.api.v1.DesiredState;
import io.surestate.api.v1.DiagnosisOrder;
import io.surestate.api.v1.HeartbeatAck;
import io.surestate.api.v1.Hello;
import io.surestate.api.v1.ReportAck;
import io.surestate.api.v1.ServerMessage;
import io.surestate.api.v1.Welcome;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A registered agent's present stream. Only the leader loop changes it, except in {@link #acknowledgedAheadOfLoop}. */
final class AgentSession {
    private static final Logger LOG = LoggerFactory.getLogger(AgentSession.class);

    /** Rate-limits desired states for nodes with many short tasks. */
    private static final long REST_NANOS_PER_TASK = 4_000_000;

    private static final long REST_NANOS_MAX = 500_000_000;
    private static final long POSTPONE_NANOS = 100_000_000;

    private final AgentLink link;
    private final Hello hello;
    private final long epoch;
    private long desiredSent;
    private boolean paced;
    private long desiredStateDueNanos;
    /** Set from the proposal of a suspicion until a committed clearance: the lease must not be renewed meanwhile. */
    private boolean leaseWithheld;

    private boolean clearing;

    /** A suspicion was proposed after the last clearance, and so follows it in the log. */
    private boolean suspectedAgain;

    private volatile long lastAcknowledgedOnLoop;
    private volatile long lastAcknowledgedAhead = Long.MIN_VALUE;

    AgentSession(AgentLink link, Hello hello, long epoch) {
        this.link = link;
        this.hello = hello;
        this.epoch = epoch;
    }

    Hello hello() {
        return hello;
    }

    String node() {
        return hello.getNodeName();
    }

    String incarnation() {
        return hello.getIncarnation();
    }

    AgentLink link() {
        return link;
    }

    long epoch() {
        return epoch;
    }

    Optional<AttestingAgent> attesting() {
        return hello.getAttests() ? Optional.of(new AttestingAgent(node(), epoch, link.keySha256())) : Optional.empty();
    }

    boolean leaseWithheld() {
        return leaseWithheld;
    }

    void withholdLease() {
        leaseWithheld = true;
        suspectedAgain = true;
    }

    void cleared() {
        leaseWithheld = suspectedAgain;
        clearing = false;
    }

    /** Whether a clearance may be proposed now; only one is on its way at a time. */
    boolean beginClearing() {
        if (clearing) {
            return false;
        }
        clearing = true;
        suspectedAgain = false;
        return true;
    }

    void clearingFailed() {
        clearing = false;
    }

    void welcome(long heartbeatMillis, String leaderId) {
        LOG.info("Node {} registered: epoch={}", node(), epoch);
        link.send(ServerMessage.newBuilder()
                .setWelcome(Welcome.newBuilder()
                        .setEpoch(epoch)
                        .setHeartbeatMillis(heartbeatMillis)
                        .setLeaderId(leaderId))
                .build());
    }

    /** Whether the next desired state may be sent; larger ones are sent less often. */
    boolean isDesiredStateDue(long nowNanos) {
        return link.ready() && (!paced || nowNanos - desiredStateDueNanos >= 0);
    }

    /** The leader's buffers are full. */
    void postponeDesiredState(long nowNanos) {
        paced = true;
        desiredStateDueNanos = nowNanos + POSTPONE_NANOS;
    }

    /** Sends the node's complete desired state. */
    void sendDesiredState(DesiredState desired, long nowNanos) {
        desiredSent++;
        paced = true;
        desiredStateDueNanos = nowNanos + Math.min(REST_NANOS_MAX, desired.getTasksCount() * REST_NANOS_PER_TASK);
        link.send(ServerMessage.newBuilder()
                .setDesired(desired.toBuilder().setRevision(desiredSent))
                .build());
    }

    /** Returns whether the heartbeat before this one has no answer yet. Any thread may call this. */
    boolean isUnansweredBefore(long sequence) {
        return sequence - 1 > Math.max(lastAcknowledgedOnLoop, lastAcknowledgedAhead);
    }

    /** An acknowledgement also answers all earlier heartbeats. Any thread may call this. */
    void acknowledgedAheadOfLoop(long sequence) {
        lastAcknowledgedAhead = sequence;
    }

    void acknowledgeHeartbeat(long sequence, long leaseMillis, int featureLevel, Collection<DiagnosisOrder> orders) {
        if (sequence <= lastAcknowledgedAhead && orders.isEmpty()) {
            return;
        }
        lastAcknowledgedOnLoop = sequence;
        link.send(heartbeatAck(sequence, leaseMillis, featureLevel, orders));
    }

    /** Builds the message that renews a lease. */
    static ServerMessage heartbeatAck(
            long sequence, long leaseMillis, int featureLevel, Collection<DiagnosisOrder> orders) {
        return ServerMessage.newBuilder()
                .setHeartbeatAck(HeartbeatAck.newBuilder()
                        .setSequence(sequence)
                        .setLeaseMillis(leaseMillis)
                        .setFeatureLevel(featureLevel)
                        .addAllDiagnose(orders))
                .build();
    }

    /** @param stale allocations of the report that the ledger does not have, or has in another epoch */
    void acknowledgeReport(long sequence, List<String> stale) {
        link.send(ServerMessage.newBuilder()
                .setReportAck(ReportAck.newBuilder().setSequence(sequence).addAllStaleAllocations(stale))
                .build());
    }
}
