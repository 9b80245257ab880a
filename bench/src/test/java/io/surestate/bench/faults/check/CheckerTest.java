package io.surestate.bench.faults.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.bench.faults.history.Event;
import io.surestate.bench.faults.history.Event.AllocationChange;
import io.surestate.bench.faults.history.Event.Answer;
import io.surestate.bench.faults.history.Event.Digests;
import io.surestate.bench.faults.history.Event.Exited;
import io.surestate.bench.faults.history.Event.Fault;
import io.surestate.bench.faults.history.Event.Finished;
import io.surestate.bench.faults.history.Event.Harm;
import io.surestate.bench.faults.history.Event.Operation;
import io.surestate.bench.faults.history.Event.Repeated;
import io.surestate.bench.faults.history.Event.Started;
import io.surestate.bench.faults.history.Event.StoredJob;
import io.surestate.bench.faults.history.Event.TaskRun;
import io.surestate.bench.faults.history.Event.WatchCompacted;
import io.surestate.bench.faults.history.Event.Watched;
import io.surestate.bench.faults.history.Event.Write;
import io.surestate.bench.faults.history.History;
import io.surestate.bench.faults.history.HistoryFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each test doctors a correct history, and expects the violation under its property. */
class CheckerTest {
    private static final String LOST = "nothing acknowledged lost";
    private static final String ONCE = "exactly once";
    private static final String DEVICES = "no device held twice";
    private static final String WATCHES = "watches complete";
    private static final String RESTARTS = "no needless restart";
    private static final String RECOVERS = "cluster recovers";

    private static final StoredJob JOB = new StoredJob("2-0", "job", "SUCCEEDED", 1);
    private static final TaskRun RUN = run(1, "n1/0", 1_000, 60_000, true);
    private static final AllocationChange BOUND = change(3, "3-0", "BOUND", "n1/1");
    private static final AllocationChange RELEASED = change(4, "3-0", "RELEASED", "n1/1");

    private final List<Event> events = new ArrayList<>(List.of(
            new Started(1, 0, 20_000, 1, List.of("w1", "w2")),
            new Write("c", Operation.RUN, "job", "", 100, 110, new Answer(2, "2-0", "")),
            new Write("c", Operation.COMMIT, "mine", "n1/1", 2_000, 2_010, new Answer(3, "3-0", "")),
            new Write("c", Operation.RELEASE, "mine", "n1/1", 3_000, 3_010, new Answer(4, "3-0", "")),
            new Repeated("mine", new Answer(3, "3-0", "")),
            new Digests(4, Map.of("s1", "aa", "s2", "aa")),
            JOB,
            RUN,
            BOUND,
            RELEASED,
            new Finished(9)));

    CheckerTest() {
        for (String watcher : List.of("w1", "w2")) {
            events.add(new Watched(watcher, 2, 22, List.of(), List.of("2-0")));
            events.add(new Watched(watcher, 3, 33, List.of(BOUND), List.of()));
            events.add(new Watched(watcher, 4, 44, List.of(RELEASED), List.of()));
        }
    }

    private static AllocationChange change(long revision, String id, String state, String device) {
        return new AllocationChange(revision, id, "mine", state, List.of(device));
    }

    private static TaskRun run(int attempt, String device, long first, long last, boolean completed) {
        return new TaskRun("job", attempt, "n1", device, true, first, last, completed);
    }

    private static Fault fault(String target, Harm harm, long injected) {
        return new Fault("kind", target, harm, injected, injected + 30_000, injected + 31_000, true, "seen");
    }

    private Map<String, List<String>> verdict() {
        return Checker.check(new History(events));
    }

    private void assertViolated(String property, String text) {
        assertThat(verdict().get(property)).anyMatch(violation -> violation.contains(text));
    }

    private void assertCorrect() {
        assertThat(verdict().values()).hasSize(9).allMatch(List::isEmpty);
    }

    private void unwatch(String watcher, long revision) {
        events.removeIf(
                event -> event instanceof Watched got && got.watcher().equals(watcher) && got.revision() == revision);
    }

    /** The task is killed at 30 s, and runs again at 40 s. */
    private void restartTask() {
        events.remove(RUN);
        events.addAll(List.of(run(1, "n1/0", 1_000, 30_000, false), run(2, "n1/0", 40_000, 60_000, true)));
    }

    @Test
    void acceptsTheCorrectHistory() {
        assertCorrect();
    }

    @Test
    void refusesAHistoryWithoutItsEnd() {
        events.remove(new Finished(9));
        assertViolated("history complete", "did not run to its end");
    }

    @Test
    void findsALostJob() {
        events.remove(JOB);
        assertViolated(LOST, "name=job");
    }

    @Test
    void findsAJobThatNeverRan() {
        events.remove(RUN);
        assertViolated(LOST, "name=job");
    }

    @Test
    void findsALostCommit() {
        events.remove(BOUND);
        assertViolated(LOST, "COMMIT");
    }

    @Test
    void findsALostRelease() {
        events.remove(RELEASED);
        assertViolated(LOST, "RELEASE");
    }

