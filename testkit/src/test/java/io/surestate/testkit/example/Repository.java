package io.surestate.testkit.example;

import java.nio.file.Files;
import java.nio.file.Path;

/** Files of this repository, wherever below it the tests run. */
public final class Repository {
    private Repository() {}

    public static Path file(String path) {
        Path directory = Path.of("").toAbsolutePath();
        while (directory != null && !Files.exists(directory.resolve("proto/pom.xml"))) {
            directory = directory.getParent();
        }
        if (directory == null) {
            throw new IllegalStateException(
                    "directory: " + Path.of("").toAbsolutePath() + " (expected: in the repository)");
        }
        return directory.resolve(path);
    }
}
