package io.surestate.scheduler.cluster.wait;

import io.surestate.api.WaitReasons;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.WaitCode;
import io.surestate.api.v1.WaitReason;
import io.surestate.scheduler.DefaultScheduler;
import io.surestate.scheduler.NodeScope;
import io.surestate.scheduler.PendingGang;
import io.surestate.scheduler.calendar.Window;
import io.surestate.scheduler.capacity.DomainAccount;
import io.surestate.scheduler.capacity.NodeFilter;
import io.surestate.scheduler.cluster.claim.BackfillReservations;
import io.surestate.scheduler.cluster.claim.OpenNodes;
import io.surestate.scheduler.cluster.memory.Memory;
import io.surestate.scheduler.cluster.pending.PendingJobs;
import io.surestate.scheduler.cluster.pending.SearchFailure;
import io.surestate.scheduler.cluster.preemption.PreemptionObstacles;
import io.surestate.scheduler.cluster.reason.DeviceConditionReason;
import io.surestate.scheduler.cluster.reason.ExceededBudgetReason;
import io.surestate.scheduler.cluster.reason.Fragmentation;
import io.surestate.scheduler.cluster.reason.NvlinkReason;
import io.surestate.scheduler.cluster.reason.QuarantineReason;
import io.surestate.scheduler.cluster.reason.SliceReason;
import io.surestate.scheduler.cluster.reason.UnitsReason;
import io.surestate.scheduler.cluster.usage.EligibleNodes;
import io.surestate.scheduler.cluster.usage.UsageTracker;
import io.surestate.scheduler.filter.ImexFilter;
import io.surestate.scheduler.filter.NamedChannelFilter;
import io.surestate.scheduler.filter.NodeFilters;
import io.surestate.scheduler.filter.OversizedNodesFilter;
import io.surestate.scheduler.filter.ReservationFilter;
import io.surestate.scheduler.tenant.DecayedUsage;
import io.surestate.scheduler.view.FutureViews;
import io.surestate.scheduler.view.NodeSignals;
import io.surestate.scheduler.view.PresentViews;
import io.surestate.statemachine.ledger.NodeEligibility;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the exact code and the text for a job that found no room. It has its own copy of the nodes, which it updates when they change, and
 * looks up once what concerns the whole cluster. Not thread-safe.
 */
final class PlacementFailures {
    private final UsageTracker tracker;
    private final PresentViews views = new PresentViews();
    private final DefaultScheduler scheduler;
    private final WaitClassifier waits;
    private final PreemptionObstacles obstacles;
    private final Map<SearchFailure.Limits, NodeScope> scopes = new LinkedHashMap<>();
    private Optional<WaitRecords.Version> shown = Optional.empty();
    private BackfillReservations reservations = BackfillReservations.NONE;
    private Optional<String> withheld = Optional.empty();
    private Optional<String> quarantined = Optional.empty();
    private Optional<NvlinkReason> nvlink = Optional.empty();
    private Optional<DeviceConditionReason> unready = Optional.empty();

    PlacementFailures(Memory memory) {
        tracker = new UsageTracker(new DecayedUsage(1), memory);
        scheduler = tracker.probing();
        waits = new WaitClassifier(tracker, scheduler);
        obstacles = new PreemptionObstacles(tracker);
    }

    /** Makes the following answers refer to these records. */
    void follow(WaitRecords records) {
        if (shown.filter(records.version()::equals).isPresent()) {
            return;
        }
        ClusterState state = records.state();
        tracker.memory().begin();
        tracker.follow(state, records.now().timestamp(state));
        List<Allocation> planned = records.searches().uncommitted().stream()
                .flatMap(gang -> gang.allocations(state).stream())
                .toList();
        scheduler.show(
                planned.isEmpty()
                        ? views.of(state, tracker.nodes(), NodeSignals.NONE)
                        : new FutureViews(state, planned, true).after(List.of()));
        shown = Optional.of(records.version());
        reservations = records.searches().reservations();
        scopes.clear();
        withheld = Optional.empty();
        quarantined = Optional.empty();
        nvlink = Optional.empty();
        unready = Optional.empty();
    }

    WaitReason code(PendingJobs.Entry queued, SearchFailure failure) {
        return onCopy(queued, failure, entry -> diagnose(entry, failure).code());
    }