    @Test
    void findsALostCancel() {
        events.add(new Write("c", Operation.CANCEL, "job", "", 4_000, 4_010, new Answer(5, "2-0", "")));
        assertViolated(LOST, "CANCEL");
    }

    @Test
    void findsALogThatWentBack() {
        events.add(new Write("d", Operation.SUBMIT, "late", "", 4_000, 4_010, new Answer(4, "4-0", "")));
        events.add(new StoredJob("4-0", "late", "PENDING", 1));
        assertViolated(LOST, "sent after its revision");
    }

    @Test
    void findsAJobThatWasCreatedTwice() {
        events.add(new StoredJob("7-0", "job", "SUCCEEDED", 1));
        assertViolated(ONCE, "job exists as 7-0");
    }

    @Test
    void findsARefusedRequestThatTookEffect() {
        events.add(new Write("c", Operation.HOLD, "refused", "n1/2", 4_000, 4_010, new Answer(5, "", "TAKEN")));
        events.add(new AllocationChange(5, "5-0", "refused", "HELD", List.of("n1/2")));
        assertViolated(ONCE, "refused exists as 5-0");
    }

    @Test
    void findsARepeatWithAnotherAnswer() {
        events.add(new Repeated("mine", new Answer(8, "8-0", "")));
        assertViolated(ONCE, "mine got");
    }

    @Test
    void findsAnAttemptThatStartedTwice() {
        events.add(run(1, "n1/0", 61_000, 62_000, true));
        assertViolated(ONCE, "attempt 1 of job started twice");
    }

    @Test
    void findsADeviceThatTheLedgerGaveTwice() {
        events.add(change(3, "3-1", "HELD", "n1/1"));
        assertViolated(DEVICES, "n1/1 is held by 3-0");
    }

    @Test
    void acceptsADeviceThatOneRevisionFreesAndGivesAway() {
        events.add(0, change(4, "4-0", "BOUND", "n1/1"));
        assertThat(verdict().get(DEVICES)).isEmpty();
    }

    @Test
    void acceptsAStateThatAnAllocationPassedWithinARevision() {
        events.add(0, change(4, "3-0", "RELEASING", "n1/1"));
        assertCorrect();
    }

    @Test
    void findsATaskOnADeviceThatAClientHolds() {
        events.add(new TaskRun("other", 1, "n1", "n1/1", false, 2_500, 2_600, true));
        assertViolated(DEVICES, "holder=other");
    }

    @Test
    void findsATaskThatOutlivesItsAllocation() {
        events.add(new AllocationChange(4, "2-1", "", "RELEASED", List.of("n1/0")));
        assertViolated(DEVICES, "revision 4 freed the device of");
    }

    @Test
    void findsAnOldAttemptThatRunsBesideTheNewOne() {
        events.add(run(2, "n2/0", 50_000, 70_000, true));
        assertViolated("one attempt at a time", "device=n2/0");
    }

    @Test
    void findsARevisionThatAllWatchesSkipped() {
        unwatch("w1", 3);
        unwatch("w2", 3);
        assertViolated(WATCHES, "w1 missed AllocationChange[revision=3");
    }

    @Test
    void findsASubmissionThatAllWatchesSkipped() {
        unwatch("w1", 2);
        unwatch("w2", 2);
        assertViolated(WATCHES, "w2 missed Write");
    }

    @Test
    void findsARevisionThatOnlyOneWatchGot() {
        events.add(new Watched("w1", 5, 55, List.of(), List.of()));
        assertViolated(WATCHES, "w2 missed Watched[watcher=w1, revision=5");
    }

    @Test
    void findsWatchesThatDiffer() {
        events.add(new Watched("w1", 5, 55, List.of(), List.of()));
        events.add(new Watched("w2", 5, 56, List.of(), List.of()));
        assertViolated(WATCHES, "w2 missed");
    }

    @Test
    void findsARevisionThatCameTwice() {
        events.add(new Watched("w1", 4, 44, List.of(RELEASED), List.of()));
        assertViolated(WATCHES, "w1 got revision 4 after 4");
    }

    @Test
    void findsAWatchedChangeThatIsNotStored() {
        events.add(new Watched("w1", 5, 55, List.of(change(5, "5-0", "BOUND", "n1/3")), List.of()));
        assertViolated(WATCHES, "w1 got what is not stored");
    }

    @Test
    void acceptsOnlyTheGapThatAServerReported() {
        unwatch("w1", 3);
        events.add(new WatchCompacted("w1", 2, 3));
        assertCorrect();
        unwatch("w1", 4);
        assertViolated(WATCHES, "w1 missed");
    }

    @Test
    void findsARestartWithoutAFault() {
        restartTask();
        assertViolated(RESTARTS, "attempt=1");
    }

    @Test
    void findsACompletedTaskThatRanAgain() {
        events.add(run(2, "n1/0", 61_000, 62_000, true));
        assertViolated(RESTARTS, "attempt=1");
    }

