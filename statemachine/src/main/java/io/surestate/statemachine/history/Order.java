package io.surestate.statemachine.history;

import io.surestate.statemachine.state.value.Ids;
import java.util.Comparator;

/** Lists the directions in which ids are read. */
public enum Order implements Comparator<String> {
    OLDEST_FIRST,
    NEWEST_FIRST;

    /** Returns a position before all ids. Positions have the form of ids, and have a neighbour on either side. */
    public String start() {
        return this == OLDEST_FIRST ? Ids.of(1, 0) : Ids.of(Long.MAX_VALUE, 0);
    }

    /** Returns the position that follows. */
    public String next(String id) {
        return this == OLDEST_FIRST ? Ids.after(id) : Ids.before(id);
    }

    /** Returns the position that precedes. */
    public String previous(String id) {
        return this == OLDEST_FIRST ? Ids.before(id) : Ids.after(id);
    }

    @Override
    public int compare(String one, String other) {
        return this == OLDEST_FIRST ? one.compareTo(other) : other.compareTo(one);
    }
}
