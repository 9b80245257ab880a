package io.surestate.scheduler.cluster.reason;

import io.surestate.api.LabelSelector;
import io.surestate.api.v1.Job;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.DomainAmount;
import io.surestate.statemachine.state.NodeEntry;
import java.util.stream.Collectors;

/** Names the exceeded power budgets of the nodes that a job selects. They keep it waiting even when its resources become free. */
public final class ExceededBudgetReason {
    private static final int NAMED_MAX = 3;

    private ExceededBudgetReason() {}

    /**
     * Returns a text such as {@code budget hall: exceeded} for the budgets that {@code given} does not name already, or
     * an empty one.
     */
    public static String of(ClusterState state, Job job, String given) {
        return state.domains().all().stream()
                .filter(amount -> amount.isBudget() && amount.excess() > 0)
                .filter(budget -> !given.contains(budget.label() + ": ") && concerns(state, budget, job))
                .limit(NAMED_MAX)
                .map(budget -> budget.label() + ": exceeded")
                .collect(Collectors.joining("; "));
    }

    private static boolean concerns(ClusterState state, DomainAmount budget, Job job) {
        return job.getSpec().getGroupsList().stream()
                .map(group -> LabelSelector.of(group.getNodeSelectorList()))
                .anyMatch(selector -> state.nodes().stream()
                        .map(NodeEntry::node)
                        .anyMatch(node -> budget.hasMember(node) && selector.matches(node.getName(), node.getSpec())));
    }
}
