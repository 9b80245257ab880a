package io.surestate.client.scheduler;

import io.surestate.api.JobGates;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.AllocationState;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.Placement;
import io.surestate.api.v1.WatchEvent;
import io.surestate.client.FreeResources;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/** The cluster's state as a watch has told it, with the placements that are sent and not yet seen. Not thread-safe. */
final class Cache {
    private final String scheduler;
    private final String tenant;
    private final Clock clock;
    private final Map<String, Job> jobs = new TreeMap<>();

    /** The scheduler's jobs that are schedulable or must move. */
    private final Map<String, PendingJob> waiting = new TreeMap<>();

    private final Map<String, GangPlacement> assumed = new LinkedHashMap<>();
    private final Map<String, io.surestate.api.v1.Node> messages = new HashMap<>();
    private final Map<String, Map<String, Allocation>> allocations = new HashMap<>();

    /** The bound allocations by the uid of their job. */
    private final Map<String, Map<String, Allocation>> bound = new TreeMap<>();

    /** The running jobs that have not changed since a round saw them. */
    private final Map<String, RunningJob> running = new HashMap<>();

    private final Set<String> draining = new TreeSet<>();
    private final Map<String, Node> nodes = new TreeMap<>();
    private final Set<String> stale = new HashSet<>();
    private long revision;

    /** With a tenant, only its jobs are the scheduler's. */
    Cache(String scheduler, String tenant, Clock clock) {
        this.clock = clock;
        this.scheduler = scheduler;
        this.tenant = tenant;
    }

    /** Takes whole revisions. Returns whether a round could now end differently. */
    boolean apply(List<WatchEvent> events, long newRevision) {
        revision = newRevision;
        boolean changed = false;
        for (WatchEvent event : events) {
            changed |= apply(event);
        }
        return changed;
    }

    private boolean apply(WatchEvent event) {
        switch (event.getChangeCase()) {
            case JOB -> put(event.getJob());
            case JOB_REMOVED -> {
                jobs.remove(event.getJobRemoved());
                forget(event.getJobRemoved());
            }
            case NODE -> {
                messages.put(event.getNode().getName(), event.getNode());
                touch(event.getNode().getName());
            }
            case NODE_REMOVED -> {
                messages.remove(event.getNodeRemoved());
                on(event.getNodeRemoved()).values().forEach(allocation -> index(allocation, false));
                allocations.remove(event.getNodeRemoved());
                touch(event.getNodeRemoved());
            }
            case ALLOCATION -> {
                on(event.getAllocation().getNode()).put(event.getAllocation().getId(), event.getAllocation());
                index(event.getAllocation(), isBound(event.getAllocation()));
                touch(event.getAllocation().getNode());
            }
            case ALLOCATION_RELEASED -> {
                on(event.getAllocationReleased().getNode())
                        .remove(event.getAllocationReleased().getId());
                index(event.getAllocationReleased(), false);
                touch(event.getAllocationReleased().getNode());
            }
            default -> {
                return false;
            }
        }
        return true;
    }

    private Map<String, Allocation> on(String node) {
        return allocations.computeIfAbsent(node, none -> new TreeMap<>());
    }

    private void index(Allocation allocation, boolean isBound) {
        String uid = allocation.getTask().getJobUid();
        running.remove(uid);
        if (isBound && !uid.isEmpty()) {
            bound.computeIfAbsent(uid, none -> new TreeMap<>()).put(allocation.getId(), allocation);
        } else {
            bound.computeIfPresent(uid, (same, all) -> {
                all.remove(allocation.getId());
                return all.isEmpty() ? null : all;
            });
        }
    }

    private void put(Job job) {
        running.remove(job.getUid());
        jobs.put(job.getUid(), job);
        PendingJob known = waiting.get(job.getUid());
        if (known == null || !known.update(job)) {
            forget(job.getUid());
            if (isOwn(job) && JobGates.isSchedulable(job)) {
                waiting.put(job.getUid(), new PendingJob(job, clock));
            }
        }
    }

    boolean isOwn(Job job) {
        return job.getSpec().getScheduler().equals(scheduler) && (tenant.isEmpty() || tenant.equals(job.getTenant()));
    }

