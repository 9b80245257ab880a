package io.surestate.scheduler.cluster.reason;

import io.surestate.api.Dependency;
import io.surestate.api.ElementName;
import io.surestate.api.JobGates;
import io.surestate.api.Words;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobRouting;
import io.surestate.scheduler.cluster.job.JobFacts;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.query.RegionTable;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Says what a job waits for, where the replicated state alone shows it. */
public final class GateReason {
    private GateReason() {}

    /** Returns the reason, or empty if only the built-in scheduler knows it. */
    public static Optional<String> of(ClusterState state, Job job) {
        List<String> reasons = new ArrayList<>();
        if (job.getSpec().getHeld()) {
            reasons.add("release of its hold" + (job.getStatus().getHeldByOperator() ? " by an operator" : "")
                    + " (ssctl job release " + job.getName() + ")");
        }
        if (job.getStatus().getDeferred()) {
            reasons.add("its start time, " + Instant.ofEpochMilli(job.getSpec().getNotBeforeMillis()));
        }
        List<Dependency> never = Dependency.listOf(job.getStatus().getNeverSatisfied());
        String separator = job.getSpec().getDependencies().getAny() ? " or " : "; ";
        if (job.getStatus().hasWaitingFor()) {
            reasons.add(Dependency.listOf(job.getStatus().getWaitingFor()).stream()
                    .map(one -> "dependency " + one.on(name(state, one.job()))
                            + (never.contains(one) ? ", which can no longer be satisfied" : ""))
                    .collect(Collectors.joining(separator)));
        }
        if (reasons.isEmpty() && job.getStatus().getThrottled()) {
            reasons.add("a place among the elements that its array lets run");
        }
        if (reasons.isEmpty() && JobGates.isGated(job)) {
            reasons.add(region(state, job));
        }
        if (!job.getStatus().getSchedulerReason().isEmpty()) {
            reasons.add("scheduler " + job.getSpec().getScheduler() + ": "
                    + job.getStatus().getSchedulerReason());
        }
        return reasons.isEmpty() ? Optional.empty() : Optional.of(String.join("; ", reasons));
    }

    /** Returns what a job of an external scheduler waits for, if that has given no reason. */
    public static String ofExternal(Job job) {
        int missed = job.getStatus().getTurn().getMissed();
        return (JobFacts.isQueued(job) ? "its turn in the queue, and then " : "") + "a plan of scheduler "
                + job.getSpec().getScheduler()
                + (missed == 0 ? "" : ", which has let " + Words.counted(missed, "turn") + " pass");
    }

    private static String region(ClusterState state, Job job) {
        JobRouting routing = job.getStatus().getRouting();
        if (routing.getRestored()) {
            return "an operator: it was sent to region " + routing.getRegion()
                    + " before a restore from a backup, and may have run"
                    + " there (cancel it, or send it again with ssctl region fence " + routing.getRegion() + " --job)";
        }
        if (!routing.getRegion().isEmpty()) {
            return "region " + routing.getRegion()
                    + (routing.getJobUid().isEmpty() ? ", which has not confirmed it yet" : "");
        }
        Set<String> known = RegionTable.all(state).keySet();
        return "a region that takes it"
                + job.getSpec().getRegionsList().stream()
                        .filter(name -> name.equals(RegionTable.ANY) ? known.isEmpty() : !known.contains(name))
                        .map(name -> name.equals(RegionTable.ANY)
                                ? "; all regions were deleted"
                                : "; region " + name + " was deleted")
                        .collect(Collectors.joining())
                + routing.getOffersList().stream()
                        .filter(offer -> !offer.getRefusal().isEmpty() && known.contains(offer.getRegion()))
                        .map(offer -> "; " + offer.getRegion() + ": " + offer.getRefusal())
                        .collect(Collectors.joining());
    }

    private static String name(ClusterState state, String uid) {
        return ElementName.parse(uid)
                .map(element -> new ElementName(name(state, element.array()), element.index()).toString())
                .orElseGet(
                        () -> state.job(uid).map(entry -> entry.job().getName()).orElse(uid));
    }
}
