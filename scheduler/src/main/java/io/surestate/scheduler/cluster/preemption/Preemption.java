package io.surestate.scheduler.cluster.preemption;

import io.surestate.api.v1.GangPlacement;
import java.util.List;

/**
 * The victims whose end lets a claimant have this placement.
 *
 * @param domainsMax the limit on its domains under which it was found, or 0
 */
record Preemption(PreemptionRights rights, VictimSet victims, GangPlacement placement, int domainsMax) {
    /** Returns the other one only if that is better. */
    Preemption orBetter(Preemption other) {
        return other.isBetterThan(this) ? other : this;
    }

    /** Compares it with one that the claimant has by another right: by closeness, by kind, by the victims' priorities, and by harm. */
    private boolean isBetterThan(Preemption other) {
        if (domainsMax != other.domainsMax) {
            return other.domainsMax == 0 || (domainsMax > 0 && domainsMax < other.domainsMax);
        }
        if (victims.kind() != other.victims.kind()) {
            return victims.kind().compareTo(other.victims.kind()) < 0;
        }
        return sparesPriority(other) == other.sparesPriority(this)
                ? victims.harm() < other.victims.harm()
                : sparesPriority(other);
    }

    /** Returns whether another one gives the claimant as much, on as few domains, and by the same kind of victims. */
    boolean isLike(Preemption other) {
        return domainsMax == other.domainsMax
                && victims.kind() == other.victims.kind()
                && placement.getPlacementsCount() == other.placement.getPlacementsCount();
    }

    /** Returns whether it is like the other, takes no job in place of one with a lower priority, and does at most so much more harm. */
    boolean isNearlyAsGoodAs(Preemption other, double furtherHarm) {
        boolean onlyAdds = victims.gangs().containsAll(other.victims.gangs());
        return isLike(other)
                && (onlyAdds || !other.sparesPriority(this))
                && victims.harm() <= other.victims.harm() + furtherHarm;
    }

    /** Returns whether it spares one of the other's gangs, and takes in its place only jobs of that tenant with a lower priority. */
    private boolean sparesPriority(Preemption other) {
        List<RunningGang> further = victims.gangs().stream()
                .filter(gang -> !other.victims.of(gang).containsAll(victims.of(gang)))
                .toList();
        return other.victims.gangs().stream()
                .filter(gang -> !victims.gangs().contains(gang) && other.victims.kindOf(gang) == victims.kind())
                .anyMatch(spared -> further.stream()
                        .allMatch(gang -> gang.priority < spared.priority
                                && gang.job.getTenant().equals(spared.job.getTenant())));
    }
}
