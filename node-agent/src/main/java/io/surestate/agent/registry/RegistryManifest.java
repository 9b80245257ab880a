package io.surestate.agent.registry;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.surestate.agent.oci.ImageException;
import io.surestate.agent.oci.ImageLayout;
import io.surestate.api.Checksums;
import io.surestate.api.ImageReference;
import io.surestate.api.Names;
import java.io.IOException;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;

/**
 * The layers that an image has on this machine's platform, according to its registry. Immutable.
 *
 * @param layers the compressed size of each by its digest
 */
record RegistryManifest(Map<String, Long> layers) {
    private static final ObjectMapper JSON = new ObjectMapper();

    /** Fetches the manifest, through its index if it has one. That also proves that the credentials may read the image. */
    static RegistryManifest fetch(Skopeo skopeo, ImageReference source, PullCredentials credentials)
            throws IOException {
        JsonNode manifest = document(skopeo, source, credentials);
        if (manifest.has("manifests")) {
            String digest = ImageLayout.ofThisMachine("index", manifest.path("manifests"));
            manifest = document(skopeo, source.withDigest(checked(source, digest)), credentials);
        }
        Map<String, Long> layers = new HashMap<>();
        for (JsonNode layer : manifest.path("layers")) {
            layers.put(
                    checked(source, layer.path("digest").asText()),
                    Math.max(0, Math.min(layer.path("size").asLong(), 1L << 40)));
        }
        if (layers.isEmpty()) {
            throw new ImageException(
                    source.registry() + ": a manifest without layers (expected: an OCI or Docker schema 2 image)");
        }
        return new RegistryManifest(layers);
    }

    static String digestOf(byte[] content) {
        return "sha256:" + HexFormat.of().formatHex(Checksums.sha256().digest(content));
    }

    long bytes() {
        return layers.values().stream().mapToLong(Long::longValue).sum();
    }

    private static JsonNode document(Skopeo skopeo, ImageReference source, PullCredentials credentials)
            throws IOException {
        byte[] content = skopeo.manifest(source, credentials);
        if (!digestOf(content).equals(source.digest())) {
            throw new ImageException(source.registry() + ": sent a manifest with the digest " + digestOf(content)
                    + " (expected: " + source.digest() + ")");
        }
        try {
            return JSON.readTree(content);
        } catch (JsonProcessingException malformed) {
            throw new ImageException(source.registry() + ": sent a manifest that is not JSON");
        }
    }

    private static String checked(ImageReference source, String digest) throws ImageException {
        if (!ImageReference.isDigest(digest)) {
            throw new ImageException(
                    source.registry() + ": " + Names.message("digest", digest, "sha256: and 64 hexadecimal digits"));
        }
        return digest;
    }
}
