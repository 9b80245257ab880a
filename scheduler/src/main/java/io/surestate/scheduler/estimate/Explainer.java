package io.surestate.scheduler.estimate;

import io.surestate.api.Dependency;
import io.surestate.api.DependencyKind;
import io.surestate.api.JobGates;
import io.surestate.api.Quotas;
import io.surestate.api.Words;
import io.surestate.api.quota.ClassLimit;
import io.surestate.api.v1.ConstraintEffect;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobExplanation;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobStatus;
import io.surestate.api.v1.StartBasis;
import io.surestate.api.v1.WaitCode;
import io.surestate.api.v1.WaitReason;
import io.surestate.scheduler.NodeScope;
import io.surestate.scheduler.calendar.Window;
import io.surestate.scheduler.capacity.DomainAccount;
import io.surestate.scheduler.capacity.NodeFilter;
import io.surestate.scheduler.cluster.ClusterQueue;
import io.surestate.scheduler.cluster.QueueSnapshot;
import io.surestate.scheduler.cluster.claim.BackfillReservations;
import io.surestate.scheduler.cluster.job.ClusterTime;
import io.surestate.scheduler.cluster.job.JobFacts;
import io.surestate.scheduler.cluster.job.StoppingTask;
import io.surestate.scheduler.cluster.memory.Memory;
import io.surestate.scheduler.cluster.pending.DomainWait;
import io.surestate.scheduler.cluster.preemption.PreemptionObstacles;
import io.surestate.scheduler.cluster.reason.DeviceConditionReason;
import io.surestate.scheduler.cluster.reason.GateReason;
import io.surestate.scheduler.cluster.reason.NominationReason;
import io.surestate.scheduler.cluster.reason.NvlinkReason;
import io.surestate.scheduler.cluster.reason.QuarantineReason;
import io.surestate.scheduler.cluster.usage.ChannelFilters;
import io.surestate.scheduler.cluster.usage.FileSystems;
import io.surestate.scheduler.cluster.usage.ImexShortage;
import io.surestate.scheduler.filter.BackfillFilter;
import io.surestate.scheduler.filter.DataSetFilter;
import io.surestate.scheduler.filter.NodeFilters;
import io.surestate.scheduler.filter.ReservationFilter;
import io.surestate.scheduler.filter.TrustedFilter;
import io.surestate.scheduler.tenant.TenantUsage;
import io.surestate.scheduler.virtual.VirtualCluster;
import io.surestate.statemachine.ledger.NodeEligibility;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Explains why a job waits, what would help and when it is expected to start. Single use. */
public final class Explainer {
    private static final int AWAITED_MAX = 10;
    /** These constraints do not show in a count of excluded nodes. */
    private static final Set<String> OF_SEVERAL_NODES = Set.of("topology", "numaAligned", "deviceLink");

    private final QueueSnapshot snapshot;
    private final ClusterState present;
    private final Job job;
    private final ExplainerCache cache;
    private final Function<Set<String>, ExpectedStarts> simulation;
    private final JobExplanation.Builder explanation = JobExplanation.newBuilder();

    /**
     * @param snapshot has selected the job if it is queued
     * @param present has the jobs on which this one depends, which may be newer than the snapshot
     * @param simulation gives the starts of a simulation that should include these jobs
     */
    Explainer(
            QueueSnapshot snapshot,
            ClusterState present,
            Job job,
            ExplainerCache cache,
            Function<Set<String>, ExpectedStarts> simulation) {
        this.snapshot = snapshot;
        this.present = present;
        this.job = job;
        this.cache = cache;
        this.simulation = simulation;
    }

    /** Explains a job, which the snapshot has selected if it is queued, with a simulation of its own. Servers use a {@link QueueForecast}. */
    public static JobExplanation explain(QueueSnapshot snapshot, Job job) {
        return new Explainer(
                        snapshot,
                        snapshot.state(),
                        job,
                        new ExplainerCache(),
                        uids -> StartEstimates.until(snapshot, uids))
                .explain();
    }

