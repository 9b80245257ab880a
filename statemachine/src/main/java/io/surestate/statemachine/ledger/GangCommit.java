package io.surestate.statemachine.ledger;

import io.surestate.api.Names;
import io.surestate.api.TimeLimits;
import io.surestate.api.limits.JobLimits;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.AllocationRef;
import io.surestate.api.v1.AllocationState;
import io.surestate.api.v1.CommittedGang;
import io.surestate.api.v1.ConflictKind;
import io.surestate.api.v1.Eviction;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.HeldGang;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.PlanConflict;
import io.surestate.api.v1.Task;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.job.Evacuation;
import io.surestate.statemachine.job.InPlaceRestart;
import io.surestate.statemachine.job.JobAllocations;
import io.surestate.statemachine.job.Seniorities;
import io.surestate.statemachine.job.SharedVolumes;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.value.AllocationStates;
import io.surestate.statemachine.state.value.JobState;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Validates one gang of a plan against the current state and commits it atomically. Single use. */
final class GangCommit {
    private final StateTransaction txn;
    private final GangPlacement gang;
    private final int position;
    private final CommitContext commitContext;
    private final AllocationState state;
    private final Conflicts conflicts;

    private GangCommit(
            StateTransaction txn,
            GangPlacement gang,
            int position,
            CommitContext commitContext,
            AllocationState state) {
        this.txn = txn;
        this.gang = gang;
        this.position = position;
        this.commitContext = commitContext;
        this.state = state;
        this.conflicts = new Conflicts(txn, position, gang.getJobUid());
    }

    /** The committed gang, or its conflicts. */
    record Result(Optional<CommittedGang> committed, List<PlanConflict> conflicts) {}

    /** Commits the gang; on conflicts the transaction is unchanged. */
    static Result commit(StateTransaction txn, GangPlacement gang, int position, CommitContext commitContext) {
        Optional<Job> awaitsTurn = Turns.awaitedBy(txn, gang, commitContext);
        if (awaitsTurn.isPresent()) {
            return Turns.grant(txn, awaitsTurn.get(), gang, position);
        }
        if (!gang.getMove().isEmpty() || replaces(txn, gang, commitContext)) {
            return attempt(txn, gang, position, commitContext, AllocationState.ALLOCATION_STATE_NOMINATED);
        }
        Result placed = attempt(txn, gang, position, commitContext, commitContext.state());
        boolean onlyTaken =
                placed.conflicts.stream().allMatch(conflict -> conflict.getKind() == ConflictKind.CONFLICT_KIND_TAKEN);
        return !placed.conflicts.isEmpty() && onlyTaken && gang.getNominate() && mayWait(txn, gang, commitContext)
                ? attempt(txn, gang, position, commitContext, AllocationState.ALLOCATION_STATE_NOMINATED)
                : placed;
    }

    /** Replacements join the nominations of a gang that restarts in place. They cannot be held. */
    private static boolean replaces(StateTransaction txn, GangPlacement gang, CommitContext commitContext) {
        return commitContext.state() == AllocationState.ALLOCATION_STATE_BOUND
                && gang.getPlacementsCount() > 0
                && txn.state()
                        .job(gang.getJobUid())
                        .filter(entry -> entry.wantsReplacements() || exchanges(txn, entry, gang))
                        .isPresent();
    }

    /** A complete gang that restarts in place may give nominations up for others. */
    private static boolean exchanges(StateTransaction txn, JobEntry entry, GangPlacement gang) {
        return txn.hasLevel(FeatureLevels.SUPERSEDED_NOMINATIONS)
                && gang.getSupersede()
                && entry.state() == JobState.NOMINATED_IN_PLACE
                && gang.getEvictionsCount() > 0;
    }

    /** Whether the gang can be nominated. One that runs can on request while no task has ended, except for a hold. */
    private static boolean mayWait(StateTransaction txn, GangPlacement gang, CommitContext commitContext) {
        if (!runs(txn, gang)) {
            return true;
        }
        JobEntry entry = txn.state().job(gang.getJobUid()).orElseThrow();
        return txn.hasLevel(FeatureLevels.NOMINATED_GROWTH)
                && gang.getNominateGrowth()
                && commitContext.state() == AllocationState.ALLOCATION_STATE_BOUND
                && entry.state() == JobState.RUNNING
                && entry.finalTasks() == 0;
    }

    private static boolean runs(StateTransaction txn, GangPlacement gang) {
        return txn.state()
                .job(gang.getJobUid())
                .filter(entry -> entry.job().getStatus().getPhase() == JobPhase.JOB_PHASE_RUNNING)
                .isPresent();
    }

    private static Result attempt(
            StateTransaction txn,
            GangPlacement gang,
            int position,
            CommitContext commitContext,
            AllocationState state) {
        StateTransaction branch = txn.branch();
        Result result = new GangCommit(branch, gang, position, commitContext, state).run();
        if (result.conflicts.isEmpty()) {
            txn.take(branch);
        }
        return result;
    }

