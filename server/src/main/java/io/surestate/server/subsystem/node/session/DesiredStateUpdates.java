package io.surestate.server.subsystem.node.session;

import io.surestate.api.limits.AgentLimits;
import io.surestate.api.v1.DesiredState;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.PowerCap;
import io.surestate.api.v1.Task;
import io.surestate.server.replication.apply.Views;
import io.surestate.statemachine.StateView;
import io.surestate.statemachine.state.JobEntry;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Sends each agent what its node should run: when the ledger changed it, and again from time to time until the ledger shows that every
 * task started or stopped as desired, so that no lost message leaves a job waiting. Leader loop only.
 */
final class DesiredStateUpdates {
    private static final long NANOS_PER_MILLI = 1_000_000;
    private static final long RESEND_CHECK_NANOS = 1_000 * NANOS_PER_MILLI;

    private static final long PEER_NANOS_PER_TASK = NANOS_PER_MILLI / 4;

    private final Views views;
    private final ChangedNodes changed;
    private final Function<String, Optional<AgentSession>> sessions;
    private final LongSupplier monotonicNanos;
    private final SendWindow window;
    /** Nodes with a change that their agents were not sent yet, the longest waiting first. */
    private final Set<String> pending = new LinkedHashSet<>();
    /** When nodes with tasks still to start or stop are sent their desired state again. */
    private final Map<String, Resend> resends = new HashMap<>();

    /** When the nodes of a job are sent its changed peer list, by its uid. */
    private final Map<String, Long> peersDueNanos = new HashMap<>();

    private long resendCheckNanos;
    private volatile StartData startData = StartData.NONE;

    private record Resend(long dueNanos, long intervalMillis) {}

    /** @param sessions the present session of a node by its name */
    DesiredStateUpdates(
            Views views,
            ChangedNodes changed,
            Function<String, Optional<AgentSession>> sessions,
            LongSupplier monotonicNanos,
            SendWindow window) {
        this.window = window;
        this.views = views;
        this.changed = changed;
        this.sessions = sessions;
        this.monotonicNanos = monotonicNanos;
    }

    void setStartData(StartData startData) {
        this.startData = startData;
    }

    /** No agent is registered in the new term yet; each is sent everything when it is. */
    void begin() {
        pending.clear();
        resends.clear();
        peersDueNanos.clear();
        resendCheckNanos = monotonicNanos.getAsLong();
    }

    /** For an agent that has just registered. */
    void send(AgentSession session) {
        if (!send(session, new GangRanks(views.newest().state()), AgentLimits.DESIRED_RESEND_MILLIS_MIN)) {
            pending.add(session.node());
        }
    }

    void poll() {
        StateView view = views.newest();
        pending.addAll(changed.takeUpTo(view.revision()));
        GangRanks rankCache = new GangRanks(view.state());
        notifyGangs(
                view,
                changed.takeFirstTasksUpTo(view.revision()),
                entry -> entry.job().hasReplicaOf());
        notifyGangs(
                view,
                changed.takeCheckpointingUpTo(view.revision()),
                entry -> entry.gangTasks().stream().anyMatch(Task::getLeaving));
        changed.takeSegmentsUpTo(view.revision())
                .forEach(job -> pending.addAll(rankCache.segments().members(job).keySet()));
        long nowNanos = monotonicNanos.getAsLong();
        notifyPeers(view, nowNanos);
        pending.removeIf(node -> sessions.apply(node)
                .map(session -> send(session, rankCache, AgentLimits.DESIRED_RESEND_MILLIS_MIN))
                .orElse(true));
        if (nowNanos - resendCheckNanos >= RESEND_CHECK_NANOS) {
            resendCheckNanos = nowNanos;
            resend(rankCache, nowNanos);
        }
    }

    /** Each node gets the whole list, so the changes of a job are collected for a time that grows with its size. */
    private void notifyPeers(StateView view, long nowNanos) {
        for (String uid : changed.takeMembersUpTo(view.revision())) {
            view.state()
                    .job(uid)
                    .filter(JobEntry::hasIndependent)
                    .ifPresent(entry -> peersDueNanos.putIfAbsent(
                            uid, nowNanos + entry.tasks().size() * PEER_NANOS_PER_TASK));
        }
        List<String> due = peersDueNanos.entrySet().stream()
                .filter(job -> nowNanos - job.getValue() >= 0)
                .map(Map.Entry::getKey)
                .toList();
        due.forEach(peersDueNanos::remove);
        notifyGangs(view, due, entry -> true);
    }

    private void notifyGangs(StateView view, List<String> uids, Predicate<JobEntry> concerned) {
        uids.stream()
                .flatMap(uid -> view.state().job(uid).stream())
                .filter(concerned)
                .flatMap(entry -> entry.tasks().stream())
                .filter(task -> !task.getNode().isEmpty())
                .forEach(task -> pending.add(task.getNode()));
    }

    private void resend(GangRanks rankCache, long nowNanos) {
        resends.keySet().removeIf(node -> sessions.apply(node).isEmpty());
        Map.copyOf(resends).forEach((node, resend) -> {
            if (nowNanos - resend.dueNanos() >= 0) {
                long interval = Math.min(2 * resend.intervalMillis(), AgentLimits.DESIRED_RESEND_MILLIS_MAX);
                sessions.apply(node).ifPresent(session -> send(session, rankCache, interval));
            }
        });
    }

    /** False = not now. */
    private boolean send(AgentSession session, GangRanks rankCache, long resendMillis) {
        long nowNanos = monotonicNanos.getAsLong();
        if (!session.isDesiredStateDue(nowNanos)) {
            return false;
        }
        DesiredState desired = DesiredTasks.of(rankCache, session.node(), startData);
        if (!window.acquire(session.link(), desired.getSerializedSize())) {
            session.postponeDesiredState(nowNanos);
            return false;
        }
        session.sendDesiredState(desired, nowNanos);
        if (!desired.hasRepair() && desired.getTasksList().stream().allMatch(DesiredStateUpdates::runs)) {
            resends.remove(session.node());
        } else {
            resends.put(session.node(), new Resend(nowNanos + resendMillis * NANOS_PER_MILLI, resendMillis));
        }
        return true;
    }

    /** Whether the ledger shows the task as the agent is to have it. */
    private static boolean runs(DesiredTask task) {
        PowerCap cap = task.getAllocation().getPowerCap();
        return task.getStarted() && !task.getStop() && cap.getChargedWatts() == cap.getWatts();
    }
}
