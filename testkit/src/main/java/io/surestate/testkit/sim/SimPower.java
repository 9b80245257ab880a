package io.surestate.testkit.sim;

import io.surestate.agent.core.PowerCaps;
import io.surestate.agent.fake.SimulatedPower;
import io.surestate.api.v1.DesiredState;
import io.surestate.api.v1.EnforcedCap;
import io.surestate.testkit.check.BudgetRules;
import java.util.List;

/** A simulated agent's caps, as the invariants see them. */
record SimPower(SimulatedPower devices, BudgetRules rules) implements PowerCaps {
    @Override
    public void follow(DesiredState desired) {
        rules.agentFollows(desired);
        devices.follow(desired);
    }

    @Override
    public List<EnforcedCap> enforced() {
        return devices.enforced();
    }
}
