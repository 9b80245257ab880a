package io.surestate.statemachine.state;

import com.google.protobuf.Message;
import io.surestate.api.v1.ConfigResource.KindCase;
import io.surestate.statemachine.state.value.HeapSize;
import java.util.SortedMap;
import org.pcollections.TreePMap;

/** The objects of all resource kinds, by kind and name. Immutable; a change shares the other kinds. */
public final class ResourceTable {
    static final ResourceTable EMPTY = new ResourceTable(TreePMap.empty(), 0);

    private final TreePMap<KindCase, TreePMap<String, Message>> byKind;
    private final long heapBytes;

    private ResourceTable(TreePMap<KindCase, TreePMap<String, Message>> byKind, long heapBytes) {
        this.byKind = byKind;
        this.heapBytes = heapBytes;
    }

    /** The objects of one kind by name; {@code type} is the kind's message. */
    @SuppressWarnings("unchecked")
    public <T extends Message> SortedMap<String, T> of(KindCase kind, Class<T> type) {
        return (SortedMap<String, T>) rows(kind);
    }

    /** True only if no object of the kind differs; cheap, for tables derived from one another. */
    @SuppressWarnings("ReferenceEquality")
    boolean shares(KindCase kind, ResourceTable other) {
        return byKind.get(kind) == other.byKind.get(kind);
    }

    long heapBytes() {
        return heapBytes;
    }

    ResourceTable with(KindCase kind, String name, Message object) {
        return new ResourceTable(
                byKind.plus(kind, rows(kind).plus(name, object)), bytesWithout(kind, name) + HeapSize.ofEntity(object));
    }

    ResourceTable without(KindCase kind, String name) {
        return new ResourceTable(byKind.plus(kind, rows(kind).minus(name)), bytesWithout(kind, name));
    }

    private long bytesWithout(KindCase kind, String name) {
        Message present = rows(kind).get(name);
        return heapBytes - (present == null ? 0 : HeapSize.ofEntity(present));
    }

    private TreePMap<String, Message> rows(KindCase kind) {
        return byKind.getOrDefault(kind, TreePMap.empty());
    }
}
