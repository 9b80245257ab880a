package io.surestate.scheduler.cluster.rules;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.statemachine.state.JobEntry;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What two runs compare of a job. It leaves out which nodes and devices the job has. */
record Standing(JobPhase phase, int tasks, int spares, int preemptions) {
    /** Returns the standing of the selected jobs, by name. */
    static SortedMap<String, Standing> of(Driver driver, Predicate<Job> selected) {
        SortedMap<String, Standing> all = new TreeMap<>();
        for (JobEntry entry : driver.state().jobs()) {
            Job job = entry.job();
            if (!job.getStatus().hasArray() && selected.test(job)) {
                int spares = driver.state().sparesOf(job.getUid()).size();
                int tasks = History.allocations(driver.state(), entry).size() - spares;
                all.put(
                        job.getName(),
                        new Standing(
                                job.getStatus().getPhase(),
                                tasks,
                                spares,
                                job.getStatus().getPreemptions()));
            }
        }
        return all;
    }

    /** Lists the jobs that differ, each with its standing in both runs. */
    static String differences(Map<String, ?> one, Map<String, ?> other) {
        return Stream.concat(one.keySet().stream(), other.keySet().stream())
                .distinct()
                .filter(name -> !Objects.equals(one.get(name), other.get(name)))
                .map(name -> name + ": " + one.get(name) + " against " + other.get(name))
                .collect(Collectors.joining("; "));
    }

    @Override
    public String toString() {
        return phase.name().replace("JOB_PHASE_", "") + " with " + tasks + "+" + spares + ", preempted " + preemptions;
    }
}
