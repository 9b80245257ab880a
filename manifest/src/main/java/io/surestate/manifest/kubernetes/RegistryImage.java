package io.surestate.manifest.kubernetes;

import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An image reference, completed as container runtimes do: {@code python} is {@code docker.io/library/python:latest}.
 * It names a copy below {@code --image-dir}, so unlike an {@code ImageReference} it keeps the registry as it is written.
 *
 * @param version {@code :TAG} or {@code @sha256:DIGEST}
 */
public record RegistryImage(String repository, String version) {
    private static final Pattern FORM = Pattern.compile(
            "(?:(localhost|[\\w-]+\\.[\\w.-]+|\\w[\\w.-]*:\\d+)/)?([a-z0-9][a-z0-9._/-]*)(:\\w[\\w.-]{0,127})?(@sha256:[0-9a-f]{64})?");
    private static final String DOCKER_HUB = "docker.io";

    static Optional<RegistryImage> parse(String text) {
        Matcher form = FORM.matcher(text);
        if (!form.matches() || text.contains("..")) {
            return Optional.empty();
        }
        String registry = Objects.toString(form.group(1), DOCKER_HUB);
        String namespace = registry.equals(DOCKER_HUB) && !form.group(2).contains("/") ? "/library/" : "/";
        return Optional.of(new RegistryImage(
                registry + namespace + form.group(2),
                Objects.toString(form.group(4), Objects.toString(form.group(3), ":latest"))));
    }

    /** The directory of its OCI layout. */
    public Path layout(String imageDir) {
        return Path.of(imageDir, repository.replace(':', '_'));
    }

    /** Its name on a node. A digest becomes a tag, because copying to a layout can change it. */
    String localName(String imageDir) {
        return layout(imageDir) + version.replace("@sha256:", ":sha256-");
    }

    /** A shell command that copies it from its registry. */
    public String copyCommand(String imageDir) {
        return "mkdir -p " + quoted(layout(imageDir).toString()) + " && skopeo copy docker://" + repository + version
                + " " + quoted("oci:" + localName(imageDir));
    }

    private static String quoted(String word) {
        return "'" + word.replace("'", "'\\''") + "'";
    }
}
