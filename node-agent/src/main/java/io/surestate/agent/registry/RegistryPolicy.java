package io.surestate.agent.registry;

import io.surestate.api.ImageReference;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Which registries a node uses, and how. Immutable.
 *
 * @param allow prefixes of image names, in whole parts; {@code *} = all
 * @param mirrors by registry, hosts with an optional path to try before it
 * @param insecure hosts that may be reached without verified TLS
 * @param certDir has the certificates to trust; empty = the system's
 * @param authFile credentials for jobs that bring none; empty = none
 * @param stallTimeout after which a transfer without progress is given up
 */
public record RegistryPolicy(
        List<String> allow,
        Map<String, List<String>> mirrors,
        List<String> insecure,
        String certDir,
        String authFile,
        Duration stallTimeout) {

    boolean allows(ImageReference image) {
        return allow.stream()
                .anyMatch(prefix ->
                        prefix.equals("*") || (image.name() + "/").startsWith(prefix.replaceFirst("/?\\*?$", "/")));
    }

    /** Where to look for an image: on the mirrors in their order, then in its own registry. */
    List<ImageReference> sources(ImageReference image) {
        Stream<ImageReference> mirrored = mirrors.getOrDefault(image.registry(), List.of()).stream()
                .map(mirror -> (mirror + "/" + image.repository()).split("/", 2))
                .map(parts -> new ImageReference(parts[0], parts[1], image.tag(), image.digest()));
        return Stream.concat(mirrored, Stream.of(image)).toList();
    }
}
