package io.surestate.server.subsystem.node.session;

import io.surestate.api.limits.NodeLimits;
import io.surestate.api.v1.AttestationEvidence;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Heartbeat;
import io.surestate.api.v1.Hello;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodeState;
import io.surestate.api.v1.OutputRequest;
import io.surestate.api.v1.ServerMessage;
import io.surestate.api.v1.Settings;
import io.surestate.api.v1.StatusReport;
import io.surestate.api.v1.TaskReport;
import io.surestate.log.v1.ClearNode;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.RegisterNode;
import io.surestate.log.v1.Rejected;
import io.surestate.log.v1.ReportTasks;
import io.surestate.server.controller.Controller;
import io.surestate.server.controller.ControllerContext;
import io.surestate.server.controller.Proposals;
import io.surestate.server.error.Refused;
import io.surestate.server.replication.apply.Views;
import io.surestate.server.replication.commit.ClusterClock;
import io.surestate.server.replication.commit.CommandOutcome;
import io.surestate.server.subsystem.node.telemetry.TelemetryCache;
import io.surestate.statemachine.state.NodeEntry;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Manages the sessions of agents on the leader. It registers nodes, renews their leases, passes their reports into the
 * log, and sends each agent its desired state.
 *
 * <p>These rules always hold:
 *
 * <ul>
 *   <li>A node has one session. A second agent of the same name is refused while the first is alive.
 *   <li>A lease is renewed only after a read-index round that began after the heartbeat arrived. In such a round a
 *       quorum confirms that this server still leads, so a leader that has lost its quorum renews nothing.
 *   <li>No lease is renewed once a suspicion of the node is proposed, until the log has cleared it. So the servers know
 *       by when the node's last lease has expired.
 *   <li>The heartbeats of a healthy node cause no log entry. Sessions are not replicated, and agents register again
 *       with each new leader.
 * </ul>
 *
 * <p>A stream begins with {@link #hello}, which proposes the node's registration. Once that is applied, the agent gets
 * its epoch and its tasks. Each {@link #heartbeat} waits for the next read-index round, and is answered with a lease. A
 * {@link #report} becomes a log command, and is acknowledged only after it was applied. A closed stream proves nothing:
 * {@code FailureDetector} goes by missed heartbeats alone.
 *
 * <p>Everything but {@link #renewAheadOfLoop} happens on the leader loop.
 */
public final class AgentHub implements Controller {
    private static final long NANOS_PER_MILLI = 1_000_000;
    /** Heartbeats share read-index rounds: at most this many per heartbeat interval. */
    private static final int ROUNDS_PER_HEARTBEAT = 5;

    private final Views views;
    private final ClusterClock clock;
    private final Proposals proposals;
    private final LeaseGrants leases;
    private final Executor loop;
    private final LongSupplier monotonicNanos;
    private final Supplier<Refused> notLeader;
    private final DesiredStateUpdates desiredStates;
    private final String self;
    private final Map<String, AgentSession> sessions = new HashMap<>();
    private final Map<AgentLink, AgentSession> byLink = Collections.synchronizedMap(new IdentityHashMap<>());
    /** When each node was last heard of in this term; outlives the stream. */
    private final Map<String, Long> heardNanos = new HashMap<>();
    /** Nodes with a suspicion proposal in flight. */
    private final Set<String> suspicions = new HashSet<>();

    /** Nodes that are not ready and whose registration is in flight: the state may show it before its answer arrives. */
    private final Set<String> joining = new HashSet<>();
    /** These streams have a registration in flight. */
    private final IdentityHashMap<AgentLink, Hello> registering = new IdentityHashMap<>();
    /** Heartbeats for which no read-index round has begun. */
    private final List<Beat> beats = new ArrayList<>();

    private long roundNanos;

    private final TelemetryCache telemetry;
    private final RefusedAgents refusedAgents;
    private volatile StoredReports stored = StoredReports.WITHOUT_OUTPUT;

    private volatile BiConsumer<AttestingAgent, AttestationEvidence> evidenceListener = (agent, evidence) -> {};
    private long beganNanos;
    private boolean leading;
    /** The interval that the open sessions were given. */
    private long heartbeatMillis;

    private record Beat(AgentSession session, long sequence) {}

    /**
     * @param notLeader the error for agents when this server does not lead
     * @param self this server's id
     * @param bufferedBytesMax of desired states that agents have not read yet
     */
    public AgentHub(
            ControllerContext context,
            ChangedNodes changed,
            Supplier<Refused> notLeader,
            String self,
            long bufferedBytesMax) {
        this.views = context.views();
        this.clock = context.clock();
        this.proposals = context.proposals();
        this.leases = new LeaseGrants(context);
        this.loop = context.loop();
        this.monotonicNanos = context.monotonicNanos();
        this.telemetry = new TelemetryCache(monotonicNanos);
        this.refusedAgents = new RefusedAgents(monotonicNanos);
        this.desiredStates = new DesiredStateUpdates(
                views,
                changed,
                node -> Optional.ofNullable(sessions.get(node)),
                monotonicNanos,
                new SendWindow(bufferedBytesMax));
        this.notLeader = notLeader;
        this.self = self;
    }

    /** Before the first agent connects. */
    public void setStartData(StartData startData) {
        desiredStates.setStartData(startData);
    }

    public void setReportEncryption(UnaryOperator<TaskReport> encryption) {
        stored = new StoredReports(encryption);
    }

    @Override
    public void begin(long term) {
        leading = true;
        leases.begin(term);
        followHeartbeatSetting();
        beganNanos = monotonicNanos.getAsLong();
        desiredStates.begin();
    }

    @Override
    public void poll() {
        followHeartbeatSetting();
        confirmBeats();
        desiredStates.poll();
    }

    /** Agents learn the interval when they register, so a new one ends their streams, as a new leader does. */
    private void followHeartbeatSetting() {
        if (heartbeatMillis != settings().getHeartbeatMillis()) {
            heartbeatMillis = settings().getHeartbeatMillis();
            Refused changed =
                    Refused.of(ErrorCode.ERROR_CODE_UNAVAILABLE, "heartbeat: changed (expected: a new registration)");
            List.copyOf(sessions.values()).forEach(session -> drop(session, changed));
            heardNanos.clear();
            beganNanos = monotonicNanos.getAsLong();
        }
    }

    @Override
    public void end() {
        leading = false;
        sessions.values().forEach(session -> session.link().refuse(notLeader.get()));
        sessions.clear();
        byLink.clear();
        heardNanos.clear();
        suspicions.clear();
        joining.clear();
        registering.clear();
        beats.clear();
        telemetry.forget();
        refusedAgents.forget();
    }

    /** From now on the node's lease is not renewed: the state will say so only once the suspicion is applied here. */
    void suspicionProposed(Node node) {
        suspicions.add(node.getName());
        leases.suspicionProposed(node);
        Optional.ofNullable(sessions.get(node.getName())).ifPresent(AgentSession::withholdLease);
    }

    void suspicionDecided(Node node, boolean applied) {
        suspicions.remove(node.getName());
        if (applied) {
            leases.suspicionApplied(node);
        }
    }

    /** First message of a stream. */
    public void hello(AgentLink link, Hello hello) {
        if (!leading) {
            link.refuse(notLeader.get());
            return;
        }
        try {
            NodeAdmission.check(hello);
        } catch (Refused refused) {
            refuse(link, hello, refused);
            return;
        }
        AgentSession present = sessions.get(hello.getNodeName());
        if (present != null && !present.incarnation().equals(hello.getIncarnation()) && alive(present)) {
            Refused held = Refused.of(
                    ErrorCode.ERROR_CODE_NODE_CONFLICT,
                    "node: " + hello.getNodeName() + " is held by another live agent (expected: one agent per node; "
                            + "give this one another nodeName and dataDir, or stop the other)");
            refuse(link, hello, held);
            return;
        }
        Envelope.Builder command =
                Envelope.newBuilder().setRegisterNode(RegisterNode.newBuilder().setHello(stored.of(hello)));
        if (views.newest()
                .state()
                .node(hello.getNodeName())
                .filter(NodeEntry::ready)
                .isEmpty()) {
            joining.add(hello.getNodeName());
        }
        registering.put(link, hello);
        proposals.propose(command, (outcome, failure) -> {
            joining.remove(hello.getNodeName());
            registering.remove(link);
            registered(link, hello, outcome, failure);
        });
    }

    /** Whether a node has missed its heartbeats; one that is just joining could not send any. */
    boolean isOverdue(String node) {
        return !joining.contains(node) && silentNanos(node) > silenceNanos();
    }

    private void refuse(AgentLink link, Hello hello, Refused reason) {
        refusedAgents.refused(hello, reason.detail().getMessage());
        link.refuse(reason);
    }

    private boolean alive(AgentSession session) {
        return silentNanos(session.node()) < silenceNanos();
    }

    /** The nodes' latest telemetry. */
    public TelemetryCache telemetry() {
        return telemetry;
    }

    /** Agents whose registration was refused. */
    public RefusedAgents refusedAgents() {
        return refusedAgents;
    }

    /** How long a node has been silent; nodes not heard of in this term since it began. */
    long silentNanos(String node) {
        return monotonicNanos.getAsLong() - heardNanos.getOrDefault(node, beganNanos);
    }

    private void recordContact(String node) {
        heardNanos.put(node, monotonicNanos.getAsLong());
    }

    /** How long a live agent may stay silent. */
    long silenceNanos() {
        return heartbeatMillis * NodeLimits.HEARTBEATS_MISSED_MAX * NANOS_PER_MILLI;
    }

    Settings settings() {
        return views.newest().state().meta().getSettings();
    }

    private void registered(
            AgentLink link, Hello hello, @Nullable CommandOutcome committed, @Nullable Throwable failure) {
        if (committed == null) {
            link.refuse(Refused.of(ErrorCode.ERROR_CODE_UNAVAILABLE, "registration: not confirmed: " + failure));
            return;
        }
        if (committed.outcome().hasRejected()) {
            leases.registrationRejected(hello);
            refuse(link, hello, refused(committed));
            return;
        }
        refusedAgents.taken(hello.getNodeName());
        followHeartbeatSetting();
        AgentSession before = sessions.get(hello.getNodeName());
        if (before != null) {
            drop(before, Refused.of(ErrorCode.ERROR_CODE_STALE_EPOCH, "stream: replaced by a newer one"));
        }
        AgentSession session = new AgentSession(
                link, hello, committed.outcome().getNode().getStatus().getEpoch());
        sessions.put(session.node(), session);
        byLink.put(link, session);
        recordContact(session.node());
        if (suspicions.contains(session.node())) {
            session.withholdLease();
        }
        session.welcome(heartbeatMillis, self);
        desiredStates.send(session);
    }

    private void drop(AgentSession session, Refused reason) {
        sessions.remove(session.node(), session);
        // The stream ends first, or another thread could take it for one that is still registering.
        session.link().refuse(reason);
        byLink.remove(session.link());
    }

    private static Refused refused(CommandOutcome committed) {
        Rejected rejected = committed.outcome().getRejected();
        return new Refused(Refused.detail(rejected.getCode(), rejected.getMessage())
                .setRevision(committed.revision())
                .build());
    }

    /**
     * Answers a heartbeat from any thread, if its stream has no session yet or the one before it has no answer. Agents that
     * waited for a busy leader loop would time out and register again, which keeps the loop busy until their leases expire.
     */
    public void renewAheadOfLoop(AgentLink link, Hello hello, long sequence) {
        AgentSession session = byLink.get(link);
        if (session == null) {
            leases.renewWithoutSession(link, hello, sequence);
        } else if (session.isUnansweredBefore(sequence)) {
            leases.renewAheadOfLoop(session, sequence);
        }
    }

    public void heartbeat(AgentLink link, Heartbeat heartbeat) {
        Optional<AgentSession> found = of(link);
        if (found.isEmpty()) {
            Optional.ofNullable(registering.get(link))
                    .filter(leases::mayRenewWithoutSession)
                    .ifPresent(hello -> recordContact(hello.getNodeName()));
            return;
        }
        AgentSession session = found.get();
        recordContact(session.node());
        try {
            NodeAdmission.check(heartbeat);
        } catch (Refused refused) {
            drop(session, refused);
            return;
        }
        telemetry.recordHeartbeat(session.node(), heartbeat, settings().getHeartbeatMillis(), clock.wallMillis());
        beats.add(new Beat(session, heartbeat.getSequence()));
        confirmBeats();
    }

    private void confirmBeats() {
        long nowNanos = monotonicNanos.getAsLong();
        long restNanos = settings().getHeartbeatMillis() * NANOS_PER_MILLI / ROUNDS_PER_HEARTBEAT;
        boolean shared = sessions.size() > ROUNDS_PER_HEARTBEAT;
        if (beats.isEmpty() || (shared && nowNanos - roundNanos < restNanos)) {
            return;
        }
        roundNanos = nowNanos;
        List<Beat> confirmed = List.copyOf(beats);
        beats.clear();
        long term = proposals.term();
        leases.confirmLeadership().thenAccept(leads -> {
            if (leads) {
                proposals.onLoop(term, () -> confirmed.forEach(this::renew));
            }
        });
    }

    private void renew(Beat beat) {
        if (sessions.get(beat.session().node()) == beat.session()) {
            renew(beat.session(), beat.sequence());
        }
    }

    private void renew(AgentSession session, long sequence) {
        NodeState state = views.newest()
                .state()
                .node(session.node())
                .map(entry -> entry.node().getStatus().getState())
                .orElse(NodeState.NODE_STATE_LOST);
        // A pool makes a silent node a planned one when its provider reports it off.
        if (state == NodeState.NODE_STATE_LOST || state == NodeState.NODE_STATE_PLANNED) {
            drop(
                    session,
                    Refused.of(ErrorCode.ERROR_CODE_STALE_EPOCH, "node: marked lost (expected: a new registration)"));
            return;
        }
        boolean withheld = session.leaseWithheld() || state == NodeState.NODE_STATE_SUSPECTED;
        session.acknowledgeHeartbeat(
                sequence,
                withheld ? 0 : leases.millis(),
                views.newest().state().meta().getFeatureLevel(),
                telemetry.quiet().orders(session.node()));
        if (withheld && session.beginClearing()) {
            clear(session);
        }
    }

    private void clear(AgentSession session) {
        Envelope.Builder command = Envelope.newBuilder()
                .setClearNode(ClearNode.newBuilder().setNode(session.node()).setEpoch(session.epoch()));
        proposals.propose(command, (outcome, failure) -> {
            boolean ready = views.newest()
                    .state()
                    .node(session.node())
                    .map(NodeEntry::ready)
                    .orElse(false);
            if (failure == null && ready) {
                session.cleared();
            } else {
                session.clearingFailed();
            }
        });
    }

    public void report(AgentLink link, StatusReport report) {
        Optional<AgentSession> found = of(link);
        if (found.isEmpty()) {
            return;
        }
        AgentSession session = found.get();
        recordContact(session.node());
        try {
            NodeAdmission.check(report);
        } catch (Refused refused) {
            drop(session, refused);
            return;
        }
        Envelope.Builder command = Envelope.newBuilder()
                .setReportTasks(
                        ReportTasks.newBuilder().setNode(session.node()).setReport(stored.of(report, session.hello())));
        proposals.propose(command, (committed, failure) -> {
            if (committed == null) {
                return;
            }
            if (committed.outcome().hasRejected()) {
                drop(session, refused(committed));
            } else {
                session.acknowledgeReport(
                        report.getSequence(), committed.outcome().getReported().getStaleAllocationsList());
            }
        });
    }

    /** A node's present session, if its agent offers evidence. */
    public Optional<AttestingAgent> attesting(String node) {
        return Optional.ofNullable(sessions.get(node)).flatMap(AgentSession::attesting);
    }

    /** Set before the first agent connects. */
    public void onEvidence(BiConsumer<AttestingAgent, AttestationEvidence> listener) {
        evidenceListener = listener;
    }

    public void evidence(AgentLink link, AttestationEvidence evidence) {
        of(link).flatMap(AgentSession::attesting).ifPresent(agent -> evidenceListener.accept(agent, evidence));
    }

    /** The stream closed; failure detection goes by heartbeats alone. */
    public void closed(AgentLink link) {
        of(link).ifPresent(session -> {
            sessions.remove(session.node(), session);
            byLink.remove(link);
            telemetry.forget(session.node());
        });
    }

    /** Asks a node's agent for output; false if it is not connected. */
    public boolean requestOutput(String node, OutputRequest request) {
        return deliver(node, ServerMessage.newBuilder().setOutput(request).build());
    }

    /** Sends a node's agent a message; false if it is not connected, or silent for so long that it may never answer. */
    public boolean deliver(String node, ServerMessage message) {
        AgentSession session = sessions.get(node);
        if (session == null || !alive(session)) {
            return false;
        }
        session.link().send(message);
        return true;
    }

    private Optional<AgentSession> of(AgentLink link) {
        return Optional.ofNullable(byLink.get(link));
    }

    /** Runs on the leader loop. */
    public void onLoop(Runnable work) {
        loop.execute(work);
    }
}
