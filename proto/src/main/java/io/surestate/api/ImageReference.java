package io.surestate.api;

import io.surestate.api.v1.InitContainer;
import io.surestate.api.v1.TaskGroup;
import io.surestate.api.v1.VendorVariant;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * An image in a registry, completed as container runtimes do: {@code python} is {@code docker.io/library/python:latest}.
 * Immutable. Source: the grammar of references in the CNCF Distribution project.
 *
 * @param registry a host, with or without a port
 * @param tag empty only with a digest, which takes precedence
 * @param digest {@code sha256:} and 64 hexadecimal digits; empty = none
 */
public record ImageReference(String registry, String repository, String tag, String digest) {
    public static final String DOCKER_HUB = "docker.io";
    public static final int CHARS_MAX = 512;

    private static final String DIGEST = "sha256:[0-9a-f]{64}";
    private static final String PART = "[a-z0-9]++(?:(?:__|[._]|-++)[a-z0-9]++)*+";
    private static final Pattern HOST =
            Pattern.compile("(?:[A-Za-z0-9][A-Za-z0-9.-]*+|\\[[0-9a-fA-F:]++])(?::[0-9]{1,5})?");
    private static final Pattern NAME =
            Pattern.compile("(" + PART + "(?:/" + PART + ")*+)(?::(\\w[\\w.-]{0,127}))?(?:@(" + DIGEST + "))?");

    /** Empty if the text is no reference, as a path on a node is not. */
    public static Optional<ImageReference> parse(String text) {
        if (text.length() > CHARS_MAX) {
            return Optional.empty();
        }
        String first = text.substring(0, Math.max(0, text.indexOf('/')));
        boolean hasHost = first.contains(".") || first.contains(":") || first.equals("localhost");
        Matcher name = NAME.matcher(hasHost ? text.substring(first.length() + 1) : text);
        if ((hasHost && !isRegistry(first)) || !name.matches()) {
            return Optional.empty();
        }
        String registry = hasHost ? canonicalRegistry(first) : DOCKER_HUB;
        boolean official = registry.equals(DOCKER_HUB) && !name.group(1).contains("/");
        String digest = Objects.toString(name.group(3), "");
        return Optional.of(new ImageReference(
                registry,
                (official ? "library/" : "") + name.group(1),
                digest.isEmpty() ? Objects.toString(name.group(2), "latest") : "",
                digest));
    }

    /** Whether it is a host, with or without a port. */
    public static boolean isRegistry(String text) {
        return HOST.matcher(text).matches();
    }

    /** In lower case, and with one name for Docker Hub. */
    public static String canonicalRegistry(String host) {
        String lower = host.toLowerCase(Locale.ROOT);
        return lower.equals("index." + DOCKER_HUB) || lower.equals("registry-1." + DOCKER_HUB) ? DOCKER_HUB : lower;
    }

    public static boolean isDigest(String text) {
        return text.matches(DIGEST);
    }

    /** The images of a group, its vendors and its init containers as they are written, each once, paths included. */
    public static List<String> namedBy(TaskGroup group) {
        return Stream.concat(
                        Stream.concat(
                                Stream.of(group.getImage()),
                                group.getVendorsList().stream().map(VendorVariant::getImage)),
                        group.getInitContainersList().stream().map(InitContainer::getImage))
                .filter(image -> !image.isEmpty())
                .distinct()
                .toList();
    }

    /** The images that a group needs from registries. */
    public static List<ImageReference> of(TaskGroup group) {
        return group.getImage().isEmpty()
                ? List.of()
                : namedBy(group).stream()
                        .flatMap(image -> parse(image).stream())
                        .distinct()
                        .toList();
    }

    public ImageReference withDigest(String resolved) {
        return new ImageReference(registry, repository, "", resolved);
    }

    /** Registry and repository. */
    public String name() {
        return registry + "/" + repository;
    }

    /** {@code :TAG} or {@code @DIGEST}. */
    public String version() {
        return digest.isEmpty() ? ":" + tag : "@" + digest;
    }

    @Override
    public String toString() {
        return name() + version();
    }
}
