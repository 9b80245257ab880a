package io.surestate.statemachine.state;

import io.surestate.api.JobGates;
import io.surestate.api.v1.Job;
import io.surestate.statemachine.state.value.JobTerm;
import java.util.Collection;
import java.util.List;
import java.util.NavigableSet;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/** Keeps the uids of live jobs by {@link JobTerm}. It serves lists, and finds the newest elements of an array. Immutable. */
record JobIndex(TreePMap<JobTerm, TreePSet<String>> lists) {
    static final JobIndex EMPTY = new JobIndex(TreePMap.empty());

    /** Builds the index at once, which is faster than adding each job. */
    static JobIndex of(Collection<Job> jobs) {
        SortedMap<JobTerm, SortedSet<String>> mutable = new TreeMap<>();
        for (Job job : jobs) {
            JobTerm.of(job)
                    .forEach(term -> mutable.computeIfAbsent(term, first -> new TreeSet<>())
                            .add(job.getUid()));
        }
        SortedMap<JobTerm, TreePSet<String>> lists = new TreeMap<>();
        mutable.forEach((term, uids) -> lists.put(term, TreePSet.from(uids)));
        return new JobIndex(TreePMap.fromSortedMap(lists));
    }

    NavigableSet<String> uids(JobTerm term) {
        return lists.getOrDefault(term, TreePSet.empty());
    }

    JobIndex with(Job job) {
        return changing(job.getUid(), List.of(), JobTerm.of(job));
    }

    JobIndex without(Job job) {
        return changing(job.getUid(), JobTerm.of(job), List.of());
    }

    /** Most changes of a job touch only parts of its status that have no term. */
    @SuppressWarnings("ReferenceEquality")
    JobIndex updating(Job before, Job after) {
        boolean same = before.getSpec() == after.getSpec()
                && before.getStatus().getPhase() == after.getStatus().getPhase()
                && JobGates.hasRestarted(before) == JobGates.hasRestarted(after);
        return same ? this : changing(after.getUid(), JobTerm.of(before), JobTerm.of(after));
    }

    private JobIndex changing(String uid, List<JobTerm> before, List<JobTerm> after) {
        TreePMap<JobTerm, TreePSet<String>> changed = lists;
        for (JobTerm term : before) {
            if (!after.contains(term)) {
                TreePSet<String> rest =
                        changed.getOrDefault(term, TreePSet.empty()).minus(uid);
                changed = rest.isEmpty() ? changed.minus(term) : changed.plus(term, rest);
            }
        }
        for (JobTerm term : after) {
            if (!before.contains(term)) {
                changed = changed.plus(
                        term, changed.getOrDefault(term, TreePSet.empty()).plus(uid));
            }
        }
        return new JobIndex(changed);
    }
}
