package io.surestate.operator.server;

import io.surestate.operator.crd.Problem;
import io.surestate.operator.crd.StatusUpdate;
import io.surestate.operator.kube.PodTrouble;
import io.surestate.operator.server.Step.Action;
import java.util.List;
import java.util.Optional;

/**
 * The conditions {@code Ready} and {@code Degraded}.
 *
 * @param degraded whether a person must act
 */
record Progress(String reason, String message, boolean degraded) {
    static final Progress READY = new Progress("Reconciled", "The servers are as the spec says.", false);

    static Progress of(Problem problem) {
        return new Progress(problem.reason(), problem.message(), true);
    }

    /** Describes a step, and what keeps it from ending. */
    static Progress of(Step step, ServerPlanner planner, Workload workload, boolean isNew) {
        String server = workload.names().server(step.ordinal());
        if (step.action() != Action.WAIT) {
            return new Progress(step.action().reason(), "Server " + server + " is being changed.", false);
        }
        List<Member> members = planner.members();
        if (!planner.quorum()
                && !isNew
                && members.stream().filter(Member::empty).count() > planner.wanted() / 2) {
            return of(dataLost());
        }
        Optional<String> trouble = workload.pod(step.ordinal()).flatMap(PodTrouble::of);
        if (trouble.isPresent()) {
            String replace = planner.quorum()
                    ? " If its volume is damaged or unreachable, run: kubectl -n "
                            + workload.names().namespace() + " annotate pvc "
                            + workload.names().claim(step.ordinal()) + " " + Workload.REPLACE + "=true"
                    : "";
            return new Progress(
                    "ServerFailing", "Server " + server + " does not run. " + trouble.get() + replace, true);
        }
        return planner.quorum()
                ? new Progress(step.action().reason(), "Waiting for server " + server + ".", false)
                : new Progress(
                        isNew ? "Bootstrapping" : "NoQuorum", "Waiting for the servers to elect a leader.", false);
    }

    static Problem dataLost() {
        return new Problem(
                "DataLost",
                "Most servers have lost their volumes, and the operator never starts an empty cluster in their place."
                        + " Bring the volumes back, or create a new SurestateCluster with spec.restoreFrom.");
    }

    void report(StatusUpdate<?> status, Optional<Problem> warning) {
        status.condition("Ready", equals(READY), reason, message);
        Progress worst = degraded ? this : warning.map(Progress::of).orElse(new Progress("AsExpected", "", false));
        status.condition("Degraded", worst.degraded, worst.reason, worst.message);
    }
}
