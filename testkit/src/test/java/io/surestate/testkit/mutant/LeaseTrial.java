package io.surestate.testkit.mutant;

import io.surestate.testkit.sim.SimFeature;
import io.surestate.testkit.sim.SimSettings;

/** Runs one seed with platforms that keep leases. */
public final class LeaseTrial extends SeedTrial {
    @Override
    SimSettings settings(long seed) {
        return SimSettings.of(seed).with(SimFeature.LEASES);
    }
}
