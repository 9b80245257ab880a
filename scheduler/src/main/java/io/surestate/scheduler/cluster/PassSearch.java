package io.surestate.scheduler.cluster;

import io.surestate.api.WaitReasons;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.Telemetry;
import io.surestate.api.v1.WaitCode;
import io.surestate.api.v1.WaitReason;
import io.surestate.scheduler.NodeScope;
import io.surestate.scheduler.PendingGang;
import io.surestate.scheduler.PlacementView.Reserved;
import io.surestate.scheduler.calendar.Window;
import io.surestate.scheduler.cluster.BlockedJobs.Restrictions;
import io.surestate.scheduler.cluster.claim.BackfillReservations;
import io.surestate.scheduler.cluster.claim.OpenNodes;
import io.surestate.scheduler.cluster.job.JobFacts;
import io.surestate.scheduler.cluster.pending.PendingJobs;
import io.surestate.scheduler.cluster.pending.RequestClass;
import io.surestate.scheduler.cluster.pending.SearchFailure;
import io.surestate.scheduler.cluster.usage.QuotaPlacer;
import io.surestate.scheduler.cluster.usage.RoomiestDomains;
import io.surestate.scheduler.cluster.usage.UsageTracker;
import io.surestate.scheduler.filter.ImexFilter;
import io.surestate.scheduler.queue.QueuedJob;
import io.surestate.scheduler.tenant.TenantUsage;
import io.surestate.scheduler.view.NodeSignals;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Searches the nodes for the jobs of one {@link SchedulingPass}, and tells {@link BlockedJobs} of each failure. Single use. */
final class PassSearch {
    private static final WaitReason NO_ROOM = WaitReasons.of(WaitCode.WAIT_CODE_RESOURCES);
    private static final WaitReason INFEASIBLE = WaitReasons.of(WaitCode.WAIT_CODE_INFEASIBLE);

    private final PassParts parts;
    private final UsageTracker tracker;
    private final NodeSignals signals;
    private final TenantUsage quota;
    private final PassReservations reservations;
    private final BlockedJobs blocked;
    private final ImageLocality imageLocality;
    private final DataSetLocality dataSets;
    private final ReplicaSpread replicas;

    private final Map<Restrictions, NodeScope> scopes = new LinkedHashMap<>();
    private final Map<Preferred, NodeScope> preferredScopes = new LinkedHashMap<>();
    private boolean shown;

    private record Preferred(NodeScope scope, List<String> windows, List<String> lenders) {}

    PassSearch(
            PassParts parts,
            NodeSignals signals,
            TenantUsage quota,
            PassReservations reservations,
            BlockedJobs blocked) {
        this.parts = parts;
        this.tracker = parts.tracker();
        this.signals = signals;
        this.quota = quota;
        this.reservations = reservations;
        this.blocked = blocked;
        this.replicas = new ReplicaSpread(tracker.state(), signals);
        this.dataSets = new DataSetLocality(tracker.state(), signals, parts.scheduler());
        this.imageLocality = new ImageLocality(tracker.state(), signals);
    }

    /** Returns a placement for the job if it fits. The scheduler then counts those resources as taken. */
    Optional<GangPlacement> search(PendingJobs.Entry entry, QueuedJob job) {
        RequestClass requests = entry.requests();
        if (!shown) {
            shown = true;
            parts.showFreeNodes(signals);
        }
        long began = parts.budget().nanos();
        OpenNodes open = reservations.openTo(requests);
        Restrictions restrictions = blocked.restrictions(requests, job);
        // Jobs share this scope, so each gang brings its own failed nodes.
        NodeScope permitted = scopes.computeIfAbsent(restrictions, same -> open.scope(requests, job));
        QuotaPlacer.Result result = place(entry, job, open, permitted);
        if (result.placement().isPresent()) {
            parts.feasibility().placed(requests);
            replicas.placed(entry.job(), result.placement().get());
        } else if (result.violation().flatMap(TenantUsage.Violation::limit).isPresent()) {
            // The jobs of other users may well fit.
            parts.budget().failed(requests);
            blocked.checked(entry.limited(), result.violation());
        } else {
            parts.budget().failed(requests);
            blocked.failed(requests, restrictions, failure(entry, job, open, permitted, result.violation()));
        }
        parts.budget().searched(began, result.placement().isPresent());
        return result.placement().map(this::withTelemetry);
    }

