package io.surestate.agent.core;

import io.surestate.agent.driver.KnownTask;
import io.surestate.agent.driver.TaskStates;
import io.surestate.agent.stage.TaskRunner;
import io.surestate.api.limits.AgentLimits;
import io.surestate.api.limits.JobLimits;
import io.surestate.api.v1.AllocationState;
import io.surestate.api.v1.Claim;
import io.surestate.api.v1.DesiredState;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.Gang;
import io.surestate.api.v1.TaskRef;
import io.surestate.api.v1.TaskReport;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the tasks of a node match the desired state that the leader has sent. It compares whole states instead of
 * obeying single orders, so a lost or repeated message does no harm.
 *
 * <p>These rules always hold:
 *
 * <ul>
 *   <li>A task starts only while the node's lease is valid, its allocation is bound, and the watchdog is ready for it.
 *   <li>A task that the ledger has as started is never started again. If this node does not know it, it is reported as
 *       lost.
 *   <li>Two attempts of one task never run here at the same time, and an allocation with an outdated epoch does not
 *       start.
 *   <li>A task that the ledger has dropped is stopped, and no other task gets its cores or devices until it has ended.
 * </ul>
 *
 * <p>When a new allocation appears, {@link #reconcile} checks these rules and hands the task to {@code TaskRunner}. The
 * runner prepares its stages, such as the image and the prolog, over several rounds, and then launches it. The lease is
 * checked in each of those rounds. {@link #reports} gives the task's state to the servers, whose ledger frees the
 * allocation at the final one. When the desired state no longer lists the ended task, it is forgotten.
 *
 * <p>Only the agent thread uses this class.
 */
final class Reconciler {
    private static final Logger LOG = LoggerFactory.getLogger(Reconciler.class);

    private final TaskRunner runner;
    /** Final reports for allocations that this node does not have. */
    private final TreeMap<String, TaskReport> resolvedStates = new TreeMap<>();
    /** Greatest epoch seen for each member of a gang while the ledger or the node knows it. */
    private final Map<Member, Long> epochs = new HashMap<>();
    /** The last state that needed no action. */
    private Optional<Situation> settled = Optional.empty();

    private Optional<Guarded> lastGuarded = Optional.empty();

    /** Whether the servers have an allocation on this node; any may be until the first desired state. */
    private Predicate<String> isListed = id -> true;

    /** Tasks that the present round may still start. */
    private int startsLeft;

    Reconciler(TaskRunner runner) {
        this.runner = runner;
    }

    /** Desired and actual state. */
    private record Situation(DesiredState desired, List<KnownTask> tasks) {}

    private record Guarded(Situation in, List<KnownTask> tasks) {}

    private record Member(String jobUid, String group, int index) {
        static Member of(TaskRef task) {
            return new Member(task.getJobUid(), task.getGroup(), task.getIndex());
        }
    }

    /**
     * What allows starts now.
     *
     * @param leaseValid without a lease, nothing is prepared either
     * @param mayLaunch whether the watchdog is ready for this task
     */
    record StartGate(boolean leaseValid, Predicate<DesiredTask> mayLaunch) {}

    /** @param forgotten notified of each allocation that neither side knows any more */
    void reconcile(DesiredState desired, StartGate gate, Consumer<String> forgotten) {
        Situation now = new Situation(desired, runner.tasks());
        if (settled.filter(now::equals).isEmpty()) {
            settled = act(now, gate, forgotten) ? Optional.empty() : Optional.of(now);
        }
    }

    /** False = there was nothing to do, or to wait for. */
    private boolean act(Situation now, StartGate gate, Consumer<String> forgotten) {
        DesiredState desired = now.desired();
        Map<String, KnownTask> known = new HashMap<>();
        now.tasks().forEach(task -> known.put(task.allocationId(), task));
        Set<String> listed = new HashSet<>();
        desired.getTasksList().forEach(task -> listed.add(task.getAllocation().getId()));
        isListed = listed::contains;
        learnEpochs(desired, known);
        List<Claim> leftovers = leftovers(known, listed);
        Set<Member> running = running(known);
        Map<String, Gang> gangs = new HashMap<>();
        desired.getGangsList().forEach(gang -> gangs.put(gang.getJobUid(), gang));
        startsLeft = AgentLimits.TASKS_PER_NODE_MAX - known.size();
        boolean acted = false;
        for (DesiredTask task : desired.getTasksList()) {
            String id = task.getAllocation().getId();
            KnownTask here = known.get(id);
            if (here == null && !resolvedStates.containsKey(id)) {
                admit(withGang(task, gangs), running, leftovers, gate);
                acted = true;
            } else if (here != null && task.getStop() && !here.ended()) {
                runner.stop(task);
                acted = true;
            } else if (here != null && here.waits()) {
                resume(withGang(task, gangs), leftovers, gate);
                acted = true;
            } else if (here != null) {
                runner.update(task);
            }
        }
        for (KnownTask peer : new SharedDevices(now.tasks(), resolvedStates.values()).toStop()) {
            runner.stop(peer.desired());
            acted = true;
        }
        return dropUnlisted(listed, known, forgotten) || acted;
    }

    private void learnEpochs(DesiredState desired, Map<String, KnownTask> known) {
        epochs.clear();
        known.values()
                .forEach(task -> learn(task.report().getTask(), task.report().getEpoch()));
        desired.getTasksList()
                .forEach(task -> learn(
                        task.getAllocation().getTask(), task.getAllocation().getEpoch()));
    }

    private void learn(TaskRef task, long epoch) {
        epochs.merge(Member.of(task), epoch, Math::max);
    }

    /** Resources still used by tasks that the ledger has dropped, as on a fenced node that came back. */
    private static List<Claim> leftovers(Map<String, KnownTask> known, Set<String> listed) {
        return known.values().stream()
                .filter(task -> !task.ended() && !listed.contains(task.allocationId()))
                .map(task -> SharedDevices.accessible(task.desired()))
                .toList();
    }

    private void admit(DesiredTask task, Set<Member> running, List<Claim> leftovers, StartGate gate) {
        if (task.getStarted()) {
            resolve(task, TaskStates.lost(task, "the ledger has it as started, this node does not know it"));
        } else if (task.getStop()) {
            resolve(task, TaskStates.neverStarted(task));
        } else if (isStale(task)) {
            resolve(task, TaskStates.lost(task, "a newer allocation of this task was seen on this node"));
        } else if (startsLeft > 0
                && !running.contains(Member.of(task.getAllocation().getTask()))
                && canStart(task, leftovers, gate)) {
            LOG.info(
                    "Starting task: allocation={} job={} task={}",
                    task.getAllocation().getId(),
                    task.getJobName(),
                    name(task));
            runner.start(task, gate.mayLaunch());
            startsLeft--;
        }
    }

    /** Stages take time, in which the lease may have expired. */
    private void resume(DesiredTask task, List<Claim> leftovers, StartGate gate) {
        if (task.getStarted() || isStale(task)) {
            runner.fence(task.getAllocation().getId());
        } else if (canStart(task, leftovers, gate)) {
            runner.start(task, gate.mayLaunch());
        }
    }

    private static boolean canStart(DesiredTask task, List<Claim> leftovers, StartGate gate) {
        return gate.leaseValid()
                && task.getAllocation().getState() == AllocationState.ALLOCATION_STATE_BOUND
                && leftovers.stream().noneMatch(used -> Claims.overlap(used, SharedDevices.accessible(task)));
    }

    private static DesiredTask withGang(DesiredTask task, Map<String, Gang> gangs) {
        Gang gang = gangs.get(task.getAllocation().getTask().getJobUid());
        return gang == null || !task.hasRank() || task.hasGang()
                ? task
                : task.toBuilder().setGang(gang).build();
    }

    private boolean isStale(DesiredTask task) {
        long newest = epochs.getOrDefault(Member.of(task.getAllocation().getTask()), 0L);
        return task.getAllocation().getEpoch() < newest;
    }

    /** Two attempts of one task never run at one time. */
    private static Set<Member> running(Map<String, KnownTask> known) {
        return known.values().stream()
                .filter(task -> !task.ended())
                .map(task -> Member.of(task.report().getTask()))
                .collect(Collectors.toSet());
    }

    private void resolve(DesiredTask task, TaskReport end) {
        LOG.warn(
                "Task state resolved: allocation={} task={} state={} reason=\"{}\"",
                end.getAllocationId(),
                name(task),
                end.getState(),
                end.getReason());
        if (task.getAllocation().getAttachedBy().isEmpty()) {
            resolvedStates.put(end.getAllocationId(), end);
        } else {
            // It holds what its predecessor left attached, so its final report must wait for the stages.
            runner.abandon(task, end);
        }
    }

    private boolean dropUnlisted(Set<String> listed, Map<String, KnownTask> known, Consumer<String> forgotten) {
        List<KnownTask> unlisted = known.values().stream()
                .filter(task -> !listed.contains(task.allocationId()))
                .toList();
        for (KnownTask task : unlisted) {
            if (task.ended()) {
                runner.forget(task.allocationId());
                forgotten.accept(task.allocationId());
            } else {
                // Not its own grace: its resources may belong to another task already.
                runner.stop(task.allocationId(), JobLimits.STOP_GRACE_MILLIS);
            }
        }
        List<String> gone = new ArrayList<>(resolvedStates.keySet());
        gone.removeAll(listed);
        gone.forEach(id -> {
            resolvedStates.remove(id);
            forgotten.accept(id);
        });
        return !unlisted.isEmpty() || !gone.isEmpty();
    }

    /** The states of this node's tasks, as the servers may know them. */
    List<TaskReport> reports() {
        return new SharedDevices(runner.tasks(), resolvedStates.values())
                .reports(isListed).stream()
                        .filter(report -> !TaskStates.waits(report.getState()))
                        .toList();
    }

    /** Known tasks that run and must not outlive the lease, as the ledger wants it now or else as it was at their start. */
    List<KnownTask> guarded(DesiredState desired) {
        Situation now = new Situation(desired, runner.tasks());
        if (lastGuarded.filter(last -> last.in().equals(now)).isEmpty()) {
            lastGuarded = Optional.of(new Guarded(now, guarded(now)));
        }
        return lastGuarded.get().tasks();
    }

    private static List<KnownTask> guarded(Situation now) {
        Map<String, DesiredTask> newest = new HashMap<>();
        now.desired()
                .getTasksList()
                .forEach(task -> newest.put(task.getAllocation().getId(), task));
        return now.tasks().stream()
                .filter(task -> !task.ended()
                        && !task.waits()
                        && TaskStates.stopsAtLeaseEnd(newest.getOrDefault(task.allocationId(), task.desired())))
                .toList();
    }

    private static String name(DesiredTask task) {
        TaskRef ref = task.getAllocation().getTask();
        return ref.getGroup() + "/" + ref.getIndex() + "#" + ref.getAttempt();
    }
}
