package io.surestate.scheduler.cluster.memory;

/**
 * Names one kind of result in the {@link Memory}, and says what it depends on. Compared by identity.
 *
 * @param <K> what each result is about, or {@link Void} if there is one for the whole cluster
 */
@SuppressWarnings("UnusedTypeParameter") // They give the methods of the memory their types.
public final class Key<K, V> {
    private static final int ENTRIES_MAX_DEFAULT = 1 << 17;

    private final Dependency dependency;
    final int entriesMax;

    public Key(Dependency dependency) {
        this(dependency, ENTRIES_MAX_DEFAULT);
    }

    /** @param entriesMax the number of results beyond which all are forgotten */
    public Key(Dependency dependency, int entriesMax) {
        this.dependency = dependency;
        this.entriesMax = entriesMax;
    }

    public Dependency dependency() {
        return dependency;
    }
}
