package io.surestate.slurm.step;

import io.surestate.api.step.OwnerProtocol;
import io.surestate.api.step.StepDemand;
import io.surestate.api.step.StepGrant;
import io.surestate.command.SrunProcess;
import java.io.IOException;
import java.util.Optional;

/**
 * Takes slots from this node's agent, and locks them against sruns up to 0.6.0, which do not ask the agent. The locks are shared, so a
 * step that is just ending does not conflict with them.
 */
record OwnedSlots(SrunProcess srun) implements Slots {
    @Override
    public Optional<StepGrant> take(StepDemand demand, Optional<Integer> seconds) throws IOException {
        while (true) {
            Optional<StepGrant> grant = Slots.grant(srun.askOwner(Slots.request(demand, seconds)));
            if (grant.isEmpty()
                    || grant.get().locks().isEmpty()
                    || srun.lockSlots(grant.get().locks())) {
                return grant;
            }
            String answer = srun.askOwner(OwnerProtocol.DECLINE);
            if (!answer.equals(OwnerProtocol.ENDED)) {
                throw new IOException(answer);
            }
        }
    }
}
