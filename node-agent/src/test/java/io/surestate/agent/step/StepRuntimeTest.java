package io.surestate.agent.step;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.agent.batch.RuntimePath;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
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
        Path version = StepRuntime.install(scripts);

        for (Path source : below(SOURCES).stream()
                .filter(file -> !file.endsWith("run-module"))
                .toList()) {
            assertThat(Files.getPosixFilePermissions(version.resolve(source)))
                    .contains(PosixFilePermission.OTHERS_READ, PosixFilePermission.OTHERS_EXECUTE);
        }
    }

    @Test
    void everyModuleCompilesWithoutAWarning() throws IOException, InterruptedException {
        Process perl = new ProcessBuilder(Stream.concat(
                                Stream.of("perl", "-I" + StepRuntime.install(scripts), "-e", "require for @ARGV"),
                                StepModules.shipped().texts().keySet().stream().filter(name -> name.endsWith(".pm")))
                        .toList())
                .redirectErrorStream(true)
                .start();

        assertThat(new String(perl.getInputStream().readAllBytes(), UTF_8)).isEmpty();
        assertThat(perl.waitFor()).isZero();
    }

    private Path installVersion(String comment) throws IOException {
        SortedMap<String, String> texts = new TreeMap<>(StepModules.shipped().texts());
        texts.merge("Step/Job.pm", "# " + comment + "\n", String::concat);
        return StepRuntime.install(scripts, new StepModules(texts));
    }

    @Test
    void aVersionStaysUntilItsLastTaskHasEnded() throws IOException {
        Path unused = installVersion("first");
        Path used = installVersion("second");
        Path current = installVersion("third");
        String name = String.valueOf(used.getFileName());
        OlderRuntimes older = new OlderRuntimes(current, Map.of("a", name, "b", name));

        older.release("a");
        older.sweep();
        assertThat(unused).doesNotExist();
        assertThat(used.resolve("Step/Job.pm")).content().endsWith("# second\n");

        older.release("b");
        assertThat(used).doesNotExist();
        assertThat(current.resolve("slurm/srun")).isExecutable();
    }

    @Test
    void aDamagedModuleIsMended() throws IOException {
        Files.writeString(installVersion("only").resolve("Step/Job.pm"), "");

        assertThat(installVersion("only").resolve("Step/Job.pm")).content().endsWith("# only\n");
    }

    @Test
    void theFilesOfAReleaseStayUntilItsLastTaskHasEnded() throws IOException {
        Files.createSymbolicLink(scripts.resolve("step"), Files.createDirectory(scripts.resolve("step-1")));
        List<String> files = List.of("surestate-step", "surestate-park", "step/Syscalls.pm", "launcher.pl");
        for (String file : files) {
            Files.writeString(scripts.resolve(file), "old");
        }
        Path current = StepRuntime.install(scripts);
        OlderRuntimes older = new OlderRuntimes(current, Map.of("a", OlderRuntimes.UNVERSIONED));

        older.sweep();
        assertThat(files).allSatisfy(file -> assertThat(scripts.resolve(file)).hasContent("old"));

        older.release("a");
        assertThat(scripts.toFile().list())
                .containsExactlyInAnyOrder("launcher.pl", "mounts", String.valueOf(current.getFileName()));
    }

    @Test
    void aJobDoesNotInheritTheVersionOfTheJobThatSubmittedIt() {
        String other = "/e/lib/runtime-" + new UUID(1, 2);

        assertThat(RuntimePath.addToPath(
                        other + "/slurm:/d/lib/slurm:/d/lib64:/x/d/lib:/d/lib:" + other, Path.of("/d/lib/v")))
                .isEqualTo("/d/lib/v/slurm:/d/lib/v/slurm:/d/lib64:/x/d/lib:/d/lib/v:/d/lib/v:/d/lib/v:/d/lib");
    }
}
