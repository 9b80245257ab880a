package io.surestate.scheduler.cluster.rules;

import io.surestate.api.v1.TaskGroup;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntUnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Tests whether a taker fits once some allocations are gone. */
final class Trial {
    final Model model;
    final Taker taker;

    private final ExhaustiveFit fit;
    private final IntUnaryOperator nodesAtLevel;
    private final List<Gang> reservedQuota;
    private final int racksMax;

    private Trial(Model model, Taker taker, IntUnaryOperator nodesAtLevel, List<Gang> reservedQuota, int racksMax) {
        this.model = model;
        this.taker = taker;
        this.fit = new ExhaustiveFit(model, taker);
        this.nodesAtLevel = nodesAtLevel;
        this.reservedQuota = reservedQuota;
        this.racksMax = racksMax;
    }

    /** Returns a trial on what the taker may use for certain. */
    static Trial entitled(Model model, Taker taker) {
        Entitlement entitlement = new Entitlement(model, taker);
        int[] nodes = IntStream.rangeClosed(0, model.policy.deepestLevel(taker.gang()))
                .map(level -> entitlement.nodes(Math.min(level, model.reclaimingLevel(taker.gang()))))
                .toArray();
        return new Trial(model, taker, level -> nodes[level], entitlement.reservedQuota, entitlement.racksMax);
    }

    /** Returns a trial on these nodes, in which no other job comes first. */
    static Trial on(Model model, Taker taker, int nodes) {
        return new Trial(model, taker, level -> nodes, List.of(), ExhaustiveFit.ANY_RACKS);
    }

    /** Returns this trial with further nodes, from the first level of a range that entitles the taker to them, or else from its first. */
    Trial alsoOn(int nodes, int least, int most) {
        int fromLevel = IntStream.rangeClosed(least, Math.min(most, model.policy.deepestLevel(taker.gang())))
                .filter(level -> (nodes & ~nodesAtLevel.applyAsInt(level)) == 0)
                .findFirst()
                .orElse(least);
        return new Trial(
                model,
                taker,
                level -> nodesAtLevel.applyAsInt(level) | (level >= fromLevel ? nodes : 0),
                reservedQuota,
                racksMax);
    }

    Trial onlyOn(int nodes) {
        return new Trial(model, taker, level -> nodesAtLevel.applyAsInt(level) & nodes, reservedQuota, racksMax);
    }

    Trial onRacks(int racks) {
        return new Trial(model, taker, nodesAtLevel, reservedQuota, Math.min(racks, racksMax));
    }

    /** Returns a placement that stays within a guarantee of at least this level. */
    Optional<List<Host>> find(List<Victim> victims, int level) {
        return find(fit, victims, level);
    }

    /** Returns the first level from this one whose nodes hold the taker, or this one if there is none. */
    int lowestLevel(List<Victim> victims, int least) {
        return IntStream.rangeClosed(least, model.policy.deepestLevel(taker.gang()))
                .filter(level -> on(model, taker, nodesAtLevel.applyAsInt(level))
                        .find(victims, level)
                        .isPresent())
                .findFirst()
                .orElse(least);
    }

    /** Returns whether the taker could exceed a maximum of one model, and fits only with devices of both. */
    boolean needsMixOfModels(List<Victim> victims) {
        Set<String> gone = gone(victims);
        QuotaRoom room = new QuotaRoom(model, taker.gang(), gone, reservedQuota);
        return !room.allows(taker.amounts().atMost())
                && fit.find(
                                gone::contains,
                                nodesAtLevel.applyAsInt(0),
                                racksMax,
                                taken -> room.allows(taken) && (taken.onA() == 0 || taken.onB() == 0))
                        .isEmpty();
    }

    /** Returns whether a gang that grows would exceed a limit with these tasks and those that its broken slices lack. */
    boolean lacksQuotaBesideBrokenSlices() {
        Amounts wanted = taker.amounts().atMost();
        int missing = 0;
        for (TaskGroup group : taker.gang().spec().getGroupsList()) {
            for (List<Held> part : taker.gang().parts(group)) {
                boolean other = taker.slots().stream()
                        .noneMatch(slot -> slot.isIn(group)
                                && slot.part() == part.get(0).slot().part());
                for (int task = part.size(); other && task < Slot.partSize(group); task++) {
                    wanted = wanted.plus(Amounts.of(group).atMost());
                    missing++;
                }
            }
        }
        return taker.grows()
                && missing > 0
                && !new QuotaRoom(model, taker.gang(), Set.of(), reservedQuota).allows(wanted);
    }

    /** Returns whether one group, or all but one, can be placed so that the rest no longer fits. */
    boolean hasDeadEnd(List<Victim> victims, int level) {
        for (TaskGroup group : taker.gang().spec().getGroupsList()) {
            Map<Boolean, List<Slot>> own =
                    taker.slots().stream().collect(Collectors.partitioningBy(slot -> slot.isIn(group)));
            List<Slot> its = Objects.requireNonNull(own.get(true));
            List<Slot> others = Objects.requireNonNull(own.get(false));
            if (!its.isEmpty()
                    && !others.isEmpty()
                    && (hasDeadEnd(its, others, victims, level) || hasDeadEnd(others, its, victims, level))) {
                return true;
            }
        }
        return false;
    }

    private boolean hasDeadEnd(List<Slot> first, List<Slot> rest, List<Victim> victims, int level) {
        List<Slot> slots = Stream.concat(first.stream(), rest.stream()).toList();
        Taker ordered = new Taker(taker.gang(), taker.kind(), slots, taker.givenUp());
        return find(new ExhaustiveFit(model, ordered).seekingDeadEnd(first.size()), victims, level)
                .isPresent();
    }

    private Set<String> gone(List<Victim> victims) {
        Set<String> gone = Victim.ids(victims);
        taker.givenUp().forEach(held -> gone.add(held.id()));
        return gone;
    }

    private Optional<List<Host>> find(ExhaustiveFit search, List<Victim> victims, int level) {
        Set<String> gone = gone(victims);
        QuotaRoom room = new QuotaRoom(model, taker.gang(), gone, reservedQuota);
        Optional<List<Host>> found = Optional.empty();
        for (int at = level; at <= model.policy.deepestLevel(taker.gang()) && found.isEmpty(); at++) {
            int least = at;
            if (at == level || nodesAtLevel.applyAsInt(at) != nodesAtLevel.applyAsInt(at - 1)) {
                found = search.find(
                        gone::contains,
                        nodesAtLevel.applyAsInt(at),
                        racksMax,
                        taken -> room.allows(taken) && room.level(taken) >= least);
            }
        }
        return found;
    }
}
