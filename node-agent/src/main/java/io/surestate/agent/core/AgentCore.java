package io.surestate.agent.core;

import io.surestate.agent.core.Session.Idle;
import io.surestate.agent.core.Session.Registering;
import io.surestate.agent.core.Session.Serving;
import io.surestate.agent.driver.KnownTask;
import io.surestate.agent.driver.TaskStates;
import io.surestate.agent.stage.TaskRunner;
import io.surestate.agent.watchdog.GuardedTask;
import io.surestate.agent.watchdog.TaskWatchdog;
import io.surestate.api.limits.AgentLimits;
import io.surestate.api.limits.ClientLimits;
import io.surestate.api.limits.NodeLimits;
import io.surestate.api.v1.AgentMessage;
import io.surestate.api.v1.DesiredState;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.ErrorDetail;
import io.surestate.api.v1.Heartbeat;
import io.surestate.api.v1.HeartbeatAck;
import io.surestate.api.v1.Hello;
import io.surestate.api.v1.ImageResolution;
import io.surestate.api.v1.ServerMessage;
import io.surestate.api.v1.TaskReport;
import io.surestate.api.v1.Welcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The agent's side of the protocol with the leader: registration, heartbeats and lease, desired state, reports.
 * Single-threaded, without its own clock, so that a simulation can drive it.
 *
 * <p>Level-triggered: a lost message, stream or leader costs time but never correctness, because the next leader gets
 * the whole inventory and sends the whole desired state.
 */
public final class AgentCore implements AgentLink.Events {
    private static final Logger LOG = LoggerFactory.getLogger(AgentCore.class);
    private static final int BACKOFF_DOUBLINGS_MAX = 10;
    private static final long CHANGES_MILLIS = 1_000;

    private final AgentIdentity identity;
    private final AgentLink link;
    private final TaskRunner runner;
    private final TaskWatchdog watchdog;
    private final OutputService output;
    private final Supplier<NodeSnapshot> snapshot;
    private final Supplier<Optional<TelemetrySample>> telemetry;
    private final RandomGenerator random;
    private final NodeHealthService health;
    private final Supplier<List<ImageResolution>> resolutions;
    private final ProgressService progress;
    private final Reconciler reconciler;
    private final Reports reports = new Reports();
    private final Lease lease;
    private final RegistrationBackoff pace = new RegistrationBackoff();
    private final ResponseTimeouts timeouts = new ResponseTimeouts();

    private Session session;
    private DesiredState lastDesired = DesiredState.getDefaultInstance();
    private List<GuardedTask> guarded = List.of();
    private long guardedDeadlineMillis = -1;
    private long changesUntilMillis = Long.MIN_VALUE;
    private long lastStream;
    private long heartbeatMillis = NodeLimits.HEARTBEAT_MILLIS_DEFAULT;
    private int failures;
    private int hintsFollowed;
    private boolean watchdogAlive;
    private long reportedTelemetry;

    /**
     * The core's dependencies.
     *
     * @param snapshot what is known of the node now
     * @param telemetry the newest reading of how the machine is doing; empty = unknown
     * @param resolutions the image tags that were resolved here, and for which the servers have not sent a digest yet
     */
    public record Parts(
            AgentLink link,
            TaskRunner runner,
            TaskWatchdog watchdog,
            OutputService output,
            Supplier<NodeSnapshot> snapshot,
            Supplier<Optional<TelemetrySample>> telemetry,
            RandomGenerator random,
            NodeHealthService health,
            Supplier<List<ImageResolution>> resolutions,
            ProgressService progress) {
        /** Of a node without hooks or images. */
        public Parts(
                AgentLink link,
                TaskRunner runner,
                TaskWatchdog watchdog,
                OutputService output,
                Supplier<NodeSnapshot> snapshot,
                Supplier<Optional<TelemetrySample>> telemetry,
                RandomGenerator random) {
            this(
                    link,
                    runner,
                    watchdog,
                    output,
                    snapshot,
                    telemetry,
                    random,
                    NodeHealthService.NONE,
                    List::of,
                    ProgressService.NONE);
        }
    }