    /** The scheduler's thread goes on changing the job's class, so a reader works on a copy. */
    private <T> T onCopy(PendingJobs.Entry queued, SearchFailure failure, Function<PendingJobs.Entry, T> work) {
        PendingJobs.Entry copy = queued.detached(failure.limits().excluded());
        T result = work.apply(copy);
        tracker.memory().forget(copy.requests());
        return result;
    }

    /** Returns the uids of the jobs ahead of it for which something is reserved that this job could use. */
    List<String> ahead(PendingJobs.Entry queued, SearchFailure failure) {
        if (!failure.limits().behindHead()) {
            return List.of();
        }
        EligibleNodes eligible = tracker.eligibleNodes();
        BitSet nodes = eligible.of(tracker.state()
                .accelerators()
                .alternatives(queued.requests().traits.needs()));
        return reservations
                .of(failure.limits().behind())
                .concerning(eligible.contains(nodes))
                .uids();
    }

    /** Returns why the job does not fit, or empty if something was released since its search, and it fits now. */
    Optional<String> text(PendingJobs.Entry queued, SearchFailure failure) {
        return onCopy(queued, failure, entry -> describe(entry, failure));
    }

    private Optional<String> describe(PendingJobs.Entry entry, SearchFailure failure) {
        NodeScope scope = scope(failure.limits());
        if (fits(entry, failure.limits().domainsMax(), scope)) {
            return Optional.empty();
        }
        Diagnosis found = diagnose(entry, failure);
        if (found.code().getCode() == WaitCode.WAIT_CODE_DOMAIN_WAIT) {
            return Optional.of("it would fit now on more domains");
        }
        List<Window> closed = failure.limits().closed();
        List<Window> blamed =
                closed.stream().filter(window -> isBlamed(window, found.code())).toList();
        String text = found.fragmentation().map(kind -> kind.describe() + "; ").orElse("")
                + channelReason(entry.requests().traits.channel(), found.code())
                + reason(entry, scope, blamed, found.shortage())
                + (blamed.isEmpty() && !closed.isEmpty() ? "; besides, " + new ReservationFilter(closed).reason() : "");
        return Optional.of(tracker.state().shortNames().in(text));
    }

    /** A named channel that has no domain yet excludes few nodes, so it is mentioned only if it is to blame. */
    private static String channelReason(NamedChannelFilter filter, WaitReason code) {
        return !filter.domain().isEmpty() || code.getCode() == WaitCode.WAIT_CODE_NAMED_CHANNEL
                ? filter.reason() + "; on the other nodes, "
                : "";
    }

    /** Returns what keeps a running gang from reclaiming at this timestamp, or an empty text. */
    String growthObstacle(JobEntry entry, long now) {
        return obstacles
                .ofGrowth(entry, now)
                .map(PreemptionObstacles.Obstacle::text)
                .orElse("");
    }

    private record Diagnosis(
            WaitReason code, Optional<Fragmentation> fragmentation, Optional<DomainAccount.Shortage> shortage) {}

    private Diagnosis diagnose(PendingJobs.Entry entry, SearchFailure failure) {
        NodeScope scope = scope(failure.limits());
        if (failure.limits().domainsMax() > 0 && fits(entry, 0, scope)) {
            return new Diagnosis(
                    fragmented(WaitReasons.of(WaitCode.WAIT_CODE_DOMAIN_WAIT)), Optional.empty(), Optional.empty());
        }
        PendingGang gang = entry.gangOnAnyDomains(tracker);
        Optional<DomainAccount.Shortage> shortage = scheduler.shortage(gang, scope);
        WaitReason code = failure.is(WaitCode.WAIT_CODE_RESOURCES)
                ? waits.classify(entry, failure.limits(), !ahead(entry, failure).isEmpty(), shortage)
                : failure.code();
        Optional<Fragmentation> fragmentation =
                shortage.isEmpty() ? fragmentation(gang, scope, code) : Optional.empty();
        return new Diagnosis(fragmentation.isPresent() ? fragmented(code) : code, fragmentation, shortage);
    }

    private boolean fits(PendingJobs.Entry entry, int domainsMax, NodeScope scope) {
        return !scheduler
                .probe(
                        entry.gangOnAnyDomains(tracker).smallest().withDomainsMax(domainsMax),
                        tracker.imex().narrow(tracker.state(), entry.job(), scope))
                .isEmpty();
    }

