package io.surestate.scheduler.virtual;

import io.surestate.api.JobGates;
import io.surestate.api.limits.LedgerLimits;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.PlaceGangRequest;
import io.surestate.api.v1.PlaceGangResponse;
import io.surestate.scheduler.AvoidedNodes;
import io.surestate.scheduler.DefaultScheduler;
import io.surestate.scheduler.NodeScope;
import io.surestate.scheduler.PendingGang;
import io.surestate.scheduler.calendar.Window;
import io.surestate.scheduler.capacity.NodeFilter;
import io.surestate.scheduler.cluster.claim.BackfillReservations;
import io.surestate.scheduler.cluster.job.ClusterTime;
import io.surestate.scheduler.cluster.job.JobFacts;
import io.surestate.scheduler.cluster.usage.Calendars;
import io.surestate.scheduler.cluster.usage.ChannelFilters;
import io.surestate.scheduler.cluster.usage.FileSystems;
import io.surestate.scheduler.cluster.usage.RoomiestDomains;
import io.surestate.scheduler.filter.ReservationFilter;
import io.surestate.scheduler.tenant.TenantTree;
import io.surestate.scheduler.view.NodeSignals;
import io.surestate.scheduler.view.PlacementViews;
import io.surestate.scheduler.view.PresentViews;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Places single gangs for external schedulers, beside what these have placed and not committed yet. The calls of a session build one plan,
 * so each costs the same however many came before it. Not thread-safe.
 */
public final class BuiltinPlacer {
    /** A session that has had no call for this long is forgotten, since it keeps an old state in memory. */
    private static final long IDLE_MILLIS = 60_000;

    /** Its policy draws no random numbers. */
    private final DefaultScheduler scheduler = DefaultScheduler.placing(() -> 0);

    private final PresentViews views = new PresentViews();
    private final NodeSignals signals;
    private final Supplier<BackfillReservations> reservations;

    /** Holds the sessions by caller and name, from the one that has been idle the longest. */
    private final Map<List<String>, Session> sessions = new LinkedHashMap<>();

    /** Holds the session whose state and answers the scheduler has. */
    private Optional<Session> shown = Optional.empty();

    /** Each answer has a step of its own, so that no caller goes on from a duplicate of its request, whose answer it has not seen. */
    private int lastStep;

    private static final class Session {
        private final AssumedState assumed;
        private final FileSystems fileSystems;
        private int step;
        private long usedMillis;

        Session(ClusterState committed) {
            this.assumed = new AssumedState(committed);
            this.fileSystems = new FileSystems(committed);
        }
    }

    /** Creates a placer for a cluster without telemetry and without a built-in queue. */
    public BuiltinPlacer() {
        this(NodeSignals.NONE, () -> BackfillReservations.NONE);
    }

    public BuiltinPlacer(NodeSignals signals, Supplier<BackfillReservations> reservations) {
        this.signals = signals;
        this.reservations = reservations;
    }

    /** Answers the only caller. */
    public PlaceGangResponse place(ClusterState committed, long clusterMillis, PlaceGangRequest request) {
        return place("", committed, clusterMillis, request);
    }

    /**
     * Answers a request that names its tenant, and changes nothing in the cluster.
     *
     * @param caller keeps the sessions of different callers apart
     * @param committed is used only if the request continues no session
     */
    public PlaceGangResponse place(
            String caller, ClusterState committed, long clusterMillis, PlaceGangRequest request) {
        List<String> key = List.of(caller, request.getSession());
        Session known = sessions.remove(key);
        forgetIdle(clusterMillis);
        if (request.getStep() != 0 && (known == null || known.step != request.getStep())) {
            return PlaceGangResponse.newBuilder().setSessionLost(true).build();
        }
        Session session = known == null || request.getStep() == 0 ? new Session(committed) : known;
        boolean continues =
                shown.equals(Optional.of(session)) && request.getAssumedCount() + request.getWithdrawnCount() == 0;
        // An exception leaves neither a session nor a plan that a later call would trust.
        shown = Optional.empty();
        request.getWithdrawnList().forEach(session.assumed::withdraw);
        session.assumed.assume(request.getAssumedList());
        PlaceGangResponse.Builder response = answer(session, continues, clusterMillis, request);
        if (!request.getSession().isEmpty() && session.assumed.placements() <= LedgerLimits.PLACEMENTS_PER_PLAN_MAX) {
            session.usedMillis = clusterMillis;
            sessions.put(key, session);
            lastStep = lastStep % Integer.MAX_VALUE + 1;
            session.step = lastStep;
            response.setNextStep(lastStep);
        }
        return response.build();
    }

