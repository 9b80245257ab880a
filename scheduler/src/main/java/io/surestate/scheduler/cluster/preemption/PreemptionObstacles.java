package io.surestate.scheduler.cluster.preemption;

import io.surestate.api.GroupSize;
import io.surestate.api.Quotas;
import io.surestate.api.Services;
import io.surestate.api.quota.Quantities;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.TaskGroup;
import io.surestate.scheduler.DefaultScheduler;
import io.surestate.scheduler.cluster.claim.Claimant;
import io.surestate.scheduler.cluster.claim.GuaranteedQuota;
import io.surestate.scheduler.cluster.claim.OpenNodes;
import io.surestate.scheduler.cluster.job.JobFacts;
import io.surestate.scheduler.cluster.usage.QuotaPlacer;
import io.surestate.scheduler.cluster.usage.UsageTracker;
import io.surestate.scheduler.gang.Bisection;
import io.surestate.scheduler.gang.GroupRequest;
import io.surestate.scheduler.tenant.TenantTree;
import io.surestate.scheduler.view.FutureViews;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.NodeEntry;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Finds out why a job that does not fit makes no room by preemption. It decides nothing. Not thread-safe. */
public final class PreemptionObstacles {
    private final UsageTracker tracker;
    private final RunningGangs running;

    private final DefaultScheduler scheduler = DefaultScheduler.probing();
    private Optional<FutureViews> views = Optional.empty();

    /**
     * What keeps a job from preempting.
     *
     * @param until the timestamp at which the obstacle ends, if it is a minimum run time or the {@code minReady} of a service
     * @param awaited names what ends then
     */
    public record Obstacle(String text, OptionalLong until, String awaited) {
        Obstacle(String text) {
            this(text, OptionalLong.empty(), "");
        }
    }

    /** @param tracker is not that of a queue, and follows the state that the answers are about */
    public PreemptionObstacles(UsageTracker tracker) {
        this.tracker = tracker;
        this.running = new RunningGangs(tracker);
    }

    /** Returns nothing if the job could preempt now, or if it has neither a guarantee nor another right to preempt. */
    public Optional<Obstacle> of(Job job, long now) {
        Claimant whole = Claimant.starting(tracker, job);
        return new Inquiry(
                        whole.asking(whole.gang().smallest(), 0),
                        JobFacts.request(tracker.state(), tracker.meter(), job.getSpec()),
                        now)
                .find();
    }

    /** Returns the minimum run time that keeps a running gang from reclaiming a further task or spare, if one does. */
    public Optional<Obstacle> ofGrowth(JobEntry entry, long now) {
        Claimant all = Claimant.growing(tracker, entry, now);
        return entry.job().getSpec().getGroupsList().stream()
                .flatMap(group -> new Inquiry(
                                all.asking(all.gang(), nextPart(all, group)),
                                tracker.meter().perTask(group.getResources()),
                                now)
                        .findForGrowth().stream())
                .findFirst();
    }

    /** Describes the wait for minimum run times that end at this timestamp. */
    public static String minimumRunTime(long until) {
        return "it cannot preempt until " + Instant.ofEpochSecond(until / 1_000)
                + ", when the jobs in its way have had their minimum run time";
    }

    /** Counts the tasks that complete the group's next slice. A task without a slice and a spare join alone. */
    private static int nextPart(Claimant claimant, TaskGroup group) {
        int tasks = Claimant.tasks(claimant.gang(), group);
        int slice = Math.max(1, group.getTopology().getSliceTasks());
        return tasks < GroupSize.target(group) ? slice - tasks % slice : 1;
    }

    /** Looks at one job, and leaves aside what is reserved for other queued jobs. */
    private final class Inquiry {
        private final Job job;
        private final long now;
        private final Quantities least;
        private final List<Integer> levels;
        private final Claimant claimant;
        private final OpenNodes open;

        Inquiry(Claimant claimant, Quantities least, long now) {
            this.job = claimant.job();
            this.now = now;
            this.least = least;
            this.levels = new GuaranteedQuota(tracker).levelsWithRoom(job, least);
            this.claimant = claimant;
            this.open = OpenNodes.at(tracker, now);
        }

