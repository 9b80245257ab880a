package io.surestate.agent.oci;

import com.fasterxml.jackson.databind.JsonNode;
import io.surestate.agent.files.FileAccess;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Checks whether a program exists in a container, to give the shell's exit codes 126 and 127; an OCI runtime reports
 * that only as text.
 */
public final class ContainerPrograms {
    public static final int NOT_RUNNABLE = 126;
    public static final int NOT_FOUND = 127;

    private static final int LINKS_MAX = 40;
    private static final Path ROOT = Path.of("/");
    /** What is only there while the container runs. */
    private static final List<Path> KERNEL = List.of(Path.of("/proc"), Path.of("/dev"), Path.of("/sys"));

    private final Path root;
    private final FileAccess files;
    private final Path directory;
    private final List<String> searched;
    /** Where on the node a directory or file comes from, by its path within. */
    private final Map<Path, Path> mounts = new LinkedHashMap<>();

    /**
     * Of a container as its {@code config.json} describes it.
     *
     * @param root its root file system, without what is mounted there
     */
    public ContainerPrograms(Path bundle, Path root, FileAccess files) throws IOException {
        this(ContainerSpec.read(bundle), root, files);
    }

    /** Takes the runtime configuration itself. */
    public ContainerPrograms(JsonNode spec, Path root, FileAccess files) throws IOException {
        this.root = root;
        this.files = files;
        this.directory = ROOT.resolve(ContainerSpec.workingDirectory(spec));
        this.searched = path(spec.path("process").path("env"));
        for (JsonNode mount : spec.path("mounts")) {
            if (mount.path("type").asText().equals("bind")) {
                Path destination = Path.of(mount.path("destination").asText());
                Path source = Path.of(mount.path("source").asText());
                // A pinned source is a link until the launcher covers it.
                mounts.put(follow(destination).orElse(destination), files.resolve(source));
            }
        }
    }

    private static List<String> path(JsonNode environment) {
        for (JsonNode variable : environment) {
            if (variable.asText().startsWith("PATH=")) {
                return List.of(variable.asText().substring("PATH=".length()).split(":", -1));
            }
        }
        return List.of();
    }

    /** Returns where the working directory lies on the node, unless it is itself a mount or cannot be followed. */
    public Optional<Path> workingDirectory() throws IOException {
        return follow(directory)
                .filter(within -> !within.equals(ROOT) && !mounts.containsKey(within))
                .map(this::onNode);
    }

    /** 0 = it is there, or nothing is known against it; otherwise {@link #NOT_FOUND} or {@link #NOT_RUNNABLE}. */
    public int exitCodeOf(String program) throws IOException {
        if (program.contains("/")) {
            return refresh(directory.resolve(program));
        }
        int best = NOT_FOUND;
        for (String place : searched) {
            int found = refresh(directory.resolve(place).resolve(program));
            if (found == 0) {
                return 0;
            }
            best = Math.min(best, found);
        }
        return best;
    }

    private int refresh(Path program) throws IOException {
        Optional<Path> within = follow(program);
        if (within.isEmpty() || KERNEL.stream().anyMatch(within.get()::startsWith)) {
            return 0;
        }
        return files.attributes(onNode(within.get()))
                .map(file -> file.isExecutable() ? 0 : NOT_RUNNABLE)
                .orElse(NOT_FOUND);
    }

    /** The path within that no symbolic link is left in; empty = links lead round in a circle, or into what may not be seen. */
    private Optional<Path> follow(Path path) throws IOException {
        try {
            return followLinks(path);
        } catch (AccessDeniedException closed) {
            return Optional.empty();
        }
    }

    private Optional<Path> followLinks(Path path) throws IOException {
        Deque<String> left = new ArrayDeque<>(RootedPathResolver.parts(path.toString()));
        Path at = ROOT;
        int links = 0;
        while (!left.isEmpty()) {
            String part = left.pop();
            if (part.equals("..")) {
                at = Optional.ofNullable(at.getParent()).orElse(ROOT);
                continue;
            }
            Path next = at.resolve(part);
            if (!files.isSymbolicLink(onNode(next))) {
                at = next;
                continue;
            }
            if (++links > LINKS_MAX) {
                return Optional.empty();
            }
            String target = files.readLink(onNode(next));
            at = target.startsWith("/") ? ROOT : at;
            List<String> steps = RootedPathResolver.parts(target);
            for (int i = steps.size() - 1; i >= 0; i--) {
                left.push(steps.get(i));
            }
        }
        return Optional.of(at);
    }

    private Path onNode(Path within) {
        for (Path at = within; at != null; at = at.getParent()) {
            Path source = mounts.get(at);
            if (source != null) {
                return at.equals(within) ? source : source.resolve(at.relativize(within));
            }
        }
        return root.resolve(ROOT.relativize(within));
    }
}
