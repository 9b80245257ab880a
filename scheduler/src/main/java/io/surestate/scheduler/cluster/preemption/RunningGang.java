package io.surestate.scheduler.cluster.preemption;

import io.surestate.api.quota.Quantities;
import io.surestate.api.quota.QuotaMeter;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.scheduler.cluster.job.JobFacts;
import io.surestate.scheduler.jobclass.ClassRules;
import io.surestate.scheduler.tenant.TenantUsage;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** A gang that could be preempted, for the time of one plan. Compared by identity. Not thread-safe. */
final class RunningGang {
    final Job job;
    final int priority;
    final GangParts parts;
    final Guarantees guarantees;

    /** Holds its parts, the least important first. */
    final List<Victim> victims = new ArrayList<>();

    /** Holds the {@link Guarantees#level} of its minimum size. */
    final int level;

    /** Holds the timestamp at which its minimum run time is over. */
    final long protectedUntil;

    /** Holds the parts that earlier gangs of the plan take. */
    final Set<Victim> taken = new LinkedHashSet<>();

    private final long pauseMillis;
    private final long unsavedMillis;

    /** Holds the size of the tasks that the plan leaves it. */
    private double size;

    /**
     * @param held is what each of the parts holds, by their importance
     * @param stopMillis is how long its tasks may take to stop
     */
    RunningGang(
            Job job,
            ClassRules rules,
            GangParts parts,
            List<TenantUsage.Held> held,
            Guarantees guarantees,
            long stopMillis,
            long now) {
        this.job = job;
        this.priority = rules.priority(job);
        this.parts = parts;
        this.guarantees = guarantees;
        this.protectedUntil = JobFacts.startedAt(job) + rules.minRunMillis(job);
        int least = Integer.MAX_VALUE;
        for (int at = held.size() - 1; at >= 0; at--) {
            GangParts.Part part = parts.byImportance().get(at);
            Victim victim = new Victim(this, part, held.get(at), guarantees.level(part.allocations()));
            victims.add(victim);
            least = part.isOfMinimum() ? Math.min(least, victim.level) : least;
        }
        this.level = least;
        this.size = workingSize();
        long saved = Math.max(
                JobFacts.startedAt(job), job.getStatus().getCheckpoint().getCommittedMillis());
        this.pauseMillis = stopMillis + JobFacts.restartMillis(job.getSpec());
        this.unsavedMillis = savesWhenStopped(job) ? 0 : Math.max(0, now - saved);
    }

    private double workingSize() {
        Quantities working = Quantities.ZERO;
        for (Victim one : victims) {
            working =
                    one.kind() == Victim.Kind.SPARE || taken.contains(one) ? working : working.plus(one.held.amounts());
        }
        return QuotaMeter.size(working);
    }

    /** Records that a gang of the plan takes these parts. */
    void take(List<Victim> lost) {
        taken.addAll(lost);
        size = workingSize();
    }

    /** A gang with a checkpoint signal counts only once it has shown that it writes checkpoints. */
    private static boolean savesWhenStopped(Job job) {
        return job.getSpec().hasSavesState()
                || (job.getSpec().getCheckpoint().getSignalValue() != 0
                        && job.getStatus().getCheckpoint().getCommittedMillis() != 0);
    }

    static boolean isStoppable(Job job) {
        return JobFacts.isOwn(job)
                && job.getStatus().getPhase() == JobPhase.JOB_PHASE_RUNNING
                && !job.getStatus().getCompleting();
    }

    /** Returns the gang's size times the time that it loses. Its tasks stop and restart when it shrinks, and a stop of the whole also costs the
     * work that is not saved. */
    double harm(Victim.Kind kind) {
        return switch (kind) {
            case SPARE -> 0;
            case PART -> size * pauseMillis;
            case WHOLE -> size * (pauseMillis + unsavedMillis);
        };
    }

    /** Returns what it means to take these parts too. */
    Victim.Kind kindOf(List<Victim> further) {
        if (victims.size() == 1 || parts.stopsWithout(withTaken(further))) {
            return Victim.Kind.WHOLE;
        }
        return further.stream().allMatch(one -> one.kind() == Victim.Kind.SPARE) ? Victim.Kind.SPARE : Victim.Kind.PART;
    }

    /** Returns the parts that end with these. */
    List<Victim> endingWith(List<Victim> further) {
        boolean whole = kindOf(further) == Victim.Kind.WHOLE;
        Set<Victim> chosen = new LinkedHashSet<>(further);
        List<GangParts.Part> leaving = withTaken(further);
        return victims.stream()
                .filter(one -> !taken.contains(one))
                .filter(one -> whole || chosen.contains(one) || GangParts.leavesWith(one.part, leaving))
                .toList();
    }

    /** Returns these parts, and those that earlier gangs of the plan take. */
    List<GangParts.Part> withTaken(List<Victim> further) {
        return Stream.concat(taken.stream(), further.stream())
                .map(one -> one.part)
                .toList();
    }
}