        Optional<Obstacle> find() {
            if (rightsAt(now, levels).isEmpty()) {
                return uncovered().map(this::lasting);
            }
            List<RunningGang> gangs = running.list(now);
            FutureViews future = future();
            PreemptionPlan plan = new PreemptionPlan(tracker, gangs, future, scheduler, scheduler);
            Optional<Obstacle> replicas =
                    gangs.stream().anyMatch(gang -> gang.job.hasReplicaOf()) ? minReady(plan) : Optional.empty();
            if (replicas.isPresent() || canPreempt(plan, now)) {
                return replicas;
            }
            return minimumRunTime(plan, gangs)
                    .or(() -> uncovered().or(() -> protectedJobs(future, gangs)).map(this::lasting));
        }

        Optional<Obstacle> findForGrowth() {
            List<RunningGang> gangs = levels.isEmpty() ? List.of() : running.list(now);
            if (gangs.stream().noneMatch(gang -> gang.protectedUntil > now)) {
                return Optional.empty();
            }
            PreemptionPlan plan = new PreemptionPlan(tracker, gangs, future(), scheduler, scheduler);
            return canPreempt(plan, now) ? Optional.empty() : minimumRunTime(plan, gangs);
        }

        private FutureViews future() {
            views = Optional.of(
                    new FutureViews(tracker.state(), tracker.nodes(), tracker.overdue(now), true, Set.of(), views));
            return views.orElseThrow();
        }

        private Obstacle lasting(String why) {
            return new Obstacle("it reclaims nothing, because " + why);
        }

        private List<PreemptionRights> rightsAt(long time, List<Integer> reclaiming) {
            boolean byRank = claimant.kind() != Claimant.Kind.GROWTH
                    && (tracker.rules().preempts(job) || PreemptionRights.preemptsByPriority(tracker, job));
            PreemptionRights.Extent extent = byRank ? PreemptionRights.Extent.ALL : PreemptionRights.Extent.BORROWERS;
            return Stream.concat(reclaiming.stream(), byRank ? Stream.of(0) : Stream.empty())
                    .map(level -> new PreemptionRights(tracker, job, level, extent, time))
                    .toList();
        }

        private boolean canPreempt(PreemptionPlan plan, long time) {
            return rightsAt(time, plan.reclaimingLevels(claimant, levels)).stream()
                    .anyMatch(rights -> new VictimSearch(plan, rights, new VictimTrials(plan, rights, open, claimant))
                            .anyPlacement()
                            .isPresent());
        }

        private Optional<Obstacle> minReady(PreemptionPlan plan) {
            ClaimSearch search = new ClaimSearch(open, claimant, least, tracker.usage());
            if (search.find(plan).isPresent() || search.shortfalls().isEmpty()) {
                return Optional.empty();
            }
            String text = BlockedPreemptions.describe(job, search.shortfalls());
            long end = MinReadyWaits.end(tracker.state(), job);
            boolean ends = end > now
                    && end != Long.MAX_VALUE
                    && search.shortfalls().keySet().stream()
                            .noneMatch(key -> Services.tenantOf(key).equals(Optional.of(job.getTenant())));
            return Optional.of(
                    ends
                            ? new Obstacle(
                                    text + ", and at the latest at " + Instant.ofEpochSecond(end / 1_000),
                                    OptionalLong.of(end),
                                    "its wait for the minReady of a service")
                            : new Obstacle(text));
        }

        private Optional<Obstacle> minimumRunTime(PreemptionPlan plan, List<RunningGang> gangs) {
            long[] ends = gangs.stream()
                    .mapToLong(gang -> gang.protectedUntil)
                    .filter(until -> until > now)
                    .sorted()
                    .distinct()
                    .toArray();
            if (ends.length == 0 || !canPreempt(plan, ends[ends.length - 1])) {
                return Optional.empty();
            }
            long until = ends[
                    Bisection.first(0, ends.length, at -> canPreempt(plan, ends[at]))
                            .orElse(ends.length - 1)];
            return Optional.of(new Obstacle(
                    PreemptionObstacles.minimumRunTime(until), OptionalLong.of(until), "a minimum run time"));
        }

        /** Says why a guarantee does not cover the job. */
        private Optional<String> uncovered() {
            List<TenantTree.Member> guarantors = tracker.tree().ancestry(job.getTenant()).stream()
                    .filter(member -> !member.guaranteed().isEmpty())
                    .toList();
            if (guarantors.stream().anyMatch(this::covers)) {
                return tracker.rules().isPreemptible(job) ? Optional.of("its class is preemptible") : Optional.empty();
            }
            // The tenant's own guarantee comes last among them, and says most.
            return guarantors.stream()
                    .flatMap(member -> shortfall(member).stream())
                    .reduce((outer, inner) -> inner);
        }