    /** @param firstOpenMillis when to open the first stream, on the boot clock */
    public AgentCore(AgentIdentity identity, Parts parts, long firstOpenMillis) {
        this.identity = identity;
        this.link = parts.link();
        this.runner = parts.runner();
        this.watchdog = parts.watchdog();
        this.output = parts.output();
        this.snapshot = parts.snapshot();
        this.telemetry = parts.telemetry();
        this.random = parts.random();
        this.health = parts.health();
        this.resolutions = parts.resolutions();
        this.progress = parts.progress();
        this.reconciler = new Reconciler(runner);
        this.lease = new Lease(watchdog.lastDeadlineMillis());
        this.session = new Idle(firstOpenMillis);
    }

    /**
     * Runs timers and reconciles; call every few tens of milliseconds.
     *
     * @param nowMillis on the boot clock
     */
    public void poll(long nowMillis) {
        watchdogAlive = watchdog.alive(nowMillis);
        health.poll(nowMillis, () -> runner.tasks().stream().allMatch(KnownTask::ended));
        runner.poll(nowMillis);
        endLease(nowMillis);
        converse(nowMillis);
        var _ = guard(List.of());
    }

    /** Whether the desired state is so new that tasks are likely to start or end, and more frequent polls pay. */
    public boolean expectsChanges(long nowMillis) {
        return nowMillis < changesUntilMillis;
    }

    private void converse(long nowMillis) {
        if (session instanceof Idle idle) {
            if (nowMillis >= idle.openMillis()) {
                register(nowMillis);
            }
        } else if (session instanceof Registering registering) {
            long timeout = timeouts.registrationMillis();
            if (nowMillis - registering.sinceMillis() >= timeout) {
                LOG.warn("Registration timed out after {} ms", timeout);
                timeouts.observe(timeout);
                giveUp(registering.stream(), nowMillis);
            } else {
                beatWhileRegistering(registering, nowMillis);
            }
        } else if (session instanceof Serving serving) {
            serve(serving, nowMillis);
        }
    }

    private void register(long nowMillis) {
        long stream = ++lastStream;
        List<TaskReport> inventory = reconciler.reports();
        NodeSnapshot now = snapshot.get();
        session = new Registering(stream, nowMillis, inventory, now, nowMillis);
        reportedTelemetry = 0;
        link.open(stream, this);
        Hello.Builder hello = identity.hello()
                .setSpec(now.forServers())
                .addAllDevices(now.unhealthy())
                .addAllInventory(Reports.forHello(inventory));
        if (now.conditions().getSerializedSize() > 0) {
            hello.setConditions(now.conditions());
        }
        health.report().ifPresent(hello::setHealth);
        link.send(stream, AgentMessage.newBuilder().setHello(hello).build());
    }

    /** Keeps a lease from expiring while the registration waits. These heartbeats are fewer, since the leader is busy. */
    private void beatWhileRegistering(Registering registering, long nowMillis) {
        if (nowMillis >= registering.nextHeartbeatMillis() && watchdogAlive && lease.valid(nowMillis)) {
            link.send(
                    registering.stream(),
                    AgentMessage.newBuilder()
                            .setHeartbeat(newHeartbeat(nowMillis))
                            .build());
            lease.awaitNoAnswer();
            session = registering.beaten(nowMillis + heartbeatMillis * (NodeLimits.HEARTBEATS_MISSED_MAX - 1));
        }
    }

