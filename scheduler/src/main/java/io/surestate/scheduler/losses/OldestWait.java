package io.surestate.scheduler.losses;

import java.util.Comparator;
import java.util.Optional;
import java.util.PriorityQueue;

/** Goes forward in time through some waits, and says whose job has waited longest. Single use. */
final class OldestWait {
    private record Numbered(int number, Demand.Wait period) {}

    private final PriorityQueue<Numbered> coming =
            new PriorityQueue<>(Comparator.comparingLong(one -> one.period().from()));
    private final PriorityQueue<Numbered> begun = new PriorityQueue<>(
            Comparator.comparingLong((Numbered one) -> one.period().since()).thenComparingInt(Numbered::number));
    private int added;

    void add(Demand.Wait wait) {
        coming.add(new Numbered(added++, wait));
    }

    /** Returns the oldest wait that goes on at this time, which must not be before that of the last call. */
    Optional<Demand.Wait> at(long time) {
        while (!coming.isEmpty() && coming.element().period().from() <= time) {
            begun.add(coming.remove());
        }
        while (!begun.isEmpty() && begun.element().period().to() <= time) {
            begun.remove();
        }
        return Optional.ofNullable(begun.peek()).map(Numbered::period);
    }
}
