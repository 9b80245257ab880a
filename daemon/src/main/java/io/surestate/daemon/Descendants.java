package io.surestate.daemon;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Finds the descendants of a child process. The JDK would read {@code /proc/PID/stat} of all processes, which hangs while any of them
 * hangs in {@code execve}. This reads their {@code status} instead. Stateless.
 */
final class Descendants {
    private static final Pattern PARENT = Pattern.compile("\nPPid:\t(\\d+)");

    private Descendants() {}

    static List<ProcessHandle> of(Process process) {
        Map<Long, List<Long>> children = new HashMap<>();
        for (String name : Objects.requireNonNullElse(new File("/proc").list(), new String[0])) {
            if (Character.isDigit(name.charAt(0))) {
                parent(name)
                        .ifPresent(parent -> children.computeIfAbsent(parent, first -> new ArrayList<>())
                                .add(Long.valueOf(name)));
            }
        }
        List<Long> tree = new ArrayList<>(process.isAlive() ? List.of(process.pid()) : List.of());
        for (int at = 0; at < tree.size(); at++) {
            tree.addAll(Objects.requireNonNullElse(children.remove(tree.get(at)), List.of()));
        }
        return tree.stream()
                .skip(1)
                .flatMap(pid -> ProcessHandle.of(pid).stream())
                .toList();
    }

    private static Optional<Long> parent(String pid) {
        try {
            return PARENT.matcher(Files.readString(Path.of("/proc", pid, "status"), StandardCharsets.ISO_8859_1))
                    .results()
                    .findFirst()
                    .map(line -> Long.valueOf(line.group(1)));
        } catch (IOException gone) {
            return Optional.empty();
        }
    }
}