    private void serve(Serving serving, long nowMillis) {
        long timeout = timeouts.heartbeatMillis(heartbeatMillis);
        if (nowMillis - lease.oldestUnansweredMillis(nowMillis) >= timeout) {
            LOG.warn("No heartbeat acknowledged for {} ms, reconnecting", timeout);
            timeouts.observe(timeout);
            giveUp(serving.stream(), nowMillis);
            return;
        }
        NodeSnapshot now = snapshot.get();
        boolean same = now.hasShapeOf(serving.snapshot());
        // A new NVLink domain does not wait for the backoff, since gangs would be placed in the old one meanwhile.
        if (!same && (pace.mayRegister(nowMillis) || !now.hasNvlinkDomainOf(serving.snapshot()))) {
            LOG.info("Hardware of node {} changed, registering again", identity.nodeName());
            link.close(serving.stream(), false);
            lease.streamGone();
            register(nowMillis);
            return;
        }
        if (nowMillis >= serving.nextHeartbeatMillis() && watchdogAlive) {
            beat(same ? serving.seeing(now) : serving, nowMillis);
        }
        serving.desired()
                .ifPresent(desired -> reconciler.reconcile(
                        desired, new Reconciler.StartGate(lease.valid(nowMillis), this::mayLaunch), reports::forget));
        reports.resolved(resolutions.get());
        reports.next(reconciler.reports(), now, health.report(), nowMillis)
                .ifPresent(report -> link.send(
                        serving.stream(),
                        AgentMessage.newBuilder().setReport(report).build()));
    }

    private Heartbeat.Builder newHeartbeat(long nowMillis) {
        Heartbeat.Builder heartbeat = Heartbeat.newBuilder()
                .setSequence(lease.sent(nowMillis))
                .addAllWaits(runner.waits())
                .addAllQuiet(progress.quiet(nowMillis));
        runner.report(heartbeat);
        return heartbeat;
    }

    private void beat(Serving serving, long nowMillis) {
        Heartbeat.Builder heartbeat = newHeartbeat(nowMillis);
        telemetry.get().filter(sample -> sample.number() != reportedTelemetry).ifPresent(sample -> {
            heartbeat
                    .setTelemetry(sample.telemetry())
                    .addAllUsage(sample.usage())
                    .addAllCaps(sample.caps());
            heartbeat.addAllDataSets(sample.dataSets());
            if (sample.images().getSerializedSize() > 0) {
                heartbeat.setImages(sample.images());
            }
            reportedTelemetry = sample.number();
        });
        link.send(
                serving.stream(),
                AgentMessage.newBuilder().setHeartbeat(heartbeat).build());
        session = serving.beaten(nowMillis + heartbeatMillis);
    }

    private boolean mayLaunch(DesiredTask task) {
        if (!TaskStates.stopsAtLeaseEnd(task)) {
            return true;
        }
        if (!watchdogAlive) {
            return false;
        }
        return guard(List.of(new GuardedTask(
                task.getAllocation().getId(), task.getAllocation().getEpoch())));
    }

    /** Updates the watchdog, before any new task starts. False if that failed. */
    private boolean guard(List<GuardedTask> starting) {
        List<GuardedTask> now = new ArrayList<>();
        for (KnownTask task : reconciler.guarded(lastDesired)) {
            now.add(new GuardedTask(task.allocationId(), task.report().getEpoch()));
        }
        now.addAll(starting);
        if (guardedDeadlineMillis != lease.deadlineMillis() || !now.equals(guarded)) {
            if (!watchdog.update(lease.deadlineMillis(), now)) {
                return false;
            }
            guardedDeadlineMillis = lease.deadlineMillis();
            guarded = List.copyOf(now);
        }
        return true;
    }

    private void endLease(long nowMillis) {
        if (!lease.valid(nowMillis)) {
            for (KnownTask task : reconciler.guarded(lastDesired)) {
                runner.fence(task.allocationId());
            }
        }
    }

    @Override
    public void message(long stream, ServerMessage message, long nowMillis) {
        if (session instanceof Registering registering && registering.stream() == stream) {
            if (message.hasWelcome()) {
                welcomed(registering, message.getWelcome(), nowMillis);
            } else if (message.hasHeartbeatAck()) {
                lease.acknowledged(
                        message.getHeartbeatAck().getSequence(),
                        message.getHeartbeatAck().getLeaseMillis());
                // The leader is alive, so the agent keeps its place in the queue for longer.
                timeouts.observe(nowMillis - registering.sinceMillis());
            }
        } else if (session instanceof Serving serving && serving.stream() == stream) {
            switch (message.getBodyCase()) {
                case HEARTBEAT_ACK -> renew(message.getHeartbeatAck(), nowMillis);
                case DESIRED -> desire(serving, message.getDesired(), nowMillis);
                case REPORT_ACK -> reports.acknowledged(message.getReportAck().getSequence());
                case OUTPUT -> output.handle(message.getOutput());
                case EXEC -> output.handle(message.getExec());
                default -> LOG.warn("Unexpected message from the server: {}", message.getBodyCase());
            }
        }
    }

