package io.surestate.testkit.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.testkit.example.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A tagged test runs only in the profile of that name, so a tag without one would hide the test. */
class TestProfilesTest {
    @Test
    void everyTagHasAProfileThatIsDocumented() throws IOException {
        String pom = Files.readString(Repository.file("pom.xml"));
        Set<String> tags = new TreeSet<>();
        for (String module : find("<module>(\\S+)</module>", pom)) {
            for (Path source : sources(Repository.file(module + "/src/test/java"))) {
                tags.addAll(find("(?m)^ *@Tag\\(\"(.+)\"\\)", Files.readString(source)));
            }
        }

        assertThat(find("<id>(\\w+)</id>\\s*<properties>\\s*<groups>\\1</groups>", pom))
                .containsExactlyInAnyOrderElementsOf(tags);
        assertThat(find("(?m)^\\| `-P(\\w+)` ", Files.readString(Repository.file("CONTRIBUTING.md"))))
                .containsExactlyInAnyOrderElementsOf(tags);
    }

    private static List<String> find(String pattern, String text) {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .map(match -> match.group(1))
                .toList();
    }

    private static List<Path> sources(Path root) throws IOException {
        if (!Files.isDirectory(root)) {
            return List.of();
        }
        try (Stream<Path> files = Files.walk(root)) {
            return files.filter(Files::isRegularFile).toList();
        }
    }
}