    private GangPlacement withTelemetry(GangPlacement gang) {
        GangPlacement.Builder recorded = gang.toBuilder();
        for (int at = 0; at < gang.getPlacementsCount(); at++) {
            Telemetry telemetry = signals.of(gang.getPlacements(at).getNode());
            if (!telemetry.equals(Telemetry.getDefaultInstance())) {
                recorded.getPlacementsBuilder(at).setTelemetry(telemetry);
            }
        }
        return recorded.build();
    }

    /** Tries the preferred nodes, then all permitted ones, and then the tenant's pre-allocations. */
    private QuotaPlacer.Result place(PendingJobs.Entry entry, QueuedJob job, OpenNodes open, NodeScope permitted) {
        RequestClass requests = entry.requests();
        NodeScope scope = tracker.imex().narrow(tracker.state(), entry.job(), permitted);
        QuotaPlacer placer = new QuotaPlacer(parts.scheduler(), tracker);
        parts.feasibility().excludeSuspects(entry, open.closedTo(requests, JobFacts.limit(entry.job())));
        PendingGang gang = entry.gang(tracker);
        for (NodeScope nodes : triedFirst(entry, job, open, gang, scope)) {
            QuotaPlacer.Result tried = placer.place(gang, entry.accounts(), quota, nodes);
            int domains = parts.scheduler().lastDomains();
            if (!requests.rigid
                    && !requests.traits.channel().choosesDomain()
                    && tried.placement()
                            .filter(placed -> placed.getPlacementsCount() < gang.fullSize())
                            .isPresent()) {
                // No data set is worth a smaller gang.
                parts.scheduler().undo();
                continue;
            }
            if (tried.placement().isPresent()
                    && domains > 1
                    && open.activeFor(requests.tenant()).isEmpty()) {
                // Only the tenant's own reservation is worth a further domain.
                parts.scheduler().undo();
                if (!parts.scheduler()
                        .probe(gang.withDomainsMax(domains - 1), scope)
                        .isEmpty()) {
                    continue;
                }
                tried = placer.place(gang, entry.accounts(), quota, nodes);
            }
            if (tried.placement().isPresent()) {
                return tried;
            }
        }
        QuotaPlacer.Result result = placer.place(gang, entry.accounts(), quota, scope);
        if (result.placement().isEmpty()) {
            result = preallocated(requests, job, open)
                    .map(nodes -> tracker.imex().narrow(tracker.state(), entry.job(), nodes))
                    .map(nodes -> placer.place(gang, entry.accounts(), quota, nodes))
                    .filter(tried -> tried.placement().isPresent())
                    .orElse(result);
        }
        return result;
    }

    /**
     * Returns the parts of the scope that the job prefers, best first. Within each, the nodes that have its data sets come first. Once a
     * service is in enough domains, its data sets count more than an even spread.
     */
    private List<NodeScope> triedFirst(
            PendingJobs.Entry entry, QueuedJob job, OpenNodes open, PendingGang gang, NodeScope scope) {
        RequestClass requests = entry.requests();
        boolean plain = requests.rigid && gang.avoided().disfavored().isEmpty();
        boolean choosesDomain = requests.traits.channel().choosesDomain();
        List<NodeScope> places = new ArrayList<>();
        List<NodeScope> evenSpread = new ArrayList<>();
        if (plain) {
            preferred(requests, job, open, scope).ifPresent(places::add);
        }
        if (choosesDomain) {
            places.addAll(RoomiestDomains.of(
                    tracker.state(), tracker.eligibleNodes().contains(requests.nodes(tracker)), scope));
        } else if (plain) {
            (replicas.isInEnoughDomains(entry.job()) ? evenSpread : places)
                    .addAll(replicas.preferred(entry.job(), scope));
        }
        List<NodeScope> first = new ArrayList<>();
        for (NodeScope place : places) {
            first.addAll(dataSets.preferred(entry.job(), gang, place));
            first.add(place);
        }
        evenSpread.forEach(place -> first.addAll(dataSets.preferred(entry.job(), gang, place)));
        first.addAll(dataSets.preferred(entry.job(), gang, scope));
        first.addAll(evenSpread);
        if (plain && !choosesDomain && entry.hasImages()) {
            first.addAll(imageLocality.preferred(entry.job().getSpec(), scope));
        }
        return first;
    }

