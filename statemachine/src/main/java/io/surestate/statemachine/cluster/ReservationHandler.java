package io.surestate.statemachine.cluster;

import io.surestate.api.limits.SchedulingLimits;
import io.surestate.api.v1.AdvanceReservation;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Recurrence;
import io.surestate.log.v1.Outcome;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.Outcomes;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.state.Change;
import io.surestate.statemachine.state.ClusterState;
import java.util.Collection;
import java.util.Optional;

/** Creates and deletes advance reservations. The leader has checked names, times and the time zone. */
public final class ReservationHandler {
    public Outcome create(StateTransaction txn, AdvanceReservation requested) {
        if (!txn.hasLevel(FeatureLevels.TENANTS)) {
            return Outcomes.needsLevel(txn.state().meta(), FeatureLevels.TENANTS);
        }
        AdvanceReservation reservation = requested.getStartMillis() == 0
                ? requested.toBuilder().setStartMillis(txn.timestampMillis()).build()
                : requested;
        Optional<Outcome> refusal = conflict(txn.state(), reservation).or(() -> tooMany(txn.state(), reservation));
        if (refusal.isPresent()) {
            return refusal.get();
        }
        if (reservation.getRepeat() == Recurrence.RECURRENCE_UNSPECIFIED
                && reservation.getStartMillis() + reservation.getDurationMillis() <= txn.timestampMillis()) {
            return Outcomes.rejected(
                    ErrorCode.ERROR_CODE_INVALID_ARGUMENT,
                    "start: the window is over (expected: one that ends in the future)");
        }
        txn.add(new Change.ReservationPut(reservation));
        return Outcomes.accepted();
    }

    private static Optional<Outcome> conflict(ClusterState state, AdvanceReservation reservation) {
        if (state.policy().reservation(reservation.getName()).isPresent()) {
            return Optional.of(Outcomes.rejected(
                    ErrorCode.ERROR_CODE_ALREADY_EXISTS, "reservation", reservation.getName(), "a new name"));
        }
        return reservation.getNodesList().stream()
                .filter(node -> state.node(node).isEmpty())
                .findFirst()
                .map(node -> Outcomes.rejected(
                        ErrorCode.ERROR_CODE_NOT_FOUND, "node", node, "one that ssctl node list shows"));
    }

    private static Optional<Outcome> tooMany(ClusterState state, AdvanceReservation reservation) {
        Collection<AdvanceReservation> present = state.policy().reservations();
        long bytes = reservation.getSerializedSize()
                + present.stream()
                        .mapToLong(AdvanceReservation::getSerializedSize)
                        .sum();
        return present.size() < SchedulingLimits.RESERVATIONS_MAX && bytes <= SchedulingLimits.RESERVATIONS_BYTES_MAX
                ? Optional.empty()
                : Optional.of(Outcomes.rejected(
                        ErrorCode.ERROR_CODE_ILLEGAL_STATE,
                        "reservations: " + (present.size() + 1) + " with " + bytes + " bytes (expected: at most "
                                + SchedulingLimits.RESERVATIONS_MAX + " with " + SchedulingLimits.RESERVATIONS_BYTES_MAX
                                + "; delete some first)"));
    }

    public Outcome delete(StateTransaction txn, String name) {
        if (!txn.hasLevel(FeatureLevels.TENANTS)) {
            return Outcomes.needsLevel(txn.state().meta(), FeatureLevels.TENANTS);
        }
        if (txn.state().policy().reservation(name).isEmpty()) {
            return Outcomes.rejected(
                    ErrorCode.ERROR_CODE_NOT_FOUND, "reservation", name, "one that ssctl reservation list shows");
        }
        txn.add(new Change.ReservationRemoved(name));
        return Outcomes.accepted();
    }
}
