package io.surestate.statemachine.search;

import io.surestate.api.JobFilters;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobFilter;
import io.surestate.statemachine.StateView;
import io.surestate.statemachine.history.NameCursor;
import io.surestate.statemachine.history.Order;
import io.surestate.statemachine.history.UidCursor;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.value.Ids;
import io.surestate.statemachine.state.value.JobTerm;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Finds the jobs that pass a filter, in the order of their uids. It intersects one list of an index for each field, by letting each
 * list skip to where the others are. So it reads few jobs that it does not return, unless the filter has labels. It may read the
 * store. Not thread-safe.
 */
public final class JobSearch {
    /** Says among which jobs a search looks. */
    public enum Scope {
        LIVE,
        FINISHED,
        ALL
    }

    private final StateView view;
    private final Scope scope;
    private final Order order;
    private final List<UidCursor> cursors;
    private final Optional<NameCursor> names;
    private final Predicate<Job> filter;

    /** All jobs before this position have been examined. */
    private String position;

    private boolean ended;
    private int storeReads;
    private long storeBytes;

    /**
     * Starts a search.
     *
     * @param visible is empty, or has terms of which each job must have one besides
     * @param after is empty, or what {@link #reached} has returned
     */
    public JobSearch(StateView view, JobFilter filter, List<JobTerm> visible, Scope scope, Order order, String after) {
        this.view = view;
        this.scope = scope;
        this.order = order;
        FilterCursors indexes = new FilterCursors(view, filter, scope, order);
        this.names = indexes.names();
        this.cursors = indexes.with(visible, names);
        this.filter = JobFilters.of(filter).and(new NodeFilter(view, filter));
        this.position = after.isEmpty() ? order.start() : order.next(after);
    }

    /** Returns whether a text, such as a part of a page token, can be where a search goes on. */
    public static boolean isPosition(String text) {
        return text.isEmpty()
                || (Ids.madeUpTo(text, Long.MAX_VALUE)
                        && text.compareTo(Ids.of(0, 0)) > 0
                        && text.compareTo(Ids.last(Long.MAX_VALUE)) < 0);
    }

    /** Does a bounded amount of work, and returns the job that it has found, if any. */
    public Optional<Job> step() {
        storeReads += scope == Scope.LIVE ? 0 : 1;
        for (int i = 0; i < cursors.size(); i++) {
            Optional<String> next = cursors.get(i).seek(position);
            ended = next.isEmpty();
            boolean agrees = !ended && (i == 0 || next.get().equals(position));
            position = next.orElse(position);
            if (!agrees) {
                return Optional.empty();
            }
        }
        String uid = position;
        position = order.next(uid);
        return job(uid).filter(filter);
    }

    private Optional<Job> job(String uid) {
        Optional<JobEntry> live = view.state().job(uid);
        if (live.isPresent() || scope == Scope.LIVE) {
            return live.filter(any -> scope != Scope.FINISHED).map(JobEntry::job);
        }
        Optional<Job> finished = view.history().job(uid);
        storeBytes += finished.map(Job::getSerializedSize).orElse(0);
        finished.ifPresent(job -> names.ifPresent(cursor -> cursor.examined(job.getName())));
        return finished;
    }

    /** Returns whether no further step can find a job. */
    public boolean hasEnded() {
        return ended;
    }

    /** Returns the position up to which all jobs have been examined, from which another search can go on. */
    public String reached() {
        return order.previous(position);
    }

    /** Returns whether it has taken at least so many steps in history, or read so many bytes of it. */
    public boolean hasRead(int steps, long bytes) {
        return storeReads >= steps || storeBytes >= bytes;
    }
}
