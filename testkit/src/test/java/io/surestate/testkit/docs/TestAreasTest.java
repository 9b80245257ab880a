package io.surestate.testkit.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.testkit.example.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A tagged test runs only with its area, so an area that nobody knows of would hide the test. */
class TestAreasTest {
    /** It marks the short cases that CI runs, and is no area. */
    private static final String SMOKE = "smoke";

    /** It marks the tests of no area that only CI runs. */
    private static final String SLOW = "slow";

    private final List<Set<String>> tagsOfClasses = new ArrayList<>();

    @BeforeEach
    void readTags() throws IOException {
        for (String module : find("<module>(\\S+)</module>", Files.readString(Repository.file("pom.xml")))) {
            for (Path source : sources(Repository.file(module + "/src/test/java"))) {
                String text = Files.readString(source);
                Set<String> tags = Set.copyOf(find("(?m)^ *@Tag\\(\"(.+)\"\\)", text));
                if (text.contains("\n@Tag(\"" + SLOW + "\")")) {
                    assertThat(tags)
                            .as(
                                    "the tags in %s, whose long tests CI would run too; tag its other methods instead",
                                    source)
                            .containsExactly(SLOW);
                }
                if (!tags.isEmpty()) {
                    assertThat(source.toString())
                            .as("a name that .ci/tagged finds")
                            .matches(".*(Test|IT)\\.java");
                    tagsOfClasses.add(tags);
                }
            }
        }
    }

    @Test
    void everyAreaIsDocumented() throws IOException {
        assertThat(find("(?m)^\\| `([a-z]+)` ", Files.readString(Repository.file("CONTRIBUTING.md"))))
                .containsExactlyInAnyOrderElementsOf(areas(tags -> true));
    }

    /** The image takes minutes to build before its first test. */
    @Test
    void ciRunsATestClassOfEveryAreaButTheImage() {
        Set<String> skipped = areas(tags -> true);
        skipped.removeAll(areas(tags -> tags.contains(SMOKE) || tags.contains("safety")));

        assertThat(skipped).containsExactly("image");
    }

    private Set<String> areas(Predicate<Set<String>> ofClasses) {
        return tagsOfClasses.stream()
                .filter(ofClasses)
                .flatMap(Set::stream)
                .filter(tag -> !tag.equals(SMOKE) && !tag.equals(SLOW))
                .collect(Collectors.toCollection(TreeSet::new));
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
