package io.surestate.statemachine.history;

import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.CapacityChange;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobEvent;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskRef;
import io.surestate.statemachine.row.IndexRows.Period;
import io.surestate.statemachine.state.value.JobTerm;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Reads history as it was at one revision: what was written later is not seen, and what was deleted later still is. Any thread; reads the store, so never call it
 * from the apply thread. After the store is closed every call throws {@link IllegalStateException}.
 */
public interface HistoryReader {
    /** Keeps the rows that were deleted later for another minute, as every read does. Returns false if they are gone already. */
    boolean retain();

    /** A finished job, or the last end of one that was requeued since. */
    Optional<Job> job(String uid);

    /** The newest finished job that had this name. */
    Optional<Job> latest(String tenant, String name);

    /** The first tenants that have finished jobs, by name; it may also list some whose jobs finished later. */
    List<String> tenants(int limit);

    /** A finished element of a live or finished array. */
    Optional<Job> element(Job array, int index);

    /** Finished jobs, the last submitted first, with a smaller uid than the given one; empty = from the newest on. Large jobs come a few at a time: only an empty list is the end. */
    List<Job> jobsBefore(String uid, int limit);

    /**
     * Archived tasks of a job, live or finished: by attempt, group name, index; those after the given one.
     *
     * @param after the last one of the page before; the default instance = from the first on
     */
    List<Task> tasks(String jobUid, TaskRef after, int limit);

    /** One ended attempt of a task. */
    Optional<Task> task(String jobUid, int attempt, String group, int index);

    /** Events of a live or finished job, starting at this ordinal (from 0). */
    List<JobEvent> events(String jobUid, int fromOrdinal, int limit);

    /** The state changes of an allocation, oldest first. */
    List<Allocation> changesOf(String allocation, int limit);

    /** Returns the same for several allocations, by id. Those of about the same age are read in one scan, which costs far less. */
    Map<String, List<Allocation>> changesOf(Collection<String> allocations, int limit);

    /** Ids of the allocations that ever were on a node, the older first, greater than the given one; empty = from the first on. */
    List<String> allocationsOfNode(String node, String after, int limit);

    /** As {@link #allocationsOfNode}, of all nodes, removed ones included. */
    List<String> allocations(String after, int limit);

    /**
     * Visits the changes of allocations, the newest allocation and its last change first, while the visitor returns true. It visits all
     * that began by the end of the window and have changed since its start, and some others.
     */
    void visitAllocations(Period window, Predicate<Allocation> visitor);

    /** Returns a cursor over the finished jobs that lived in a window and, if one is given, have a term. */
    UidCursor jobUids(Optional<JobTerm> term, Period window, Order order);

    /** Returns a cursor over the finished jobs whose names begin with a prefix, in these tenants or, without any, in all. */
    NameCursor jobsNamed(List<String> tenants, String prefix, Order order);

    /** Visits the changes of capacity, the newest first, while the visitor returns true. */
    void visitCapacityChanges(Predicate<CapacityChange> visitor);

    /** Returns the sums of usage. */
    StoredSums sums();

    /** The same history in units that are deleted whole. */
    HistoryRecords records();

    /** As {@link #allocationsOfNode}, of a job, nominations and held ones included. */
    List<String> allocationsOfJob(String uid, String after, int limit);
}
