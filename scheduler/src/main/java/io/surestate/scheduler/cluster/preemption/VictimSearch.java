package io.surestate.scheduler.cluster.preemption;

import io.surestate.api.limits.LedgerLimits;
import io.surestate.api.quota.Quantities;
import io.surestate.api.v1.Claim;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.Placement;
import io.surestate.scheduler.NodeScope;
import io.surestate.scheduler.PendingGang;
import io.surestate.scheduler.cluster.job.JobFacts;
import io.surestate.scheduler.cluster.pending.PendingJobs;
import io.surestate.scheduler.cluster.usage.QuotaPlacer;
import io.surestate.scheduler.cluster.usage.UsageTracker;
import io.surestate.scheduler.gang.Bisection;
import io.surestate.scheduler.jobclass.ClassRules;
import io.surestate.scheduler.tenant.TenantTree;
import io.surestate.scheduler.tenant.TenantUsage;
import io.surestate.statemachine.state.ConsumableTable;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the cheapest gangs whose preemption lets one job start at a given guarantee level, on the fewest domains. Single use.
 *
 * <p>The job outranks each victim by level, or by priority at the same level, and a running gang's rank never falls.
 * The ranks of the running gangs therefore only improve, which rules out cycles. A job of a preemptible class
 * ranks below all others, and among its kind by the priority of its classes.
 */
final class VictimSearch {
    /** At most this many searches try to spare a single victim. */
    private static final int SPARING_PROBES_MAX = 64;

    private final UsageTracker tracker;
    private final VictimProbes withAll;
    private final VictimProbes withSome;
    private final PendingJobs.Entry job;
    private final String tenant;
    private final NodeScope scope;
    private final int level;
    /** Holds the gang as the probes place it. */
    private PendingGang request;

    private record Solution(List<Victim> victims, GangPlacement placement) {
        int evictions() {
            return victims.stream()
                    .mapToInt(victim -> victim.allocations().size())
                    .sum();
        }
    }

    VictimSearch(
            UsageTracker tracker,
            VictimProbes withAll,
            VictimProbes withSome,
            PendingJobs.Entry job,
            NodeScope scope,
            int level) {
        this.tracker = tracker;
        this.withAll = withAll;
        this.withSome = withSome;
        this.job = job;
        this.tenant = job.job().getTenant();
        this.level = level;
        this.request = job.gang(tracker).smallest();
        this.scope = level == 0 ? scope : onGuaranteedDevices(scope);
    }

    /**
     * Narrows the scope to the guaranteed device classes, if only some classes of the requested devices are guaranteed.
     */
    private NodeScope onGuaranteedDevices(NodeScope all) {
        TenantTree.Member member = tracker.tree().ancestry(tenant).get(level - 1);
        Quantities request = job.requests().request(tracker);
        return member.guarantees(request, request) || request.devices().signum() == 0
                ? all
                : all.filter(node -> tracker.meter()
                        .hasAny(tracker.spec(node), member.guaranteed().keySet()));
    }

    /**
     * Returns the evictions and the placement as one gang of a plan, so that nothing is evicted unless the job gets its
     * resources.
     *
     * @param running the running gangs, cheapest first
     */
    Optional<GangPlacement> among(List<Victim> running) {
        List<Victim> candidates = running.stream().filter(this::outranks).toList();
        Map<Integer, Optional<Solution>> probes = new LinkedHashMap<>();
        request = job.gang(tracker).smallest();
        if (withSome.fewest(request, candidates) > candidates.size()) {
            return Optional.empty();
        }
        Optional<Solution> stoppingAll = probe(withAll, candidates);
        if (stoppingAll.isEmpty()) {
            return Optional.empty();
        }
        probes.put(candidates.size(), stoppingAll);
        keepClose(withAll.scheduler().lastDomains());
        int fewest = withSome.fewest(request, candidates);
        IntFunction<Optional<Solution>> cheapest = count -> probes.computeIfAbsent(
                count, same -> count < fewest ? Optional.empty() : probe(candidates.subList(0, count)));
        int needed = Bisection.first(
                        level == 0 ? 1 : 0,
                        candidates.size() + 1,
                        count -> cheapest.apply(count).isPresent())
                .orElse(candidates.size());
        return cheapest.apply(needed)
                .map(this::spare)
                .map(this::join)
                .filter(solution -> level > 0 || !solution.victims().isEmpty())
                .map(this::plan)
                .filter(gang -> gang.getEvictionsCount() <= LedgerLimits.PLACEMENTS_PER_PLAN_MAX);
    }

    /** Limits the gang to the domains that it gets with all candidates gone. If it fits without victims, closeness is worth none. */
    private void keepClose(int domains) {
        if (domains > 0 && job.requests().places > 1 && probe(List.of()).isEmpty()) {
            request = request.withDomainsMax(domains);
        }
    }

    private boolean outranks(Victim victim) {
        ClassRules rules = tracker.rules();
        if (rules.mayPreempt(job.job(), victim.job())) {
            return true;
        }
        if (rules.isPreemptible(job.job())) {
            return false;
        }
        if (victim.job().getTenant().equals(tenant)) {
            return tracker.tree().member(tenant).tenant().getPreemptLowerPriority()
                    && rules.priority(victim.job()) < rules.priority(job.job())
                    && victim.level() <= level;
        }
        int common = tracker.tree().commonDepth(tenant, victim.job().getTenant());
        return victim.level() <= common && common < level;
    }

    private Optional<Solution> probe(List<Victim> victims) {
        return probe(withSome, victims);
    }

