package io.surestate.statemachine.resource;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.surestate.api.v1.ClusterMeta;
import io.surestate.api.v1.ConfigResource;
import io.surestate.api.v1.ConfigResource.KindCase;
import io.surestate.api.v1.ErrorCode;
import io.surestate.log.v1.Outcome;
import io.surestate.statemachine.decision.Caller;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.Outcomes;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.state.Change;
import io.surestate.statemachine.state.ClusterState;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Function;

/**
 * Names and validates the objects of one resource kind. Storage, digest, watch, backup, the API and {@code ssctl apply}
 * are the same for all kinds.
 *
 * <p>The kind's message has its name as field 1, and a field {@code revision} unless it is a {@link MetadataKind}. Apply
 * calls the protected methods, so what they do is frozen with its feature level. The public ones serve the API and may
 * change at any time.
 */
public abstract class ResourceKind<T extends Message> {
    private final KindCase id;
    private final Class<T> type;
    private final Parser<T> parser;
    private final Function<T, String> nameOf;
    private final int objectsMax;

    protected ResourceKind(KindCase id, Class<T> type, Parser<T> parser, Function<T, String> nameOf, int objectsMax) {
        this.id = id;
        this.type = type;
        this.parser = parser;
        this.nameOf = nameOf;
        this.objectsMax = objectsMax;
    }

    /**
     * Validates what needs no state, and returns the object with its defaults and without what only the cluster writes.
     * Only the server that takes the request runs this.
     *
     * @throws InvalidResourceException with the field at fault
     */
    public abstract T admit(T object);

    /** The level from which every server knows the kind. Apply calls this too. */
    public int level() {
        return FeatureLevels.RESOURCE_KINDS;
    }

    /** The level from which every server knows all that the object sets. Below it, a server would ignore a field. */
    public int levelOf(T object) {
        return level();
    }

    /** Whether each object records its last change. Only then can it be watched, or put with an expected revision. */
    public boolean hasRevisions() {
        return true;
    }

    /** Whether only an authenticated admin may read and change the objects. Otherwise every role reads, and operators write. */
    public boolean isAdminOnly() {
        return false;
    }

    /** Whether files describe the objects. Otherwise only a service of their own changes them, and a list of all kinds leaves them out. */
    public boolean isDeclarative() {
        return true;
    }

    /** Returns whether a list of all kinds has the objects. An operation does not belong there, since applying an export would repeat it. */
    public boolean isExported() {
        return isDeclarative();
    }

    /** The object as a caller sees it that is bound to this tenant (empty = to none); empty = not at all. */
    public Optional<T> visible(ClusterState state, T object, String tenant) {
        return Optional.of(object);
    }

    /** {@link #visible} for many objects of one state, which may share work. Not thread-safe. */
    public Function<T, Optional<T>> visibleIn(ClusterState state, String tenant) {
        return object -> visible(state, object, tenant);
    }

    /** What it means for live jobs that the object of this name has been deleted; empty if it affects none. */
    public Optional<String> deletionWarning(ClusterState after, String name) {
        return Optional.empty();
    }

    /** The objects by name. */
    public SortedMap<String, T> in(ClusterState state) {
        return state.resources().of(id, type);
    }

    /** What a put stores in place of {@code before}. If that is {@code before} again, the put changes nothing. */
    protected T merge(StateTransaction txn, Caller caller, Optional<T> before, T admitted) {
        return admitted;
    }

    /** Why this caller must not put or delete an object that exists. */
    protected Optional<Outcome> checkOwner(StateTransaction txn, Caller caller, T present) {
        return Optional.empty();
    }

    /** Why a command must not have stored these objects. The transaction holds all its changes. */
    protected Optional<Outcome> checkPut(ClusterState before, StateTransaction txn, List<T> changed) {
        return Optional.empty();
    }

    /** Why a command must not have deleted this object. The state is that after the command. */
    protected Optional<Outcome> checkDelete(ClusterState after, T deleted) {
        return Optional.empty();
    }

    /** Stores the object under the entry's revision. */
    protected T put(StateTransaction txn, T object) {
        T stored = txn.hasLevel(FeatureLevels.RESOURCE_KINDS) ? withRevision(object, txn.index()) : object;
        txn.add(change(stored));
        return stored;
    }

    protected void delete(StateTransaction txn, T object) {
        txn.add(deletion(object));
    }

    /**
     * Cleans up what depended on the object. It runs in the same transaction, once the whole command has been accepted. It does
     * not run for a {@link MetadataKind}.
     */
    protected void onDelete(StateTransaction txn, T deleted) {}

    /** Whether a nomination can wait for an object, so that every put and deletion has all nominations evaluated again. Apply calls this. */
    public boolean limitsNominations() {
        return false;
    }

    /** Such as {@code tenant}. */
    public final String name() {
        return id.name().toLowerCase(Locale.ROOT);
    }

    public final KindCase id() {
        return id;
    }

    public final String nameOf(T object) {
        return nameOf.apply(object);
    }

    int objectsMax(ClusterMeta meta) {
        return objectsMax;
    }

    public final T cast(Message object) {
        return type.cast(object);
    }

    public final Change.ResourcePut change(T object) {
        return new Change.ResourcePut(id, nameOf(object), object);
    }

    public final Change.ResourceDeleted deletion(T object) {
        return new Change.ResourceDeleted(id, nameOf(object), object);
    }

    /** Parses a stored row. */
    public final Change.ResourcePut load(ByteString row) throws InvalidProtocolBufferException {
        return change(parser.parseFrom(row));
    }

    public final ConfigResource.Builder wrap(T object) {
        return ConfigResource.newBuilder()
                .setField(ConfigResource.getDescriptor().findFieldByNumber(id.getNumber()), object);
    }

    /** At least 1, which no change has, for an object that was stored without one. */
    public final long revision(T object) {
        return hasRevisions() ? Math.max(1, (Long) object.getField(revisionField(object))) : 1;
    }

    public final T withRevision(T object, long revision) {
        return hasRevisions()
                ? cast(object.toBuilder()
                        .setField(revisionField(object), revision)
                        .build())
                : object;
    }

    private static FieldDescriptor revisionField(Message object) {
        return object.getDescriptorForType().findFieldByName("revision");
    }

    /** Refuses the command because of one object. */
    protected final Outcome rejected(ErrorCode code, String name, String problem) {
        return Outcomes.rejected(code, name() + "/" + name + ": " + problem);
    }

    protected static void require(Optional<String> problem) {
        problem.ifPresent(message -> {
            throw new InvalidResourceException(message);
        });
    }
}
