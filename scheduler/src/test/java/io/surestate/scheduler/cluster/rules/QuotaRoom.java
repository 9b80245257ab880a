package io.surestate.scheduler.cluster.rules;

import io.surestate.api.v1.Quota;
import io.surestate.api.v1.Tenant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/** What the maxima, class limits and guarantees leave to a taker once some allocations are gone. */
final class QuotaRoom {
    private final List<Policy.Limit> limits;
    private final List<Amounts> used = new ArrayList<>();
    private final List<Bounds> guarantees = new ArrayList<>();
    private final List<Amounts> usedOfGuarantee = new ArrayList<>();

    /** The minimum size of a gang counts as one, so a guarantee that names what it keeps through a restart names its replacements. */
    private final Amounts kept;

    private String fullOfJobs = "";

    /** @param reserved are the waiting jobs for which quota is kept */
    QuotaRoom(Model model, Gang gang, Set<String> gone, List<Gang> reserved) {
        limits = model.policy.limits(gang);
        kept = gang.running()
                ? Amounts.ZERO
                : Held.sum(gang.tasks().stream()
                        .filter(held -> !gone.contains(held.id()))
                        .toList());
        for (Policy.Limit limit : limits) {
            List<Gang> ahead = reserved.stream().filter(limit.counts()).toList();
            used.add(ahead.stream()
                    .map(other -> Taker.start(other).amounts().atMost())
                    .reduce(model.usage(limit.counts(), gone), Amounts::plus));
            if (limit.jobs() >= 0 && gang.held().isEmpty()) {
                long jobs = model.gangs.stream()
                        .filter(limit.counts())
                        .filter(other -> other.held().stream().anyMatch(held -> !gone.contains(held.id())))
                        .count();
                fullOfJobs = jobs + ahead.size() >= limit.jobs() ? limit.name() : fullOfJobs;
            }
        }
        for (Tenant tenant : model.policy.ancestry(gang.tenant())) {
            guarantees.add(Bounds.of(tenant.getGuaranteed()));
            usedOfGuarantee.add(model.usage(other -> model.policy.isBelow(other, tenant.getName()), gone));
        }
    }

    /** Returns the name of a limit that taking this would exceed. */
    Optional<String> exceeded(Amounts taken) {
        for (int i = 0; i < limits.size(); i++) {
            if (!limits.get(i).max().allow(used.get(i), taken)) {
                return Optional.of(limits.get(i).name());
            }
        }
        return fullOfJobs.isEmpty() ? Optional.empty() : Optional.of(fullOfJobs);
    }

    boolean allows(Amounts taken) {
        return exceeded(taken).isEmpty();
    }

    /** Returns whether a guarantee of at least this depth has room for so much. */
    boolean hasRoomAt(int level, Amounts taken) {
        return IntStream.range(level - 1, guarantees.size())
                .anyMatch(at -> !guarantees.get(at).equals(Bounds.of(Quota.getDefaultInstance()))
                        && guarantees.get(at).allow(usedOfGuarantee.get(at), taken));
    }

    /** Returns the depth of the deepest tenant within whose guarantee this stays, or 0. */
    int level(Amounts taken) {
        int level = guarantees.size();
        while (level > 0
                && !(guarantees.get(level - 1).name(taken.gpus() == 0 ? taken.plus(kept) : taken)
                        && guarantees.get(level - 1).allow(usedOfGuarantee.get(level - 1), taken))) {
            level--;
        }
        return level;
    }
}
