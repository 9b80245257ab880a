package io.surestate.testkit.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.testkit.example.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the relative links of the manual, including their anchors. */
class LinksTest {
    private static final Pattern LINK = Pattern.compile("]\\((?!https?:)([^)#]*)#?([^)]*)\\)");

    @Test
    void noLinkIsBroken() throws IOException {
        List<Path> pages = new ArrayList<>(manual());
        Stream.of("README.md", "CHANGELOG.md", "CONTRIBUTING.md")
                .map(Repository::file)
                .forEach(pages::add);
        List<String> broken = new ArrayList<>();
        for (Path page : pages) {
            broken.addAll(brokenLinks(page));
        }
        assertThat(broken).isEmpty();
    }

    @Test
    void everyPageIsListed() throws IOException {
        List<Path> listed = new ArrayList<>();
        for (String name : List.of("README.md", "docs/README.md", "CONTRIBUTING.md")) {
            Path list = Repository.file(name);
            // The README must lead to the index, and cannot stand in for it.
            LINK.matcher(prose(list))
                    .results()
                    .map(link -> link.group(1))
                    .filter(link -> !name.equals("README.md") || link.equals("docs/README.md"))
                    .forEach(link -> listed.add(list.resolveSibling(link).normalize()));
        }
        assertThat(listed).containsAll(manual().stream().map(Path::normalize).toList());
    }

    @Test
    void findsMissingFilesAndAnchors(@TempDir Path directory) throws IOException {
        Path page = Files.writeString(
                directory.resolve("a.md"), "# A `b`, c\n[x](#a-b-c) [x](b.md) [x](a.md#d)\n```\n# d\n[x](code)\n```\n");
        assertThat(brokenLinks(page)).containsExactly("a.md: ](b.md)", "a.md: ](a.md#d)");
    }

    private static List<Path> manual() throws IOException {
        try (Stream<Path> files = Files.walk(Repository.file("docs"))) {
            return files.filter(file -> file.toString().endsWith(".md")).toList();
        }
    }

    private static List<String> brokenLinks(Path page) throws IOException {
        List<String> broken = new ArrayList<>();
        for (MatchResult link : LINK.matcher(prose(page)).results().toList()) {
            Path target = link.group(1).isEmpty() ? page : page.resolveSibling(link.group(1));
            String anchor = link.group(2);
            if (!Files.exists(target) || (!anchor.isEmpty() && !anchors(target).contains(anchor))) {
                broken.add(page.getFileName() + ": " + link.group());
            }
        }
        return broken;
    }

    private static List<String> anchors(Path page) throws IOException {
        return prose(page)
                .lines()
                .filter(line -> line.startsWith("#"))
                .map(line -> line.toLowerCase(Locale.ROOT)
                        .replaceAll("[^\\w -]", "")
                        .strip()
                        .replace(' ', '-'))
                .toList();
    }

    private static String prose(Path page) throws IOException {
        return Files.readString(page).replaceAll("(?ms)^```.*?^```$", "");
    }
}
