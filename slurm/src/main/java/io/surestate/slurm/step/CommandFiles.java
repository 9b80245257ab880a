package io.surestate.slurm.step;

import io.surestate.api.StepProtocol;
import io.surestate.command.Caller;
import io.surestate.command.FileStatus;
import io.surestate.command.SrunProcess;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds and searches the files that the command of a step names, as its srun sees them.
 *
 * @param path has the directories of {@code PATH}
 * @param directory is the working directory of the tasks
 */
record CommandFiles(Caller caller, SrunProcess srun, List<Path> path, Path directory) {
    private static final Pattern ELF = Pattern.compile("\\x7fELF");
    private static final int ELF_MAGIC_BYTES = 4;

    static CommandFiles of(JobAllocation job, SrunProcess srun, Path directory) {
        return new CommandFiles(
                job.caller(),
                srun,
                Stream.of(job.variable("PATH").split(":", -1))
                        .map(directory::resolve)
                        .toList(),
                directory);
    }

    /** Returns whether a word of the command, its program or a file among its first arguments has a match. */
    boolean mention(List<String> command, Pattern text) {
        return command.stream().anyMatch(text.asPredicate())
                || has(find(command.get(0)), text)
                || command.stream()
                        .skip(1)
                        .limit(StepProtocol.COMMAND_WORDS_SEARCHED)
                        .flatMap(word -> find(word).stream())
                        .anyMatch(file -> srun.contains(file, StepProtocol.SCRIPT_BYTES_SEARCHED, text));
    }

    /** Searches the start of a program, which has the names of its libraries. */
    boolean has(Optional<Path> program, Pattern pattern) {
        return program.filter(file -> srun.contains(file, StepProtocol.PROGRAM_BYTES_SEARCHED, pattern))
                .isPresent();
    }

    boolean isBinary(Optional<Path> program) {
        return program.filter(file -> srun.contains(file, ELF_MAGIC_BYTES, ELF)).isPresent();
    }

    /** Finds a script, which is not looked for on {@code PATH}. */
    Optional<Path> script(String name) {
        return file(directory, name);
    }

    Optional<Path> find(String program) {
        return Stream.concat(program.contains("/") ? Stream.empty() : path.stream(), Stream.of(directory))
                .flatMap(entry -> file(entry, program).stream())
                .findFirst();
    }

    boolean exists(Path file) {
        return caller.status(file).isPresent();
    }

    boolean isExecutable(Path file) {
        return caller.status(file).filter(FileStatus::isExecutable).isPresent();
    }

    private Optional<Path> file(Path parent, String name) {
        try {
            return Optional.of(parent.resolve(name))
                    .filter(file -> caller.status(file)
                            .filter(FileStatus::isRegularFile)
                            .isPresent());
        } catch (InvalidPathException noFileName) {
            return Optional.empty();
        }
    }
}