    private NodeScope scope(SearchFailure.Limits limits) {
        return scopes.computeIfAbsent(
                new SearchFailure.Limits(limits.behind(), 0, limits.avoided(), List.of(), Set.of()),
                same -> OpenNodes.outside(limits.avoided(), reservations.of(limits.behind())));
    }

    /** A reason begins with a reservation only if the job would fit but for it. */
    private static boolean isBlamed(Window window, WaitReason code) {
        return window.preallocated()
                ? code.getCode() == WaitCode.WAIT_CODE_PREALLOCATION
                : code.equals(WaitReasons.of(WaitCode.WAIT_CODE_RESERVATION, window.name()));
    }

    /** A job that would fit on the backfill reservation waits for its turn, however scattered the other free nodes are. */
    private Optional<Fragmentation> fragmentation(PendingGang gang, NodeScope scope, WaitReason code) {
        boolean behindHead = code.getCode() == WaitCode.WAIT_CODE_PRIORITY;
        if (gang.variants().isEmpty() || !(behindHead || code.getCode() == WaitCode.WAIT_CODE_RESOURCES)) {
            return Optional.empty();
        }
        JobSpec request = gang.variants().get(0);
        NodeScope allowed = gang.avoided().allowed(scope);
        return Fragmentation.of(request, loose -> scheduler.fits(loose, allowed))
                .filter(found ->
                        !behindHead || !scheduler.fits(request, gang.avoided().allowed(NodeScope.ALL)));
    }

    private static WaitReason fragmented(WaitReason code) {
        return code.toBuilder().setDetail(WaitCode.WAIT_CODE_FRAGMENTATION).build();
    }

    private String reason(
            PendingJobs.Entry entry, NodeScope scope, List<Window> blamed, Optional<DomainAccount.Shortage> shortage) {
        PendingGang gang = entry.gangOnAnyDomains(tracker);
        if (gang.variants().isEmpty()) {
            return UnitsReason.of(tracker.state().meta(), entry.job().getSpec());
        }
        withheld = withheld.or(() -> Optional.of(NodeEligibility.withheld(tracker.state())));
        // The queue adds the backfill reservation, whose holder not every job of this class may know.
        Stream<NodeFilter> oversized = Stream.of(gang.avoided().oversized())
                .filter(nodes -> !nodes.isEmpty())
                .map(OversizedNodesFilter::new);
        String filtered = Stream.concat(
                        Stream.concat(gang.avoided().files().ifActive().stream(), oversized),
                        NodeFilters.ofJob(blamed, gang.avoided().excluded(), List.of()).stream())
                .map(filter -> filter.reason() + "; on the other nodes, ")
                .collect(Collectors.joining());
        quarantined = quarantined.or(() -> Optional.of(QuarantineReason.of(tracker.state())));
        unready = unready.or(() -> Optional.of(DeviceConditionReason.of(tracker.state())));
        Optional<ImexFilter> imex = tracker.imex().filterFor(tracker.state(), entry.job());
        NodeScope open = imex.map(scope::with).orElse(scope);
        String misfit = SliceReason.of(
                gang.variants().get(0),
                scheduler.reason(gang, open, shortage),
                fewer -> scheduler.fits(fewer, gang.avoided().allowed(open)));
        return filtered
                + imex.map(filter -> filter.reason() + "; on the other nodes, ").orElse("")
                + Stream.of(
                                misfit,
                                ExceededBudgetReason.of(tracker.state(), entry.job(), misfit),
                                withheld.orElseThrow(),
                                nvlinkReason(entry.job().getSpec()),
                                QuarantineReason.concerns(entry.job()) ? quarantined.orElseThrow() : "",
                                unready.orElseThrow().describe(entry.job()))
                        .filter(text -> !text.isEmpty())
                        .collect(Collectors.joining("; "));
    }

    private String nvlinkReason(JobSpec job) {
        if (!NvlinkReason.concerns(job)) {
            return "";
        }
        nvlink = nvlink.or(() -> Optional.of(NvlinkReason.of(tracker.state())));
        return nvlink.orElseThrow().describe(job);
    }
}
