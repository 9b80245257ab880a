package io.surestate.sim.whatif;

import io.surestate.api.Names;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.AllocationState;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.Task;
import io.surestate.scheduler.virtual.VirtualCluster;
import io.surestate.sim.whatif.JobOutcome.Lost;
import io.surestate.sim.whatif.JobOutcome.NodeTasks;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.NodeEntry;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What-if analysis on a copy of a cluster, using the servers' own logic. Scenarios are cumulative: a job submitted
 * after nodes were removed sees the smaller cluster. Not thread-safe.
 */
public final class WhatIf {
    private static final String REASON = "what if it were gone";

    private final VirtualCluster cluster;
    private final SchedulingPasses scheduling;

    /** @param cluster belongs to this from now on */
    public WhatIf(VirtualCluster cluster) {
        this.cluster = cluster;
        this.scheduling = new SchedulingPasses(cluster);
    }

    /** Why a node cannot be taken away; empty = it can. */
    public Optional<String> problem(String node) {
        Optional<NodeEntry> entry = cluster.state().node(node);
        if (entry.isEmpty()) {
            return Optional.of(Names.message("node", node, "one that the cluster has"));
        }
        return entry.get().registered()
                ? Optional.empty()
                : Optional.of(Names.message("node", node, "one with an agent; it is only planned, nothing runs on it"));
    }

    /**
     * Removes nodes together: their tasks are lost, and gangs restart as their specs and capacity allow. Returns each
     * affected job, oldest first. No other job finishes meanwhile.
     */
    public List<JobOutcome> without(List<String> nodes) {
        Map<String, List<Lost>> lost = new LinkedHashMap<>();
        for (String node : nodes) {
            for (Allocation allocation :
                    cluster.state().node(node).orElseThrow().allocations()) {
                boolean runs = allocation.hasTask() && allocation.getState() == AllocationState.ALLOCATION_STATE_BOUND;
                if (runs) {
                    lost.computeIfAbsent(allocation.getTask().getJobUid(), absent -> new ArrayList<>())
                            .add(new Lost(allocation.getTask(), node));
                }
            }
        }
        Map<String, JobEntry> before = new LinkedHashMap<>();
        cluster.state().jobs().stream()
                .filter(entry -> lost.containsKey(entry.job().getUid()))
                .forEach(entry -> before.put(entry.job().getUid(), entry));
        nodes.forEach(node -> cluster.fence(node, REASON));
        before.keySet().forEach(cluster::stop);
        Map<String, String> reasons = scheduling.run();
        return before.values().stream()
                .map(entry -> fate(entry.job(), lost.getOrDefault(entry.job().getUid(), List.of()), reasons))
                .toList();
    }

    /**
     * A job, checked and with its defaults as servers make them, joins those that wait.
     *
     * @throws io.surestate.scheduler.virtual.ClusterRefusal a cluster would not take it
     */
    public JobOutcome submitted(Job job) {
        Job taken = cluster.submit(job);
        return fate(taken, List.of(), scheduling.run());
    }

    private JobOutcome fate(Job job, List<Lost> lost, Map<String, String> reasons) {
        Optional<JobEntry> now = cluster.state().job(job.getUid());
        Map<String, Integer> allocations = new LinkedHashMap<>();
        String reason = now.map(entry -> reason(entry, reasons)).orElse("it ends: no attempt is left");
        if (now.isPresent() && reason.isEmpty()) {
            for (Task task : now.get().tasks()) {
                if (!task.getNode().isEmpty()) {
                    allocations.merge(task.getNode(), 1, Integer::sum);
                }
            }
        }
        return new JobOutcome(
                job.getTenant(),
                job.getName(),
                JobOutcome.tasks(job),
                lost,
                now.isEmpty()
                        ? JobOutcome.Then.ENDS
                        : reason.isEmpty() ? JobOutcome.Then.PLACED : JobOutcome.Then.WAITS,
                allocations.entrySet().stream()
                        .map(allocation -> new NodeTasks(allocation.getKey(), allocation.getValue()))
                        .toList(),
                reason);
    }

    private static String reason(JobEntry entry, Map<String, String> reasons) {
        Job job = entry.job();
        JobPhase phase = job.getStatus().getPhase();
        if (phase == JobPhase.JOB_PHASE_RUNNING) {
            return "";
        }
        if (phase != JobPhase.JOB_PHASE_PENDING) {
            return "it is " + phase.name().replace("JOB_PHASE_", "") + ": "
                    + job.getStatus().getReason();
        }
        String scheduler = job.getSpec().getScheduler();
        return scheduler.equals(Names.SCHEDULER_DEFAULT)
                ? reasons.getOrDefault(job.getUid(), "it waits after a failure")
                : "it is left to its scheduler " + scheduler;
    }
}