    private Result run() {
        ClusterState before = txn.state();
        boolean moves = !gang.getMove().isEmpty();
        Evictor evictor = new Evictor(txn, conflicts, commitContext);
        if (!moves) {
            gang.getEvictionsList()
                    .forEach(eviction -> givenUp(eviction)
                            .ifPresentOrElse(
                                    own -> txn.release(own, "its task moves to another domain"),
                                    () -> evictor.evict(eviction)));
        }
        int first = txn.nextOrdinal();
        if (moves) {
            withJob(this::move);
        } else if (gang.getPlacementsCount() > 0) {
            place();
        } else if (gang.getEvictionsCount() == 0) {
            conflicts.add(ConflictKind.CONFLICT_KIND_CLAIM, "gang", "empty", "placements or evictions");
        }
        if (txn.hasLevel(FeatureLevels.NAMED_CHANNELS) && gang.getPlacementsCount() > 0 && conflicts.none()) {
            ChannelDomainCheck.ofGang(before, gang, conflicts);
        }
        if (commitContext.limits().isPresent() && gang.getPlacementsCount() > 0 && conflicts.none()) {
            commitContext.limits().get().checkPlaced(before, txn, gang, conflicts);
        }
        if (!conflicts.none()) {
            return new Result(Optional.empty(), conflicts.list());
        }
        if (gang.getPlacementsCount() > 0) {
            txn.state().job(gang.getJobUid()).ifPresent(entry -> SharedVolumes.open(txn, entry.job()));
        }
        CommittedGang done = CommittedGang.newBuilder()
                .setGang(position)
                .setJobUid(gang.getJobUid())
                .setName(gang.getName())
                .setFirstOrdinal(first)
                .setAllocations(gang.getPlacementsCount())
                .setState(gang.getPlacementsCount() == 0 ? AllocationState.ALLOCATION_STATE_UNSPECIFIED : state)
                .build();
        return new Result(Optional.of(done), List.of());
    }

    /** Returns the nomination or spare, if a gang that restarts in place evicts one of its own. It keeps its others then. */
    private Optional<Allocation> givenUp(Eviction eviction) {
        AllocationRef ref = eviction.getAllocation();
        return txn.state()
                .allocation(ref.getNode(), ref.getId())
                .filter(own -> txn.hasLevel(FeatureLevels.MOVED_SLICES) && replaces(txn, gang, commitContext))
                .filter(own -> own.getEpoch() == ref.getEpoch()
                        && own.getTask().getJobUid().equals(gang.getJobUid()))
                .filter(own -> AllocationStates.isNomination(own) || AllocationStates.isSpare(own));
    }

    private void place() {
        if (gang.getJobUid().isEmpty()) {
            placeNamed();
            return;
        }
        if (replaces(txn, gang, commitContext)) {
            withJob(this::replace);
            return;
        }
        withJob(this::startOrGrow);
    }

    private void startOrGrow(JobEntry found) {
        List<String> seniorities = Seniorities.ofPlan(txn, found, gang);
        JobEntry entry = withoutNominations(found);
        new GangCheck(conflicts)
                .check(entry.job(), requested(), commitContext.scheduler(), commitContext.caller(), txn);
        if (conflicts.none()
                && entry.awaitsGrowth()
                && commitContext.state() == AllocationState.ALLOCATION_STATE_BOUND) {
            conflicts.add(
                    ConflictKind.CONFLICT_KIND_JOB,
                    "job",
                    gang.getJobUid(),
                    "one without nominations, or a gang with supersede, and without nominate and evictions");
        }
        JobEntry limited = conflicts.none() ? withTimeLimit(withPartition(entry)) : entry;
        if (conflicts.none()) {
            placeTasks(JobAllocations.recordPrediction(txn, limited, predictedMillis(found.job())), seniorities);
        }
    }

    /** A job keeps the prediction by which the queue has given it its turn. */
    private long predictedMillis(Job job) {
        return gang.getPredictedRunMillis() == 0 && job.getStatus().hasTurn()
                ? job.getStatus().getPredictedRunMillis()
                : gang.getPredictedRunMillis();
    }

    /** Only a gang that is bound at once and stops nobody supersedes nominations, so a repeated plan finds no further victims. */
    private JobEntry withoutNominations(JobEntry entry) {
        if (!txn.hasLevel(FeatureLevels.SUPERSEDED_NOMINATIONS)
                || !gang.getSupersede()
                || !entry.awaitsNominations()
                || entry.state().restartsInPlace()
                || state != AllocationState.ALLOCATION_STATE_BOUND
                || gang.getNominate()
                || gang.getEvictionsCount() > 0) {
            return entry;
        }
        JobAllocations.withdraw(txn, gang.getJobUid(), "other resources are free sooner");
        return txn.state().job(gang.getJobUid()).orElseThrow();
    }

    private JobEntry withPartition(JobEntry entry) {
        String partition = gang.getJobClass();
        if (partition.isEmpty()
                || !txn.hasLevel(FeatureLevels.CLASS_CHOICES)
                || partition.equals(entry.job().getSpec().getJobClass())) {
            return entry;
        }
        Optional<JobEntry> moved =
                runs(txn, gang) ? Optional.empty() : JobAllocations.choosePartition(txn, entry, partition);
        if (moved.isEmpty()) {
            conflicts.add(
                    ConflictKind.CONFLICT_KIND_JOB,
                    "class",
                    Names.shown(partition),
                    "one of the classChoices of a pending job that allows its time limit");
        }
        return moved.orElse(entry);
    }

