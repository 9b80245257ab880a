package io.surestate.statemachine.history;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.PriorityQueue;

/** Moves through a sorted list of uids in one {@link Order}. Not thread-safe. */
public interface UidCursor {
    /**
     * Returns the first uid at this position or beyond it, or nothing at the end. To bound its work, a cursor may stop early at a job
     * that the caller does not want. The positions of successive calls must not go back.
     */
    Optional<String> seek(String position);

    /** Returns a cursor over a set in memory. */
    static UidCursor of(NavigableSet<String> uids, Order order) {
        return position ->
                Optional.ofNullable(order == Order.OLDEST_FIRST ? uids.ceiling(position) : uids.floor(position));
    }

    /** Returns a cursor over the uids that any of these has. */
    static UidCursor union(List<UidCursor> cursors, Order order) {
        if (cursors.size() == 1) {
            return cursors.get(0);
        }
        record Head(String uid, UidCursor cursor) {}
        PriorityQueue<Head> heads = new PriorityQueue<>(Comparator.comparing(Head::uid, order));
        List<UidCursor> unread = new ArrayList<>(cursors);
        return position -> {
            unread.forEach(cursor -> cursor.seek(position).ifPresent(uid -> heads.add(new Head(uid, cursor))));
            unread.clear();
            while (!heads.isEmpty() && order.compare(heads.element().uid(), position) < 0) {
                UidCursor behind = heads.remove().cursor();
                behind.seek(position).ifPresent(uid -> heads.add(new Head(uid, behind)));
            }
            return Optional.ofNullable(heads.peek()).map(Head::uid);
        };
    }
}