    /**
     * Explains a job as if it were submitted now.
     *
     * @param snapshot comes from {@link ClusterQueue#snapshotWith}
     * @throws ClusterRefusal if the cluster would not take the job
     */
    public static JobExplanation explainDraft(QueueSnapshot snapshot, Job draft) {
        VirtualCluster cluster = VirtualCluster.of(snapshot.state());
        cluster.advance(snapshot.clusterMillis());
        Job submitted = cluster.submit(draft);
        return explain(snapshot.withState(cluster.state()), submitted);
    }

    /** Explains a job that runs, is being stopped or has ended, which needs no queue. Returns empty for a job that waits to start. */
    public static Optional<JobExplanation> explainStarted(ClusterState state, Job job) {
        JobPhase phase = job.getStatus().getPhase();
        if (phase == JobPhase.JOB_PHASE_PENDING || phase == JobPhase.JOB_PHASE_NOMINATED) {
            return Optional.empty();
        }
        List<StoppingTask> stopping = StoppingTask.among(
                state,
                state.job(job.getUid()).filter(any -> phase != JobPhase.JOB_PHASE_RUNNING).stream()
                        .flatMap(entry -> entry.tasks().stream())
                        .flatMap(task -> state.allocation(task.getNode(), task.getAllocationId()).stream()));
        String awaited = stopping.isEmpty() ? "nothing:" : NominationReason.stops(state, job, stopping) + ";";
        return Optional.of(JobExplanation.newBuilder()
                .setReason(awaited + " it is " + phase.name().replace("JOB_PHASE_", ""))
                .build());
    }

    JobExplanation explain() {
        return explainStarted(present, job).orElseGet(this::waiting);
    }

    private JobExplanation waiting() {
        JobPhase phase = job.getStatus().getPhase();
        snapshot.predict(job).ifPresent(explanation::setPredictedRunMillis);
        if (phase == JobPhase.JOB_PHASE_NOMINATED) {
            return explanation.setReason(NominationReason.of(present, job)).build();
        }
        Optional<String> gate = GateReason.of(present, job);
        boolean awaitsTurn = JobFacts.isQueued(job)
                && gate.isEmpty()
                && job.getStatus().getTurn().getMissed() == 0;
        if (!JobFacts.isOwn(job) && !awaitsTurn) {
            snapshot.selected().stream()
                    .filter(position -> position.job().getUid().equals(job.getUid()))
                    .findFirst()
                    .ifPresent(position -> explanation.setPosition(position.position()));
            return explanation
                    .setBindingConstraint("scheduler")
                    .setReason(gate.orElse(GateReason.ofExternal(job)))
                    .build();
        }
        if (gate.isPresent() || job.getStatus().getNotBeforeMillis() > snapshot.clusterMillis()) {
            gated(gate.orElse("the end of its retry backoff"));
        } else {
            queued();
        }
        return explanation.build();
    }

    private void gated(String reason) {
        JobStatus status = job.getStatus();
        List<Dependency> dependencies = Dependency.listOf(status.getWaitingFor());
        explanation.setReason(reason).addWaitsFor(reason).setBindingConstraint(gate(dependencies));
        Job.Builder free = job.toBuilder();
        free.getSpecBuilder().setHeld(false);
        boolean backsOff = status.getNotBeforeMillis() > snapshot.clusterMillis();
        if (job.getSpec().getHeld()
                && !backsOff
                && !JobGates.isGated(free.build())
                && cache.trials(snapshot).probeStart(free.build())) {
            explanation.setSuggestion((status.getHeldByOperator() ? "have an operator " : "")
                    + "release it: ssctl job release " + job.getName());
        }
        List<OptionalLong> times = new ArrayList<>(ends(dependencies));
        times.add(OptionalLong.of(job.getSpec().getNotBeforeMillis()));
        times.add(OptionalLong.of(new ClusterTime(status.getNotBeforeMillis()).timestamp(snapshot.state())));
        boolean unknown = status.hasNeverSatisfied()
                || status.getThrottled()
                || (job.getSpec().getDependencies().getAny() && !dependencies.isEmpty());
        if (!job.getSpec().getHeld() && !unknown && times.stream().allMatch(OptionalLong::isPresent)) {
            explanation
                    .setExpectedStartMillis(
                            times.stream().mapToLong(OptionalLong::getAsLong).reduce(snapshot.now(), Math::max))
                    .setStartBasis(StartBasis.START_BASIS_EARLIEST);
        }
    }

