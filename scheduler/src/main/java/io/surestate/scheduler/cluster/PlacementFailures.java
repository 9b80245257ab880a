package io.surestate.scheduler.cluster;

import io.surestate.api.WaitReasons;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.WaitCode;
import io.surestate.api.v1.WaitReason;
import io.surestate.scheduler.DefaultScheduler;
import io.surestate.scheduler.NodeScope;
import io.surestate.scheduler.PendingGang;
import io.surestate.scheduler.calendar.Window;
import io.surestate.scheduler.capacity.DomainAccount;
import io.surestate.scheduler.capacity.NodeFilter;
import io.surestate.scheduler.cluster.pending.PendingJobs;
import io.surestate.scheduler.cluster.pending.RequestClass;
import io.surestate.scheduler.cluster.reason.DeviceConditionReason;
import io.surestate.scheduler.cluster.reason.ExceededBudgetReason;
import io.surestate.scheduler.cluster.reason.Fragmentation;
import io.surestate.scheduler.cluster.reason.QuarantineReason;
import io.surestate.scheduler.cluster.reason.UnitsReason;
import io.surestate.scheduler.cluster.usage.UsageTracker;
import io.surestate.scheduler.filter.ImexFilter;
import io.surestate.scheduler.filter.NodeFilters;
import io.surestate.scheduler.filter.OversizedNodesFilter;
import io.surestate.scheduler.filter.ReservationFilter;
import io.surestate.statemachine.ledger.NodeEligibility;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Explains why jobs did not fit in one pass of the queue. What concerns the whole cluster is looked up once. Single use. */
final class PlacementFailures {
    private final UsageTracker tracker;
    private final DefaultScheduler scheduler;
    private final WaitClassifier waits;
    private Optional<String> withheld = Optional.empty();
    private Optional<String> quarantined = Optional.empty();
    private Optional<DeviceConditionReason> unready = Optional.empty();

    PlacementFailures(UsageTracker tracker, DefaultScheduler scheduler, WaitClassifier waits) {
        this.tracker = tracker;
        this.scheduler = scheduler;
        this.waits = waits;
    }

    /**
     * Returns the reason and the code for a job that did not fit into the scope.
     *
     * @param closed the windows that the job would overlap with its full time limit
     */
    RequestClass.Failure explain(PendingJobs.Entry entry, NodeScope scope, List<Window> closed, boolean behindHead) {
        int domainsMax = entry.gang(tracker).domainsMax();
        PendingGang gang = entry.gangOnAnyDomains(tracker);
        if (domainsMax > 0
                && !scheduler
                        .probe(gang.smallest(), tracker.imex().narrow(tracker.state(), entry.job(), scope))
                        .isEmpty()) {
            return new RequestClass.Failure(
                    "it would fit now on more domains",
                    fragmented(WaitReasons.of(WaitCode.WAIT_CODE_DOMAIN_WAIT)),
                    Optional.empty(),
                    behindHead,
                    domainsMax);
        }
        Optional<DomainAccount.Shortage> shortage = scheduler.shortage(gang, scope);
        WaitReason code =
                lacksOnlyChannel(entry, scope).orElseGet(() -> waits.classify(entry, closed, behindHead, shortage));
        List<Window> blamed =
                closed.stream().filter(window -> isBlamed(window, code)).toList();
        Optional<Fragmentation> fragmentation =
                shortage.isEmpty() ? fragmentation(gang, scope, code) : Optional.empty();
        String reason = fragmentation.map(found -> found.describe() + "; ").orElse("")
                + reason(entry, scope, blamed, shortage)
                + (blamed.isEmpty() && !closed.isEmpty() ? "; besides, " + new ReservationFilter(closed).reason() : "");
        return new RequestClass.Failure(
                reason, fragmentation.isPresent() ? fragmented(code) : code, Optional.empty(), behindHead, domainsMax);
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

    private Optional<WaitReason> lacksOnlyChannel(PendingJobs.Entry entry, NodeScope scope) {
        return tracker.imex().filterFor(tracker.state(), entry.job()).flatMap(filter -> {
            Optional<GangPlacement> placed = scheduler.take(entry.gang(tracker).smallest(), scope);
            scheduler.undo();
            return placed.stream()
                    .flatMap(gang -> gang.getPlacementsList().stream())
                    .flatMap(task -> Stream.ofNullable(filter.domains().get(task.getNode())))
                    .findFirst()
                    .map(domain -> WaitReasons.of(WaitCode.WAIT_CODE_IMEX_CHANNEL, domain));
        });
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
                        Stream.concat(gang.avoided().hung().ifActive().stream(), oversized),
                        NodeFilters.ofJob(blamed, gang.avoided().excluded(), Optional.empty()).stream())
                .map(filter -> filter.reason() + "; on the other nodes, ")
                .collect(Collectors.joining());
        quarantined = quarantined.or(() -> Optional.of(QuarantineReason.of(tracker.state())));
        unready = unready.or(() -> Optional.of(DeviceConditionReason.of(tracker.state())));
        Optional<ImexFilter> imex = tracker.imex().filterFor(tracker.state(), entry.job());
        String misfit = scheduler.reason(gang, imex.map(scope::with).orElse(scope), shortage);
        return filtered
                + imex.map(filter -> filter.reason() + "; on the other nodes, ").orElse("")
                + Stream.of(
                                misfit,
                                ExceededBudgetReason.of(tracker.state(), entry.job(), misfit),
                                withheld.orElseThrow(),
                                QuarantineReason.concerns(entry.job()) ? quarantined.orElseThrow() : "",
                                unready.orElseThrow().describe(entry.job()))
                        .filter(text -> !text.isEmpty())
                        .collect(Collectors.joining("; "));
    }
}
