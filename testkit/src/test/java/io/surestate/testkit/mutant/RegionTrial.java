package io.surestate.testkit.mutant;

import io.surestate.testkit.sim.RegionSimulation;

/** Runs one schedule of the regions. */
public final class RegionTrial implements Trial {
    @Override
    public String run(long seed) {
        return String.join("; ", RegionSimulation.run(seed).problems());
    }
}