    private String gate(List<Dependency> dependencies) {
        if (job.getSpec().getHeld()) {
            return "held";
        }
        if (!dependencies.isEmpty()) {
            return "dependencies";
        }
        if (job.getStatus().getDeferred()) {
            return "notBefore";
        }
        return job.getStatus().getThrottled() ? "maxRunning" : "retry";
    }

    /** Returns when each dependency is expected to be satisfied. */
    private List<OptionalLong> ends(List<Dependency> dependencies) {
        ExpectedStarts estimates = simulation.apply(dependencies.stream()
                .map(Dependency::job)
                .filter(uid -> snapshot.state()
                        .job(uid)
                        .filter(entry -> JobGates.isSchedulable(entry.job()))
                        .isPresent())
                .collect(Collectors.toCollection(TreeSet::new)));
        return dependencies.stream()
                .map(dependency -> present.job(dependency.job())
                        .map(entry -> end(dependency, entry.job(), estimates))
                        .orElse(OptionalLong.of(0)))
                .toList();
    }

    private OptionalLong end(Dependency dependency, Job other, ExpectedStarts estimates) {
        if (other.getStatus().getPhase() != JobPhase.JOB_PHASE_PENDING) {
            return dependency.kind() == DependencyKind.AFTER
                    ? OptionalLong.of(0)
                    : StartEstimates.expectedEnd(snapshot, other);
        }
        long start = estimates.simulated(other.getUid()).time();
        OptionalLong run = dependency.kind() == DependencyKind.AFTER ? OptionalLong.of(0) : snapshot.predict(other);
        return start == 0 || run.isEmpty() ? OptionalLong.empty() : OptionalLong.of(start + run.getAsLong());
    }