        private boolean covers(TenantTree.Member member) {
            Quantities request = asCountedBy(member);
            return member.guarantees(
                    request, tracker.usage().total(member.name()).plus(request));
        }

        /** A job that accepts any model reclaims those of a guaranteed device class. */
        private Quantities asCountedBy(TenantTree.Member member) {
            if (least.devices().signum() == 0
                    || least.resources().stream()
                            .anyMatch(resource -> Quotas.isDevice(resource)
                                    && member.guaranteed().containsKey(resource))) {
                return least;
            }
            Predicate<String> eligible = tracker.eligibleNodes()
                    .contains(tracker.eligibleNodes().of(claimant.gang().variants()));
            List<NodeSpec> specs = tracker.nodes().stream()
                    .map(NodeEntry::node)
                    .filter(node -> eligible.test(node.getName()))
                    .map(Node::getSpec)
                    .toList();
            Quantities used = tracker.usage().total(member.name());
            return member.guaranteed().keySet().stream()
                    .filter(QuotaPlacer::isDeviceClass)
                    .filter(name ->
                            specs.stream().anyMatch(spec -> tracker.meter().hasAny(spec, Set.of(name))))
                    .max(Comparator.comparingLong(
                            name -> member.guaranteed().getOrDefault(name, 0L) - used.clamped(name)))
                    .map(name -> least.plus(Quantities.of(name, least.devices().longValue())))
                    .orElse(least);
        }

        private Optional<String> shortfall(TenantTree.Member member) {
            Map<String, Long> guaranteed = member.guaranteed();
            Quantities used = tracker.usage().total(member.name());
            if (guaranteed.entrySet().stream().allMatch(amount -> used.clamped(amount.getKey()) >= amount.getValue())
                    && !othersRunBeside(member)) {
                return Optional.empty();
            }
            Quantities request = asCountedBy(member);
            String guarantee = "the guarantee of tenant " + member.name();
            return used.exceededBy(request, guaranteed)
                    .map(resource -> Quotas.format(resource, request.clamped(resource)) + " " + resource
                            + " more would exceed " + guarantee + ", which uses "
                            + Quotas.format(resource, used.clamped(resource)) + " of "
                            + Quotas.format(resource, guaranteed.getOrDefault(resource, 0L)))
                    .or(() -> Optional.of(guarantee + " names " + String.join(" and ", guaranteed.keySet())
                            + (least.devices().signum() > 0
                                    ? ", but not its devices"
                                    : ", which it does not request")));
        }

        /** A guarantee that is used up explains nothing unless other tenants hold something. */
        private boolean othersRunBeside(TenantTree.Member member) {
            return tracker.allocations()
                    .map(Allocation::getTenant)
                    .distinct()
                    .anyMatch(tenant -> !tracker.tree().path(tenant).contains(member.name()));
        }

        /** Names one of the jobs that it may not take, on the nodes that it would get if no job ran. */
        private Optional<String> protectedJobs(FutureViews future, List<RunningGang> gangs) {
            if (levels.isEmpty()) {
                return Optional.empty();
            }
            scheduler.show(future.after(gangs.stream()
                    .flatMap(gang -> gang.victims.stream())
                    .flatMap(victim -> victim.get().stream())
                    .toList()));
            Set<String> nodes = scheduler.probe(claimant.gang(), open.scope(claimant));
            List<PreemptionRights> rights = rightsAt(Long.MAX_VALUE, levels);
            return gangs.stream()
                    .filter(gang -> gang.victims.stream().anyMatch(one -> VictimTrials.isOn(one, nodes::contains)))
                    .filter(gang -> rights.stream()
                            .allMatch(right -> right.candidates(gang).count() < gang.victims.size()))
                    .findFirst()
                    .map(gang -> "jobs that it may not preempt run " + where() + ", such as "
                            + JobFacts.nameFor(job, gang.job));
        }

        private String where() {
            JobSpec spec = job.getSpec();
            return Stream.concat(
                            spec.getGroupsList().stream().map(TaskGroup::getTopology), Stream.of(spec.getTopology()))
                    .flatMap(GroupRequest::requiredLevels)
                    .findFirst()
                    .map(level -> "in every " + level + " that could hold it")
                    .orElse("on the nodes that it needs");
        }
    }
}