    private Optional<Solution> probe(VictimProbes probes, List<Victim> victims) {
        TenantUsage usage = tracker.usage().overlay();
        subtract(victims, usage);
        probes.showWithout(victims);
        return new QuotaPlacer(probes.scheduler(), tracker)
                .place(request, job.accounts(), usage, scope)
                .placement()
                .filter(placement -> reachesLevel(placement, usage))
                .map(placement -> new Solution(victims, placement));
    }

    /** A gang counts as a running job until its last part is stopped. */
    private void subtract(List<Victim> victims, TenantUsage usage) {
        Map<String, Integer> remaining = new TreeMap<>();
        for (Victim victim : victims) {
            if (sharesLimit(victim)) {
                int left = remaining.computeIfAbsent(victim.job().getUid(), this::countAllocations)
                        - victim.allocations().size();
                remaining.put(victim.job().getUid(), left);
                usage.add(
                        tracker.rules().accounts(victim.job()),
                        tracker.held(victim.allocations()),
                        -1,
                        left == 0 ? -1 : 0);
            } else if (tracker.tree().commonDepth(tenant, victim.job().getTenant()) > 0
                    || tenant.equals(victim.job().getTenant())) {
                // The usage of unrelated tenants has no part in the job's quotas and guarantees.
                usage.add(victim.job().getTenant(), victim.usage().times(-1));
            }
        }
    }

    private int countAllocations(String uid) {
        return JobFacts.allocations(tracker.state(), tracker.state().job(uid).orElseThrow())
                .size();
    }

    private boolean sharesLimit(Victim victim) {
        return !job.accounts().limits().isEmpty()
                && !Collections.disjoint(
                        job.accounts().limits(),
                        tracker.rules().accounts(victim.job()).limits());
    }

    /**
     * Returns whether every task of the gang has the guarantee level, computed task by task as {@link Victim} will do
     * it.
     */
    private boolean reachesLevel(GangPlacement gang, TenantUsage before) {
        TenantUsage usage = before.overlay();
        for (Placement placement : gang.getPlacementsList()) {
            Quantities task = tracker.meter().of(placement.getClaim(), tracker.spec(placement.getNode()));
            if (Victim.level(usage, tenant, task) < level) {
                return false;
            }
            usage.add(tenant, task);
        }
        return true;
    }

    /** Drops the victims that are not needed: first those on other nodes, then single ones, most expensive first. */
    private Solution spare(Solution found) {
        Set<String> nodes = found.placement().getPlacementsList().stream()
                .map(Placement::getNode)
                .collect(Collectors.toCollection(TreeSet::new));
        Predicate<Victim> onNodes =
                victim -> victim.allocations().stream().anyMatch(allocation -> nodes.contains(allocation.getNode()));
        Predicate<Victim> related =
                victim -> tracker.tree().commonDepth(tenant, victim.job().getTenant()) > 0
                        || sharesLimit(victim)
                        || victim.allocations().stream().anyMatch(ConsumableTable::in);
        Solution best = probe(found.victims().stream().filter(onNodes).toList())
                .or(() -> probe(
                        found.victims().stream().filter(onNodes.or(related)).toList()))
                .orElse(found);
        return spareSingly(best.victims().size() > SPARING_PROBES_MAX ? spareOtherDevices(best) : best);
    }

    /** Keeps only the victims whose devices the job takes, if it fits then. A large elastic gang has too many parts to try each. */
    private Solution spareOtherDevices(Solution found) {
        Set<String> taken = found.placement().getPlacementsList().stream()
                .flatMap(task -> devices(task.getNode(), task.getClaim()))
                .collect(Collectors.toCollection(TreeSet::new));
        return probe(found.victims().stream()
                        .filter(victim -> victim.allocations().stream()
                                .flatMap(one -> devices(one.getNode(), one.getClaim()))
                                .anyMatch(taken::contains))
                        .toList())
                .orElse(found);
    }

    private static Stream<String> devices(String node, Claim claim) {
        return claim.getDevicesList().stream().map(device -> node + "/" + device.getOrdinal());
    }

    private Solution spareSingly(Solution found) {
        Solution best = found;
        List<Victim> victims = found.victims();
        for (int i = victims.size() - 1; i >= Math.max(0, victims.size() - SPARING_PROBES_MAX); i--) {
            Victim spared = victims.get(i);
            best = probe(best.victims().stream()
                            .filter(victim -> !victim.allocations().equals(spared.allocations()))
                            .toList())
                    .orElse(best);
        }
        return best;
    }

    /** An elastic gang that has to stop whole frees more than its chosen parts, which may spare other victims. */
    private Solution join(Solution found) {
        Solution joined = new Solution(Victim.joined(tracker, found.victims()), found.placement());
        return joined.evictions() > found.evictions() || found.victims().size() > SPARING_PROBES_MAX
                ? spareSingly(joined)
                : joined;
    }

    private GangPlacement plan(Solution solution) {
        GangPlacement.Builder gang = solution.placement().toBuilder().setNominate(true);
        for (Victim victim : solution.victims()) {
            String why =
                    victim.job().getTenant().equals(tenant) || tracker.rules().mayPreempt(job.job(), victim.job())
                            ? "higher priority of "
                            : "borrowed quota reclaimed for ";
            gang.addAllEvictions(
                    JobFacts.evictions(victim.allocations(), why + JobFacts.nameFor(victim.job(), job.job())));
        }
        return gang.build();
    }
}
