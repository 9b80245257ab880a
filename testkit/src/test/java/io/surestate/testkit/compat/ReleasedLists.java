package io.surestate.testkit.compat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * The lists of what was released, one file each.
 *
 * @param directory of the files
 */
record ReleasedLists(Path directory) {
    private static final String CORRECTIONS = "corrections.txt";
    private static final String ENDING = ".txt";

    /** Those of this repository. */
    static ReleasedLists ofRepository() {
        return new ReleasedLists(Path.of("src/test/resources/released").toAbsolutePath());
    }

    /** Empty if there is no such list yet. */
    NavigableSet<String> read(String list) {
        Path file = file(list);
        return Files.exists(file)
                ? Collections.unmodifiableNavigableSet(new TreeSet<>(lines(file)))
                : Collections.emptyNavigableSet();
    }

    void write(String list, NavigableSet<String> items) {
        try {
            Files.writeString(file(list), String.join("\n", items) + "\n", StandardCharsets.UTF_8);
        } catch (IOException cannotWrite) {
            throw new UncheckedIOException(cannotWrite);
        }
    }

    /** Names of all lists that there are. */
    NavigableSet<String> names() {
        try (var files = Files.list(directory)) {
            NavigableSet<String> names = new TreeSet<>();
            files.map(file -> String.valueOf(file.getFileName()))
                    .filter(name -> name.endsWith(ENDING) && !name.equals(CORRECTIONS))
                    .forEach(name -> names.add(name.substring(0, name.length() - ENDING.length())));
            return names;
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    List<Correction> corrections() {
        return Correction.parseAll(lines(directory.resolve(CORRECTIONS)));
    }

    private Path file(String list) {
        return directory.resolve(list + ENDING);
    }

    private static List<String> lines(Path file) {
        try {
            return Files.readAllLines(file, StandardCharsets.UTF_8);
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }
}
