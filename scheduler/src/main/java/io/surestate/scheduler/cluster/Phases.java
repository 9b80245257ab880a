package io.surestate.scheduler.cluster;

import io.surestate.api.Names;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.Plan;
import io.surestate.api.v1.PlanMode;
import io.surestate.scheduler.cluster.claim.GuaranteedQuota;
import io.surestate.scheduler.cluster.claim.OpenNodes;
import io.surestate.scheduler.cluster.job.ClusterTime;
import io.surestate.scheduler.cluster.job.JobFacts;
import io.surestate.scheduler.cluster.preemption.Preemptor;
import io.surestate.scheduler.cluster.usage.UsageTracker;
import io.surestate.scheduler.view.NodeSignals;
import io.surestate.statemachine.state.JobEntry;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Makes one plan. It asks the phases in their order, and the first that has something to propose makes the plan. Not thread-safe. */
final class Phases {
    private final PassParts parts;
    private final UsageTracker tracker;
    private final Replacements replacements;
    private final Successors successors;
    private final NominatedJobs nominated;
    private final BrokenSliceRelease brokenSlices;
    final Starts starts;
    final Growth growth;
    final Preemptor preemptor;

    private PassStatistics lastPass = PassStatistics.NONE;
    private boolean lastPlanStartedJobs;

    /** @param phase names it in metrics */
    private record Proposal(String phase, List<GangPlacement> gangs) {}

    /** @param reorders whether passes also run while nothing changes */
    Phases(PassParts parts, boolean reorders) {
        this.parts = parts;
        this.tracker = parts.tracker();
        this.replacements = new Replacements(parts);
        this.successors = new Successors(tracker, parts.pending());
        this.nominated = new NominatedJobs(parts);
        this.brokenSlices = new BrokenSliceRelease(tracker, parts.pending());
        this.starts = new Starts(parts, reorders);
        this.growth = new Growth(parts, brokenSlices);
        this.preemptor = new Preemptor(tracker, parts.pending(), parts.heads().reclaims());
    }

    /** Returns when a phase next has work if nothing changes. */
    ClusterTime dueAt(ClusterTime now) {
        return starts.nextPass()
                .map(next -> ClusterTime.at(next, tracker.state())
                        .min(replacements.wakeAt())
                        .min(growth.wakeAt())
                        .min(preemptor.dueAt()))
                .orElse(now);
    }

    Optional<Plan> plan(long now, NodeSignals signals) {
        long offers = parts.pending().queue().offers();
        long searches = parts.scheduler().searches();
        long cuts = parts.budget().cuts();
        OpenNodes before = starts.openNodes(now);
        if (starts.nextPass().isEmpty() || !growth.wakeAt().isAfter(before.now())) {
            preemptor.reconsider(before.now());
        }
        tracker.memory().begin();

        Optional<Proposal> start = start(before, signals);
        Optional<Proposal> proposal = start.or(() -> atRest(before, starts.openNodes(now), signals));

        lastPlanStartedJobs = start.isPresent();
        lastPass = new PassStatistics(
                proposal.map(Proposal::phase).orElse(""),
                (int) (parts.pending().queue().offers() - offers),
                (int) (parts.scheduler().searches() - searches),
                parts.budget().cuts() != cuts);
        return proposal.map(some -> Plan.newBuilder()
                .setScheduler(Names.SCHEDULER_DEFAULT)
                .setSeenRevision(tracker.state().revision())
                .setMode(PlanMode.PLAN_MODE_PER_GROUP)
                .addAllGangs(some.gangs())
                .build());
    }

    /** Gangs that restart go first, since their other nodes are idle meanwhile. */
    private Optional<Proposal> start(OpenNodes open, NodeSignals signals) {
        return proposal("replacement", replacements.place(open, signals))
                .or(() -> lastPlanStartedJobs ? betweenStarts(open, signals) : Optional.empty())
                .or(() -> pass(open.calendar().now(), signals));
    }

