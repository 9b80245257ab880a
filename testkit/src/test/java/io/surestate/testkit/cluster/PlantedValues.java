package io.surestate.testkit.cluster;

import io.surestate.api.Tokens;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Makes values that must not be stored, and searches files for them. */
public final class PlantedValues {
    private PlantedValues() {}

    /** The value is random, so that compression leaves it as it is. */
    public static String unique() {
        return Tokens.generate().substring(20);
    }

    public static List<Path> filesWith(String text, Path directory) throws IOException {
        List<Path> found = new ArrayList<>();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(Files::isRegularFile)
                    .filter(path -> !path.toString().matches(".*(\\.so|/ballast)"))
                    .toList()) {
                if (content(file).contains(text)) {
                    found.add(file);
                }
            }
        }
        return found;
    }

    private static String content(Path file) throws IOException {
        try {
            return Files.readString(file, StandardCharsets.ISO_8859_1);
        } catch (NoSuchFileException deletedMeanwhile) {
            return "";
        }
    }
}
