package io.surestate.statemachine.history;

import com.google.protobuf.ByteString;
import io.surestate.statemachine.store.Family;
import io.surestate.statemachine.store.RowReader;
import io.surestate.statemachine.store.StateStore;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Serves the views that were published between two deletions of history. They read the store until the second deletion, and from
 * then on a snapshot that was taken just before it. Once that is released, they read what is left in the store. Thread-safe.
 */
final class RowGeneration implements RowReader {
    private final StateStore store;
    private volatile boolean frozen;

    /** This and the two fields below are guarded by this. */
    private StateStore.@Nullable ReadSnapshot snapshot;

    private int readers;
    private boolean used;

    RowGeneration(StateStore store) {
        this.store = store;
    }

    /** Takes the snapshot. The store must not have the deletion yet. */
    synchronized void freeze() {
        snapshot = store.snapshot();
        frozen = true;
    }

    /** Counts as a use, and returns whether the views still have all their rows. */
    synchronized boolean retain() {
        used = true;
        return !frozen || snapshot != null;
    }

    /** Returns whether it was used since the last call. */
    synchronized boolean takeUse() {
        boolean wasUsed = used;
        used = false;
        return wasUsed;
    }

    /** Releases the snapshot, unless somebody is reading it. */
    synchronized boolean tryRelease() {
        if (readers == 0 && snapshot != null) {
            snapshot.close();
            snapshot = null;
        }
        return snapshot == null;
    }

    @Override
    public Optional<ByteString> get(Family family, ByteString key) {
        Optional<ByteString> value = frozen ? Optional.empty() : store.get(family, key);
        if (!frozen) {
            return value;
        }
        try {
            return enter().get(family, key);
        } finally {
            leave();
        }
    }

    @Override
    public void scan(Family family, ByteString prefix, ByteString from, RowVisitor visitor) {
        visit((rows, each) -> rows.scan(family, prefix, from, each), visitor);
    }

    @Override
    public void scanBack(Family family, ByteString prefix, ByteString before, RowVisitor visitor) {
        visit((rows, each) -> rows.scanBack(family, prefix, before, each), visitor);
    }

    /** One scan sees the rows of one moment, so it is complete if its first row came before the freeze. */
    private void visit(BiConsumer<RowReader, RowVisitor> scan, RowVisitor visitor) {
        boolean[] inTime = {false};
        if (!frozen) {
            scan.accept(store, (key, value) -> {
                inTime[0] |= !frozen;
                return inTime[0] && visitor.row(key, value);
            });
        }
        if (frozen && !inTime[0]) {
            try {
                scan.accept(enter(), visitor);
            } finally {
                leave();
            }
        }
    }

    private synchronized RowReader enter() {
        readers++;
        used = true;
        return snapshot == null ? store : snapshot;
    }

    private synchronized void leave() {
        readers--;
    }
}
