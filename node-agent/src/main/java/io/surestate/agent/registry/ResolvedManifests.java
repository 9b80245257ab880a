package io.surestate.agent.registry;

import io.surestate.api.ImageReference;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The manifests of tags that were just resolved, kept for the pull that follows, because registries limit the requests for
 * manifests. A manifest proves access, so only the tenant that fetched it gets it. Thread-safe.
 */
final class ResolvedManifests {
    private static final int ENTRIES_MAX = 16;

    private record Key(String tenant, String name, String digest) {}

    private final Map<Key, byte[]> oldestFirst = new LinkedHashMap<>();

    /** Returns the manifest's digest. */
    synchronized String keep(String tenant, ImageReference source, byte[] manifest) {
        String digest = RegistryManifest.digestOf(manifest);
        oldestFirst.put(new Key(tenant, source.name(), digest), manifest);
        if (oldestFirst.size() > ENTRIES_MAX) {
            oldestFirst.remove(oldestFirst.keySet().iterator().next());
        }
        return digest;
    }

    /** Removes and returns the manifest with the source's digest. */
    synchronized Optional<byte[]> take(String tenant, ImageReference source) {
        return Optional.ofNullable(oldestFirst.remove(new Key(tenant, source.name(), source.digest())));
    }
}
