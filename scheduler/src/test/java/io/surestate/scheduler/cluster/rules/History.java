package io.surestate.scheduler.cluster.rules;

import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.AllocationState;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskRef;
import io.surestate.api.v1.Turn;
import io.surestate.scheduler.virtual.VirtualCluster;
import io.surestate.statemachine.state.Change;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/** Remembers what the state does not say: what has happened, and the seniority that follows from it. */
final class History {
    final List<String> lines = new ArrayList<>();

    private final VirtualCluster cluster;
    private final Map<String, OfJob> jobs = new HashMap<>();
    private final Map<String, Long> missedMillis = new HashMap<>();
    private long lastPlace;

    private static final class OfJob {
        /** Maps a group and an index to the place in the order of seniority. */
        final Map<String, Long> places = new HashMap<>();

        /** Holds those of the tasks that a restart or a move has not placed again. */
        final Map<String, Long> vacant = new HashMap<>();

        long seenRevision;
        JobPhase phase = JobPhase.JOB_PHASE_UNSPECIFIED;
        long queuedMillis;
        long startedMillis;
        boolean recovered;
        long paidOffMillis;
        boolean delayed;
        int missedTurns;
    }

    History(VirtualCluster cluster) {
        this.cluster = cluster;
        cluster.onChange(this::changed);
    }

    /** Returns the allocations of a job that have not been asked to stop. */
    static List<Allocation> allocations(ClusterState state, JobEntry entry) {
        Map<String, Allocation> all = new LinkedHashMap<>();
        for (Task task : entry.tasks()) {
            if (!task.getNode().isEmpty()) {
                state.allocation(task.getNode(), task.getAllocationId())
                        .filter(one -> one.getState() != AllocationState.ALLOCATION_STATE_RELEASING)
                        .ifPresent(one -> all.put(one.getId(), one));
            }
        }
        state.nominatedFor(entry.job().getUid()).forEach(one -> all.put(one.getId(), one));
        state.hold(entry.job().getStatus().getTurn().getHold())
                .ifPresent(hold -> state.heldBy(hold.getId()).forEach(one -> all.put(one.getId(), one)));
        state.sparesOf(entry.job().getUid()).forEach(one -> all.put(one.getId(), one));
        return List.copyOf(all.values());
    }

    void note(String line) {
        lines.add(Descriptions.time(cluster.timeMillis()) + " " + line);
    }

    private void changed(Change change) {
        if (change instanceof Change.JobPut put) {
            review(put.job().getUid());
            Turn turn = put.job().getStatus().getTurn();
            if (turn.getMissed() > of(put.job().getUid()).missedTurns) {
                missedMillis.put(turn.getClaimant(), cluster.timeMillis());
            }
            of(put.job().getUid()).missedTurns = turn.getMissed();
        } else if (change instanceof Change.AllocationRemoved removed) {
            review(removed.allocation().getTask().getJobUid());
        } else if (change instanceof Change.AllocationPut put) {
            Allocation one = put.allocation();
            review(one.getTask().getJobUid());
            if (cluster.state()
                    .allocation(one.getNode(), one.getId())
                    .filter(live -> live.getState() != AllocationState.ALLOCATION_STATE_RELEASING)
                    .isPresent()) {
                enter(one);
            }
        }
    }

    /** An elastic gang may restart with other indexes than it had, which then get the oldest vacant places of their group. */
    private void enter(Allocation allocation) {
        TaskRef task = allocation.getTask();
        OfJob job = of(task.getJobUid());
        if (job.places.containsKey(key(allocation))) {
            return;
        }
        boolean spare = cluster.state()
                .job(task.getJobUid())
                .flatMap(entry -> entry.task(task.getGroup(), task.getIndex()))
                .isEmpty();
        Optional<String> vacant = job.vacant.keySet().stream()
                .filter(key -> !spare && key.startsWith(task.getGroup() + "/"))
                .min(Comparator.comparing(job.vacant::get));
        vacant.ifPresent(job.places::remove);
        job.places.put(key(allocation), vacant.map(job.vacant::remove).orElseGet(() -> ++lastPlace));
    }

