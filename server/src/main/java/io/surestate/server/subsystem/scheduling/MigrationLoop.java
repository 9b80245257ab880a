package io.surestate.server.subsystem.scheduling;

import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.Plan;
import io.surestate.api.v1.PlanConflict;
import io.surestate.api.v1.PlanMode;
import io.surestate.api.v1.Task;
import io.surestate.log.v1.CommitPlan;
import io.surestate.log.v1.Envelope;
import io.surestate.scheduler.PlacementView;
import io.surestate.scheduler.cluster.job.JobFacts;
import io.surestate.scheduler.view.PlacementViews;
import io.surestate.server.controller.Controller;
import io.surestate.server.controller.ControllerContext;
import io.surestate.server.controller.Planner;
import io.surestate.server.controller.Proposals;
import io.surestate.server.replication.apply.Views;
import io.surestate.server.replication.commit.ClusterClock;
import io.surestate.server.replication.commit.CommandOutcome;
import io.surestate.server.subsystem.node.telemetry.TelemetryCache;
import io.surestate.statemachine.StateView;
import io.surestate.statemachine.decision.ApplyContext;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.job.BrokenSlices;
import io.surestate.statemachine.job.ElasticMembership;
import io.surestate.statemachine.job.Evacuation;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.value.JobState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Migrates gangs of the default scheduler off draining or unhealthy nodes, each with one command that stops it and
 * nominates its new allocations. Driven by replicated state, so a new leader continues. A gang that fits nowhere else, or that
 * would lose work, keeps running and is retried. The search runs in a planner and changes only its placer. All else runs on the leader loop, except
 * {@link #reason}.
 */
public final class MigrationLoop implements Controller {
    private static final Logger LOG = LoggerFactory.getLogger(MigrationLoop.class);
    private static final long POLL_MILLIS = 500;
    private static final int TRIED_MAX = 8;
    /** Cooldown after a migration caused by node pressure. */
    private static final long COOLDOWN_MILLIS = 600_000;

    private final Views views;
    private final ClusterClock clock;
    private final Proposals proposals;
    private final MigrationPlacer placer = new MigrationPlacer();
    private final SchedulingLoop scheduling;
    private final TelemetryCache telemetry;
    private final Planner planner;
    private final Map<String, String> reasons = new ConcurrentHashMap<>();
    /** Cluster time at which each gang's cooldown ends. */
    private final Map<String, Long> cooldownUntilMillis = new HashMap<>();

    private boolean inFlight;
    private long nextPollMillis;
    /** Cursor of the next pass; empty = the oldest gang. */
    private String cursor = "";

    /** The gang moves in this way, or else stays for this reason. */
    private record Finding(MigrationCandidate gang, Optional<GangPlacement> move, String hindrance) {
        static Finding moves(MigrationCandidate gang, GangPlacement.Builder move) {
            return new Finding(gang, Optional.of(move.build()), "");
        }

        static Finding stays(MigrationCandidate gang, String hindrance) {
            return new Finding(gang, Optional.empty(), hindrance);
        }
    }

    public MigrationLoop(ControllerContext at, SchedulingLoop scheduling, TelemetryCache telemetry, Executor worker) {

        this.views = at.views();
        this.clock = at.clock();
        this.proposals = at.proposals();
        this.scheduling = scheduling;
        this.telemetry = telemetry;
        this.planner = new Planner(name(), at, worker);
    }

    /** Why a gang has not migrated yet, as of the last pass; empty if not examined. */
    public Optional<String> reason(String jobUid) {
        return Optional.ofNullable(reasons.get(jobUid));
    }

    @Override
    public Optional<Planner> planner() {
        return Optional.of(planner);
    }

    @Override
    public void begin(long term) {
        forget();
    }

    @Override
    public void end() {
        forget();
    }

    private void forget() {
        reasons.clear();
        cooldownUntilMillis.clear();
        inFlight = false;
        nextPollMillis = 0;
        cursor = "";
    }

    @Override
    public void poll() {
        if (inFlight || !planner.isReady() || clock.millis() < nextPollMillis) {
            return;
        }
        StateView view = views.newest();
        cooldownUntilMillis.values().removeIf(until -> until <= clock.millis());
        List<MigrationCandidate> candidate = MigrationCandidate.in(view.state(), telemetry, clock.millis()).stream()
                .filter(gang -> !gang.underPressure() || !cooldownUntilMillis.containsKey(gang.jobUid()))
                .toList();
        Set<String> uids = candidate.stream().map(MigrationCandidate::jobUid).collect(Collectors.toSet());
        reasons.keySet().removeIf(uid -> !uids.contains(uid));
        List<MigrationHindrances> gangs = new ArrayList<>();
        for (MigrationCandidate gang : candidate) {
            if (gangs.size() < TRIED_MAX && gang.jobUid().compareTo(cursor) > 0) {
                MigrationHindrances hindrances = MigrationHindrances.of(view.state(), gang, clock.millis());
                hindrances
                        .ofAnyChange()
                        .ifPresentOrElse(why -> reasons.put(gang.jobUid(), why), () -> gangs.add(hindrances));
            }
        }
        if (gangs.isEmpty()) {
            searched(view, List.of());
        } else {
            // The cursor advances even if the search throws, so that one gang cannot hold up the others.
            cursor = gangs.get(0).gang().jobUid();
            planner.plan(() -> search(view, gangs), findings -> searched(view, findings));
        }
    }

    private void searched(StateView view, List<Finding> findings) {
        for (Finding finding : findings) {
            cursor = finding.gang().jobUid();
            if (finding.move().isPresent()) {
                propose(view, finding.gang(), finding.move().get());
                return;
            }
            reasons.put(cursor, finding.hindrance());
        }
        if (findings.size() < TRIED_MAX) {
            cursor = "";
        }
        nextPollMillis = clock.millis() + POLL_MILLIS;
    }

    /** Tries the gangs in order, up to the first that can move. */
    private List<Finding> search(StateView view, List<MigrationHindrances> gangs) {
        List<Finding> findings = new ArrayList<>();
        for (MigrationHindrances gang : gangs) {
            Finding finding = move(view, gang);
            findings.add(finding);
            if (finding.move().isPresent()) {
                break;
            }
        }
        return findings;
    }

    private Finding move(StateView view, MigrationHindrances hindrances) {
        MigrationCandidate gang = hindrances.gang();
        JobEntry entry = hindrances.entry();
        GangPlacement.Builder move = GangPlacement.newBuilder()
                .setJobUid(gang.jobUid())
                .setGeneration(entry.job().getGeneration())
                .setAttempt(entry.job().getStatus().getAttempt())
                .setMove(gang.reason())
                .addAllEvictions(JobFacts.evictions(gang.allocations(), ""));
        // A gang that only shrinks off a hot node could be placed there again.
        Optional<JobState> kept = gang.underPressure() ? Optional.empty() : withWhatItHas(view, entry, gang);
        if (kept.equals(Optional.of(JobState.RUNNING))) {
            return Finding.moves(gang, move);
        }
        return hindrances
                .ofRestart()
                .map(why -> Finding.stays(gang, why))
                .orElseGet(() -> kept.isPresent() ? Finding.moves(gang, move) : elsewhere(view, hindrances, move));
    }

    /** Returns its state after the move if it can do without those tasks, or has spares for them. */
    private Optional<JobState> withWhatItHas(StateView view, JobEntry entry, MigrationCandidate gang) {
        StateTransaction trial = new StateTransaction(
                view.state(),
                new ApplyContext(view.revision() + 1, view.term(), clock.millis(), clock.wallMillis(), 0));
        List<Task> leaving = gang.allocations().stream()
                .flatMap(allocation ->
                        entry
                                .task(
                                        allocation.getTask().getGroup(),
                                        allocation.getTask().getIndex())
                                .stream())
                .toList();
        if (!Evacuation.shrinkOrUseSpares(trial, leaving, gang.reason())) {
            return Optional.empty();
        }
        JobEntry after = trial.state().job(gang.jobUid()).orElseThrow();
        boolean losesFirstTask =
                after.state() == JobState.RUNNING && ElasticMembership.includeFirst(entry, leaving, group -> true);
        return losesFirstTask || BrokenSlices.leaveTooFew(after) ? Optional.empty() : Optional.of(after.state());
    }

    private Finding elsewhere(StateView view, MigrationHindrances hindrances, GangPlacement.Builder move) {
        MigrationCandidate gang = hindrances.gang();
        JobEntry entry = hindrances.entry();
        PlacementView offers = PlacementViews.without(view.state(), telemetry, entry);
        MigrationPlacer.Result found = placer.place(
                view.state(),
                clock.millis(),
                scheduling.published(),
                gang.underPressure() ? withoutPressured(offers) : offers,
                entry);
        if (found.placements().isEmpty()) {
            return Finding.stays(
                    gang, "fits nowhere else: " + view.state().shortNames().in(found.reason()));
        }
        return hindrances
                .ofPlacements(found.placements())
                .map(why -> Finding.stays(gang, why))
                .orElseGet(() -> Finding.moves(gang, move.addAllPlacements(found.placements())));
    }

    private PlacementView withoutPressured(PlacementView placementView) {
        return new PlacementView(
                placementView.revision(),
                placementView.nodes().stream()
                        .filter(offer -> telemetry.severePressure(offer.name()).isEmpty())
                        .toList(),
                placementView.consumables(),
                placementView.rules(),
                placementView.domains());
    }

    private void propose(StateView view, MigrationCandidate gang, GangPlacement move) {
        LOG.info("Migrating job {}: {}; {} new placements", gang.jobUid(), gang.reason(), move.getPlacementsCount());
        inFlight = true;
        if (gang.underPressure()) {
            cooldownUntilMillis.put(gang.jobUid(), clock.millis() + COOLDOWN_MILLIS);
        }
        reasons.remove(gang.jobUid());
        Plan plan = Plan.newBuilder()
                .setScheduler(SchedulingLoop.SCHEDULER)
                .setSeenRevision(view.revision())
                .setMode(PlanMode.PLAN_MODE_PER_GROUP)
                .addGangs(move)
                .build();
        proposals.propose(
                Envelope.newBuilder().setCommitPlan(CommitPlan.newBuilder().setPlan(plan)), this::proposed);
    }

    private void proposed(@Nullable CommandOutcome committed, @Nullable Throwable failure) {
        inFlight = false;
        List<PlanConflict> conflicts = new ArrayList<>();
        if (committed != null) {
            conflicts.addAll(committed.outcome().getPlan().getConflictsList());
            conflicts.forEach(conflict -> reasons.put(conflict.getJobUid(), conflict.getMessage()));
        }
        boolean done = committed != null && !committed.outcome().hasRejected() && conflicts.isEmpty();
        if (!done) {
            LOG.warn("Migration refused: {}", committed == null ? String.valueOf(failure) : conflicts);
            nextPollMillis = clock.millis() + POLL_MILLIS;
        }
    }
}