    private void forget(String uid) {
        waiting.remove(uid);
        running.remove(uid);
        unassume(uid);
    }

    /** 0 before the first list. */
    long revision() {
        return revision;
    }

    Collection<Job> jobs() {
        return jobs.values();
    }

    Clock clock() {
        return clock;
    }

    /** Returns the jobs of all schedulers that run and are not being preempted or moved, the oldest first. */
    List<RunningJob> running() {
        List<RunningJob> all = new ArrayList<>();
        bound.forEach((uid, held) -> {
            Job job = jobs.get(uid);
            if (job != null && job.getStatus().getPhase() == JobPhase.JOB_PHASE_RUNNING && !assumed.containsKey(uid)) {
                all.add(running.computeIfAbsent(uid, none -> new RunningJob(job, held.values(), clock)));
            }
        });
        return Collections.unmodifiableList(all);
    }

    Collection<PendingJob> waiting() {
        return waiting.values();
    }

    /** Whether this is still the version of its job that waits. */
    boolean waits(PendingJob job) {
        return job.equals(waiting.get(job.uid()));
    }

    /** Returns the gangs that are sent, by the uid of the job that they place or preempt. */
    Map<String, GangPlacement> assumed() {
        return Collections.unmodifiableMap(assumed);
    }

    /** Its resources count as taken until its job changes, which a commit does in the same revision. */
    void assume(String uid, GangPlacement gang) {
        assumed.put(uid, gang);
        gang.getPlacementsList().forEach(placement -> touch(placement.getNode()));
    }

    void unassume(String uid) {
        GangPlacement gang = assumed.remove(uid);
        if (gang != null) {
            gang.getPlacementsList().forEach(placement -> touch(placement.getNode()));
        }
    }

    void touch(String node) {
        stale.add(node);
    }

    /** The schedulable nodes by name. Only those that have changed are counted again. */
    Map<String, Node> nodes() {
        count(allocation -> true);
        return nodes;
    }

    /** The same for a job that moves, which may use its own resources again. */
    Map<String, Node> nodesWithout(String jobUid) {
        Predicate<Allocation> own = allocation ->
                isBound(allocation) && allocation.getTask().getJobUid().equals(jobUid);
        List<String> used = nodes().values().stream()
                .filter(node -> node.allocations().stream().anyMatch(own))
                .map(Node::name)
                .toList();
        stale.addAll(used);
        count(own.negate());
        stale.addAll(used);
        return nodes;
    }

    private void count(Predicate<Allocation> counts) {
        if (stale.isEmpty()) {
            return;
        }
        for (String name : stale) {
            io.surestate.api.v1.Node node = messages.get(name);
            draining.remove(name);
            nodes.remove(name);
            if (node != null && node.getStatus().getCordon().getDrain()) {
                draining.add(name);
            } else if (node != null && FreeResources.isSchedulable(node)) {
                Collection<Allocation> all = on(name).values();
                nodes.put(name, new Node(node, all, all.stream().filter(counts).toList()));
            }
        }
        for (GangPlacement gang : assumed.values()) {
            for (Placement placement : gang.getPlacementsList()) {
                Node node = nodes.get(placement.getNode());
                if (node != null && stale.contains(node.name())) {
                    node.add(placement.getClaim(), -1);
                }
            }
        }
        stale.clear();
    }

    /** The allocations on draining nodes of each running job of the scheduler, which waits from now on. */
    Map<String, List<Allocation>> leaving() {
        count(allocation -> true);
        Map<String, List<Allocation>> leaving = new HashMap<>();
        for (String name : draining) {
            for (Allocation allocation : on(name).values()) {
                Job job = jobs.get(allocation.getTask().getJobUid());
                if (isBound(allocation)
                        && job != null
                        && job.getStatus().getPhase() == JobPhase.JOB_PHASE_RUNNING
                        && isOwn(job)) {
                    leaving.computeIfAbsent(job.getUid(), none -> new ArrayList<>())
                            .add(allocation);
                    waiting.computeIfAbsent(job.getUid(), none -> new PendingJob(job, clock));
                }
            }
        }
        return leaving;
    }

    private static boolean isBound(Allocation allocation) {
        return allocation.getState() == AllocationState.ALLOCATION_STATE_BOUND;
    }
}