    /**
     * Returns the nodes of the tenant's active pre-allocations. They are within its guarantee, which overrides the
     * backfill reservation of another tenant.
     */
    private Optional<NodeScope> preallocated(RequestClass requests, QueuedJob job, OpenNodes open) {
        List<Window> own = open.activeFor(requests.tenant()).stream()
                .filter(window -> window.preallocated() && window.admits(List.of(requests.tenant())))
                .toList();
        BackfillReservations binding = open.binding(job);
        if (own.isEmpty()
                || binding.isEmpty()
                || binding.all().stream()
                        .anyMatch(other -> other.job().getTenant().equals(requests.tenant()))) {
            return Optional.empty();
        }
        return Optional.of(NodeScope.outside(open.closedTo(requests, job.requested()))
                .without(new Reserved(Set.of(), binding.reserved().consumables()))
                .filter(node -> own.stream().anyMatch(window -> window.hasNode(node))));
    }

    /**
     * Returns the reserved nodes that this job may use and most others may not. It tries them first, so that the others
     * find free nodes.
     */
    private Optional<NodeScope> preferred(RequestClass requests, QueuedJob job, OpenNodes open, NodeScope scope) {
        List<Window> own = open.activeFor(requests.tenant());
        BackfillReservations lending = open.lentTo(job);
        Set<String> lent = lending.reserved().nodes();
        if (own.isEmpty() && lent.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(preferredScopes.computeIfAbsent(
                new Preferred(scope, Window.names(own), lending.uids()),
                same -> own.isEmpty()
                        ? scope.within(lent)
                        : scope.filter(
                                node -> lent.contains(node) || own.stream().anyMatch(window -> window.hasNode(node)))));
    }

    private SearchFailure failure(
            PendingJobs.Entry entry,
            QueuedJob job,
            OpenNodes open,
            NodeScope scope,
            Optional<TenantUsage.Violation> violation) {
        RequestClass requests = entry.requests();
        boolean feasible = parts.feasibility().isFeasible(entry);
        SearchFailure.Limits limits = new SearchFailure.Limits(
                feasible ? open.binding(job).uids() : List.of(),
                violation.isPresent() ? 0 : entry.gang(tracker).domainsMax(),
                open.closedTo(requests, job.requested()),
                open.closedTo(requests, JobFacts.limit(entry.job())),
                requests.excluded());
        return violation.isPresent()
                ? SearchFailure.exceeding(violation.get(), countsJobsAhead(violation.get()), limits)
                : SearchFailure.of(feasible ? code(entry, scope) : INFEASIBLE, limits);
    }

    private boolean countsJobsAhead(TenantUsage.Violation exceeded) {
        return reservations.quotaKey() != 0
                && tracker.usage().total(exceeded.tenant()).clamped(exceeded.resource()) != exceeded.used();
    }

    /** Tells apart only the causes on which a decision depends. */
    private WaitReason code(PendingJobs.Entry entry, NodeScope scope) {

        return tracker.imex()
                .filterFor(tracker.state(), entry.job())
                .filter(filter -> !waitsForDomain(entry, scope.with(filter)))
                .flatMap(filter -> exhaustedDomain(entry, scope, filter))
                .map(domain -> WaitReasons.of(WaitCode.WAIT_CODE_IMEX_CHANNEL, domain))
                .orElse(NO_ROOM);
    }

    private boolean waitsForDomain(PendingJobs.Entry entry, NodeScope scope) {
        return entry.gang(tracker).domainsMax() > 0
                && !parts.scheduler()
                        .probe(entry.gangOnAnyDomains(tracker).smallest(), scope)
                        .isEmpty();
    }

    /** Returns a domain in which the job would fit if that had a free IMEX channel. */
    private Optional<String> exhaustedDomain(PendingJobs.Entry entry, NodeScope scope, ImexFilter filter) {
        Optional<GangPlacement> placed =
                parts.scheduler().take(entry.gang(tracker).smallest(), scope);
        parts.scheduler().undo();
        return placed.stream()
                .flatMap(gang -> gang.getPlacementsList().stream())
                .flatMap(task -> Stream.ofNullable(filter.domains().get(task.getNode())))
                .findFirst();
    }
}
