package io.surestate.scheduler.cluster.preemption;

import io.surestate.api.v1.GangPlacement;
import java.util.Map;
import java.util.TreeMap;

/**
 * The victims whose end lets a claimant have this placement.
 *
 * @param domainsMax the limit on its domains under which it was found, or 0
 */
record Preemption(PreemptionRights rights, VictimSet victims, GangPlacement placement, int domainsMax) {
    /** Compares it with one that the claimant has by another right: by closeness, by kind, by the victims' priorities, and by harm. */
    boolean isBetterThan(Preemption other) {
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

    /** Returns whether both take from one tenant, and the other takes a job of a higher priority there. */
    private boolean sparesPriority(Preemption other) {
        Map<String, Integer> highest = new TreeMap<>();
        victims.gangs().forEach(gang -> highest.merge(gang.job.getTenant(), gang.priority, Math::max));
        return other.victims.gangs().stream()
                .anyMatch(gang -> gang.priority > highest.getOrDefault(gang.job.getTenant(), gang.priority));
    }
}
