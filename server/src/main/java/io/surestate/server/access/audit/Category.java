package io.surestate.server.access.audit;

import io.surestate.api.v1.Role;
import io.surestate.server.api.Permission;
import java.util.Optional;

/** Kinds of audit records. Each has its own share of the disk, so that a flood of one kind cannot erase another. */
enum Category {
    UNAUTHENTICATED(5),
    REFUSED(10),
    AGENTS(5),
    ADMINISTRATION(10),
    /** Jobs make these Execs with their own tokens, one for each node of a step. */
    STEPS(5),
    /** These calls were permitted, but changed nothing because they were invalid or impossible. */
    FAILED(5),
    WORKLOAD(40),
    /** A principal's records of workloads come here once it has used its part of that category. */
    BUSY(20);

    final int percent;

    Category(int percent) {
        this.percent = percent;
    }

    /** Of a call that was allowed; empty if it is not recorded. */
    static Optional<Category> of(Permission permission, Role role) {
        return switch (permission) {
            case JOBS, SECRETS, CANCEL, REQUEUE, EXEC, PLANS -> Optional.of(WORKLOAD);
            case OPERATE, TOKENS, AUDIT, BACKUP, DIAGNOSTICS -> Optional.of(ADMINISTRATION);
            // A user can change only services.
            case RESOURCES ->
                Optional.of(role == Role.ROLE_USER || role == Role.ROLE_MEMBER ? WORKLOAD : ADMINISTRATION);
            case AGENT -> Optional.of(AGENTS);
            case STATUS,
                    HEALTH,
                    METRICS,
                    IDENTITY,
                    READ,
                    ENDPOINTS,
                    OWN_REQUESTS,
                    SCHEDULERS,
                    DISCOVERY,
                    PEER,
                    REGION,
                    NONE -> Optional.empty();
        };
    }
}
