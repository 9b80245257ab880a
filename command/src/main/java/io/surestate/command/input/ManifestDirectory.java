package io.surestate.command.input;

import io.surestate.command.Caller;
import io.surestate.command.CliException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Lists the manifests in a directory. */
public final class ManifestDirectory {
    private static final Pattern FILE_NAME = Pattern.compile("(?is)[^.].*\\.(ya?ml|json)");
    private static final int FILES_MAX = 1_000;

    private ManifestDirectory() {}

    /** Returns the YAML and JSON files directly in a directory, by name and without hidden ones. A broken link counts, so that it is reported. */
    public static List<Path> list(Caller caller, Path directory) {
        caller.requireOwnProcess();
        try (Stream<Path> entries = Files.list(directory)) {
            List<Path> files = entries.filter(file -> FILE_NAME
                            .matcher(String.valueOf(file.getFileName()))
                            .matches())
                    .filter(file -> Files.isRegularFile(file) || !Files.exists(file))
                    .limit(FILES_MAX + 1)
                    .sorted()
                    .toList();
            if (files.size() > FILES_MAX) {
                throw CliException.usage(directory + ": too many files (expected: at most " + FILES_MAX + ")");
            }
            return files;
        } catch (AccessDeniedException denied) {
            throw CliException.usage(directory + ": cannot be read: Permission denied");
        } catch (IOException | UncheckedIOException unreadable) {
            throw CliException.usage(directory + ": cannot be read: " + unreadable.getMessage());
        }
    }
}
