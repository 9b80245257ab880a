package io.surestate.server.transport.grpc;

import io.surestate.api.v1.CommitPlanResponse;
import io.surestate.api.v1.ConfirmHoldResponse;
import io.surestate.api.v1.ConflictKind;
import io.surestate.api.v1.GetOutcomeResponse;
import io.surestate.api.v1.HoldPlanResponse;
import io.surestate.api.v1.PlanConflict;
import java.util.List;
import java.util.Set;

/**
 * Reports newer kinds of conflicts as TAKEN to Java clients up to 0.4.0, whose ssctl fails on a kind that it does not know. The message
 * still names the cause.
 */
final class LegacyConflictKinds {
    /** The kinds that 0.4.0 lacks. */
    static final Set<ConflictKind> NEWER = Set.of(
            ConflictKind.CONFLICT_KIND_QUOTA,
            ConflictKind.CONFLICT_KIND_CLASS_LIMIT,
            ConflictKind.CONFLICT_KIND_RESERVATION);

    private LegacyConflictKinds() {}

    static Object translate(Object message) {
        if (message instanceof CommitPlanResponse reply && reply.getConflictsCount() > 0) {
            return reply.toBuilder()
                    .clearConflicts()
                    .addAllConflicts(known(reply.getConflictsList()))
                    .build();
        }
        if (message instanceof HoldPlanResponse reply) {
            return reply.toBuilder()
                    .clearConflicts()
                    .addAllConflicts(known(reply.getConflictsList()))
                    .build();
        }
        if (message instanceof ConfirmHoldResponse reply) {
            return reply.toBuilder()
                    .clearConflicts()
                    .addAllConflicts(known(reply.getConflictsList()))
                    .build();
        }
        if (message instanceof GetOutcomeResponse reply && reply.hasPlan()) {
            return reply.toBuilder()
                    .setPlan(reply.getPlan().toBuilder()
                            .clearConflicts()
                            .addAllConflicts(known(reply.getPlan().getConflictsList())))
                    .build();
        }
        return message;
    }

    private static List<PlanConflict> known(List<PlanConflict> conflicts) {
        return conflicts.stream()
                .map(conflict -> NEWER.contains(conflict.getKind())
                        ? conflict.toBuilder()
                                .setKind(ConflictKind.CONFLICT_KIND_TAKEN)
                                .build()
                        : conflict)
                .toList();
    }
}
