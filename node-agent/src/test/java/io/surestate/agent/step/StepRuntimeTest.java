package io.surestate.agent.step;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The installation of the step runtime. */
class StepRuntimeTest {
    private static final Path SOURCES = Path.of("src/main/resources/io/surestate/agent/step");

    @TempDir
    Path scripts;

    private static List<Path> below(Path root) throws IOException {
        try (Stream<Path> files = Files.walk(root)) {
            return files.map(root::relativize).toList();
        }
    }

    @Test
    void everySourceIsInstalledForEveryAccount() throws IOException {
        StepRuntime.install(scripts);

        for (Path source : below(SOURCES)) {
            Path installed =
                    scripts.resolve(source.startsWith("Step") ? "step" : "").resolve(source);
            assertThat(installed).exists();
        }
        for (Path installed : below(scripts.resolve("step").toRealPath())) {
            assertThat(Files.getPosixFilePermissions(scripts.resolve("step").resolve(installed)))
                    .contains(PosixFilePermission.OTHERS_READ, PosixFilePermission.OTHERS_EXECUTE);
        }
    }

    @Test
    void everyModuleCompilesWithoutAWarning() throws IOException, InterruptedException {
        StepRuntime.install(scripts);
        Process perl = new ProcessBuilder(Stream.concat(
                                Stream.of("perl", "-I" + scripts.resolve("step"), "-e", "require for @ARGV"),
                                StepModules.shipped().texts().keySet().stream())
                        .toList())
                .redirectErrorStream(true)
                .start();

        assertThat(new String(perl.getInputStream().readAllBytes(), UTF_8)).isEmpty();
        assertThat(perl.waitFor()).isZero();
    }

    private Path installVersion(String comment) throws IOException {
        SortedMap<String, String> texts = new TreeMap<>(StepModules.shipped().texts());
        texts.merge("Step/Job.pm", "# " + comment + "\n", String::concat);
        StepRuntime.install(scripts, new StepModules(texts));
        return scripts.resolve("step").toRealPath().resolve("Step/Job.pm");
    }

    @Test
    void anUpgradeLeavesThePreviousModulesAndDeletesOlderOnes() throws IOException {
        Path first = installVersion("first");
        Path second = installVersion("second");
        Path third = installVersion("third");
        assertThat(installVersion("third")).isEqualTo(third);

        assertThat(first).doesNotExist();
        assertThat(second).content().endsWith("# second\n");
        assertThat(third).content().endsWith("# third\n");
    }

    @Test
    void aDamagedModuleIsMended() throws IOException {
        Files.writeString(installVersion("only"), "");

        assertThat(installVersion("only")).content().endsWith("# only\n");
    }

    /** A program of 0.4.0 that has just started loads its libraries from beside itself. */
    @Test
    void theLibrariesOfARunningReleaseStay() throws IOException {
        Path library = Files.writeString(scripts.resolve("surestate-pmi.pl"), "1;");
        Path program = Files.writeString(scripts.resolve("surestate-step"), "old");

        StepRuntime.install(scripts);

        assertThat(library).hasContent("1;");
        assertThat(program).hasSameBinaryContentAs(SOURCES.resolve("surestate-step"));
    }
}
