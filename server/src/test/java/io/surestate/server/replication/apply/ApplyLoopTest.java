package io.surestate.server.replication.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import io.surestate.server.subsystem.watch.WatchFeed;
import io.surestate.statemachine.AppliedEntry;
import io.surestate.statemachine.CommittedEntry;
import io.surestate.statemachine.StateEngine;
import io.surestate.statemachine.StateView;
import io.surestate.statemachine.store.InMemoryStateStore;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class ApplyLoopTest {
    private final WatchFeed feed = new WatchFeed(1 << 20);
    private final List<Throwable> faults = new ArrayList<>();
    private final List<String> steps = new ArrayList<>();
    private final ApplyLoop loop = new ApplyLoop(
            1 << 20,
            snapshot -> StateEngine.open(snapshot.map(InMemoryStateStore::open).orElseGet(InMemoryStateStore::new)),
            view -> steps.add("clock " + view.revision()),
            ApplyListeners.of(feed, new Steps()),
            faults::add);

    /** Notes which revision is published whenever a listener is notified. */
    private final class Steps implements ApplyListeners {
        @Override
        public void applied(List<AppliedEntry> entries) {
            steps.add("notified at " + loop.views().newest().revision());
        }

        @Override
        public void restored(StateView view) {
            steps.add("notified at " + loop.views().newest().revision());
        }
    }

    @TempDir
    private Path directory;

    private static List<Long> revisions(List<AppliedEntry> entries) {
        return entries.stream().map(AppliedEntry::revision).toList();
    }

    private Path snapshotAt(long index) {
        Path snapshot = directory.resolve("at-" + index);
        try (StateEngine ahead = StateEngine.open(new InMemoryStateStore())) {
            for (long i = 1; i <= index; i++) {
                ahead.apply(List.of(CommittedEntry.empty(1, i)));
            }
            ahead.checkpoint(snapshot);
        }
        return snapshot;
    }

    @Test
    void theViewIsPublishedBeforeTheProposerHears() {
        loop.restore(Optional.empty());
        List<Long> seen = new ArrayList<>();
        CompletableFuture<AppliedEntry> applied = loop.committed(CommittedEntry.empty(1, 1));
        applied.thenRun(() -> seen.add(loop.views().newest().revision()));
        loop.drain();
        assertThat(seen).containsExactly(1L);
    }

    @Test
    void theClockComesFirstThenTheViewThenWhoeverActsOnChanges() {
        loop.afterApply(entries -> steps.add("after"));
        loop.restore(Optional.of(snapshotAt(3)));
        loop.views().atLeast(4).thenRun(() -> steps.add("published"));
        loop.committed(CommittedEntry.empty(1, 4));
        loop.drain();
        assertThat(steps).containsExactly("clock 3", "notified at 3", "clock 4", "published", "notified at 4", "after");
    }

    @Test
    void entriesThatWaitedWhileASnapshotWasInstalledAreNotShownAgain() {
        loop.restore(Optional.empty());
        loop.committed(CommittedEntry.empty(1, 1));
        loop.suspend();
        loop.restore(Optional.of(snapshotAt(5)));
        loop.drain();
        assertThat(feed.after(5, 100))
                .hasValueSatisfying(entries -> assertThat(entries).isEmpty());
        loop.committed(CommittedEntry.empty(1, 6));
        loop.drain();
        assertThat(feed.after(4, 100)).isEmpty();
        assertThat(feed.after(5, 100))
                .hasValueSatisfying(entries -> assertThat(revisions(entries)).containsExactly(6L));
        assertThat(faults).isEmpty();
    }

    @Test
    void entriesThatArriveWhileNothingIsOpenFailWithoutAFault() {
        CompletableFuture<AppliedEntry> applied = loop.committed(CommittedEntry.empty(1, 1));
        loop.drain();
        assertThat(applied).isCompletedExceptionally();
        assertThat(faults).isEmpty();
    }

    @Test
    void anEntryThatCannotBeAppliedIsAFault() {
        loop.restore(Optional.of(snapshotAt(3)));
        CompletableFuture<AppliedEntry> applied = loop.committed(CommittedEntry.of(
                1,
                4,
                io.surestate.log.v1.LogEntry.newBuilder().setFeatureLevel(99).build()));
        loop.drain();
        assertThat(applied).isCompletedExceptionally();
        assertThat(faults).hasSize(1);
    }

    @Test
    void readersWaitForTheViewThatTheyNeed() {
        loop.restore(Optional.empty());
        var waiting = loop.views().atLeast(2);
        loop.committed(CommittedEntry.empty(1, 1));
        loop.drain();
        assertThat(waiting).isNotDone();
        loop.committed(CommittedEntry.empty(1, 2));
        loop.drain();
        assertThat(waiting.join().revision()).isEqualTo(2);
    }

    @Test
    @Timeout(60)
    void aReaderEndsTheWaitInWhichEntriesAreCollected() throws InterruptedException {
        loop.restore(Optional.empty());
        Thread collecting = Thread.ofPlatform()
                .start(() ->
                        assertThatNoException().isThrownBy(() -> loop.views().awaitReader(Long.MAX_VALUE)));
        while (collecting.isAlive() && collecting.getState() != Thread.State.TIMED_WAITING) {
            Thread.onSpinWait();
        }
        assertThat(collecting.isAlive()).isTrue();

        CompletableFuture<StateView> reader = loop.views().atLeast(1);

        collecting.join();
        loop.views().awaitReader(Long.MAX_VALUE);
        assertThat(reader).isNotDone();
    }
}
