package io.surestate.statemachine.resource;

import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.surestate.api.Names;
import io.surestate.api.v1.ClusterMeta;
import io.surestate.api.v1.ConfigResource.KindCase;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.state.Change;
import io.surestate.statemachine.state.ClusterState;
import java.util.Collection;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * A kind whose objects are a view of fields of {@link ClusterMeta}, which commands of their own change as well. They have
 * no rows and no revisions.
 */
abstract class MetadataKind<T extends Message> extends ResourceKind<T> {
    /** The name of the object of a kind that has exactly one. */
    static final String SINGLETON = "cluster";

    MetadataKind(KindCase id, Class<T> type, Parser<T> parser, Function<T, String> nameOf, int objectsMax) {
        super(id, type, parser, nameOf, objectsMax);
    }

    abstract Stream<T> read(ClusterMeta meta);

    /** Replaces all objects of the kind with these, which are in the order of their names. */
    abstract void write(ClusterMeta.Builder meta, Collection<T> objects);

    @Override
    public final int level() {
        return FeatureLevels.METADATA_KINDS;
    }

    @Override
    public final boolean hasRevisions() {
        return false;
    }

    /** Returns a copy. */
    @Override
    public final SortedMap<String, T> in(ClusterState state) {
        SortedMap<String, T> objects = new TreeMap<>();
        if (state.initialised()) {
            read(state.meta()).forEach(object -> objects.put(nameOf(object), object));
        }
        return objects;
    }

    @Override
    protected final T put(StateTransaction txn, T object) {
        update(txn, objects -> objects.put(nameOf(object), object));
        return object;
    }

    @Override
    protected final void delete(StateTransaction txn, T object) {
        update(txn, objects -> objects.remove(nameOf(object)));
    }

    private void update(StateTransaction txn, Consumer<SortedMap<String, T>> edit) {
        SortedMap<String, T> objects = in(txn.state());
        edit.accept(objects);
        ClusterMeta.Builder meta = txn.state().meta().toBuilder();
        write(meta, objects.values());
        ClusterMeta changed = meta.build();
        // A deleted singleton returns to its defaults, which it may have had already.
        if (!read(changed).toList().equals(read(txn.state().meta()).toList())) {
            txn.add(new Change.MetaPut(changed));
        }
    }

    static void requireSingleton(String name) {
        if (!name.isEmpty() && !name.equals(SINGLETON)) {
            throw new InvalidResourceException(Names.message("name", name, SINGLETON + ", or none"));
        }
    }
}
