package io.surestate.statemachine.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.surestate.log.v1.SnapshotManifest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What every store must do. */
abstract class StateStoreContract {
    @TempDir
    Path directory;

    private StateStore store = new InMemoryStateStore();

    abstract StateStore open(Path live);

    @BeforeEach
    void openStore() throws IOException {
        store = open(Files.createDirectory(directory.resolve("live")));
    }

    @AfterEach
    void closeStore() {
        store.close();
    }

    @Test
    void keepsWhatWasWritten() {
        put("a", "1");
        assertThat(store.get(Family.LIVE, key("a"))).contains(key("1"));
        assertThat(store.get(Family.LIVE, key("b"))).isEmpty();
        assertThat(store.get(Family.META, key("a"))).isEmpty();
    }

    @Test
    void writesOfOneBatchTakeEffectInTheirOrder() {
        StoreBatch batch = new StoreBatch();
        batch.put(Family.LIVE, key("a"), key("1"));
        batch.put(Family.LIVE, key("a"), key("2"));
        batch.put(Family.LIVE, key("b"), key("1"));
        batch.delete(Family.LIVE, key("b"));
        store.write(batch);
        assertThat(store.get(Family.LIVE, key("a"))).contains(key("2"));
        assertThat(store.get(Family.LIVE, key("b"))).isEmpty();
    }

    @Test
    void aLargeBatchReachesEveryFamilyWhole() {
        StoreBatch batch = new StoreBatch();
        for (int i = 0; i < 600; i++) {
            for (Family family : Family.values()) {
                batch.put(family, key("k".repeat(i + 1)), key(family.label().repeat(10 * i)));
            }
            batch.delete(Family.META, key("k".repeat(i + 1)));
        }
        store.write(batch);
        for (int i = 0; i < 600; i++) {
            for (Family family : List.of(Family.LIVE, Family.HISTORY, Family.DIGEST)) {
                assertThat(store.get(family, key("k".repeat(i + 1))))
                        .contains(key(family.label().repeat(10 * i)));
            }
            assertThat(store.get(Family.META, key("k".repeat(i + 1)))).isEmpty();
        }
    }

    @Test
    void scansAPrefixInUnsignedOrder() {
        put("a", "", "ab", "", "b", "", "b\u007f", "", "b\u00e9", "", "c", "");
        assertThat(scan("b", "")).containsExactly("b", "b\u007f", "b\u00e9");
        assertThat(scan("b", "b\u0001")).containsExactly("b\u007f", "b\u00e9");
        assertThat(scan("b", "a")).containsExactly("b", "b\u007f", "b\u00e9");
        assertThat(scan("", "")).hasSize(6);
        assertThat(scan("x", "")).isEmpty();
    }

    @Test
    void scansAPrefixBackwards() {
        put("a", "", "ba", "", "bb", "", "bc", "", "c", "");
        assertThat(scanBack("b", "")).containsExactly("bc", "bb", "ba");
        assertThat(scanBack("b", "bc")).containsExactly("bb", "ba");
        assertThat(scanBack("b", "bbx")).containsExactly("bb", "ba");
        assertThat(scanBack("", "")).containsExactly("c", "bc", "bb", "ba", "a");
        assertThat(scanBack("x", "")).isEmpty();
    }

    @Test
    void aScanStopsWhereItsVisitorWants() {
        put("a", "", "b", "", "c", "");
        List<ByteString> seen = new ArrayList<>();
        store.scan(Family.LIVE, ByteString.EMPTY, ByteString.EMPTY, (key, value) -> {
            seen.add(key);
            return seen.size() < 2;
        });
        assertThat(seen).containsExactly(key("a"), key("b"));
    }

    @Test
    void aSealedCheckpointOpensAsTheSameStore() throws IOException {
        put("a", "1", "b", "2");
        Path snapshot = directory.resolve("snapshot");
        assertThat(store.beginCheckpoint(snapshot).finish()).isTrue();
        SnapshotDirectory.seal(snapshot, SnapshotManifest.getDefaultInstance());
        put("a", "3", "c", "4");
        Path live = directory.resolve("live2");
        SnapshotDirectory.link(snapshot, live);
        try (StateStore restored = open(live)) {
            assertThat(restored.get(Family.LIVE, key("a"))).contains(key("1"));
            assertThat(restored.get(Family.LIVE, key("b"))).contains(key("2"));
            assertThat(restored.get(Family.LIVE, key("c"))).isEmpty();
            StoreBatch batch = new StoreBatch();
            batch.put(Family.LIVE, key("d"), key("5"));
            restored.write(batch);
        }
        assertThat(SnapshotDirectory.verify(snapshot)).isPresent();
    }

