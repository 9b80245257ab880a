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
 * @param source names the manifest of this platform, not an index
 * @param layers the compressed size of each by its digest
 */
record RegistryManifest(ImageReference source, Map<String, Long> layers) {
    private static final ObjectMapper JSON = new ObjectMapper();

    /** Reads the document that the source's digest names. If that is an index, it fetches the manifest of this platform. */
    static RegistryManifest of(byte[] document, Skopeo skopeo, ImageReference source, PullCredentials credentials)
            throws IOException {
        ImageReference own = source;
        JsonNode manifest = parse(source, document);
        if (manifest.has("manifests")) {
            own = source.withDigest(checked(source, ImageLayout.ofThisMachine("index", manifest.path("manifests"))));
            manifest = parse(own, skopeo.manifest(own, credentials));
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
        return new RegistryManifest(own, layers);
    }

    static String digestOf(byte[] content) {
        return "sha256:" + HexFormat.of().formatHex(Checksums.sha256().digest(content));
    }

    long bytes() {
        return layers.values().stream().mapToLong(Long::longValue).sum();
    }

    static void requireDigest(ImageReference source, byte[] content) throws ImageException {
        if (!digestOf(content).equals(source.digest())) {
            throw new ImageException(source.registry() + ": sent a manifest with the digest " + digestOf(content)
                    + " (expected: " + source.digest() + ")");
        }
    }

    private static JsonNode parse(ImageReference source, byte[] content) throws IOException {
        requireDigest(source, content);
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
