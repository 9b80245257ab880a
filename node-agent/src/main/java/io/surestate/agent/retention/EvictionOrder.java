package io.surestate.agent.retention;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/**
 * Decides what gives way on a disk that fills up. Below the reserve, the task that fills it is stopped. Only below half of the reserve
 * is the disk short, and then the tenant that holds the most loses files and logs, then checkpoints, and at last a task. Pure.
 */
final class EvictionOrder {
    /** A tenant's tasks fill the disk if they write to one part in this many of what all jobs hold there. */
    private static final int FILLER_DIVISOR = 10;

    /** Less than one part in this many of the reserve is not worth anybody's loss. */
    private static final int NEGLIGIBLE_DIVISOR = 64;

    private EvictionOrder() {}

    /** Returns what is to go now. The disk must be measured again before anything more goes. */
    static List<Holding> next(long free, long reserve, List<Holding> holdings) {
        long negligible = reserve / NEGLIGIBLE_DIVISOR;
        long held = sum(holdings, holding -> holding.kind() == Holding.Kind.ELSEWHERE ? 0 : holding.amount());
        // Where other programs have filled the disk, jobs may use half of the rest.
        long wanted = Math.min(reserve, (free + held) / 2);
        if (free >= wanted || held <= negligible) {
            return List.of();
        }
        boolean isShort = free < wanted / 2;
        long least = Math.max(negligible, held / FILLER_DIVISOR);
        List<Holding> tasks = holdings.stream()
                .filter(holding -> holding.kind() == Holding.Kind.TASK)
                .toList();
        List<Holding> liable = liable(wanted / 2 - free, holdings);
        // A task may also have filled the disk and ended before that was noticed.
        return filler(tasks, least)
                .or(() -> isShort ? filler(liable, least) : Optional.empty())
                .map(List::of)
                .orElseGet(() -> isShort ? fromTheLargest(wanted - free, negligible, liable) : List.of());
    }

    /** If what stopped tasks have left elsewhere explains the shortage, only their tenants can lose anything for it. */
    private static List<Holding> liable(long shortage, List<Holding> holdings) {
        List<Holding> left = holdings.stream()
                .filter(holding -> holding.kind() == Holding.Kind.ELSEWHERE)
                .toList();
        Set<String> tenants = byTenant(left).keySet();
        return sum(left, Holding::amount) < shortage
                ? holdings
                : holdings.stream()
                        .filter(holding -> tenants.contains(holding.tenant()))
                        .toList();
    }

    private static Optional<Holding> filler(List<Holding> holdings, long least) {
        return byTenant(holdings).values().stream()
                .max(Comparator.comparingLong(own -> sum(own, Holding::growing)))
                .filter(own -> sum(own, Holding::growing) > least)
                .flatMap(own -> own.stream().max(Comparator.comparingLong(Holding::growing)));
    }

    /** Returns what frees an amount, each from the tenant that then holds the most. A task ends the list. */
    static List<Holding> fromTheLargest(long amount, long negligible, List<Holding> holdings) {
        Map<String, Long> sums = new TreeMap<>();
        Map<String, Deque<Holding>> queues = new TreeMap<>();
        byTenant(holdings).forEach((tenant, own) -> {
            sums.put(tenant, sum(own, Holding::amount));
            queues.put(
                    tenant,
                    own.stream()
                            .filter(holding -> holding.amount() > 0)
                            .sorted(Comparator.comparingInt((Holding holding) -> holding.kind().rank)
                                    .thenComparing(Comparator.comparingDouble(Holding::weight)
                                            .reversed()))
                            .collect(Collectors.toCollection(ArrayDeque::new)));
        });
        List<Holding> chosen = new ArrayList<>();
        long left = amount;
        while (left > 0 && !sums.isEmpty()) {
            Map.Entry<String, Long> largest =
                    sums.entrySet().stream().max(Map.Entry.comparingByValue()).orElseThrow();
            Holding next =
                    queues.getOrDefault(largest.getKey(), new ArrayDeque<>()).poll();
            if (next == null || next.kind() == Holding.Kind.UNLISTED || next.kind() == Holding.Kind.ELSEWHERE) {
                break;
            }
            if (next.kind() == Holding.Kind.TASK) {
                return chosen.isEmpty() && largest.getValue() > negligible ? List.of(next) : chosen;
            }
            chosen.add(next);
            left -= next.amount();
            sums.merge(largest.getKey(), -next.amount(), Long::sum);
        }
        // The last may free so much that earlier ones can stay.
        for (int index = chosen.size() - 1; index >= 0; index--) {
            if (left + chosen.get(index).amount() <= 0) {
                left += chosen.remove(index).amount();
            }
        }
        return chosen;
    }

    private static Map<String, List<Holding>> byTenant(List<Holding> holdings) {
        return holdings.stream().collect(Collectors.groupingBy(Holding::tenant, TreeMap::new, Collectors.toList()));
    }

    static long sum(List<Holding> holdings, ToLongFunction<Holding> part) {
        return holdings.stream().mapToLong(part).sum();
    }
}
