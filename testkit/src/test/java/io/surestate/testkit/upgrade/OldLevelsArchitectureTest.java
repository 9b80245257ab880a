package io.surestate.testkit.upgrade;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.node.AgentVersions;
import io.surestate.testkit.example.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Only the module {@code statemachine} knows the levels that every served cluster has, and the releases before the last. This rule
 * reads sources, because the compiler inlines constants, and because Perl, Python and protobuf must obey it too.
 */
class OldLevelsArchitectureTest {
    private static final Pattern MENTION = Pattern.compile(String.join(
            "|",
            "FeatureLevels\\.([A-Z_]+)\\b",
            "(?:[Ff]eature ?[Ll]evel|_LEVEL =|\\(job_(?:field|value)\\) = \\{level:)(?:\\(\\))?[ (<>=]+([1-9]\\d*)",
            "(?<![\\w.])(0\\.\\d+\\.0)(?!\\.?\\w)"));

    /** These record all releases, or have the versions of other programs. */
    private static final List<String> EXEMPT = List.of("dist/src/main/deb/share/changelog");

    private static boolean isOld(MatchResult mention) {
        if (mention.group(1) != null) {
            return !mention.group(1).equals("OLDEST_SERVED")
                    && constant(mention.group(1)) <= FeatureLevels.OLDEST_SERVED;
        }
        return mention.group(2) != null
                ? Integer.parseInt(mention.group(2)) <= FeatureLevels.OLDEST_SERVED
                : AgentVersions.isOutdated(mention.group(3));
    }

    private static int constant(String name) {
        try {
            return FeatureLevels.class.getField(name).getInt(null);
        } catch (ReflectiveOperationException unknown) {
            throw new IllegalArgumentException(name, unknown);
        }
    }

    private static List<String> oldMentions(String text) {
        return MENTION.matcher(text)
                .results()
                .filter(OldLevelsArchitectureTest::isOld)
                .map(MatchResult::group)
                .toList();
    }

    @Test
    void onlyTheStateMachineNamesAnOldLevelOrRelease() throws IOException {
        Path top = Repository.file("");
        List<Path> roots;
        try (Stream<Path> modules = Files.list(top)) {
            roots = modules.filter(module -> !module.endsWith("statemachine"))
                    .map(module -> module.endsWith("conf") ? module : module.resolve("src/main"))
                    .filter(Files::isDirectory)
                    .toList();
        }
        assertThat(roots).contains(top.resolve("server/src/main"));
        List<String> found = new ArrayList<>();
        for (Path root : roots) {
            try (Stream<Path> files = Files.walk(root)) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    String name = top.relativize(file).toString();
                    if (!EXEMPT.contains(name) && !name.contains("__pycache__")) {
                        oldMentions(Files.readString(file, ISO_8859_1)).forEach(text -> found.add(name + ": " + text));
                    }
                }
            }
        }
        assertThat(found).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "level < FeatureLevels.LEASES",
                "meta.getFeatureLevel() >= 8",
                "int CORDONS_LEVEL = 8;",
                "// Needs feature level 12.",
                "(job_field) = {level: 10,",
                "# An agent up to 0.6.0."
            })
    void theRuleFindsEachKindOfMention(String line) {
        assertThat(oldMentions(line)).hasSize(1);
    }
}