    private void queued() {
        StartTrials trials = cache.trials(snapshot);
        ConstraintEffects effects = cache.effects(snapshot.state());
        boolean starts = trials.probeStart(job);
        BackfillReservations ahead = trials.queue()
                .reservationsConcerning(job)
                .binding(job, JobFacts.limit(job), snapshot.predict(job).orElse(JobFacts.limit(job)), snapshot.now());
        List<Window> closed =
                trials.openNodes().closedTo(job.getTenant(), JobFacts.limit(job), JobFacts.needs(job.getSpec()));
        List<NodeFilter> filters = new ArrayList<>(
                NodeFilters.ofJob(closed, trials.queue().waits().excluded(job.getUid()), ahead.filtersFor(job)));
        new FileSystems(snapshot.state()).filterFor(job).ifActive().ifPresent(filters::add);
        ChannelFilters.forStart(snapshot.state(), job).ifActive().ifPresent(filters::add);
        new ImexShortage(snapshot.state(), new Memory())
                .filterFor(snapshot.state(), job)
                .ifPresent(filters::add);
        explanation.setNodes(effects.nodes()).addAllConstraints(effects.of(job, filters));
        snapshot.selected().stream().findFirst().ifPresent(position -> explanation.setPosition(position.position()));
        if (starts) {
            explanation
                    .setReason("nothing: it can start now")
                    .setExpectedStartMillis(snapshot.now())
                    .setStartBasis(StartBasis.START_BASIS_NOW);
            ExpectedStarts.Start simulated =
                    simulation.apply(Set.of(job.getUid())).simulated(job.getUid());
            explanation.addAllExpectedNodes(simulated.time() == snapshot.now() ? simulated.nodes() : List.of());
            return;
        }
        explanation.setReason(trials.queue().waits().reason(job.getUid()).orElse("jobs ahead of it"));
        WaitReason wait = trials.queue().waits().waitReason(job);
        explanation.setDetail(wait.getDetail());
        Optional<TenantUsage.Violation> violation = trials.queue().waits().violation(job.getUid());
        violation.ifPresent(exceeded -> explanation.addConstraints(ConstraintEffect.newBuilder()
                .setConstraint(exceeded.limit().isPresent() ? "classLimit" : "quota")
                .setDetail("at most " + Quotas.format(exceeded.resource(), exceeded.max()) + " "
                        + ClassLimit.shown(exceeded.resource()) + " for " + exceeded.holder())
                .setExcludedNodes(effects.nodes())));
        Optional<ConstraintEffect> amount = effects.shortage(job)
                .map(shortage -> ConstraintEffect.newBuilder()
                        .setConstraint(
                                snapshot.state()
                                                .domains()
                                                .get(shortage.label())
                                                .orElseThrow()
                                                .isBudget()
                                        ? "budget"
                                        : "fabricpool")
                        .setDetail(shortage.reason())
                        .setExcludedNodes(effects.nodes())
                        .build());
        amount.ifPresent(explanation::addConstraints);
        Optional<Suggestion> suggestion = trials.smallestChange(job);
        suggestion.map(Suggestion::text).ifPresent(explanation::setSuggestion);
        if (explanation.getConstraintsList().stream()
                .anyMatch(effect -> effect.getConstraint().equals(ConstraintEffects.QUARANTINE))) {
            explanation.setBindingConstraint(ConstraintEffects.QUARANTINE);
        } else if (violation.isPresent()) {
            explanation.setBindingConstraint("quota");
        } else if (wait.getCode() == WaitCode.WAIT_CODE_DOMAIN_WAIT) {
            explanation.setBindingConstraint(Relaxation.DOMAIN_WAIT);
        } else if (amount.isPresent()) {
            explanation.setBindingConstraint(amount.get().getConstraint());
        } else {
            explanation.setBindingConstraint(binding(effects, filters, closed, !ahead.isEmpty(), suggestion));
        }
        Optional<PreemptionObstacles.Obstacle> obstacle =
                violation.isEmpty() && lacksRoom(effects, closed) ? trials.obstacle(job) : Optional.empty();
        obstacle.ifPresent(found -> explanation.setReason(explanation.getReason() + "; " + found.text()));
        estimateStart(closed, effects, obstacle);
    }

    /** Returns whether running jobs are in its way. */
    private boolean lacksRoom(ConstraintEffects effects, List<Window> closed) {
        NodeScope open = NodeScope.outside(closed);
        return !effects.fits(job, open) && effects.fitsUsableHardware(job, open);
    }

    private String binding(
            ConstraintEffects effects,
            List<NodeFilter> filters,
            List<Window> closed,
            boolean behindHead,
            Optional<Suggestion> suggestion) {
        if (effects.fits(job, NodeScope.of(filters))) {
            return behindHead ? BackfillFilter.NAME : "priority";
        }
        boolean fitsInService = effects.fitsUsableHardware(job);
        if (fitsInService && !closed.isEmpty() && !effects.fitsUsableHardware(job, NodeScope.outside(closed))) {
            // No end of a job would help it.
            return new ReservationFilter(closed).name();
        }
        for (int kept = filters.size() - 1; kept >= 0; kept--) {
            if (effects.fits(job, NodeScope.of(filters.subList(0, kept)))) {
                return filters.get(kept).name();
            }
        }
        if (effects.lacksOnlyDomains(job)) {
            return "topology";
        }
        Optional<String> relaxed = suggestion.map(Suggestion::constraint);
        List<ConstraintEffect> excluding = explanation.getConstraintsList().stream()
                .filter(effect ->
                        effect.getExcludedNodes() > 0 && !effect.getGroup().isEmpty())
                .toList();
        return relaxed.filter(name -> OF_SEVERAL_NODES.contains(name)
                        || excluding.stream()
                                .anyMatch(effect -> effect.getConstraint().equals(name)))
                .or(() -> fitsInService ? effects.scarcest(job) : lasting(effects, excluding))
                .or(() -> relaxed)
                .orElse("count");
    }

