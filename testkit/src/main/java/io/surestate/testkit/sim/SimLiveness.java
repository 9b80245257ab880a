package io.surestate.testkit.sim;

import com.google.common.collect.Sets;
import io.surestate.api.GroupSize;
import io.surestate.api.Names;
import io.surestate.api.WaitReasons;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.TaskGroup;
import io.surestate.api.v1.WaitCode;
import io.surestate.server.ServerCore;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.testkit.check.BudgetRules;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Checks, once the faults are over, that a budget's excess ends, that a job which could run does run, and that the reason of a job which
 * cannot is true. It judges jobs only in a cluster that has held nothing for a while, where it needs no scheduler of its own. Not thread-safe.
 */
final class SimLiveness {
    private static final long CHECK_MILLIS = 1_000;
    /** In this time the operator has undone the last cordon, and the last change of a budget has arrived. */
    private static final long SETTLING_MILLIS = 20_000;
    /** Longer than a backoff, a boot that times out, and the next boot. */
    private static final long WAIT_MILLIS_MAX = 40_000;
    /** Longer than a task with its hooks, and the stop of its node. */
    private static final long EXCESS_MILLIS_MAX = 70_000;
    /** These blame other jobs, or promise a start. */
    private static final Set<WaitCode> FALSE_WHEN_IDLE = Sets.immutableEnumSet(
            WaitCode.WAIT_CODE_UNSPECIFIED,
            WaitCode.WAIT_CODE_QUEUED,
            WaitCode.WAIT_CODE_RESOURCES,
            WaitCode.WAIT_CODE_PRIORITY,
            WaitCode.WAIT_CODE_NOMINATED,
            WaitCode.WAIT_CODE_NODES_STARTING);

    private final SimWorld world;
    /** Since when each job has been queued in an idle cluster, by uid. */
    private final Map<String, Long> waitingSince = new HashMap<>();

    private long withinBudgetMillis;
    private boolean wasScarce = true;

    SimLiveness(SimWorld world) {
        this.world = world;
    }

    /** Call it when the faults end. */
    void begin() {
        withinBudgetMillis = world.events().nowMillis() + SETTLING_MILLIS;
        world.events().after(SETTLING_MILLIS, "", this::check);
    }

    private void check() {
        long now = world.events().nowMillis();
        long free = world.invariants().budgets().freeWatts();
        withinBudgetMillis = free >= 0 ? now : withinBudgetMillis;
        world.invariants()
                .expect(
                        now - withinBudgetMillis < EXCESS_MILLIS_MAX,
                        "the budget's excess of " + -free + " W does not end");
        if (wasScarce != world.faults().scarce()) {
            wasScarce = false;
            waitingSince.clear();
        }
        world.leader().ifPresent(leader -> checkJobs(leader, now));
        world.events().after(CHECK_MILLIS, "", this::check);
    }

    private void checkJobs(ServerCore leader, long now) {
        ClusterState state = leader.applyLoop().views().newest().state();
        List<Job> queued = state.jobs().stream()
                .map(JobEntry::job)
                .filter(job -> state.counts().allocations() == 0 && isQueued(job, state))
                .toList();
        waitingSince.keySet().retainAll(queued.stream().map(Job::getUid).collect(Collectors.toSet()));
        for (Job job : queued) {
            if (now - waitingSince.computeIfAbsent(job.getUid(), first -> now) >= WAIT_MILLIS_MAX) {
                WaitCode code = leader.scheduling()
                        .waitReason(job)
                        .orElse(WaitReasons.NONE)
                        .getCode();
                world.events().count("waits-" + code);
                world.invariants()
                        .expect(
                                code == WaitCode.WAIT_CODE_FAILED_NODES || !couldRun(job),
                                "job " + job.getName() + " could run in the idle cluster, and waits for " + code);
                world.invariants()
                        .expect(
                                !FALSE_WHEN_IDLE.contains(code),
                                "job " + job.getName() + " has a false reason in the idle cluster: " + code);
            }
        }
    }

    private static boolean isQueued(Job job, ClusterState state) {
        return job.getStatus().getPhase() == JobPhase.JOB_PHASE_PENDING
                && !job.getStatus().hasArray()
                && job.getSpec().getScheduler().equals(Names.SCHEDULER_DEFAULT)
                && WaitReasons.ofGate(job).isEmpty()
                && job.getStatus().getNotBeforeMillis() <= state.meta().getTimeMillis();
    }

    /** Errs towards no: it gives each task uncapped devices and, in the node pool, a node of its own. Every job fits the hardware. */
    private boolean couldRun(Job job) {
        long watts = world.settings().agents() * BudgetRules.BASE_WATTS;
        long bytes = 0;
        for (TaskGroup group : job.getSpec().getGroupsList()) {
            long tasks = GroupSize.min(group) + (long) GroupSize.spares(group);
            boolean inPool = job.getSpec().getPoolsCount() + group.getPoolsCount() > 0;
            long devices = group.getAllDevices()
                    ? world.settings().devicesPerAgent()
                    : Math.min(1, group.getResources().getDevicesCount());
            watts += tasks * (Math.max(1, devices * BudgetRules.DEVICE_WATTS) + (inPool ? BudgetRules.BASE_WATTS : 0));
            // The nodes that have its inputs may have to be started as well.
            watts += (long) group.getInputsCount() * SimPool.NODES * BudgetRules.BASE_WATTS;
            bytes += tasks * group.getResources().getPooledMemoryBytes();
        }
        return watts <= world.budgets().watts() && bytes <= world.budgets().bytes();
    }
}
