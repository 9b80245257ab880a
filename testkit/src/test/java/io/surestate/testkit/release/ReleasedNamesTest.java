package io.surestate.testkit.release;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.surestate.testkit.example.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each name in the generated reference pages of the last release still exists, or the newest upgrade notes name it. */
class ReleasedNamesTest {
    private static final String PAGE = """
            ### ssctl a
            | Argument | Description |
            | `-o, --output FORMAT` | Such as `json`. |
            | `JOB` | A job. |
            ### ssctl b
            | `--output FORMAT` | The same. |
            ## Routes
            | Route | Purpose | Query |
            | `GET /v1/a` | Lists `all`. | `stale`, `page` |
            """;

    @ParameterizedTest
    @ValueSource(strings = {"cli.md", "configuration.md", "http.md", "job.md", "metrics.md"})
    void eachNameExistsOrIsInTheUpgradeNotes(String page) throws Exception {
        String path = "docs/reference/" + page;
        String commit = output(Repository.file(".ci/release").toString(), "--commit", "newest")
                .orElseThrow()
                .strip();
        assumeTrue(
                output("git", "cat-file", "-e", commit + "^{commit}").isPresent(),
                "skipped: the repository lacks the commit " + commit + " of the last release");
        String released = output("git", "show", commit + ":" + path).orElseThrow();

        assertThat(names(released)).hasSizeGreaterThan(100);
        assertThat(unannounced(
                        released,
                        Files.readString(Repository.file(path)),
                        Files.readString(Repository.file("CHANGELOG.md"))))
                .as("names that have left %s, and that the newest upgrade notes do not give in backticks", page)
                .isEmpty();
    }

    @Test
    void findsARemovedOptionCommandAndParameter() {
        String later =
                PAGE.replace("-o, --output", "-o").replace("ssctl b", "ssctl c").replace("`stale`, ", "");

        assertThat(unannounced(PAGE, later, ""))
                .containsExactly("ssctl a > --output", "ssctl b", "Routes > GET /v1/a > stale");
        assertThat(unannounced(PAGE, PAGE.replaceAll("json|JOB|all|FORMAT", "OTHER"), ""))
                .isEmpty();
    }

    @Test
    void onlyTheWholeNameInTheNewestUpgradeNotesCounts() {
        String later = PAGE.replace("-o, --output", "-o");
        String changelog =
                "# Changelog\n## 2\n### Upgrade notes\n%s\n### Other\n`--output`\n## 1\n### Upgrade notes\n`--output`\n";

        assertThat(unannounced(PAGE, later, changelog.formatted("Replace `ssctl a --output json`.")))
                .isEmpty();
        assertThat(unannounced(PAGE, later, changelog.formatted("Use `--output-file` for --output.")))
                .hasSize(1);
        assertThat(unannounced(PAGE, later, "\n## 2\n## 1\n### Upgrade notes\n`--output`\n"))
                .hasSize(1);
    }

    /** A command or a route that is gone stands for its options or parameters too. */
    private static List<String> unannounced(String released, String current, String changelog) {
        Set<List<String>> gone = names(released);
        gone.removeAll(names(current));
        String newest =
                find("(?s)\n## (.*?)(?=\n## |\\z)", changelog).findFirst().orElse("");
        List<String> announced = find("(?s)\n### Upgrade notes\n(.*?)(?=\n### |\\z)", newest)
                .flatMap(ReleasedNamesTest::code)
                .toList();
        return gone.stream()
                .filter(name -> !gone.contains(name.subList(0, name.size() - 1)))
                .filter(name -> announced.stream()
                        .noneMatch(
                                Pattern.compile("(?<![\\w-])" + Pattern.quote(name.get(name.size() - 1)) + "(?![\\w-])")
                                        .asPredicate()))
                .map(name -> String.join(" > ", name))
                .toList();
    }

    /** Returns the commands, and the code in the tables outside their prose. Each follows its heading and the subject of its row. */
    private static Set<List<String>> names(String page) {
        Set<List<String>> names = new LinkedHashSet<>();
        String heading = "";
        List<String> columns = List.of();
        for (String line : page.lines().toList()) {
            List<String> cells = find("\\| (.*?) (?=\\|)", line).toList();
            if (line.startsWith("##")) {
                heading = line.replaceFirst("#+ ", "");
                if (heading.matches("(ssctl|surestate)[a-z -]*")) {
                    names.add(List.of(heading));
                }
            } else if (line.startsWith("| `") && columns.contains("Argument")) {
                for (String option : find("[` ](--?\\w[\\w-]*)", cells.get(0)).toList()) {
                    names.add(List.of(heading, option));
                }
            } else if (line.startsWith("| `")) {
                String subject = code(cells.get(0)).findFirst().orElseThrow();
                names.add(List.of(heading, subject));
                for (int i = 1; i < columns.size(); i++) {
                    if (!List.of("Description", "Purpose").contains(columns.get(i))) {
                        for (String part : code(cells.get(i)).toList()) {
                            names.add(List.of(heading, subject, part));
                        }
                    }
                }
            } else if (line.startsWith("| ")) {
                columns = cells;
            }
        }
        return names;
    }

    private static Stream<String> code(String markdown) {
        return find("`([^`]+)`", markdown);
    }

    private static Stream<String> find(String pattern, String text) {
        return Pattern.compile(pattern).matcher(text).results().map(match -> match.group(1));
    }

    /** Returns what a command prints, or nothing if it fails. */
    private static Optional<String> output(String... command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command)
                .directory(Repository.file("").toFile())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        return process.waitFor() == 0 ? Optional.of(output) : Optional.empty();
    }
}
