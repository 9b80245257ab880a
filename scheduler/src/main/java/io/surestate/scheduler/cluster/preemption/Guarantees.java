package io.surestate.scheduler.cluster.preemption;

import io.surestate.api.v1.Allocation;
import io.surestate.scheduler.cluster.claim.GuaranteedQuota;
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
import java.util.function.IntFunction;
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

    /** @param besideDevices whether it belongs to the minimum size of a gang that has devices */
    private record Place(String seniority, UsageTracker.Counted held, boolean besideDevices) {}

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
                    GuaranteedQuota.levelOfTask(
                            older, allocation.getTenant(), place.held().amounts(), place.besideDevices()));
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
        Map<String, UsageTracker.Counted> bySeniority = new TreeMap<>();
        allocations.forEach(one -> bySeniority.putIfAbsent(AllocationStates.seniority(one.allocation()), one));
        Map<String, List<UsageTracker.Counted>> byJob = new LinkedHashMap<>();
        bySeniority
                .values()
                .forEach(
                        one -> byJob.computeIfAbsent(one.allocation().getTask().getJobUid(), first -> new ArrayList<>())
                                .add(one));
        List<Place> places = new ArrayList<>();
        byJob.forEach((uid, own) -> places.addAll(places(own, divided.apply(uid))));
        places.sort(Comparator.comparing(Place::seniority));
        return places;
    }

    /** @param own are the allocations of one job, oldest first */
    private static List<Place> places(List<UsageTracker.Counted> own, Optional<GangParts> parts) {
        boolean hasDevices = own.size() > 1
                && own.stream().anyMatch(one -> one.allocation().getClaim().getDevicesCount() > 0);
        IntFunction<String> seniority =
                at -> AllocationStates.seniority(own.get(at).allocation());
        Map<String, UsageTracker.Counted> left = new LinkedHashMap<>();
        own.forEach(one -> left.put(one.allocation().getId(), one));
        List<Place> places = new ArrayList<>();
        for (GangParts.Part part : parts.map(GangParts::byImportance).orElse(List.of())) {
            for (Allocation allocation : part.allocations()) {
                UsageTracker.Counted held = left.remove(allocation.getId());
                if (held != null) {
                    places.add(new Place(
                            seniority.apply(part.isOfMinimum() ? 0 : places.size()),
                            held,
                            hasDevices && part.isOfMinimum()));
                }
            }
        }
        left.values()
                .forEach(held ->
                        places.add(new Place(seniority.apply(places.size()), held, hasDevices && parts.isEmpty())));
        return places;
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
