package io.surestate.scheduler.queue;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Yields jobs one by one. It decides what to skip only when the next job is asked for. The queue must not change meanwhile. */
interface JobCursor {
    /** Returns the next job, or null at the end. */
    @Nullable
    SortedJob next();

    static JobCursor of(List<SortedJob> jobs) {
        Iterator<SortedJob> rest = jobs.iterator();
        return () -> rest.hasNext() ? rest.next() : null;
    }

    /** Returns the next jobs, at most this many. */
    default List<SortedJob> take(int count) {
        List<SortedJob> taken = new ArrayList<>();
        while (taken.size() < count) {
            SortedJob entry = next();
            if (entry == null) {
                break;
            }
            taken.add(entry);
        }
        return taken;
    }

    /** Returns a cursor that goes on with another at the end of this one. */
    default JobCursor then(JobCursor later) {
        return () -> {
            SortedJob entry = next();
            return entry != null ? entry : later.next();
        };
    }
}