    private JobEntry withTimeLimit(JobEntry entry) {
        long millis = gang.getTimeLimitMillis();
        if (millis == 0 || !txn.hasLevel(FeatureLevels.MIN_TIME_LIMIT)) {
            return entry;
        }
        if (!runs(txn, gang)
                && millis <= JobLimits.TIME_LIMIT_MILLIS_MAX
                && TimeLimits.canBeLoweredTo(entry.job().getSpec(), millis)) {
            return JobAllocations.lowerTimeLimit(txn, entry, millis);
        }
        conflicts.add(
                ConflictKind.CONFLICT_KIND_JOB,
                "timeLimit",
                millis + " ms",
                "at least the minTimeLimit of a pending job, and less than its timeLimit");
        return entry;
    }

    private void replace(JobEntry entry) {
        new GangCheck(conflicts)
                .checkReplacement(entry.job(), requested(), commitContext.scheduler(), commitContext.caller());
        if (!conflicts.none()) {
            return;
        }
        Set<String> placed = gang.getPlacementsList().stream()
                .map(placement -> placement.getGroup() + "/" + placement.getIndex())
                .collect(Collectors.toCollection(TreeSet::new));
        for (Allocation kept : txn.state().nominatedFor(gang.getJobUid())) {
            if (InPlaceRestart.isSuspect(entry.job(), kept)
                    && placed.contains(
                            kept.getTask().getGroup() + "/" + kept.getTask().getIndex())) {
                txn.release(kept, "its node is suspect");
            }
        }
        List<Allocation> replacements = new AllocationWriter(txn, commitContext, state, conflicts)
                .tasks(gang, entry, Seniorities.ofPlan(txn, entry, gang));
        if (conflicts.none()) {
            JobAllocations.replaced(txn, entry, replacements);
        }
    }

    private void withJob(Consumer<JobEntry> work) {
        txn.state()
                .job(gang.getJobUid())
                .ifPresentOrElse(
                        work,
                        () -> conflicts.add(
                                ConflictKind.CONFLICT_KIND_NOT_FOUND, "job", gang.getJobUid(), "a live job"));
    }

    private HeldGang requested() {
        return HeldGang.newBuilder()
                .setJobUid(gang.getJobUid())
                .setGeneration(gang.getGeneration())
                .setAttempt(gang.getAttempt())
                .build();
    }

    private void move(JobEntry entry) {
        new GangCheck(conflicts).checkMove(entry.job(), requested(), commitContext.scheduler(), commitContext.caller());
        GangMigration move = new GangMigration(txn, entry, conflicts);
        List<Task> leaving =
                conflicts.none() && conflicts.mayStop(entry.job()) ? move.leaving(gang.getEvictionsList()) : List.of();
        if (!conflicts.none()) {
            return;
        }
        if (gang.getPlacementsCount() == 0) {
            move.withWhatItHas(leaving, gang.getMove());
        } else {
            List<String> seniorities = Seniorities.ofPlan(txn, entry, gang);
            Evacuation.whole(txn, gang.getJobUid(), gang.getMove());
            placeTasks(txn.state().job(gang.getJobUid()).orElseThrow(), seniorities);
        }
    }

    private void placeNamed() {
        List<Allocation> present = txn.state().named(commitContext.caller().tenant(), gang.getName());
        if (gang.getName().isEmpty()) {
            conflicts.add(ConflictKind.CONFLICT_KIND_NAME, "name", "", "the name of a gang that has no job");
        } else if (!present.isEmpty()) {
            Allocation holder = present.get(0);
            boolean own = holder.getId().compareTo(commitContext.firstOwnId()) >= 0;
            conflicts.add(
                    ConflictKind.CONFLICT_KIND_NAME,
                    "name",
                    gang.getName(),
                    own
                            ? "a name for each gang of the plan"
                            : "one that no live allocation of tenant "
                                    + commitContext.caller().tenant() + " has; " + holder.getId()
                                    + " has it since revision "
                                    + holder.getEpoch());
        } else {
            new AllocationWriter(txn, commitContext, state, conflicts).named(gang);
        }
    }

    private void placeTasks(JobEntry entry, List<String> seniorities) {
        List<Allocation> allocations =
                new AllocationWriter(txn, commitContext, state, conflicts).tasks(gang, entry, seniorities);
        if (!conflicts.none()) {
            return;
        }
        switch (state) {
            case ALLOCATION_STATE_BOUND -> JobAllocations.bind(txn, entry, allocations);
            case ALLOCATION_STATE_NOMINATED -> {
                // A migrating job becomes nominated once its current allocations are released.
                if (gang.getMove().isEmpty()) {
                    JobAllocations.nominate(txn, entry.job(), allocations);
                }
            }
            default -> {
                // A held job goes on waiting until the hold is confirmed.
            }
        }
    }
}
