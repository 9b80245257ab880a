package io.surestate.statemachine;

import com.google.protobuf.ByteString;
import io.surestate.api.v1.StateDigest;
import io.surestate.log.v1.Outcome;
import io.surestate.log.v1.RequestOutcome;
import io.surestate.log.v1.SnapshotManifest;
import io.surestate.statemachine.cluster.Restore;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.history.HistoryIndex;
import io.surestate.statemachine.history.HistoryViews;
import io.surestate.statemachine.row.ChangeApplier;
import io.surestate.statemachine.row.OutcomeRows;
import io.surestate.statemachine.row.StateRows;
import io.surestate.statemachine.row.StoredState;
import io.surestate.statemachine.state.Change;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.Conservation;
import io.surestate.statemachine.state.value.Invariants;
import io.surestate.statemachine.store.Family;
import io.surestate.statemachine.store.SnapshotDirectory;
import io.surestate.statemachine.store.StateStore;
import io.surestate.statemachine.store.StoreBatch;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies committed entries to the state and its store. {@link #apply}, {@link #checkpoint}, {@link #beginCheckpoint} and {@link
 * #close} belong to the apply thread; views and digests to any thread. An exception out of {@link #apply} means that the server
 * must stop: the engine is not to be used again.
 */
public final class StateEngine implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StateEngine.class);

    private record Published(StateView view, DigestLog digests) {}

    private final StateStore store;
    private final Core core;
    private final ChangeApplier applier;
    private final HistoryIndex index;
    private final HistoryViews history;
    private final EntryCheck check;
    private volatile Published published;

    /** False after a failed {@link #apply}: the applier is then ahead of the published state. */
    private boolean intact = true;

    private StateEngine(StateStore store, Core core, StoredState stored, EntryCheck check) {
        this.store = store;
        this.core = core;
        this.applier = stored.applier();
        this.index = HistoryIndex.open(store, stored.state().revision());
        this.history = new HistoryViews(store, index);
        this.check = check;
        this.published = new Published(viewOf(stored.state()), DigestLog.of(stored.digests()));
    }

    /** As {@link #open(StateStore, FaultListener)}; faults of handlers are logged. */
    public static StateEngine open(StateStore store) {
        return open(
                store,
                (index, command, fault) -> LOG.error("handler failed index={} command={}", index, command, fault));
    }

    /**
     * Loads the live state from a store that is empty or a checkpoint, and checks it against the stored digest; throws {@link
     * io.surestate.statemachine.row.CorruptStateException} where they differ. Takes over the store: closing the engine closes it.
     */
    public static StateEngine open(StateStore store, FaultListener faults) {
        return open(store, new Core(faults), Conservation::checkTouched);
    }

    /** Opens with a custom invariant check, to benchmark the default one. */
    public static StateEngine open(StateStore store, FaultListener faults, EntryCheck check) {
        return open(store, new Core(faults), check);
    }

    static StateEngine open(StateStore store, Core core) {
        return open(store, core, Conservation::checkTouched);
    }

    private static StateEngine open(StateStore store, Core core, EntryCheck check) {
        StoredState stored = StoredState.load(store);
        int level = stored.state().meta().getFeatureLevel();
        if (level > FeatureLevels.NEWEST) {
            throw new UpgradeRequiredException(stored.state().revision(), level);
        }
        return new StateEngine(store, core, stored, check);
    }

    /**
     * Applies the entries in order, writes them in one batch, then publishes the view after the last. Entries up to the present
     * revision are skipped, and answered without outcomes.
     */
    public List<AppliedEntry> apply(List<CommittedEntry> group) {
        Invariants.check(intact, "nothing is applied after a failure");
        intact = false;
        ClusterState state = published.view().state();
        DigestLog digests = published.digests();
        List<AppliedEntry> applied = new ArrayList<>(group.size());
        StoreBatch batch = new StoreBatch();
        for (CommittedEntry entry : group) {
            if (entry.index() <= state.revision()) {
                applied.add(skipped(state, entry));
                continue;
            }
            Core.EntryDecision decision = core.decide(state, entry);
            check.check(decision.next(), decision.changes());
            List<Outcome> outcomes = new ReferencedOutcomes(entry, decision, applier::outcome).resolved();
            ByteString digest = applier.apply(state, decision.next(), decision.changes(), batch);
            index.apply(decision.changes(), batch);
            state = decision.next();
            history.beforeWrite(decision.changes(), state.meta().getTimeMillis());
            digests = digests.plus(state.revision(), digest);
            applied.add(new AppliedEntry(state.revision(), state.meta().getTimeMillis(), outcomes, decision.changes()));
        }
        if (!batch.writes().isEmpty()) {
            applier.finish(state, batch);
            store.write(batch);
            index.written();
            published = new Published(viewOf(state), digests);
        }
        intact = true;
        return applied;
    }

    /** Makes this state, opened from a backup, the first of a new cluster, whose log begins with term 1. */
    public void restoreAs(Restore restore) {
        ClusterState before = published.view().state();
        List<Change> changes = restore.changes(before);
        ClusterState after = before.at(restore.revision(), 1).apply(changes);
        check.check(after, changes);
        StoreBatch batch = new StoreBatch();
        published
                .digests()
                .byRevision()
                .keySet()
                .forEach(revision -> batch.delete(Family.DIGEST, StateRows.digest(revision)));
        ByteString digest = applier.apply(before, after, changes, batch);
        index.apply(changes, batch);
        applier.finish(after, batch);
        store.write(batch);
        index.written();
        published = new Published(viewOf(after), DigestLog.of(new TreeMap<>()).plus(after.revision(), digest));
    }

    /** The newest published view. */
    public StateView view() {
        return published.view();
    }

    /**
     * Returns the whole outcome of a request that a view knows. A large one is read from the store, where it may have been
     * acknowledged or forgotten since.
     */
    public Optional<RequestOutcome> whole(RequestOutcome known) {
        return known.getOutcome().hasReference() ? OutcomeRows.read(store, known.getKey()) : Optional.of(known);
    }

    /** The digest at a revision, 0 = newest; empty where it is not kept. The server id is left empty. */
    public Optional<StateDigest> digest(long revision) {
        DigestLog digests = published.digests();
        long wanted = revision == 0 ? published.view().revision() : revision;
        return digests.at(wanted)
                .map(digest -> StateDigest.newBuilder()
                        .setRevision(wanted)
                        .setDigest(HexFormat.of().formatHex(digest.toByteArray()))
                        .build());
    }

    /** The oldest revision whose digest is kept; 0 = none. */
    public long oldestDigest() {
        return published.digests().oldest();
    }

    /** Makes a whole snapshot in a directory that is not there yet; the manifest is written last, everything is forced to disk. */
    public SnapshotManifest checkpoint(Path targetDirectory) {
        return SnapshotDirectory.seal(
                targetDirectory, beginCheckpoint(targetDirectory).get().orElseThrow());
    }

    /**
     * The quick first part of {@link #checkpoint}. The rest may run on any thread while entries are applied: the result makes
     * the files and returns the manifest's head, for {@link SnapshotDirectory#seal}. It is empty where {@link
     * StateStore.PendingCheckpoint#finish} fails.
     */
    public Supplier<Optional<SnapshotManifest>> beginCheckpoint(Path targetDirectory) {
        StateView view = published.view();
        flush();
        StateStore.PendingCheckpoint files = store.beginCheckpoint(targetDirectory);
        SnapshotManifest head = SnapshotManifest.newBuilder()
                .setTerm(view.term())
                .setIndex(view.revision())
                .setFeatureLevel(view.state().meta().getFeatureLevel())
                .setDigest(published.digests().at(view.revision()).orElse(ByteString.EMPTY))
                .setClusterId(view.state().meta().getClusterId())
                .build();
        return () -> files.finish() ? Optional.of(head) : Optional.empty();
    }

    private void flush() {
        Invariants.check(intact, "no checkpoint is made after a failure");
        intact = false;
        StoreBatch batch = new StoreBatch();
        applier.flush(batch);
        index.flush(published.view().revision(), batch);
        store.write(batch);
        intact = true;
    }

    @Override
    public void close() {
        store.close();
    }

    private StateView viewOf(ClusterState state) {
        return new StateView(state, history.of(state), state.revision(), state.term());
    }

    private static AppliedEntry skipped(ClusterState state, CommittedEntry entry) {
        return new AppliedEntry(entry.index(), state.meta().getTimeMillis(), List.of(), List.of());
    }
}
