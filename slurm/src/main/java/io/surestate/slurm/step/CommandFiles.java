package io.surestate.slurm.step;

import io.surestate.api.StepProtocol;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds and searches the files that the command of a step names. {@code Step::CommandFiles} reads the same files.
 *
 * @param path has the directories of {@code PATH}
 * @param directory is the working directory of the tasks
 */
record CommandFiles(List<Path> path, Path directory) {
    static CommandFiles of(String path, Path directory) {
        return new CommandFiles(
                Stream.of(path.split(":", -1)).map(directory::resolve).toList(), directory);
    }

    /** Returns whether a word of the command, its program or a file among its first arguments contains this text. */
    boolean mention(List<String> command, String text) {
        if (command.stream().anyMatch(word -> word.contains(text))
                || programHead(command).contains(text)) {
            return true;
        }
        for (String word : command.stream()
                .skip(1)
                .limit(StepProtocol.COMMAND_WORDS_SEARCHED)
                .toList()) {
            if (head(find(word), StepProtocol.SCRIPT_BYTES_SEARCHED).contains(text)) {
                return true;
            }
        }
        return false;
    }

    /** Returns the start of the command's program, which has the names of its libraries. */
    String programHead(List<String> command) {
        return head(command.stream().findFirst().flatMap(this::find), StepProtocol.PROGRAM_BYTES_SEARCHED);
    }

    /** Returns the start of a script, which is not looked for on {@code PATH}. */
    String scriptHead(String name) {
        return head(file(directory, name), StepProtocol.PROGRAM_BYTES_SEARCHED);
    }

    Optional<Path> find(String program) {
        return Stream.concat(program.contains("/") ? Stream.empty() : path.stream(), Stream.of(directory))
                .flatMap(entry -> file(entry, program).stream())
                .findFirst();
    }

    private static Optional<Path> file(Path directory, String name) {
        try {
            return Optional.of(directory.resolve(name)).filter(Files::isRegularFile);
        } catch (InvalidPathException noFileName) {
            return Optional.empty();
        }
    }

    /** A file that cannot be read says nothing about the command. Its task reports that, if it matters. */
    private static String head(Optional<Path> file, int bytes) {
        if (file.isEmpty()) {
            return "";
        }
        try (InputStream in = Files.newInputStream(file.get())) {
            return new String(in.readNBytes(bytes), StandardCharsets.ISO_8859_1);
        } catch (IOException unreadable) {
            return "";
        }
    }
}
