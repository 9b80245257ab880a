package io.surestate.server.subsystem.power;

import io.surestate.api.v1.BudgetStatus;
import io.surestate.api.v1.CoolingState;
import io.surestate.log.v1.CoolingChange;
import io.surestate.server.redfish.CoolingReading;
import java.util.Optional;
import java.util.OptionalLong;

/** Turns the readings of one cooling unit into a state that does not flap. Not thread-safe. */
final class CoolingCondition {
    static final long STALE_AFTER_MILLIS = 30_000;
    static final long RECOVERY_MILLIS = 60_000;

    private static final String NO_DETECTOR = "no leak detector was found, so a leak would go unnoticed";

    private long heardMillis;
    private String error = "no answer yet";
    private Optional<String> fault = Optional.empty();
    private boolean detectsLeaks;
    private OptionalLong healthySince = OptionalLong.empty();

    CoolingCondition(long nowMillis) {
        heardMillis = nowMillis;
    }

    void read(CoolingReading reading, long nowMillis) {
        heardMillis = nowMillis;
        fault = reading.fault();
        detectsLeaks = reading.detectsLeaks();
        healthySince = fault.isPresent() ? OptionalLong.empty() : OptionalLong.of(healthySince.orElse(nowMillis));
    }

    void failed(String reason) {
        error = reason;
        healthySince = OptionalLong.empty();
    }

    /** The state that is to replace the stored one, if any. A fault ends only by healthy readings, never by silence. */
    Optional<CoolingChange.Builder> change(BudgetStatus status, long nowMillis) {
        CoolingState stored = status.getCooling();
        CoolingChange.Builder change = CoolingChange.newBuilder();
        if (fault.isPresent()) {
            change.setState(CoolingState.COOLING_STATE_FAULT).setReason(fault.get());
        } else if (stored == CoolingState.COOLING_STATE_FAULT) {
            if (heardMillis - healthySince.orElse(heardMillis) < RECOVERY_MILLIS) {
                return Optional.empty();
            }
        } else if (nowMillis - heardMillis > STALE_AFTER_MILLIS) {
            change.setState(CoolingState.COOLING_STATE_STALE).setReason(error);
        } else if (healthySince.isEmpty()) {
            return Optional.empty();
        }
        if (change.getState() == CoolingState.COOLING_STATE_UNSPECIFIED) {
            change.setReason(detectsLeaks ? "" : NO_DETECTOR);
            return Optional.of(change)
                    .filter(next ->
                            next.getState() != stored || !next.getReason().equals(status.getReason()));
        }
        return Optional.of(change).filter(next -> next.getState() != stored);
    }
}