    /** While jobs keep starting, these phases would otherwise wait for ever. */
    private Optional<Proposal> betweenStarts(OpenNodes open, NodeSignals signals) {
        Optional<Proposal> successor = proposal("successor", successors.nominate(open));
        if (successor.isPresent() || !preemptor.isOverdue(open.now())) {
            return successor;
        }
        Optional<Proposal> preemption = preemptForStarts(open, signals);
        // Only the pass shows which new jobs are blocked, so another turn follows it.
        preemptor.reconsider(open.now());
        return preemption;
    }

    /** The guarantees of other tenants get a turn before a borrower starts that could not be preempted at once. */
    private Optional<Proposal> pass(long now, NodeSignals signals) {
        Starts.Result pass = starts.pass(now, signals, true);
        if (!pass.gangs().isEmpty() || pass.waitingBorrower().isEmpty()) {
            return proposal("start", pass.gangs());
        }
        OpenNodes open = starts.openNodes(now);
        Predicate<String> others =
                tenant -> !tenant.equals(pass.waitingBorrower().get().getTenant());
        return preemption(preemptor.forGuaranteedStarts(open, signals, others), open)
                .or(() -> preemptForGrowth(open, others))
                .or(() -> proposal("start", starts.pass(now, signals, false).gangs()));
    }

    /**
     * Runs the phases that get a turn only if no queued job can start.
     *
     * @param before is what was open before the pass, which may have moved a reservation although nothing else has changed
     */
    private Optional<Proposal> atRest(OpenNodes before, OpenNodes open, NodeSignals signals) {
        boolean moved = !open.kept().equals(before.kept());
        if (moved) {
            preemptor.reconsider(open.now());
        }
        boolean preempts = !preemptor.dueAt().isAfter(open.now());
        return proposal("replacement", moved ? replacements.place(open, signals) : List.of())
                .or(() -> proposal("successor", successors.nominate(open)))
                .or(() -> proposal("start", nominated.start(open, signals)))
                .or(() -> proposal("broken slice", brokenSlices.forQueuedJob(open)))
                .or(() -> preempts ? preemptForStarts(open, signals) : Optional.empty())
                .or(() -> proposal("growth", growth.grow(open, signals)))
                // Growth preempts only after a turn in which no start could, so that it never passes one.
                .or(() -> preempts ? preemptForGrowth(open, any -> true) : Optional.empty());
    }

    private Optional<Proposal> preemptForStarts(OpenNodes open, NodeSignals signals) {
        return preemption(preemptor.forStarts(open, signals, incomplete(open, JobEntry::wantsReplacements)), open);
    }

    private Optional<Proposal> preemptForGrowth(OpenNodes open, Predicate<String> tenants) {
        List<JobEntry> gangs = incomplete(
                open,
                entry -> entry.job().getStatus().getPhase() == JobPhase.JOB_PHASE_RUNNING
                        && !entry.job().getSpec().getHeld()
                        && entry.finalTasks() == 0
                        && tenants.test(entry.job().getTenant())
                        && new GuaranteedQuota(tracker).hasRoomToGrow(entry.job()));
        return gangs.isEmpty()
                ? Optional.empty()
                : preemption(preemptor.forGrowth(growth.openNodes(open), gangs, growth.delays()::isDelayed), open);
    }

    /** Returns some of the gangs that lack tasks or spares, by priority. */
    private List<JobEntry> incomplete(OpenNodes open, Predicate<JobEntry> wanted) {
        return tracker.state().growing().stream()
                .filter(next -> !parts.backoff().until(next.uid()).isAfter(open.now()))
                .flatMap(next -> tracker.state().job(next.uid()).stream())
                .filter(entry -> JobFacts.isOwn(entry.job()) && wanted.test(entry))
                .toList();
    }

    private Optional<Proposal> preemption(List<GangPlacement> gangs, OpenNodes open) {
        growth.delays().preempting(tracker.state(), gangs, open.now());
        return proposal("preemption", gangs);
    }

    private static Optional<Proposal> proposal(String phase, List<GangPlacement> gangs) {
        return gangs.isEmpty() ? Optional.empty() : Optional.of(new Proposal(phase, gangs));
    }

    PassStatistics lastPass() {
        return lastPass;
    }
}
