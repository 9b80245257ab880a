package io.surestate.scheduler.cluster.preemption;

import io.surestate.api.quota.Quantities;
import io.surestate.api.v1.Allocation;
import io.surestate.scheduler.cluster.usage.UsageTracker;
import io.surestate.scheduler.tenant.TenantTree;
import io.surestate.scheduler.tenant.TenantUsage;
import io.surestate.statemachine.state.value.AllocationStates;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Says what the guarantees below one top-level tenant cover. They cover its allocations in the order of their {@linkplain
 * AllocationStates#seniority seniority}. Within a gang, the minimum size has the oldest place, and the further parts take the other
 * places by their importance. The level of a part never falls while its gang keeps its size, because older allocations only end. Immutable.
 */
final class Guarantees {
    private final TenantTree tree;

    /** Maps the id of each allocation to its {@link TenantUsage#guaranteeLevel}, counting only those before it. */
    private final Map<String, Integer> levels = new LinkedHashMap<>();

    /** Maps each tenant that is beyond its guarantee to the last place at which it was not. */
    private final Map<String, String> boundaries = new TreeMap<>();

    private record Place(String seniority, UsageTracker.Counted held) {}

    /** @param divided gives the parts of a job that has more than one */
    Guarantees(TenantTree tree, List<UsageTracker.Counted> allocations, Function<String, Optional<GangParts>> divided) {
        this.tree = tree;
        List<Place> places = places(allocations, divided);
        TenantUsage all = new TenantUsage(tree);
        places.forEach(place ->
                all.add(place.held().allocation().getTenant(), place.held().amounts()));
        TenantUsage older = new TenantUsage(tree);
        for (Place place : places) {
            Allocation allocation = place.held().allocation();
            levels.put(
                    allocation.getId(),
                    level(older, allocation.getTenant(), place.held().amounts()));
            for (TenantTree.Member member : tree.ancestry(allocation.getTenant())) {
                member.guaranteed().forEach((resource, amount) -> {
                    if (older.total(member.name()).clamped(resource) < amount
                            && all.total(member.name()).clamped(resource) > amount) {
                        boundaries.put(member.name(), place.seniority());
                    }
                });
            }
            older.add(allocation.getTenant(), place.held().amounts());
        }
    }

    /** A task that moves has two allocations for a while, and counts once. */
    private static List<Place> places(
            List<UsageTracker.Counted> allocations, Function<String, Optional<GangParts>> divided) {
        Map<String, Place> bySeniority = new TreeMap<>();
        for (UsageTracker.Counted one : allocations) {
            bySeniority.computeIfAbsent(
                    AllocationStates.seniority(one.allocation()), seniority -> new Place(seniority, one));
        }
        Map<String, List<Place>> byJob = new LinkedHashMap<>();
        bySeniority
                .values()
                .forEach(place -> byJob.computeIfAbsent(
                                place.held().allocation().getTask().getJobUid(), first -> new ArrayList<>())
                        .add(place));
        List<Place> places = new ArrayList<>();
        byJob.forEach((uid, own) -> places.addAll(
                divided.apply(uid).map(parts -> byImportance(own, parts)).orElse(own)));
        places.sort(Comparator.comparing(Place::seniority));
        return places;
    }

    private static List<Place> byImportance(List<Place> own, GangParts parts) {
        Map<String, Place> left = new LinkedHashMap<>();
        own.forEach(place -> left.put(place.held().allocation().getId(), place));
        List<Place> places = new ArrayList<>();
        for (GangParts.Part part : parts.byImportance()) {
            boolean minimum = part.role().compareTo(GangParts.Role.MINIMUM) <= 0;
            for (Allocation allocation : part.allocations()) {
                Place place = left.remove(allocation.getId());
                if (place != null) {
                    places.add(new Place(own.get(minimum ? 0 : places.size()).seniority(), place.held()));
                }
            }
        }
        left.values()
                .forEach(place -> places.add(new Place(own.get(places.size()).seniority(), place.held())));
        return places;
    }

    /** Returns the level of a further task. One that reserves nothing does not lower the level of its gang. */
    static int level(TenantUsage others, String tenant, Quantities task) {
        return task.isZero() ? others.tree().ancestry(tenant).size() : others.guaranteeLevel(tenant, task);
    }

    /** Returns the depth of the deepest tenant whose guarantee covers all of these allocations, or 0. */
    int level(List<Allocation> allocations) {
        return allocations.stream()
                .mapToInt(one -> levels.getOrDefault(one.getId(), Integer.MAX_VALUE))
                .min()
                .orElse(Integer.MAX_VALUE);
    }

    /** Returns the tenants whose guarantees may cover further allocations once this one has ended. */
    Stream<String> extendedBy(Allocation ended) {
        return tree.path(ended.getTenant()).stream()
                .filter(tenant ->
                        AllocationStates.seniority(ended).compareTo(boundaries.getOrDefault(tenant, "")) <= 0);
    }
}