    private void welcomed(Registering registering, Welcome welcome, long nowMillis) {
        LOG.info(
                "Node {} registered: epoch={} leader={}",
                identity.nodeName(),
                welcome.getEpoch(),
                welcome.getLeaderId());
        heartbeatMillis =
                welcome.getHeartbeatMillis() > 0 ? welcome.getHeartbeatMillis() : NodeLimits.HEARTBEAT_MILLIS_DEFAULT;
        timeouts.observe(nowMillis - registering.sinceMillis());
        failures = 0;
        hintsFollowed = 0;
        reports.registered(welcome.getEpoch(), registering.inventory(), registering.snapshot());
        session = new Serving(
                registering.stream(), welcome.getEpoch(), registering.snapshot(), nowMillis, Optional.empty());
    }

    private void renew(HeartbeatAck ack, long nowMillis) {
        timeouts.observe(nowMillis - lease.oldestUnansweredMillis(nowMillis));
        lease.acknowledged(ack.getSequence(), ack.getLeaseMillis());
        progress.diagnose(ack.getDiagnoseList());
    }

    private void desire(Serving serving, DesiredState desired, long nowMillis) {
        boolean newer = serving.desired()
                .map(old -> desired.getRevision() >= old.getRevision())
                .orElse(true);
        if (newer) {
            lastDesired = desired;
            changesUntilMillis = nowMillis + CHANGES_MILLIS;
            runner.follow(desired);
            reports.follow(desired);
            health.order(desired.hasRepair() ? Optional.of(desired.getRepair()) : Optional.empty());
            session = serving.with(desired);
        }
    }

    @Override
    public void closed(long stream, ErrorDetail why, long nowMillis) {
        if (current() != stream) {
            return;
        }
        boolean hinted = why.getCode() == ErrorCode.ERROR_CODE_NOT_LEADER
                && !why.getLeaderHint().isEmpty()
                && hintsFollowed++ < ClientLimits.LEADER_HINTS_FOLLOWED_MAX;
        if (!hinted) {
            LOG.warn("Control stream closed with {}: {}", why.getCode(), why.getMessage());
            hintsFollowed = 0;
        }
        lease.streamGone();
        session = new Idle(hinted ? nowMillis : nowMillis + backoffMillis());
    }

    private void giveUp(long stream, long nowMillis) {
        link.close(stream, true);
        lease.streamGone();
        session = new Idle(nowMillis + backoffMillis());
    }

    private long backoffMillis() {
        long full = Math.min(
                AgentLimits.AGENT_RECONNECT_MILLIS_MAX,
                AgentLimits.AGENT_RECONNECT_MILLIS_MIN << Math.min(failures++, BACKOFF_DOUBLINGS_MAX));
        return full / 2 + random.nextLong(full / 2 + 1);
    }

    private long current() {
        if (session instanceof Registering registering) {
            return registering.stream();
        }
        return session instanceof Serving serving ? serving.stream() : 0;
    }

    /** Closes the session; tasks keep running. */
    public void close() {
        if (current() != 0) {
            link.close(current(), false);
        }
        session = new Idle(Long.MAX_VALUE);
    }

    /** After {@link #close}, registers again from then on. */
    public void reopen(long nowMillis) {
        session = new Idle(nowMillis);
    }

    /** Registered with a leader, which answers. */
    public boolean serving() {
        return session instanceof Serving;
    }

    /** End of the lease on the boot clock; 0 = none yet. */
    public long leaseDeadlineMillis() {
        return lease.deadlineMillis();
    }
}
