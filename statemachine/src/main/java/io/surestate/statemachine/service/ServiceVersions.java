package io.surestate.statemachine.service;

import io.surestate.api.Services;
import io.surestate.api.v1.RolloutState;
import io.surestate.api.v1.Service;
import io.surestate.api.v1.ServiceStatus;
import io.surestate.log.v1.ReconcileService;

/** Carries the stable, previous and fallback versions of a service over to its next status, since the command leaves them out. Pure. */
final class ServiceVersions {
    private ServiceVersions() {}

    static void keep(Service before, ReconcileService command, boolean withFallback, ServiceStatus.Builder status) {
        ServiceStatus old = before.getStatus();
        if (old.hasStable()) {
            status.setStable(old.getStable());
        }
        if (old.hasPrevious()) {
            status.setPrevious(old.getPrevious());
        }
        if (old.hasFallback() && !command.getConfirm()) {
            status.setFallback(old.getFallback());
        }
        if (old.hasFallback() && command.getRevert()) {
            revert(old, status);
        } else if (status.getRollout() == RolloutState.ROLLOUT_STATE_COMPLETE
                && old.getStable().getNumber() != old.getVersion()
                && (!withFallback || status.getDesired() > 0)) {
            promote(before, withFallback, status);
        }
    }

    /** The version before may be new too, and then the fallback remains behind it. */
    private static void revert(ServiceStatus old, ServiceStatus.Builder status) {
        status.setStable(old.getPrevious()).setPrevious(old.getFallback());
        if (old.getPrevious().getNumber() == old.getFallback().getNumber()) {
            status.clearPrevious().clearFallback();
        }
    }

    private static void promote(Service before, boolean withFallback, ServiceStatus.Builder status) {
        if (status.hasStable()) {
            status.setPrevious(status.getStable());
            if (withFallback && !status.hasFallback()) {
                status.setFallback(status.getStable());
            }
        }
        status.setStable(Services.version(before));
    }
}
