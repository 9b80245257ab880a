package io.surestate.command.input;

import io.surestate.api.Names;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.TaskGroup;
import io.surestate.command.Caller;
import io.surestate.command.FileStatus;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Warns of output files that the submitter cannot write, or that may not outlast the job. It refuses none, as a node may have other files or use another account. */
public final class OutputPaths {
    private OutputPaths() {}

    public static void check(JobSpec spec, Submitter submitter) {
        List<Path> files = spec.getGroupsList().stream()
                .flatMap(group ->
                        Stream.of(group.getOutput(), group.getError()).flatMap(name -> path(group, name).stream()))
                .distinct()
                .toList();
        // Whoever works in such a directory has a node that shares it.
        files.stream()
                .filter(file -> isTemporary(file) && !isTemporary(submitter.directory()))
                .forEach(
                        file -> submitter.warn(
                                "the output file " + Names.shown(file.toString())
                                        + " is deleted with the job where that has a /tmp of its own; ssctl job logs keeps the output"));
        files.stream()
                .filter(file -> isForbidden(file, submitter.caller()))
                .forEach(file -> submitter.warn("you cannot write the output file " + Names.shown(file.toString())
                        + " here; if that holds on the job's node, the job fails at its start"));
    }

    private static boolean isTemporary(Path path) {
        return Stream.of("/tmp", "/var/tmp", "/dev/shm").anyMatch(path.normalize()::startsWith);
    }

    /** Returns the absolute path of an output file, or empty for a file in the task's own directory. */
    private static Optional<Path> path(TaskGroup group, String name) {
        String directory = group.getImage().isEmpty() && !group.getWorkingDir().isEmpty()
                ? group.getWorkingDir()
                : group.getSubmitDir();
        try {
            return Optional.of(Path.of(directory).resolve(name)).filter(file -> !name.isEmpty() && file.isAbsolute());
        } catch (InvalidPathException notInThisLocale) {
            return Optional.empty();
        }
    }

    private static boolean isForbidden(Path file, Caller caller) {
        Path known = file;
        for (int missing = 0; known != null; missing++, known = known.getParent()) {
            Optional<FileStatus> status = caller.status(known);
            if (status.isPresent()) {
                // A directory that is missing here may be on a disk of the node. One that is hidden is no better there.
                return !status.get().writable()
                        && (missing <= 1 || caller.status(known.resolve(".")).isEmpty());
            }
        }
        return false;
    }
}
