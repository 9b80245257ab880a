package io.surestate.scheduler.cluster.backfill;

import io.surestate.scheduler.cluster.backfill.BackfillPlanner.End;
import java.util.AbstractList;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.RandomAccess;

/** Lists the ends of running and of planned jobs, earliest first. It reads them only as far as it is asked. Not thread-safe. */
final class FutureEnds extends AbstractList<End> implements RandomAccess {
    private final Iterator<End> running;
    private final Deque<End> planned;
    private final int size;
    private final List<End> read = new ArrayList<>();

    /**
     * Merges both kinds of ends. At equal times, running jobs come first.
     *
     * @param running has {@code count} ends, earliest first
     */
    FutureEnds(Iterator<End> running, int count, List<End> planned) {
        this.running = running;
        this.planned = new ArrayDeque<>(
                planned.stream().sorted(Comparator.comparingLong(End::time)).toList());
        this.size = count + planned.size();
    }

    @Override
    public int size() {
        return size;
    }

    @Override
    public End get(int index) {
        Objects.checkIndex(index, size);
        while (read.size() <= index) {
            End next = running.hasNext() ? running.next() : planned.remove();
            while (!planned.isEmpty() && planned.element().time() < next.time()) {
                read.add(planned.remove());
            }
            read.add(next);
        }
        return read.get(index);
    }
}
