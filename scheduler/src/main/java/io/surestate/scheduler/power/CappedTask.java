package io.surestate.scheduler.power;

import io.surestate.api.PowerDraw;
import io.surestate.api.v1.Allocation;
import io.surestate.log.v1.CapChange;
import io.surestate.statemachine.state.DomainAmount;
import java.util.List;

/**
 * An allocation of a task whose power can be capped.
 *
 * @param floor the lowest cap that its job allows
 * @param ceiling its cap while no budget is tight
 * @param charged the cap that it is known not to exceed
 * @param silent whether its agent has not confirmed any cap for long, so that it counts as uncapped
 */
record CappedTask(
        Allocation allocation,
        PowerDraw draw,
        List<DomainAmount> budgets,
        long floor,
        long ceiling,
        long charged,
        boolean silent) {
    /** There are this many steps from the floor to the ceiling. */
    static final int LEVELS = 40;

    long capAt(int level) {
        return floor + (ceiling - floor) * level / LEVELS;
    }

    long wattsAt(int level) {
        return draw.watts(silent ? charged : capAt(level));
    }

    /** Returns what the ledger charges for the task now. */
    long wattsNow() {
        return draw.watts(allocation.hasPowerCap() ? allocation.getPowerCap().getChargedWatts() : Long.MAX_VALUE);
    }

    CapChange order(long watts) {
        return CapChange.newBuilder()
                .setNode(allocation.getNode())
                .setAllocationId(allocation.getId())
                .setSeenRevision(allocation.getPowerCap().getRevision())
                .setWatts(watts)
                .setChargedWatts(charged)
                .build();
    }
}
