package io.surestate.statemachine.replay;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.JobGates;
import io.surestate.api.v1.ConfigResource.KindCase;
import io.surestate.api.v1.Job;
import io.surestate.statemachine.job.JobTransition;
import io.surestate.statemachine.state.Change;
import io.surestate.statemachine.state.value.JobState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks that the logs of {@link RecordedLogsTest} exercise what they are meant to guard. A new transition needs a log
 * that takes it, recorded under the name of the coming release.
 */
@Tag("safety")
class RecordedCoverageTest {
    private static final Set<JobState> MIRRORED =
            EnumSet.of(JobState.PENDING, JobState.RUNNING, JobState.SUCCEEDED, JobState.FAILED, JobState.CANCELLED);

    private static final Observed OBSERVED = new Observed();

    /** Collects the changes of state in logs, and the deletions with the changes of state in the same entry. */
    static final class Observed {
        final Set<String> stateChanges = new TreeSet<>();
        final Set<String> deletions = new TreeSet<>();

        void read(Path file) throws IOException {
            Map<String, Job> jobs = new TreeMap<>();
            try (Replica replica = new Replica()) {
                for (RecordedLog.Step step : RecordedLog.read(file).steps()) {
                    add(replica.apply(step.entry()).changes(), jobs);
                }
            }
        }

        private void add(List<Change> changes, Map<String, Job> jobs) {
            Set<KindCase> deleted = EnumSet.noneOf(KindCase.class);
            for (Change change : changes) {
                if (change instanceof Change.ResourceDeleted deletion) {
                    deleted.add(deletion.kind());
                    deletions.add(deletion.kind().name());
                } else if (change instanceof Change.JobPut put) {
                    add(put.job(), jobs, deleted);
                } else if (change instanceof Change.JobFinished finished) {
                    add(finished.job(), jobs, deleted);
                }
            }
        }

        private void add(Job job, Map<String, Job> jobs, Set<KindCase> deleted) {
            Job before = jobs.getOrDefault(job.getUid(), Job.getDefaultInstance());
            jobs.put(job.getUid(), job);
            JobState to = JobState.of(job);
            if (JobState.of(before) != to) {
                // A finished array mirrors nothing: it is requeued like any other job.
                boolean mirrors = (before.getStatus().hasArray() || JobGates.isRemote(before))
                        && !JobTransition.REQUEUE_FINISHED.from().contains(JobState.of(before));
                stateChanges.add(describe(JobState.of(before), to, mirrors && MIRRORED.contains(to)));
                if (deleted.size() == 1) {
                    deletions.add(deleted.iterator().next() + " makes a job " + to);
                }
            }
        }
    }

    private static String describe(JobState from, JobState to, boolean mirrored) {
        return from + " to " + to + (mirrored ? ", mirrored" : "");
    }

    @BeforeAll
    static void replay() throws IOException {
        for (Path file : RecordedLogsTest.logs()) {
            OBSERVED.read(file);
        }
    }

    @Test
    void logsTakeExactlyTheTransitionsOfTheTable() {
        assertThat(OBSERVED.stateChanges)
                .hasSameElementsAs(Stream.of(JobTransition.values())
                        .flatMap(transition -> transition.from().stream()
                                .filter(from -> from != transition.to())
                                .map(from -> describe(
                                        from, transition.to(), transition.name().startsWith("MIRROR_"))))
                        .toList());
    }

    @Test
    void logsDeleteObjectsOnWhichJobsDepend() {
        assertThat(OBSERVED.deletions)
                .contains("SERVICE makes a job CANCELLING", "BUDGET makes a job RUNNING", "FABRICPOOL");
    }
}
