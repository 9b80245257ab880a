package io.surestate.operator.access;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.client.informers.cache.Store;
import io.surestate.operator.kube.Applier;
import io.surestate.operator.kube.Installation;
import io.surestate.operator.kube.Metadata;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads and writes Kubernetes Secrets as files by name. Each character of a file is one byte. Thread-safe. */
public final class SecretStore {
    private static final Logger LOG = LoggerFactory.getLogger(SecretStore.class);

    private final Installation installation;
    private final Store<Secret> cache;

    /** Uses {@code cache}, which holds the Secrets that the operator has written. */
    public SecretStore(Installation installation, Store<Secret> cache) {
        this.installation = installation;
        this.cache = cache;
    }

    /** From the API server. */
    public Optional<Secret> fetch(String name) {
        return Optional.ofNullable(
                installation.kubernetes().secrets().withName(name).get());
    }

    /** From the cache, which may be a moment behind; empty if the Secret is absent. */
    public Map<String, String> cached(String name) {
        return files(Optional.ofNullable(cache.getByKey(installation.namespace() + "/" + name)));
    }

    /** Stores the files, unless the cache has them. The Secret is deleted with its owner, if it has one. */
    public void write(String cluster, String name, Map<String, String> files, Optional<HasMetadata> owner) {
        if (files.equals(cached(name))) {
            return;
        }
        Map<String, String> encoded = new TreeMap<>();
        files.forEach((file, text) ->
                encoded.put(file, Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.ISO_8859_1))));
        new Applier(installation.kubernetes())
                .apply(new SecretBuilder()
                        .withNewMetadata()
                        .withName(name)
                        .withLabels(Metadata.labels(cluster, "credentials"))
                        .withOwnerReferences(
                                owner.map(Metadata::ownedBy).map(List::of).orElse(List.of()))
                        .endMetadata()
                        .withData(encoded)
                        .build());
        LOG.info("Secret written: cluster={} secret={}", cluster, name);
    }

    /** The files of a Secret; none if it is absent. */
    public static Map<String, String> files(Optional<Secret> secret) {
        Map<String, String> files = new TreeMap<>();
        secret.map(Secret::getData)
                .ifPresent(data -> data.forEach((file, encoded) ->
                        files.put(file, new String(Base64.getDecoder().decode(encoded), StandardCharsets.ISO_8859_1))));
        return files;
    }
}
