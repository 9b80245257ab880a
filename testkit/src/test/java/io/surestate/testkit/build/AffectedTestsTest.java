package io.surestate.testkit.build;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.testkit.example.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A test that {@code .ci/affected} misses would let {@code .ci/test --since} pass on a change that fails in CI. */
class AffectedTestsTest {
    @TempDir
    private Path root;

    @BeforeEach
    void commitTwoModules() throws Exception {
        write("low/pom.xml", "</parent><artifactId>low</artifactId>");
        write("high/pom.xml", "</parent><artifactId>high</artifactId><artifactId>low</artifactId>");
        write("low/src/main/java/io/surestate/low/Base.java", "class Base {}\nfinal class Second {}");
        write("low/src/main/java/io/surestate/low/Child.java", "class Child extends Base {}");
        write("low/src/main/java/io/surestate/low/Lonely.java", "class Lonely {}");
        write("low/src/test/java/io/surestate/low/SecondTest.java", "Second second;");
        write("low/src/test/java/io/surestate/low/PageTest.java", "Path.of(\"../README.md\")");
        write("high/src/main/java/io/surestate/high/Provider.java", "class Provider {}");
        write("high/src/main/resources/META-INF/services/service", "io.surestate.high.Provider");
        write("high/src/test/java/io/surestate/high/Fixture.java", "import io.surestate.low.Child;");
        write(
                "high/src/test/java/io/surestate/high/ChildTest.java",
                "@Tag(\"agent\")\n@Tag(\"smoke\")\nFixture fixture;");
        write("high/src/test/java/io/surestate/high/RulesTest.java", "import com.tngtech.archunit.Rule;");
        write("high/src/test/java/io/surestate/high/InstalledIT.java", "");
        write(".gitignore", "target");
        run("git", "init", "-q", "-b", "main");
        commit();
        run("git", "tag", "start");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            low/src/main/java/io/surestate/low/Base.java        | ChildTest InstalledIT RulesTest SecondTest
            low/src/main/java/io/surestate/low/Child.java       | ChildTest InstalledIT RulesTest
            low/src/main/java/io/surestate/low/Lonely.java      | InstalledIT RulesTest
            high/src/main/java/io/surestate/high/Provider.java  | ChildTest InstalledIT RulesTest
            high/src/test/java/io/surestate/high/Fixture.java   | ChildTest RulesTest
            low/src/test/java/io/surestate/low/NewTest.java     | NewTest
            low/src/test/resources/sample                       | InstalledIT PageTest SecondTest
            low/src/main/protobuf/job.proto                     | ChildTest InstalledIT RulesTest PageTest SecondTest
            high/src/main/resources/step.pl                     | ChildTest InstalledIT RulesTest PageTest
            high/pom.xml                                        | ChildTest InstalledIT RulesTest PageTest
            pom.xml                                             | ChildTest InstalledIT RulesTest PageTest SecondTest
            conf/example.yaml                                   | InstalledIT PageTest
            README.md                                           | InstalledIT PageTest
            low/target/Ignored.java                             | ''
            """)
    void selectsTheTestsThatAFileReachesWhetherItIsCommittedOrNot(String file, String tests) throws Exception {
        write(file, "\n");
        assertThat(String.join(" ", affected())).isEqualTo(tests);

        commit();
        assertThat(String.join(" ", affected())).isEqualTo(tests);
    }

    @Test
    void aMovedClassAffectsItsUsersAndADeletedTestDoesNotRun() throws Exception {
        Path sources = root.resolve("low/src/main/java/io/surestate/low");
        Files.move(sources.resolve("Child.java"), sources.resolve("Other.java"));
        Files.delete(root.resolve("high/src/test/java/io/surestate/high/InstalledIT.java"));
        commit();

        assertThat(affected()).containsExactly("ChildTest", "RulesTest");
    }

    @Test
    void aTestThatReadsSourcesIsAffectedByThoseOfAnyModule() throws Exception {
        write("low/src/test/java/io/surestate/low/MainSourcesTest.java", "file(module + \"/src/main/java\")");
        write("low/src/test/java/io/surestate/low/TestSourcesTest.java", "file(module + \"/src/test/java\")");
        commit();
        run("git", "tag", "--force", "start");

        write("high/src/test/java/io/surestate/high/Fixture.java", "\n");
        assertThat(affected()).contains("TestSourcesTest").doesNotContain("MainSourcesTest");
        write("high/src/main/java/io/surestate/high/Provider.java", "\n");
        assertThat(affected()).contains("MainSourcesTest");
    }

    @Test
    void namesTheLongAreas() throws Exception {
        write("high/src/test/java/io/surestate/high/Fixture.java", "\n");

        assertThat(run(Repository.file(".ci/affected").toString(), "start")).contains(".ci/long agent\n");
    }

    @Test
    void anUnknownRevisionFails() throws Exception {
        assertThat(start(Repository.file(".ci/affected").toString(), "unknown").waitFor())
                .isEqualTo(2);
    }

    private List<String> affected() throws Exception {
        return run(Repository.file(".ci/affected").toString(), "start")
                .lines()
                .filter(line -> line.endsWith(".java"))
                .map(line -> line.replaceAll(".*/|[.]java", ""))
                .toList();
    }

    private void commit() throws Exception {
        run("git", "add", "--all");
        run(
                "git",
                "-c",
                "user.name=Test",
                "-c",
                "user.email=test@example.org",
                "commit",
                "-q",
                "--allow-empty",
                "-m",
                "change");
    }

    private void write(String path, String text) throws IOException {
        Files.createDirectories(root.resolve(path).getParent());
        Files.writeString(root.resolve(path), text, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    private String run(String... command) throws Exception {
        Process process = start(command);
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output;
    }

    /** Neither the caller's settings nor the variables that a git hook gets may reach the sample repository. */
    private Process start(String... command) throws IOException {
        ProcessBuilder builder =
                new ProcessBuilder(command).directory(root.toFile()).redirectErrorStream(true);
        builder.environment().keySet().removeIf(name -> name.startsWith("GIT_"));
        builder.environment().put("GIT_CONFIG_GLOBAL", "/dev/null");
        return builder.start();
    }
}
