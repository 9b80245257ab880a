package io.surestate.scheduler.cluster.usage;

import io.surestate.api.GroupSize;
import io.surestate.api.Quotas;
import io.surestate.api.quota.ClassLimit;
import io.surestate.api.quota.Quantities;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.Placement;
import io.surestate.api.v1.TaskGroup;
import io.surestate.scheduler.DefaultScheduler;
import io.surestate.scheduler.NodeScope;
import io.surestate.scheduler.PendingGang;
import io.surestate.scheduler.gang.Bisection;
import io.surestate.scheduler.tenant.QuotaAccounts;
import io.surestate.scheduler.tenant.TenantUsage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Places gangs within the maximum quotas of their tenants and the limits of their classes. An elastic gang shrinks to fit, and gives up its spares
 * first.
 */
public final class QuotaPlacer {
    private final DefaultScheduler scheduler;
    private final UsageTracker tracker;

    /**
     * The result of an attempt.
     *
     * @param placement present if the gang fits; the scheduler has then taken its resources
     * @param violation present if a maximum quota is why the gang was not placed
     * @param undone the nodes of the placement in which the violation showed
     */
    public record Result(
            Optional<GangPlacement> placement, Optional<TenantUsage.Violation> violation, List<String> undone) {
        Result(Optional<GangPlacement> placement, Optional<TenantUsage.Violation> violation) {
            this(placement, violation, List.of());
        }
    }

    public QuotaPlacer(DefaultScheduler scheduler, UsageTracker tracker) {
        this.scheduler = scheduler;
        this.tracker = tracker;
    }

    /**
     * Places a gang within its tenant's quota.
     *
     * <p>A request may leave the class of its devices open, so a quota on that class can be checked only after
     * placement. If it is exceeded, the gang is tried again at a size that this quota allows, and then on the fewest nodes of
     * that class.
     */
    public Result place(PendingGang gang, QuotaAccounts accounts, TenantUsage usage, NodeScope scope) {
        if (!isLimited(accounts, usage)) {
            return new Result(scheduler.take(gang, scope), Optional.empty());
        }
        Result first = withinNodeLimits(gang, accounts, usage, scope);
        Set<String> classes = new TreeSet<>();
        Result last = first;
        while (exceedsFurtherClass(last, classes)) {
            classes.add(last.violation().orElseThrow().resource());
            Result smaller = attempt(gang, accounts, usage, scope, classes);
            Set<String> avoided = new TreeSet<>(classes);
            last = smaller.placement().isPresent()
                    ? smaller
                    : avoiding(
                            node -> tracker.meter().hasAny(tracker.spec(node), avoided),
                            last.undone(),
                            allowed -> attempt(gang, accounts, usage, scope.filter(allowed), Set.of()));
        }
        return last.placement().isPresent() ? last : first;
    }

    /** Tries a gang without some nodes, and then with as few as it needs of those among them that it had. */
    private Result avoiding(Predicate<String> avoided, List<String> had, Function<Predicate<String>, Result> attempt) {
        List<String> further = had.stream().distinct().filter(avoided).toList();
        IntFunction<Result> with =
                count -> attempt.apply(avoided.negate().or(new TreeSet<>(further.subList(0, count))::contains));
        Result without = with.apply(0);
        if (without.placement().isPresent() || without.violation().isPresent() || further.size() < 2) {
            return without;
        }
        OptionalInt needed = Bisection.first(1, further.size(), count -> {
            Result tried = with.apply(count);
            tried.placement().ifPresent(taken -> scheduler.undo());
            return tried.placement().isPresent() || tried.violation().isPresent();
        });
        return needed.isPresent() ? with.apply(needed.getAsInt()) : without;
    }

    /** Returns whether a maximum quota or a class limit applies. */
    public static boolean isLimited(QuotaAccounts accounts, TenantUsage usage) {
        return !accounts.limits().isEmpty() || usage.tree().hasMaximum(accounts.tenant());
    }

    /** If the gang takes too many nodes, it is tried on those that its holder has, with as many of the others as the limit allows. */
    private Result withinNodeLimits(PendingGang gang, QuotaAccounts accounts, TenantUsage usage, NodeScope scope) {
        Result first = attempt(gang, accounts, usage, scope, Set.of());
        Result last = first;
        NodeScope narrowed = scope;
        for (int round = 0; round < accounts.limits().size() && !last.undone().isEmpty(); round++) {
            TenantUsage.Violation exceeded = last.violation().orElseThrow();
            if (!exceeded.resource().equals(ClassLimit.NODES)) {
                break;
            }
            ClassLimit limit = exceeded.limit().orElseThrow();
            Set<String> further = usage.newNodes(limit, last.undone()).stream()
                    .limit(Math.max(0, exceeded.max() - exceeded.used()) / ClassLimit.WHOLE_MILLI)
                    .collect(Collectors.toCollection(TreeSet::new));
            narrowed = narrowed.filter(node -> further.contains(node) || usage.tasksOn(limit.holder(), node) > 0);
            last = attempt(gang, accounts, usage, narrowed, Set.of());
        }
        return last.placement().isPresent() ? last : first;
    }

    private static boolean exceedsFurtherClass(Result result, Set<String> exceededBefore) {
        return result.violation()
                .map(TenantUsage.Violation::resource)
                .filter(resource -> isDeviceClass(resource) && !exceededBefore.contains(resource))
                .isPresent();
    }

    public static boolean isDeviceClass(String resource) {
        return Quotas.isDevice(resource) && !ClassLimit.isCount(resource) && !Quotas.DEVICE_KINDS.contains(resource);
    }

