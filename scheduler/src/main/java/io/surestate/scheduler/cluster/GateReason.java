package io.surestate.scheduler.cluster;

import io.surestate.api.Dependency;
import io.surestate.api.ElementName;
import io.surestate.api.v1.Job;
import io.surestate.statemachine.state.ClusterState;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Says what a job waits for, where the replicated state alone shows it. */
public final class GateReason {
    private GateReason() {}

    /** Empty if only the built-in scheduler can tell. */
    public static Optional<String> of(ClusterState state, Job job) {
        List<String> reasons = new ArrayList<>();
        if (job.getSpec().getHeld()) {
            reasons.add("release of its hold (ssctl job release " + job.getName() + ")");
        }
        if (job.getStatus().getDeferred()) {
            reasons.add("its start time, " + Instant.ofEpochMilli(job.getSpec().getNotBeforeMillis()));
        }
        Dependency.listOf(job.getStatus().getWaitingFor())
                .forEach(one -> reasons.add("dependency " + new Dependency(one.kind(), name(state, one.job()))));
        if (!job.getStatus().getSchedulerReason().isEmpty()) {
            reasons.add("scheduler " + job.getSpec().getScheduler() + ": "
                    + job.getStatus().getSchedulerReason());
        }
        return reasons.isEmpty() ? Optional.empty() : Optional.of(String.join("; ", reasons));
    }

    private static String name(ClusterState state, String uid) {
        return ElementName.parse(uid)
                .map(element -> new ElementName(name(state, element.array()), element.index()).toString())
                .orElseGet(
                        () -> state.job(uid).map(entry -> entry.job().getName()).orElse(uid));
    }
}
