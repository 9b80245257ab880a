package io.surestate.agent.host;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Programs of the system that tasks are started with.
 *
 * @param missing needed ones that are not there
 * @param taskset tasks can be pinned to their cores
 * @param privileged the agent runs as root and has what it takes to make use of that
 */
public record Tools(List<String> missing, boolean taskset, boolean privileged) {
    public static final String PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

    private static final List<String> OF_ROOT = List.of("setpriv", "unshare", "nsenter");
    private static final List<String> NEEDED = List.of("sh", "setsid", "perl", "env", "cat", "mv", "grep");

    public Tools {
        missing = List.copyOf(missing);
    }

    /** Looks into the system's program directories. */
    public static Tools find() {
        List<String> missing = NEEDED.stream().filter(name -> !isThere(name)).toList();
        return new Tools(
                missing, isThere("taskset"), isRoot() && OF_ROOT.stream().allMatch(Tools::isThere));
    }

    static boolean isRoot() {
        return "root".equals(System.getProperty("user.name"));
    }

    private static boolean isThere(String name) {
        return path(name).isPresent();
    }

    /** Where a program is, by its name in the system's program directories or by its absolute path. */
    public static Optional<Path> path(String name) {
        return List.of(PATH.split(":", -1)).stream()
                .map(directory -> Path.of(directory).resolve(name))
                .filter(Files::isExecutable)
                .findFirst();
    }
}
