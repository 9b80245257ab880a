package io.surestate.slurm.step;

import io.surestate.api.step.SlotRange;
import io.surestate.api.step.StepDemand;
import io.surestate.api.step.StepGrant;
import io.surestate.command.SlotLocks;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * Takes slots from their owner, and locks them against sruns up to 0.6.0, which do not ask the owner. The locks are shared, so a step
 * that is just ending does not conflict with them. After a conflict, the step keeps its number and searches as those sruns do.
 */
record OwnedSlots(Slots owner, SlotLocks locks, SlotSearch search) implements Slots {
    @Override
    public Optional<StepGrant> take(StepDemand demand, Optional<Integer> seconds) throws IOException {
        Optional<StepGrant> answer = owner.take(demand, seconds);
        if (answer.isEmpty()
                || answer.get().locks().isEmpty()
                || locks.lockShared(answer.get().locks())) {
            return answer;
        }
        StepGrant grant = answer.get();
        locks.unlock(SlotRange.ALL_SLOTS);

        return search.await(demand, seconds)
                .map(nodes -> new StepGrant(grant.number(), nodes, grant.unfinished(), List.of()));
    }
}
