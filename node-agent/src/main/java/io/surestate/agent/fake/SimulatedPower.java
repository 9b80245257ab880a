package io.surestate.agent.fake;

import io.surestate.agent.core.PowerCaps;
import io.surestate.api.v1.DesiredState;
import io.surestate.api.v1.EnforcedCap;
import java.util.List;

/** Simulated devices take every cap at once. */
public final class SimulatedPower implements PowerCaps {
    private DesiredState newest = DesiredState.getDefaultInstance();

    @Override
    public void follow(DesiredState desired) {
        newest = desired;
    }

    @Override
    public List<EnforcedCap> enforced() {
        return newest.getTasksList().stream()
                .filter(task -> task.getAllocation().hasPowerCap())
                .map(PowerCaps::confirmation)
                .toList();
    }
}