    @Test
    void aCheckpointHoldsNothingThatWasWrittenAfterItBegan() {
        for (int round = 1; round <= 20; round++) {
            put("a", "before " + round, "b", "2");
            Path snapshot = directory.resolve("snapshot-" + round);
            StateStore.PendingCheckpoint checkpoint = store.beginCheckpoint(snapshot);
            StoreBatch later = new StoreBatch();
            later.put(Family.LIVE, key("a"), key("after"));
            later.put(Family.HISTORY, key("c"), key("after " + round));
            later.delete(Family.LIVE, key("b"));
            store.write(later);
            assertThat(checkpoint.finish()).isTrue();
            try (StateStore restored = open(snapshot)) {
                assertThat(restored.get(Family.LIVE, key("a"))).contains(key("before " + round));
                assertThat(restored.get(Family.LIVE, key("b"))).contains(key("2"));
                assertThat(restored.get(Family.HISTORY, key("c"))).isNotEqualTo(Optional.of(key("after " + round)));
            }
        }
    }

    @Test
    void aCheckpointDoesNotReplaceADirectory() throws IOException {
        Path snapshot = Files.createDirectory(directory.resolve("snapshot"));
        assertThatThrownBy(() -> store.beginCheckpoint(snapshot).finish()).isInstanceOf(RuntimeException.class);
    }

    @Test
    void aClosedStoreRefusesEveryCall() {
        store.close();
        assertThatThrownBy(() -> store.get(Family.LIVE, key("a"))).isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(() -> scan("", "")).isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(() -> put("a", "1")).isInstanceOf(IllegalStateException.class);
        store.close();
    }

    @Test
    void aSnapshotHasAllThatWasWrittenBeforeItAndNothingLater() {
        put("a", "1");
        try (StateStore.ReadSnapshot snapshot = store.snapshot()) {
            put("a", "2");
            assertThat(snapshot.get(Family.LIVE, key("a"))).contains(key("1"));
            assertThat(store.get(Family.LIVE, key("a"))).contains(key("2"));
            assertThat(snapshot.get(Family.LIVE, key("a"))).contains(key("1"));
        }
    }

    @Test
    void otherThreadsReadWhatWasWrittenBeforeTheyBegan() {
        AtomicInteger written = new AtomicInteger();
        put("k0", "");
        Runnable reader = () -> {
            int last;
            do {
                last = written.get();
                assertThat(store.get(Family.LIVE, key("k" + last)))
                        .as("row %d", last)
                        .isPresent();
            } while (last < 5_000);
        };
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            CompletableFuture<Void> first = CompletableFuture.runAsync(reader, threads);
            CompletableFuture<Void> second = CompletableFuture.runAsync(reader, threads);
            for (int row = 1; row <= 5_000; row++) {
                put("k" + row, "");
                written.set(row);
            }
            first.join();
            second.join();
        }
    }

    private void put(String... keysAndValues) {
        StoreBatch batch = new StoreBatch();
        for (int i = 0; i < keysAndValues.length; i += 2) {
            batch.put(Family.LIVE, key(keysAndValues[i]), key(keysAndValues[i + 1]));
        }
        store.write(batch);
    }

    private List<String> scan(String prefix, String from) {
        List<String> seen = new ArrayList<>();
        store.scan(Family.LIVE, key(prefix), key(from), (key, value) -> seen.add(key.toStringUtf8()));
        return seen;
    }

    private List<String> scanBack(String prefix, String before) {
        List<String> seen = new ArrayList<>();
        store.scanBack(Family.LIVE, key(prefix), key(before), (key, value) -> seen.add(key.toStringUtf8()));
        return seen;
    }

    private static ByteString key(String text) {
        return ByteString.copyFromUtf8(text);
    }
}
