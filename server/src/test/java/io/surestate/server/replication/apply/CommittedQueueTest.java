package io.surestate.server.replication.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.LogEntry;
import io.surestate.server.replication.apply.CommittedQueue.Item;
import io.surestate.statemachine.CommittedEntry;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class CommittedQueueTest {
    private static final int MEGABYTE = 1 << 20;

    private final CommittedQueue queue = new CommittedQueue(3 * MEGABYTE);
    private final Thread log = new Thread(this::putTenEntries);

    private static CommittedEntry entry(long index, int bytes) {
        Envelope command = Envelope.newBuilder()
                .setFingerprint(ByteString.copyFrom(new byte[bytes]))
                .build();
        return CommittedEntry.of(
                1, index, LogEntry.newBuilder().addCommands(command).build());
    }

    private void putTenEntries() {
        try {
            for (int index = 1; index <= 10; index++) {
                queue.put(entry(index, MEGABYTE));
            }
        } catch (InterruptedException ended) {
            Thread.currentThread().interrupt();
        }
    }

    @AfterEach
    void end() throws InterruptedException {
        log.interrupt();
        log.join();
    }

    @Test
    void theLogWaitsUntilEarlierEntriesAreApplied() {
        log.start();
        await().until(() -> log.getState() == Thread.State.WAITING);
        List<Item> first = queue.take(100);
        assertThat(first).hasSize(2);
        // Taken, but not applied yet: they are still in memory.
        assertThat(queue.take(100)).isEmpty();

        queue.release(first);
        await().until(() -> queue.size() == 2);
        assertThat(queue.take(100)).extracting(item -> item.entry().index()).containsExactly(3L, 4L);
    }

    @Test
    void anEntryLargerThanAllIsTakenAlone() throws InterruptedException {
        queue.put(entry(1, 5 * MEGABYTE));
        List<Item> large = queue.take(100);
        assertThat(large).hasSize(1);
        queue.release(large);
        queue.put(entry(2, 5 * MEGABYTE));
        assertThat(queue.size()).isEqualTo(1);
    }

    @Test
    void entriesOfManyCommandsAreTakenInSmallGroups() throws InterruptedException {
        LogEntry.Builder full = LogEntry.newBuilder();
        for (int i = 0; i < 250; i++) {
            full.addCommands(Envelope.getDefaultInstance());
        }
        for (int index = 1; index <= 10; index++) {
            queue.put(CommittedEntry.of(1, index, full.build()));
        }
        assertThat(queue.take(100)).hasSize(4);
        assertThat(queue.take(2)).hasSize(2);
    }
}
