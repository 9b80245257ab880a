package io.surestate.testkit.mutant;

import io.surestate.testkit.sim.SimFeature;
import io.surestate.testkit.sim.SimSettings;

/** Runs one seed with maintenances, and with several owners of closures. */
public final class ClosureTrial extends SeedTrial {
    @Override
    SimSettings settings(long seed) {
        return SimSettings.of(seed).with(SimFeature.CLOSURES, SimFeature.MAINTENANCE);
    }
}