    @ParameterizedTest
    @CsvSource({
        "n1, NODE, 30000, true",
        "n2, NODE, 30000, false",
        "n1, NODE, 35000, false",
        "job, TASK, 30000, true",
        "other, TASK, 30000, false",
        "n1, LEASE, 10000, true",
        "n1, LEASE, 20000, false",
        "n1, NONE, 10000, false"
    })
    void acceptsARestartOnlyIfTheFaultForcedIt(String target, Harm harm, long injected, boolean forced) {
        restartTask();
        events.add(fault(target, harm, injected));
        // Writes are acknowledged throughout.
        for (long time = 0; time < 70_000; time += 1_000) {
            events.add(
                    new Write("c", Operation.CONFIRM, "x", "", time + 4_000, time + 4_000, new Answer(9, "", "OVER")));
        }
        assertThat(verdict().get(RESTARTS).isEmpty()).isEqualTo(forced);
    }

    @Test
    void acceptsARestartAfterAnOutageLongerThanTheLease() {
        restartTask();
        events.add(fault("s1", Harm.NONE, 10_000));
        events.add(new Write("c", Operation.CONFIRM, "x", "", 3_100, 35_000, new Answer(9, "", "OVER")));
        assertCorrect();
    }

    @Test
    void findsARestartOnSimulatedNodes() {
        events.add(new Write("c", Operation.SIMULATE, "fleet", "", 4_000, 4_010, new Answer(5, "5-0", "")));
        events.add(new StoredJob("5-0", "fleet", "RUNNING", 2));
        assertViolated(RESTARTS, "name=fleet");
    }

    @Test
    void aLongOutageExcusesOnlyOneRestartOnSimulatedNodes() {
        events.add(new Write("c", Operation.SIMULATE, "fleet", "", 4_000, 4_010, new Answer(5, "5-0", "")));
        events.add(fault("s1", Harm.NONE, 10_000));
        events.add(new Write("c", Operation.CONFIRM, "x", "", 4_100, 35_000, new Answer(9, "", "OVER")));
        events.add(new StoredJob("5-0", "fleet", "RUNNING", 2));
        assertThat(verdict().get(RESTARTS)).isEmpty();
        events.set(events.size() - 1, new StoredJob("5-0", "fleet", "RUNNING", 3));
        assertViolated(RESTARTS, "name=fleet");
        events.set(events.size() - 1, new StoredJob("5-0", "fleet", "FAILED", 2));
        assertViolated(RESTARTS, "name=fleet");
    }

    @Test
    void findsReplicasThatDiffer() {
        events.add(new Digests(5, Map.of("s1", "aa", "s2", "ab")));
        assertViolated(RECOVERS, "replicas differ");
    }

    @Test
    void findsAFaultWithoutRecovery() {
        events.add(new Fault("kind", "s1", Harm.NONE, 1, 2, 3, false, "seen"));
        assertViolated(RECOVERS, "no recovery");
    }

    @Test
    void findsAnExitOfAServerThatTheFaultDidNotHit() {
        events.addAll(List.of(fault("s1", Harm.NONE, 10_000), new Exited("s1", 70, 11_000)));
        assertCorrect();
        events.add(new Exited("s2", 70, 11_000));
        assertViolated(RECOVERS, "process=s2");
    }

    @Test
    void findsTheSameInAHistoryThatWasReadFromItsFile(@TempDir Path directory) throws IOException {
        events.addAll(List.of(fault("s1", Harm.NONE, 1), new Exited("s2", 70, 2), new WatchCompacted("w1", 2, 3)));
        Path file = directory.resolve("history.jsonl");
        try (HistoryFile history = new HistoryFile(file)) {
            events.forEach(history);
        }
        assertThat(Checker.check(HistoryFile.read(file))).isEqualTo(verdict());
    }

    @ParameterizedTest
    @CsvSource({
        "2010, 0, 2, '', ''",
        "2011, 0, 3, 3-0, ''",
        "2011, 0, 2, '', older than revision 3",
        "9000, 2, 2, '', ''",
        "1000, 3, 2, '', older than revision 3",
        "2011, 0, 3, '', the ledger had [3-0]",
        "3011, 0, 4, 3-0, the ledger had []"
    })
    void findsAReadThatIsOlderThanItClaims(long sent, long minRevision, long revision, String id, String violation) {
        events.add(new Event.Read(
                "s1", sent, sent + 1, minRevision, revision, "n1", id.isEmpty() ? List.of() : List.of(id)));

        if (violation.isEmpty()) {
            assertCorrect();
        } else {
            assertViolated("reads fresh", violation);
        }
    }

    @Test
    void findsAReadThatGoesBackBehindAnother() {
        events.add(new Event.Read("s1", 4_000, 4_010, 0, 6, "n1", List.of()));
        events.add(new Event.Read("s2", 4_020, 4_030, 0, 5, "n1", List.of()));

        assertViolated("reads fresh", "older than revision 6");
    }

    @Test
    void findsAWatchThatMarksProgressWhileItIsBlind() {
        events.add(new Event.WatchProgress("s1", 8_010, 3));
        assertCorrect();

        events.add(new Event.WatchProgress("s1", 8_011, 3));
        assertViolated("watches fresh", "blind to revision 4");
    }
}