    /**
     * Shrinks each alternative to the quota and places the gang. The placement is undone if it exceeds a quota after
     * all.
     *
     * @param assumed the device classes under which every device of the gang is counted
     */
    private Result attempt(
            PendingGang gang, QuotaAccounts accounts, TenantUsage usage, NodeScope scope, Set<String> assumed) {
        int jobs = tracker.holdsResources(gang.jobUid()) ? 0 : 1;
        List<JobSpec> variants = new ArrayList<>();
        Optional<TenantUsage.Violation> violation = Optional.empty();
        for (JobSpec variant : gang.variants()) {
            Quantities needed = variant.getGroupsList().stream()
                    .map(group -> perTask(group, accounts, assumed)
                            .times(gang.joined().isEmpty() ? GroupSize.min(group) : 0))
                    .reduce(accounts.counted(Quantities.ZERO, 0, jobs), Quantities::plus);
            // Only a placement shows how many nodes the tasks share with others.
            violation = usage.violation(accounts, ClassLimit.withoutNodes(needed));
            if (violation.isEmpty()) {
                variants.add(shrunk(
                        gang,
                        variant,
                        needed,
                        more -> usage.violation(accounts, more).isEmpty(),
                        group -> perTask(group, accounts, assumed)));
            }
        }
        if (variants.isEmpty()) {
            return new Result(Optional.empty(), violation);
        }
        Optional<GangPlacement> placement = scheduler.take(gang.withVariants(variants), scope);
        if (!gang.joined().isEmpty()) {
            placement = placement.map(placed -> withoutExcessSpares(
                    gang, placed, held -> usage.violation(accounts, held, jobs).isPresent()));
        }
        violation = placement.map(tracker::held).flatMap(placed -> usage.violation(accounts, placed, jobs));
        if (violation.isPresent()) {
            scheduler.undo();
            return new Result(
                    Optional.empty(),
                    violation,
                    nodes(gang, placement.orElseThrow(), violation.get().resource()));
        }
        return new Result(placement, Optional.empty());
    }

    /** Lists the nodes of a placement, first those of the groups that take this resource wherever they run. */
    private List<String> nodes(PendingGang gang, GangPlacement placed, String resource) {
        Set<String> certain = gang.variants().getFirst().getGroupsList().stream()
                .filter(group -> tracker.meter().perTask(group.getResources()).clamped(resource) > 0)
                .map(TaskGroup::getName)
                .collect(Collectors.toCollection(TreeSet::new));
        return placed.getPlacementsList().stream()
                .sorted(Comparator.comparing(task -> !certain.contains(task.getGroup())))
                .map(Placement::getNode)
                .toList();
    }

    /** A gang that grows keeps the spares for which the quota has room. They are the last of its placements. */
    private GangPlacement withoutExcessSpares(
            PendingGang gang, GangPlacement placed, Predicate<TenantUsage.Held> exceeds) {
        GangPlacement.Builder kept = placed.toBuilder();
        for (int last = placed.getPlacementsCount() - 1;
                last > 0 && isSpare(gang, placed.getPlacements(last));
                last--) {
            if (!exceeds.test(tracker.held(kept.build()))) {
                break;
            }
            kept.removePlacements(last);
        }
        return kept.build();
    }

    private static boolean isSpare(PendingGang gang, Placement task) {
        return gang.variants().get(0).getGroupsList().stream()
                .anyMatch(group -> group.getName().equals(task.getGroup()) && task.getIndex() >= group.getCount());
    }

    /**
     * Returns the alternative with as many tasks as the quota allows, group after group. A gang starts with spares only if all have quota.
     *
     * @param needed what the gang takes at its minimum size, or nothing if it already runs
     */
    private JobSpec shrunk(
            PendingGang gang,
            JobSpec variant,
            Quantities needed,
            Predicate<Quantities> allowed,
            Function<TaskGroup, Quantities> perTask) {
        JobSpec.Builder shrunk = variant.toBuilder();
        Quantities taken = needed;
        Quantities all = needed;
        for (int i = 0; i < variant.getGroupsCount(); i++) {
            TaskGroup group = variant.getGroups(i);
            int tasks = gang.joined().isEmpty()
                    ? GroupSize.min(group)
                    : (int) gang.joined().stream()
                            .filter(one ->
                                    one.group().equals(group.getName()) && !GroupSize.isSpare(group, one.index()))
                            .count();
            int wanted = Math.max(0, GroupSize.target(group) - tasks);
            Quantities before = taken;
            Quantities each = perTask.apply(group);
            int more = Bisection.first(0, wanted, count -> !allowed.test(before.plus(each.times(count + 1L))))
                    .orElse(wanted);
            if (more < wanted) {
                int step = Math.max(1, group.getTopology().getSliceTasks());
                int target = Math.min(GroupSize.target(group), (tasks + more) / step * step);
                shrunk.getGroupsBuilder(i).setTargetCount(Math.max(GroupSize.min(group), target));
            }
            taken = taken.plus(each.times(more));
            all = all.plus(each.times((long) wanted + GroupSize.wantedSpares(group)));
        }
        if (gang.joined().isEmpty() && !allowed.test(all)) {
            shrunk.getGroupsBuilderList().forEach(TaskGroup.Builder::clearSpares);
        }
        return shrunk.build();
    }

    /** Returns what one task takes, with all its devices counted under each of the assumed classes. */
    private Quantities perTask(TaskGroup group, QuotaAccounts accounts, Set<String> assumed) {
        Quantities certain = tracker.meter().perTask(group.getResources());
        Map<String, Long> open = new TreeMap<>();
        assumed.forEach(name -> open.put(name, certain.devices().longValue() - certain.clamped(name)));
        return accounts.counted(certain.plus(Quantities.of(open)), 1, 0);
    }
}
