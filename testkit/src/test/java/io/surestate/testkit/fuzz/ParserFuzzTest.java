package io.surestate.testkit.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Coverage-guided fuzzing of the parsers: a short seeded run, or with {@code -Dfuzz.seconds=3600} a long one with a random seed. */
class ParserFuzzTest {
    private static final Path SEEDS = Path.of("src/test/resources/fuzz");

    @Test
    @Tag("parsers")
    @Tag("smoke")
    void everyParserAcceptsItsSeeds() throws IOException {
        Set<String> seeded = new TreeSet<>();
        for (Path seed : seeds()) {
            seeded.add(ParserFuzzTarget.parse(Files.readAllBytes(seed)));
        }
        assertThat(seeded).isEqualTo(ParserFuzzTarget.PARSERS.keySet());
    }

    /** A fuzzer seldom finds what only length triggers, such as a regular expression that recurses. */
    @Test
    @Tag("parsers")
    void aWordAndItsSeparatorMayRepeatThousandsOfTimes() throws IOException {
        SoftAssertions softly = new SoftAssertions();
        for (Path seed : seeds()) {
            String text = Files.readString(seed);
            Set<String> tried = new HashSet<>();
            Matcher word = Pattern.compile("(\\w+)(\\W?)").matcher(text).region(text.indexOf('\n'), text.length());
            while (word.find()) {
                for (String part : List.of(word.group(1), word.group())) {
                    if (tried.add(part)) {
                        String input = new StringBuilder(text)
                                .insert(word.start(), part.repeat(30_000 / part.length()))
                                .toString();
                        softly.assertThatCode(() ->
                                        ParserFuzzTarget.fuzzerTestOneInput(input.getBytes(StandardCharsets.UTF_8)))
                                .as("%s: %s", seed.getFileName(), part)
                                .doesNotThrowAnyException();
                    }
                }
            }
        }
        softly.assertAll();
    }

    @Test
    @Tag("parsers")
    void noInputCrashesAParserOrExhaustsMemoryOrTime(@TempDir Path corpus) throws Exception {
        Path findings = Files.createDirectories(Path.of("target/fuzz"));
        Path log = findings.resolve("fuzz.log");
        int seconds = Integer.getInteger("fuzz.seconds", 0);
        Process fuzzer = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin/java").toString(),
                        "-Xmx512m",
                        "-XX:+UseSerialGC",
                        "-cp",
                        System.getProperty("java.class.path"),
                        "com.code_intelligence.jazzer.Jazzer",
                        "--target_class=" + ParserFuzzTarget.class.getName(),
                        "--instrumentation_includes=io.surestate.manifest.**:io.surestate.cli.**:io.surestate.server.raft.**:io.surestate.server.attestation.**",
                        "--custom_hook_includes=io.surestate.manifest.**:io.surestate.cli.**",
                        "--reproducer_path=" + findings,
                        "-artifact_prefix=" + findings + "/",
                        "-max_len=32768",
                        "-timeout=60",
                        "-rss_limit_mb=2048",
                        seconds == 0 ? "-seed=1" : "-seed=0",
                        seconds == 0 ? "-runs=5000" : "-max_total_time=" + seconds,
                        corpus.toString(),
                        SEEDS.toString())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            assertThat(fuzzer.waitFor())
                    .as("exit code; see %s", log.toAbsolutePath())
                    .isZero();
            assertThat(Files.readString(log, StandardCharsets.ISO_8859_1)).contains("NEW", "DONE");
        } finally {
            fuzzer.destroyForcibly();
        }
    }

    private static List<Path> seeds() throws IOException {
        try (Stream<Path> files = Files.list(SEEDS)) {
            return files.sorted().toList();
        }
    }
}