    /**
     * A task keeps its place while its gang restarts or moves, and a lost one while its slice waits for a replacement. It loses the
     * place when it leaves the gang, or the job is queued again.
     */
    private void review(String uid) {
        OfJob job = of(uid);
        Optional<JobEntry> entry = cluster.state().job(uid);
        if (job.seenRevision == cluster.revision() || entry.isEmpty()) {
            return;
        }
        job.seenRevision = cluster.revision();
        JobPhase phase = entry.get().job().getStatus().getPhase();
        Set<String> live = new HashSet<>();
        allocations(cluster.state(), entry.get()).forEach(one -> live.add(key(one)));
        job.vacant.clear();
        boolean recovers = phase != JobPhase.JOB_PHASE_PENDING
                && (phase != JobPhase.JOB_PHASE_RUNNING || job.phase != JobPhase.JOB_PHASE_RUNNING);
        Set<String> kept = new HashSet<>(live);
        for (Task task : entry.get().tasks()) {
            String key = task.getGroup() + "/" + task.getIndex();
            Long place = job.places.get(key);
            if (place != null && !live.contains(key) && !task.getLeaving()) {
                if (recovers) {
                    job.vacant.put(key, place);
                }
                if (phase == JobPhase.JOB_PHASE_RUNNING ? sliceRuns(entry.get(), task, live) : recovers) {
                    kept.add(key);
                }
            }
        }
        if (phase == JobPhase.JOB_PHASE_PENDING) {
            job.queuedMillis = job.phase == phase ? job.queuedMillis : cluster.timeMillis();
            job.recovered = false;
            job.delayed = false;
        } else if (phase == JobPhase.JOB_PHASE_RUNNING) {
            job.startedMillis = job.phase == phase ? job.startedMillis : cluster.timeMillis();
        } else {
            job.recovered |= job.phase == JobPhase.JOB_PHASE_RUNNING;
        }
        job.places.keySet().retainAll(kept);
        job.phase = phase;
    }

    private static boolean sliceRuns(JobEntry entry, Task task, Set<String> live) {
        int size = Slot.partSize(entry.group(task.getGroup()).orElseThrow());
        int first = task.getIndex() / size * size;
        return IntStream.range(first, first + size).anyMatch(index -> live.contains(task.getGroup() + "/" + index));
    }

    private static String key(Allocation allocation) {
        return allocation.getTask().getGroup() + "/" + allocation.getTask().getIndex();
    }

    private OfJob of(String uid) {
        return jobs.computeIfAbsent(uid, first -> new OfJob());
    }

    /** Returns the place of a task or a spare in the order of seniority, or 0 if it has none. */
    long place(String uid, Slot slot) {
        return of(uid).places.getOrDefault(slot.group().getName() + "/" + slot.index(), 0L);
    }

    /** Returns when the principal that claims this job's turn last let any turn pass, or 0. */
    long missedMillis(Gang gang) {
        return missedMillis.getOrDefault(gang.status().getTurn().getClaimant(), 0L);
    }

    long lastPlace() {
        return lastPlace;
    }

    /** Returns when the job last began to run, or 0. */
    long startedMillis(Job job) {
        return of(job.getUid()).startedMillis;
    }

    /** Returns whether the job has restarted in place or moved since it left the queue. */
    boolean hasRecovered(Gang gang) {
        return of(gang.uid()).recovered;
    }

    /** Returns when the job last became eligible to start. */
    long eligibleMillis(Gang gang) {
        return Math.max(of(gang.uid()).queuedMillis, gang.status().getNotBeforeMillis());
    }

    /** Records when growth and preemption follow each other so closely that further growth waits. */
    void committing(Step step) {
        long now = cluster.timeMillis();
        for (Victim victim : step.victims()) {
            of(victim.gang().uid()).delayed |= now < of(victim.gang().uid()).paidOffMillis;
        }
        step.taker().filter(taker -> taker.kind() == Taker.Kind.GROWTH).ifPresent(taker -> {
            Gang gang = taker.gang();
            long added = taker.slots().stream()
                    .filter(slot -> !slot.isSpare() && !Slot.isIndependent(slot.group()))
                    .count();
            long size = gang.tasks().stream()
                    .filter(task -> !Slot.isIndependent(task.slot().group()))
                    .count();
            if (added == 0) {
                return;
            }
            of(gang.uid()).paidOffMillis = now + 2 * gang.restartMillis() * size / added;
        });
    }

    boolean mayDelayGrowth(Gang gang) {
        return of(gang.uid()).delayed;
    }

    void newLeader() {
        for (OfJob job : jobs.values()) {
            job.delayed = false;
            job.paidOffMillis = 0;
        }
    }
}
