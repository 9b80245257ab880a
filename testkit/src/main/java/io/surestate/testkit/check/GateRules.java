package io.surestate.testkit.check;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.statemachine.AppliedEntry;
import io.surestate.statemachine.state.Change;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Checks that no held job is placed, and that no array has more placed elements than its throttle allows. Not thread-safe. */
public final class GateRules {
    /** The live jobs by uid. */
    private final Map<String, Job> jobs = new TreeMap<>();

    /** Takes the next entry, and returns what is wrong with it. */
    public Optional<String> add(AppliedEntry entry) {
        for (Change change : entry.changes()) {
            if (change instanceof Change.JobFinished finished) {
                jobs.remove(finished.job().getUid());
            } else if (change instanceof Change.JobPut put) {
                Job before = jobs.put(put.job().getUid(), put.job());
                boolean placed = before != null && !isPlaced(before) && isPlaced(put.job());
                Optional<String> problem = placed ? placed(put.job()) : Optional.empty();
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

    private Optional<String> placed(Job job) {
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
        return most > 0 && running > most
                ? Optional.of(running + " elements of array " + array + " run, of at most " + most)
                : Optional.empty();
    }
}