    /** Forgets the sessions that are idle, and makes room for one more. */
    private void forgetIdle(long clusterMillis) {
        sessions.values().removeIf(session -> clusterMillis - session.usedMillis >= IDLE_MILLIS);
        if (sessions.size() >= LedgerLimits.PLACER_SESSIONS_MAX) {
            sessions.remove(sessions.keySet().iterator().next());
        }
    }

    private PlaceGangResponse.Builder answer(
            Session session, boolean continues, long clusterMillis, PlaceGangRequest request) {
        ClusterState jobs = session.assumed.jobs();
        JobEntry entry = jobs.job(request.getJobUid())
                .filter(found -> found.job().getTenant().equals(request.getTenant()))
                .filter(found -> JobGates.isSchedulable(found.job()) || AssumedState.runs(found.job()))
                .orElse(null);
        if (entry == null) {
            return PlaceGangResponse.newBuilder().setReason("the tenant has no such job that could be placed or moved");
        }
        Job job = entry.job();
        boolean moves = AssumedState.runs(job);
        if (moves || !continues) {
            ClusterState state = session.assumed.state();
            scheduler.show(
                    moves
                            ? PlacementViews.without(state, signals, entry)
                            : views.of(state, List.copyOf(state.nodes()), signals));
        }
        PendingGang gang = new PendingGang(
                job.getUid(),
                job.getGeneration(),
                job.getStatus().getAttempt(),
                jobs.accelerators().alternatives(JobFacts.toPlace(job)),
                List.of(),
                AvoidedNodes.of(job, new TreeSet<>()).withFiles(session.fileSystems.filterFor(job)));
        List<NodeFilter> filters = filters(job, jobs, clusterMillis);
        NodeScope scope = request.getNodesCount() == 0
                ? NodeScope.of(filters)
                : NodeScope.of(filters).within(new TreeSet<>(request.getNodesList()));
        List<NodeScope> scopes = new ArrayList<>();
        if (ChannelFilters.forStart(jobs, job).choosesDomain()) {
            scopes.addAll(RoomiestDomains.of(jobs, any -> true, scope));
        }
        scopes.add(scope);
        Optional<GangPlacement> placed = Optional.empty();
        for (int i = 0; i < scopes.size() && placed.isEmpty(); i++) {
            placed = scheduler.take(gang, scopes.get(i));
        }
        placed.ifPresent(session.assumed::add);
        PlaceGangResponse.Builder response = PlaceGangResponse.newBuilder();
        placed.ifPresentOrElse(
                response::setGang,
                () -> response.setReason(scheduler.reason(gang, scope)
                        + filters.stream().map(filter -> "; " + filter.reason()).collect(Collectors.joining())));
        shown = moves ? Optional.empty() : Optional.of(session);
        return response;
    }

    /** Only a scheduler that claims turns has backfill reservations, and its own jobs would otherwise take their nodes. */
    private List<NodeFilter> filters(Job job, ClusterState state, long clusterMillis) {
        List<NodeFilter> filters = new ArrayList<>();
        ChannelFilters.forStart(state, job).ifActive().ifPresent(filters::add);
        List<Window> closed = closedTo(job, state, clusterMillis);
        if (!closed.isEmpty()) {
            filters.add(new ReservationFilter(closed));
        }
        if (!JobFacts.isOwn(job) && !AssumedState.runs(job)) {
            filters.addAll(reservations
                    .get()
                    .without(job.getUid())
                    .filter(one -> one.job()
                            .getSpec()
                            .getScheduler()
                            .equals(job.getSpec().getScheduler()))
                    .filtersFor(job));
        }
        return filters;
    }

    private static List<Window> closedTo(Job job, ClusterState state, long clusterMillis) {
        if (state.policy().reservations().isEmpty()) {
            return List.of();
        }
        return Calendars.of(state, new ClusterTime(clusterMillis).timestamp(state))
                .closedTo(new TenantTree(state.policy().tenants()).path(job.getTenant()), JobFacts.limit(job));
    }
}
