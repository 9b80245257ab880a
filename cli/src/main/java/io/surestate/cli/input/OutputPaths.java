package io.surestate.cli.input;

import io.surestate.api.Names;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.TaskGroup;
import io.surestate.cli.Caller;
import io.surestate.cli.FileStatus;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/** Warns of output files that the submitter cannot write. It refuses none, as a node may have other files or use another account. */
public final class OutputPaths {
    private OutputPaths() {}

    public static void check(JobSpec spec, Submitter submitter) {
        spec.getGroupsList().stream()
                .flatMap(group ->
                        Stream.of(group.getOutput(), group.getError()).flatMap(name -> path(group, name).stream()))
                .distinct()
                .filter(file -> isForbidden(file, submitter.caller()))
                .forEach(file -> submitter.warn("you cannot write the output file " + Names.shown(file.toString())
                        + " here; if that holds on the job's node, the job fails at its start"));
    }

    /** Empty for a file in the task's own directory. */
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
