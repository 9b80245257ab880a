package io.surestate.scheduler.cluster.preemption;

import io.surestate.api.Quotas;
import io.surestate.api.quota.Quantities;
import io.surestate.api.quota.QuotaMeter;
import io.surestate.api.v1.Domain;
import io.surestate.api.v1.JobSpec;
import io.surestate.scheduler.view.FutureViews;
import io.surestate.statemachine.state.query.DisruptionBudgets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;

/**
 * Orders the candidates so that the first ones that suffice do little harm. The cheapest gangs are seldom on the same nodes, so there are
 * also orders by what it costs to make room on a node, and in a domain. Immutable.
 */
final class VictimOrders {
    private final List<Victim> candidates;
    private final boolean byDevices;
    private final long task;
    private final long wanted;
    private final List<Room> rooms = new ArrayList<>();

    /**
     * What the claimant can get on a node or in a domain, and at what harm.
     *
     * @param victims are all candidates there, the cheapest first
     */
    private record Room(List<Domain> domain, long amount, double harm, List<Victim> victims) {
        double price() {
            return amount == 0 ? Double.MAX_VALUE : harm / amount;
        }
    }

    /** @param request has the tasks that the claimant lacks, and is measured in devices or else in cores */
    VictimOrders(List<Victim> candidates, Stream<FutureViews.Free> nodes, QuotaMeter meter, JobSpec request) {
        this.candidates = candidates;
        this.byDevices = meter.atLeast(request).devices().signum() > 0;
        this.wanted = Math.max(1, amount(meter.atLeast(request)));
        this.task = Math.max(
                1,
                request.getGroupsList().stream()
                        .mapToLong(group -> amount(meter.perTask(group.getResources())))
                        .max()
                        .orElse(0));
        Map<String, Map<Victim, Long>> byNode = new LinkedHashMap<>();
        for (Victim victim : candidates) {
            long each = amount(victim.held.amounts()) / Math.max(1, victim.get().size());
            victim.held
                    .nodes()
                    .forEach(node -> byNode.computeIfAbsent(node, first -> new LinkedHashMap<>())
                            .merge(victim, each, Long::sum));
        }
        nodes.forEach(node -> rooms.add(room(node, byNode.getOrDefault(node.node(), Collections.emptyMap()))));
        rooms.sort(Comparator.comparingDouble(Room::price));
    }

    /**
     * Sorts victims by their own harm. A gang comes no earlier than one that its tenant has given a lower priority, and the replicas
     * that their services cannot spare come last.
     */
    static List<Victim> byHarm(List<Victim> victims, DisruptionBudgets budgets) {
        Comparator<Victim> byPriority = Comparator.comparingInt(one -> one.gang.priority);
        Map<String, Victim> lowest = new LinkedHashMap<>();
        victims.stream()
                .filter(one -> one.kind() == Victim.Kind.WHOLE)
                .forEach(one -> lowest.merge(
                        one.gang.job.getTenant(),
                        one,
                        BinaryOperator.minBy(byPriority.thenComparingDouble(Victim::harm))));
        record Ranked(Victim victim, double harm) {}
        List<Victim> sorted = new ArrayList<>();
        List<Victim> needed = new ArrayList<>();
        victims.stream()
                .map(one -> new Ranked(
                        one,
                        one.kind() == Victim.Kind.WHOLE
                                ? Math.max(
                                        one.harm(),
                                        lowest.getOrDefault(one.gang.job.getTenant(), one)
                                                .harm())
                                : one.harm()))
                .sorted(Comparator.comparingDouble(Ranked::harm).thenComparing(Ranked::victim, byPriority))
                .map(Ranked::victim)
                .forEach(one ->
                        (one.kind() == Victim.Kind.SPARE || budgets.take(one.gang.job) ? sorted : needed).add(one));
        sorted.addAll(needed);
        return sorted;
    }

    private long amount(Quantities quantities) {
        return byDevices ? quantities.devices().longValue() : quantities.clamped(Quotas.CPU);
    }

    /** A victim's harm is spread over as much of it as the claimant can use. */
    private double price(Victim victim) {
        return victim.harm() / Math.max(1, Math.min(wanted, amount(victim.held.amounts())));
    }

    private Room room(FutureViews.Free node, Map<Victim, Long> held) {
        long free = byDevices ? node.deviceMilli() : node.cpuMilli();
        long usable = Math.min(
                wanted,
                (free + held.values().stream().mapToLong(Long::longValue).sum()) / task * task);
        List<Victim> victims = held.keySet().stream()
                .sorted(Comparator.comparingDouble(this::price))
                .toList();
        double harm = 0;
        for (int at = 0; at < victims.size() && free < usable; at++) {
            long amount = held.getOrDefault(victims.get(at), 0L);
            free += amount;
            harm += price(victims.get(at)) * Math.min(wanted, amount);
        }
        return new Room(node.domains(), usable, harm, victims);
    }

    List<Victim> byNode() {
        return victimsOf(rooms.stream());
    }

    /** Domains that can hold more of the claimant come first, and then the cheaper ones. */
    List<Victim> byDomain() {
        Map<List<Domain>, List<Room>> nodes = new LinkedHashMap<>();
        rooms.forEach(room ->
                nodes.computeIfAbsent(room.domain(), first -> new ArrayList<>()).add(room));
        return victimsOf(nodes.values().stream()
                .map(this::joined)
                .sorted(Comparator.comparingLong((Room room) -> -room.amount()).thenComparingDouble(Room::price)));
    }

    private Room joined(List<Room> nodes) {
        long amount = 0;
        double harm = 0;
        for (int at = 0; at < nodes.size() && amount < wanted; at++) {
            amount += nodes.get(at).amount();
            harm += nodes.get(at).harm();
        }
        return new Room(
                nodes.get(0).domain(),
                Math.min(wanted, amount),
                harm,
                nodes.stream().flatMap(room -> room.victims().stream()).toList());
    }

    private List<Victim> victimsOf(Stream<Room> places) {
        return Stream.concat(places.flatMap(room -> room.victims().stream()), candidates.stream())
                .distinct()
                .toList();
    }
}
