package io.surestate.statemachine.replay;

import com.google.protobuf.ByteString;
import io.surestate.statemachine.AppliedEntry;
import io.surestate.statemachine.CommittedEntry;
import io.surestate.statemachine.StateEngine;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.store.Family;
import io.surestate.statemachine.store.InMemoryStateStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.zip.CRC32;

/** A state machine in memory that fails the test if a handler throws. Not thread-safe. */
final class Replica implements AutoCloseable {
    private final InMemoryStateStore store = new InMemoryStateStore();
    private final StateEngine engine = StateEngine.open(store, (index, command, fault) -> {
        throw new AssertionError("the handler of " + command + " failed at index " + index, fault);
    });

    /** What an entry led to. It is short, because it only has to locate a difference, which the hash of all rows would also show. */
    record Result(int digestPrefix, int outcomesChecksum) {}

    ClusterState state() {
        return engine.view().state();
    }

    AppliedEntry apply(CommittedEntry entry) {
        return engine.apply(List.of(entry)).get(0);
    }

    Result resultOf(AppliedEntry applied) {
        CRC32 outcomes = new CRC32();
        applied.outcomes().forEach(outcome -> outcomes.update(outcome.toByteArray()));
        String digest = engine.digest(0).orElseThrow().getDigest();
        return new Result(HexFormat.fromHexDigits(digest, 0, 2 * Integer.BYTES), (int) outcomes.getValue());
    }

    /** Returns the SHA-256 of every key and value that a snapshot would hold, the recent digests among them. */
    String checkpointAndHashRows(Path directory) throws IOException {
        // The store has all live rows only after a checkpoint.
        engine.checkpoint(Files.createTempDirectory(directory, "replica").resolve("snapshot"));
        MessageDigest sha = sha256();
        for (Family family : List.of(Family.META, Family.LIVE, Family.HISTORY, Family.DIGEST)) {
            store.scan(family, ByteString.EMPTY, ByteString.EMPTY, (key, value) -> {
                sha.update(ByteBuffer.allocate(2 * Integer.BYTES)
                        .putInt(key.size())
                        .putInt(value.size())
                        .flip());
                sha.update(key.concat(value).toByteArray());
                return true;
            });
        }
        return HexFormat.of().formatHex(sha.digest());
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException missing) {
            throw new IllegalStateException(missing);
        }
    }

    @Override
    public void close() {
        engine.close();
    }
}
