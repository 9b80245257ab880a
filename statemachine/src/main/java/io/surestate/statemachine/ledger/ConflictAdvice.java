package io.surestate.statemachine.ledger;

import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.Plan;
import io.surestate.api.v1.PlanConflict;
import io.surestate.api.v1.PlanResult;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.NodeEntry;
import java.util.List;

/** Completes each conflict with the revision that shows its cause, or marks it permanent. Used within one decision. */
final class ConflictAdvice {
    private static final long NEVER = 0;

    private final ClusterState state;
    private final boolean enabled;

    /** @param txn the state after the command, without the changes of refused gangs */
    ConflictAdvice(StateTransaction txn) {
        this.state = txn.state();
        this.enabled = txn.hasLevel(FeatureLevels.CONFLICT_ADVICE);
    }

    /** For the result of a plan of that tenant. */
    PlanResult ofPlan(PlanResult result, Plan plan, String tenant) {
        if (!enabled || result.getConflictsCount() == 0) {
            return result;
        }
        PlanResult.Builder advised = result.toBuilder().clearConflicts();
        for (PlanConflict conflict : result.getConflictsList()) {
            long since = switch (conflict.getKind()) {
                case CONFLICT_KIND_NAME ->
                    nameSince(tenant, plan.getGangs(conflict.getGang()).getName());
                case CONFLICT_KIND_TAKEN -> takenSince(conflict, result);
                default -> since(conflict);
            };
            advised.addConflicts(with(conflict, since));
        }
        return advised.build();
    }

    /** For the conflicts of a hold confirmation. */
    List<PlanConflict> ofHold(List<PlanConflict> conflicts) {
        return enabled
                ? conflicts.stream()
                        .map(conflict -> with(conflict, since(conflict)))
                        .toList()
                : conflicts;
    }

    /** Falls back to the current revision if the state does not record when the cause arose. */
    private long since(PlanConflict conflict) {
        return switch (conflict.getKind()) {
            case CONFLICT_KIND_NODE, CONFLICT_KIND_CORDONED, CONFLICT_KIND_QUARANTINED ->
                state.node(conflict.getNode())
                        .map(entry -> entry.node().getRevision())
                        .orElse(state.revision());
            case CONFLICT_KIND_JOB -> jobSince(conflict);
            case CONFLICT_KIND_QUOTA, CONFLICT_KIND_CLASS_LIMIT, CONFLICT_KIND_RESERVATION -> state.revision();
            case CONFLICT_KIND_TAKEN, CONFLICT_KIND_NAME ->
                conflict.getSinceRevision() == 0 ? state.revision() : conflict.getSinceRevision();
            // A node or an allocation may have gone since the plan was made; a missing job or task never appears.
            case CONFLICT_KIND_NOT_FOUND -> conflict.getNode().isEmpty() ? NEVER : state.revision();
            case CONFLICT_KIND_CLAIM,
                    CONFLICT_KIND_SCHEDULER,
                    CONFLICT_KIND_TENANT,
                    CONFLICT_KIND_EPOCH,
                    CONFLICT_KIND_UNSPECIFIED,
                    UNRECOGNIZED -> NEVER;
        };
    }

    /** Tasks and spares change without their job. */
    private long jobSince(PlanConflict conflict) {
        return state.job(conflict.getJobUid())
                .filter(entry -> conflict.getPlacement() < 0)
                .map(entry -> entry.job().getRevision())
                .orElse(state.revision());
    }

    private long nameSince(String tenant, String name) {
        return state.named(tenant, name).stream()
                .mapToLong(Allocation::getEpoch)
                .findFirst()
                .orElse(NEVER);
    }

    /** Without a holder, other placements of the same plan took it. */
    private long takenSince(PlanConflict conflict, PlanResult result) {
        if (exceedsNode(conflict)) {
            return NEVER;
        }
        if (conflict.getPlacement() < 0
                || conflict.getNode().isEmpty()
                || !conflict.getHolder().isEmpty()) {
            return since(conflict);
        }
        boolean earlierGang =
                result.getCommittedCount() > 0 && result.getCommitted(0).getGang() < conflict.getGang();
        return earlierGang ? state.revision() : NEVER;
    }

    private boolean exceedsNode(PlanConflict conflict) {
        String what = conflict.getWhat().replace(FitCheck.BEING_RELEASED, "");
        long capacity = state.node(conflict.getNode())
                .map(NodeEntry::capacity)
                .map(all ->
                        what.equals("memory") ? all.memoryBytes() : all.named().of(what))
                .orElse(0L);
        return capacity > 0 && conflict.getAsked() > capacity;
    }

    private static PlanConflict with(PlanConflict conflict, long since) {
        PlanConflict.Builder advised = conflict.toBuilder().setSinceRevision(since);
        if (since == NEVER) {
            advised.setPermanent(true).setMessage(conflict.getMessage() + "; waiting does not help: change the plan");
        }
        return advised.build();
    }
}