    /** Returns the constraint that keeps a job from the hardware that is in service, even when that is empty. */
    private Optional<String> lasting(ConstraintEffects effects, List<ConstraintEffect> excluding) {
        return effects.needsUnschedulableNodes(job)
                ? Optional.of("nodeState")
                : excluding.stream()
                        .max(Comparator.comparingInt(ConstraintEffect::getExcludedNodes))
                        .map(ConstraintEffect::getConstraint);
    }

    /** @param obstacle what keeps the job from preempting */
    private void estimateStart(
            List<Window> closed, ConstraintEffects effects, Optional<PreemptionObstacles.Obstacle> obstacle) {
        OptionalLong preemptsAt =
                obstacle.map(PreemptionObstacles.Obstacle::until).orElse(OptionalLong.empty());
        ExpectedStarts estimates = simulation.apply(Set.of(job.getUid()));
        ExpectedStarts.Start estimated = snapshot.selected().stream()
                .findFirst()
                .map(position -> estimates.of(job.getUid(), position))
                .orElseGet(() -> estimates.simulated(job.getUid()));
        ExpectedStarts.Start start = preemptsAt.isPresent() && estimated.basis() != StartBasis.START_BASIS_SIMULATED
                // The simulation has not got so far, or does not know the job.
                ? new ExpectedStarts.Start(
                        preemptsAt.getAsLong(), StartBasis.START_BASIS_EARLIEST, List.of(), List.of())
                : estimated;
        explanation.setExpectedStartMillis(start.time()).setStartBasis(start.basis());
        explanation.addAllExpectedNodes(start.nodes());
        if (start.time() == snapshot.now() && start.after().stream().anyMatch(ExpectedStarts.End::preempted)) {
            explanation
                    .setReason("nothing: it can start now, by preemption")
                    .setStartBasis(StartBasis.START_BASIS_NOW)
                    .clearBindingConstraint()
                    .clearDetail()
                    .clearSuggestion();
        }
        Stream<String> windows = closed.stream()
                .filter(window -> window.end() == start.time())
                .map(window -> "the end of " + window.describe());
        Stream<String> jobs = start.after().stream().map(end -> describe(end));
        Stream<String> domainWait = Stream.of(
                        DomainWait.of(snapshot.state(), job, new ClusterTime(snapshot.clusterMillis())))
                .filter(wait -> wait.endTimestamp() == start.time())
                .map(wait -> "the end of its domainWait");
        Stream<String> protection = preemptsAt.stream()
                .filter(until -> until <= start.time())
                .mapToObj(until -> "the end of " + obstacle.orElseThrow().awaited() + ", at "
                        + Instant.ofEpochSecond(until / 1_000));
        Stream.of(domainWait, protection, windows, jobs, otherwise(start, effects))
                .flatMap(part -> part)
                .distinct()
                .limit(AWAITED_MAX)
                .forEach(explanation::addWaitsFor);
    }

    private String describe(ExpectedStarts.End end) {
        String name = JobFacts.nameFor(job, end.job());
        return switch (end.cause()) {
            case PREEMPTED -> "the preemption of " + name;
            case PREEMPTED_FOR_ANOTHER -> "the preemption of " + name + " for another job";
            case FINISHED -> "the end of " + name + ", predicted for " + Instant.ofEpochSecond(end.time() / 1_000);
        };
    }

