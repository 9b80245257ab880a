package io.surestate.scheduler.cluster.rules;

import java.util.List;

/**
 * An allocation that has not been asked to stop.
 *
 * @param place orders it among all allocations, the most senior first
 */
record Held(String id, Slot slot, Host host, long place) {
    Amounts amounts() {
        Amounts task = Amounts.of(slot.group());
        return Amounts.of(task.cores(), task.gpus(), host.model());
    }

    static Amounts sum(List<Held> all) {
        Amounts sum = Amounts.ZERO;
        for (Held held : all) {
            sum = sum.plus(held.amounts());
        }
        return sum;
    }

    static int nodes(List<Held> all) {
        return all.stream().mapToInt(held -> held.host.bit()).reduce(0, (one, other) -> one | other);
    }

    /** Returns the mask of the racks that have tasks. */
    static int racks(List<Held> all) {
        return all.stream()
                .filter(held -> !held.slot.isSpare())
                .mapToInt(held -> 1 << held.host.rack())
                .reduce(0, (one, other) -> one | other);
    }

    @Override
    public String toString() {
        return slot + "@" + host.name() + (place == 0 ? "" : "#" + place);
    }
}
