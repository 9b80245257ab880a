package io.surestate.statemachine.resource;

import io.surestate.api.v1.AdvanceReservation;
import io.surestate.api.v1.ErrorCode;
import io.surestate.log.v1.Outcome;
import io.surestate.statemachine.decision.Caller;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.Outcomes;
import io.surestate.statemachine.decision.StateTransaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The commands of {@code ssctl reservation}. The leader has checked names, times and the time zone. */
public final class ReservationHandler {
    private static final ReservationKind KIND = ResourceKinds.RESERVATION;

    public Outcome create(StateTransaction txn, Caller caller, AdvanceReservation admitted) {
        if (!txn.hasLevel(FeatureLevels.TENANTS)) {
            return Outcomes.needsLevel(txn.state().meta(), FeatureLevels.TENANTS);
        }
        if (KIND.in(txn.state()).containsKey(admitted.getName())) {
            return Outcomes.rejected(
                    ErrorCode.ERROR_CODE_ALREADY_EXISTS, "reservation", admitted.getName(), "a new name");
        }
        AdvanceReservation reservation = KIND.merge(txn, caller, Optional.empty(), admitted);
        List<AdvanceReservation> all = new ArrayList<>(KIND.in(txn.state()).values());
        all.add(reservation);
        Optional<Outcome> refusal = ReservationKind.unknownNode(txn.state(), reservation)
                .or(() -> ReservationKind.tooLarge(all))
                .or(() -> ReservationKind.over(txn, reservation));
        if (refusal.isPresent()) {
            return refusal.get();
        }
        KIND.put(txn, reservation);
        return Outcomes.accepted();
    }

    public Outcome delete(StateTransaction txn, String name) {
        if (!txn.hasLevel(FeatureLevels.TENANTS)) {
            return Outcomes.needsLevel(txn.state().meta(), FeatureLevels.TENANTS);
        }
        AdvanceReservation reservation = KIND.in(txn.state()).get(name);
        if (reservation == null) {
            return Outcomes.rejected(
                    ErrorCode.ERROR_CODE_NOT_FOUND, "reservation", name, "one that ssctl reservation list shows");
        }
        KIND.delete(txn, reservation);
        return Outcomes.accepted();
    }
}
