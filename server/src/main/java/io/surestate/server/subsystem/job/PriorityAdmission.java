package io.surestate.server.subsystem.job;

import io.surestate.api.v1.ErrorCode;
import io.surestate.server.api.Authorizer;
import io.surestate.server.error.Refused;
import io.surestate.statemachine.state.ClusterState;
import java.util.Optional;

/** Leaves priorities above 0 to operators in a tenant that has no {@code maxPriority}. Apply enforces one that is set. */
public final class PriorityAdmission {
    private PriorityAdmission() {}

    /** Returns why the current caller may not give this priority to a job of the tenant. */
    public static Optional<Refused> refusal(ClusterState state, String tenant, int priority) {
        if (priority <= 0
                || Authorizer.actsAsOperator()
                || state.policy().limits(tenant).hasMaxPriority()) {
            return Optional.empty();
        }
        return Optional.of(Refused.of(
                ErrorCode.ERROR_CODE_INVALID_ARGUMENT,
                "priority: " + priority + " (expected: at most 0, unless an operator sets the maxPriority of tenant "
                        + tenant + ")"));
    }
}