    /** Returns whether the nodes with room for its data sets would not hold the job even if they ran nothing else. */
    private boolean lacksNodesWithRoom(ConstraintEffects effects) {
        DataSetFilter room = new FileSystems(snapshot.state()).filterFor(job).room();
        return room.isActive()
                && !effects.fitsUsableHardware(
                        job.toBuilder()
                                .setSpec(room.narrow(List.of(job.getSpec())).getFirst())
                                .build(),
                        NodeScope.ALL.filter(node -> !room.ofAll().contains(node)));
    }

    private Stream<String> otherwise(ExpectedStarts.Start start, ConstraintEffects effects) {
        if (start.basis() == StartBasis.START_BASIS_EXTRAPOLATED) {
            return Stream.of(Words.counted(explanation.getPosition() - 1L, "job") + " ahead of it");
        }
        if (start.time() != 0) {
            return Stream.of();
        }
        if (explanation.getBindingConstraint().equals(ReservationFilter.NAME)) {
            return Stream.of("a time limit that fits between the reservation's windows, or its deletion");
        }
        if (explanation.getBindingConstraint().equals(ReservationFilter.PREALLOCATION)) {
            return Stream.of("a time limit that ends before the recurring job is due, or else the starvation limit");
        }
        if (explanation.getBindingConstraint().equals(TrustedFilter.NAME)) {
            return Stream.of("more nodes with a valid attestation verdict; ssctl node get shows why a node has none");
        }
        ClusterState state = snapshot.state();
        if (!effects.fitsEmptyCluster(job)) {
            String fabric = NvlinkReason.of(state).describe(job.getSpec());
            return Stream.of(
                    fabric.isEmpty()
                            ? "new hardware: it does not fit the empty cluster"
                            : "a change of the NVLink fabric, or else new hardware: "
                                    + state.shortNames().in(fabric));
        }
        Optional<DomainAccount.Shortage> lasting = effects.lastingShortage(job);
        if (lasting.isPresent()) {
            return Stream.of("an increase of " + lasting.get().label());
        }
        if (!effects.fitsUsableHardware(job)) {
            String causes = Stream.of(
                            QuarantineReason.concerns(job) ? QuarantineReason.of(state) : "",
                            DeviceConditionReason.of(state).describe(job),
                            NodeEligibility.withheld(state))
                    .filter(text -> !text.isEmpty())
                    .collect(Collectors.joining("; "));
            return Stream.of("hardware that is out of service" + (causes.isEmpty() ? "" : ": " + causes));
        }
        if (lacksNodesWithRoom(effects)) {
            return Stream.of("enough nodes that it may use with room for its data sets: free disk space or a larger"
                    + " storage.dataSetCacheSize there, further such nodes, or smaller data sets");
        }
        List<StoppingTask> overdue = StoppingTask.overdue(state, new ClusterTime(snapshot.clusterMillis()));
        if (!overdue.isEmpty()) {
            return Stream.of(
                    "an end that cannot be predicted, such as " + overdue.get(0).describe(state, job));
        }
        List<Job> unknown = snapshot.state().jobs().stream()
                .map(JobEntry::job)
                .filter(other -> other.getStatus().getPhase() == JobPhase.JOB_PHASE_RUNNING
                        && !other.getStatus().hasArray())
                .filter(other -> StartEstimates.expectedEnd(snapshot, other).isEmpty())
                .toList();
        return unknown.isEmpty()
                ? Stream.of("a change of " + explanation.getBindingConstraint()
                        + (explanation.getPosition() > 1
                                        && !explanation.getBindingConstraint().equals("quota")
                                ? ", or jobs ahead of it without a predicted run time"
                                : ""))
                : Stream.of("running jobs without a time limit or a predicted run time, such as "
                        + JobFacts.nameFor(job, unknown.get(0)));
    }
}
