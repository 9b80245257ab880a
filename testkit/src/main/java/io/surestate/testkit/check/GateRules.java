package io.surestate.testkit.check;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.statemachine.AppliedEntry;
import io.surestate.statemachine.state.Change;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Checks that no held job is placed, and that no array has more placed elements than its throttle allows. Not thread-safe. */
public final class GateRules {
    /** The live jobs by uid. */
    private final Map<String, Job> jobs = new TreeMap<>();

    /** The uids of the arrays whose throttle has changed. */
    private final Set<String> rethrottled = new TreeSet<>();

    /** Takes the next entry, and returns what is wrong with it. */
    public Optional<String> add(AppliedEntry entry) {
        for (Change change : entry.changes()) {
            if (change instanceof Change.JobFinished finished) {
                jobs.remove(finished.job().getUid());
            } else if (change instanceof Change.JobPut put) {
                noteThrottle(put.job());
                Job before = jobs.put(put.job().getUid(), put.job());
                boolean placed = before != null && !isPlaced(before) && isPlaced(put.job());
                boolean wasNominated = before != null && before.getStatus().getPhase() != JobPhase.JOB_PHASE_PENDING;
                Optional<String> problem = placed ? placed(put.job(), wasNominated) : Optional.empty();
                if (problem.isPresent()) {
                    return problem;
                }
            }
        }
        return Optional.empty();
    }

    private static boolean isPlaced(Job job) {
        return !job.getStatus().hasArray() && job.getStatus().getPhase() == JobPhase.JOB_PHASE_RUNNING;
    }

    private void noteThrottle(Job job) {
        Job before = jobs.get(job.getUid());
        if (before != null && !before.getSpec().getArray().equals(job.getSpec().getArray())) {
            rethrottled.add(job.getUid());
        }
    }

    /** @param wasNominated an element that was nominated before its array's throttle was lowered still starts */
    private Optional<String> placed(Job job, boolean wasNominated) {
        if (job.getSpec().getHeld()) {
            return Optional.of("job " + job.getName() + " was placed while it is held");
        }
        String array = job.getElement().getArrayUid();
        int most = jobs.getOrDefault(array, Job.getDefaultInstance())
                .getSpec()
                .getArray()
                .getMaxRunning();
        long running = jobs.values().stream()
                .filter(other -> other.getElement().getArrayUid().equals(array) && isPlaced(other))
                .count();
        return most > 0 && running > most && !(wasNominated && rethrottled.contains(array))
                ? Optional.of(running + " elements of array " + array + " run, of at most " + most)
                : Optional.empty();
    }
}
