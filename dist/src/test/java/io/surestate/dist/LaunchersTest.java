package io.surestate.dist;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the start scripts pass to Java from a path with spaces and other characters that shells and sed interpret. */
class LaunchersTest {
    private Path home;

    @BeforeEach
    void install(@TempDir Path directory) throws IOException {
        home = directory.toRealPath().resolve("R&D  tools #[2] \\new");
        Files.createDirectories(home.resolve("bin"));
        Files.createDirectories(home.resolve("lib"));
        for (String script : List.of(
                "ssctl", "surestated", "surestate-agent", "surestate-commands", "surestate-login", "surestate-java")) {
            Files.copy(Shell.source().resolve("dist/src/main/bin/" + script), home.resolve("bin/" + script));
        }
        Files.copy(
                Shell.source().resolve("cli/src/main/resources/io/surestate/cli/resident/command-table"),
                home.resolve("lib/command-table"));
        Files.writeString(home.resolve("release"), "JAVA_VERSION=\"25.0.3\"\n");
        Files.createFile(home.resolve("lib/a.jar"));
        Files.createFile(home.resolve("lib/b.jar"));
        Path java = Files.writeString(
                home.resolve("bin/java"), "#!/bin/sh\nprintf '%s\\n' \"CLASSPATH=$CLASSPATH\" \"$@\"\n");
        Files.setPosixFilePermissions(java, PosixFilePermissions.fromString("rwx------"));
    }

    private List<String> arguments(String program, String newArchives) {
        Shell shell = new Shell(home, Map.of("JAVA_HOME", home.toString(), "SURESTATE_MAKE_ARCHIVE", newArchives));
        return shell.run("sh bin/" + program + " 'my file'", 60)
                .output()
                .lines()
                .toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"ssctl", "surestated", "surestate-agent"})
    void passesTheClassDataArchiveAsOneArgument(String program) throws IOException {
        assertThat(arguments(program, "")).doesNotContain("").endsWith("my file");
        assertThat(arguments(program, home.toString()))
                .contains("-XX:ArchiveClassesAtExit=" + home.resolve(program + ".jsa"));

        Path archive = Files.createFile(home.resolve("lib/" + program + ".jsa"));
        assertThat(arguments(program, "")).contains("-XX:SharedArchiveFile=" + archive);
    }

    @Test
    void ssctlLeavesTheCallersVariablesAlone() throws IOException {
        Files.writeString(home.resolve("bin/java"), "#!/bin/sh\necho $home $java $jar $launcher $version\n");
        Shell shell = new Shell(home, Map.of("JAVA_HOME", home.toString()));

        assertThat(shell.run("env home=a java=b jar=c launcher=d version=e sh bin/ssctl slurm sbatch", 60)
                        .output())
                .isEqualTo("a b c d e\n");
    }

    @ParameterizedTest
    @CsvSource({"surestate-commands, resident.CommandServiceMain", "surestate-login, login.LoginMain"})
    void theServicesOfALoginHostUseTheArchiveOfSsctl(String program, String main) throws IOException {
        Path archive = Files.createFile(home.resolve("lib/ssctl.jsa"));

        assertThat(arguments(program, ""))
                .contains("-XX:SharedArchiveFile=" + archive)
                .endsWith("io.surestate.cli." + main, "my file");
    }

    /** Without a release file, it is a wrapper that has to be asked. */
    @ParameterizedTest
    @CsvSource({"24.0.2, true", "1.8.0_452, true", "17.0.15, false", "24, false", "1.8.0_452, false", "9, false"})
    void passesOverAnOlderJava(String version, boolean hasRelease) throws IOException {
        Path old = Files.createDirectories(home.resolve("old/bin")).getParent();
        Path java = Files.writeString(
                old.resolve("bin/java"), "#!/bin/sh\necho 'openjdk full version \"" + version + "\"' >&2\n");
        Files.setPosixFilePermissions(java, PosixFilePermissions.fromString("rwx------"));
        if (hasRelease) {
            Files.writeString(old.resolve("release"), "JAVA_VERSION=\"" + version + "\"\n");
        }
        Shell shell = new Shell(
                home,
                Map.of(
                        "SURESTATE_JAVA",
                        java.toString(),
                        "JAVA_HOME",
                        old.toString(),
                        "PATH",
                        old + "/bin:" + home + "/bin:" + System.getenv("PATH")));

        assertThat(shell.run("sh bin/ssctl status", 60).output()).endsWith("SsctlMain\nstatus\n");
    }

    @Test
    void passesTheServersOptionsFileAsOneArgument() {
        assertThat(arguments("surestated", "")).contains("@" + home.resolve("lib/surestated.options"));
    }

    @ParameterizedTest
    @CsvSource({
        "SURESTATED_OPTS, '', -XX:+UseG1GC",
        "SURESTATED_OPTS, -XX:+UseStringDeduplication -XX:+PrintGC, -XX:+UseG1GC",
        "SURESTATED_OPTS, -XX:+UseSerialGC, -XX:+UseSerialGC",
        "SURESTATED_OPTS, -Da=b -XX:-UseSerialGC -XX:+UseZGC -Dc=d, -XX:+UseZGC",
        "JAVA_TOOL_OPTIONS, -XX:+UseSerialGC, -XX:+UseSerialGC"
    })
    void selectsExactlyOneGarbageCollector(String variable, String options, String collector) throws IOException {
        Files.copy(
                Shell.source().resolve("dist/src/main/lib/surestated.options"), home.resolve("lib/surestated.options"));
        Files.writeString(
                home.resolve("bin/java"), "#!/bin/sh\nexec \"$JDK/bin/java\" -XX:+PrintCommandLineFlags \"$@\"\n");
        Shell shell = new Shell(
                home, Map.of("JAVA_HOME", home.toString(), "JDK", System.getProperty("java.home"), variable, options));

        assertThat(shell.run("sh bin/surestated", 60)
                        .output()
                        .lines()
                        .filter(line -> line.contains("-XX:+PrintCommandLineFlags"))
                        .flatMap(line -> List.of(line.split(" ")).stream()))
                .filteredOn(argument -> argument.matches("-XX:\\+Use\\w+GC"))
                .containsExactly(collector);
    }

    /** Otherwise the first file that Java opens takes the descriptor. */
    @ParameterizedTest
    @CsvSource({"sh,0", "sh,1", "sh,2", "sh,0 1 2", "bash,0 1 2"})
    void opensTheNullDeviceOnClosedStandardDescriptors(String shell, String closed) throws IOException {
        Files.writeString(home.resolve("bin/java"), """
                #!/bin/sh
                found=$(for fd in 0 1 2; do readlink /proc/$$/fd/$fd || echo closed; done)
                cat >descriptors <<END
                $found
                END
                """);
        Files.createFile(home.resolve("file"));

        new Shell(home, Map.of("JAVA_HOME", home.toString()))
                .run(shell + " bin/ssctl status <file >file 2>file " + closed.replaceAll("[012]", "$0>&-"), 60);

        assertThat(Files.readAllLines(home.resolve("descriptors")))
                .containsExactlyElementsOf(Stream.of("0", "1", "2")
                        .map(fd -> closed.contains(fd) ? "/dev/null" : home + "/file")
                        .toList());
    }

    @Test
    void trainsOnlyForANewArchive() {
        assertThat(arguments("surestated", "")).endsWith("io.surestate.server.ServerMain", "my file");
        assertThat(arguments("surestated", home.toString())).endsWith("io.surestate.server.TrainingMain", "my file");
    }

    @ParameterizedTest
    @ValueSource(strings = {"surestated", "surestate-agent"})
    void putsEveryJarOnTheClassPath(String program) {
        assertThat(arguments(program, "")).contains("CLASSPATH=" + home + "/lib/a.jar:" + home + "/lib/b.jar");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "sacct",
                "sacctmgr",
                "salloc",
                "sbatch",
                "scancel",
                "scontrol",
                "sdiag",
                "seff",
                "sinfo",
                "squeue",
                "srun",
                "sreport",
                "sshare",
                "sstat"
            })
    void aLinkRunsTheSlurmCommandOfItsName(String command) throws IOException {
        Files.copy(
                Shell.source().resolve("dist/src/main/slurm/" + command),
                Files.createDirectory(home.resolve("slurm")).resolve(command),
                LinkOption.NOFOLLOW_LINKS);

        Files.copy(Shell.source().resolve("dist/src/main/lib/ssctl-client.pl"), home.resolve("lib/ssctl-client.pl"));
        Stream.of("bin/ssctl", "lib/ssctl-client.pl")
                .forEach(program -> assertThat(home.resolve(program).toFile().setExecutable(true))
                        .isTrue());
        Shell shell = new Shell(home, Map.of("JAVA_HOME", home.toString(), "SSCTL_RESIDENT", "0"));

        assertThat(shell.run("slurm/" + command + " 'my file'", 60).output().lines())
                .endsWith("slurm", command, "my file");
    }

    @Test
    void savesExportedFunctionsForSbatch() throws IOException {
        Files.writeString(home.resolve("bin/java"), "#!/bin/sh\necho \"$SURESTATE_CALLER_FUNCTIONS\" | base64 -d\n");
        Shell shell = new Shell(home, Map.of("SURESTATE_JAVA", home + "/bin/java"));

        assertThat(shell.run("bash -c 'module() { echo loaded; }; export -f module; sh bin/ssctl slurm sbatch'", 60)
                        .output())
                .contains("BASH_FUNC_module", "echo loaded");
    }

    @Test
    void savesOnlyTheValuesThatAreNotUtf8() throws IOException {
        Files.writeString(
                home.resolve("bin/java"),
                "#!/bin/sh\necho \"$SURESTATE_CALLER_FUNCTIONS\" | base64 -d | od -An -tx1\n");
        Shell shell = new Shell(home, Map.of("SURESTATE_JAVA", home + "/bin/java"));

        assertThat(shell.run("env A=$(printf '\\351') B=\"$(printf '\\303\\251\\nx')\" sh bin/ssctl slurm sbatch", 60)
                        .output()
                        .strip())
                .isEqualTo("41 3d e9 00");
    }

    @Test
    void savesEveryValueThatIsNotAsciiOnAHostWithoutTheLocale() throws IOException {
        Files.writeString(
                home.resolve("bin/java"),
                "#!/bin/sh\necho \"$SURESTATE_CALLER_FUNCTIONS\" | base64 -d | tr '\\0' '\\n' | sort | od -An -tx1\n");
        Shell shell = new Shell(home, Map.of("SURESTATE_JAVA", home + "/bin/java"));
        Path launcher = home.resolve("bin/ssctl");
        Files.writeString(launcher, Files.readString(launcher).replace("C.UTF-8", "xx.UTF-8"));

        assertThat(shell.run("env A=$(printf '\\351') B=$(printf '\\303\\251') C=plain sh bin/ssctl slurm sbatch", 60)
                        .output()
                        .strip())
                .isEqualTo("41 3d e9 0a 42 3d c3 a9 0a");
    }

    @Test
    void refusesMoreThanItCanSave() throws IOException {
        Files.writeString(home.resolve("bin/java"), "#!/bin/sh\necho started\n");
        Shell shell = new Shell(home, Map.of("SURESTATE_JAVA", home + "/bin/java"));
        String command = "env A=$(printf '\\351%%0%dd' 0) sh bin/ssctl slurm sbatch 2>&1";

        assertThat(shell.run(command.formatted(96_000), 60).output()).isEqualTo("started\n");
        assertThat(shell.run(command.formatted(99_000), 60).output())
                .contains("at most 96 kB")
                .doesNotContain("started");
    }

    /** A job without an owner of steps makes the thin client start the launcher again. */
    @Test
    void exportedFunctionsSurviveASecondPassThroughTheLauncher() throws IOException {
        Files.copy(Shell.source().resolve("dist/src/main/lib/ssctl-srun.pl"), home.resolve("lib/ssctl-srun.pl"));
        // The stand-in of the client finds no command service.
        Files.writeString(home.resolve("lib/ssctl-step.pl"), "become_jvm();");
        Files.writeString(home.resolve("bin/java"), "#!/bin/sh\necho \"$SURESTATE_CALLER_FUNCTIONS\" | base64 -d\n");
        String functions = "BASH_FUNC_a%%=() { x=1; " + "echo ~?>; ".repeat(20) + "\n}\0";
        Shell shell = new Shell(
                home,
                Map.of(
                        "SURESTATE_JAVA", home + "/bin/java",
                        "SURESTATE_HOSTFILE", home + "/.surestate-batch/hostfile",
                        "SURESTATE_CALLER_FUNCTIONS",
                                Base64.getMimeEncoder().encodeToString(functions.getBytes(StandardCharsets.UTF_8))));

        assertThat(shell.run("perl -tXC0 \"$PWD/lib/ssctl-srun.pl\" true", 60).output())
                .contains(functions);
    }

    /** The client's stand-in prints the place, and then what the launcher has prepared. */
    @ParameterizedTest
    @CsvSource({
        "'', job list, service",
        "'', --server job --plaintext --tenant=a job --timeout 1s wait x, resident",
        "'', get -o json jobs, service",
        "'', job logs submit, resident",
        "'', '', own",
        "'', slurm sbatch job.sh, service environment",
        "'', slurm srun true, resident environment TTIN",
        "'', slurm srun --pty sh, own environment TTIN",
        "17, slurm srun true, own environment TTIN",
        "'', slurm scontrol requeue 17, service",
        "17, slurm scontrol RequeueHold 17, service TERM",
        "17, slurm scontrol show job, service"
    })
    void runsACommandAsTheTableSays(String job, String arguments, String expected) throws IOException {
        Files.writeString(home.resolve("lib/ssctl-client.pl"), """
        print join ' ', $ARGV[0], (defined $ENV{SURESTATE_CALLER_FUNCTIONS} ? 'environment' : ()),
            grep { $SIG{$_} eq 'IGNORE' } qw(TERM TTIN);
        """);
        Shell shell = new Shell(home, Map.of("SLURM_JOB_ID", job, "SSCTL_RESIDENT", "1"));

        assertThat(shell.run("env --default-signal sh bin/ssctl " + arguments, 60)
                        .output())
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "simulate --pool=p, 4",
        "simulate --workload sacct:jobs, 4",
        "simulate --policy surestate, 4",
        "simulate --pools, 1",
        "diff --replay 30d, 4",
        "diff --replay 2h, 1",
        "job fetch j, 4",
        "pool --pool p, 1"
    })
    void optimizesOnlyLongReplaysAndTransfers(String arguments, int compilers) {
        assertThat(arguments("ssctl " + arguments, "")).contains("-XX:TieredStopAtLevel=" + compilers);
    }

    @Test
    void choosesUtf8IfTheLocaleOfOneCategoryIsNotInstalled() throws IOException {
        Files.writeString(home.resolve("bin/java"), "#!/bin/sh\necho \"$LC_ALL\"\n");
        Shell shell = new Shell(home, Map.of("SURESTATE_JAVA", home + "/bin/java"));

        assertThat(shell.run("env LC_ALL= LANG=C.UTF-8 LC_TIME=xx_YY sh bin/ssctl version", 60)
                        .output())
                .isEqualTo("C.UTF-8\n");
    }

    @Test
    void savesTheLimitOnOpenFilesForSbatch() throws IOException {
        Files.writeString(home.resolve("bin/java"), "#!/bin/sh\necho \"$SURESTATE_CALLER_NOFILE\"\n");
        Shell shell = new Shell(home, Map.of("SURESTATE_JAVA", home + "/bin/java"));

        assertThat(shell.run("bash -c 'ulimit -Sn 300; sh bin/ssctl slurm sbatch'", 60)
                        .output()
                        .strip())
                .isEqualTo("300");
    }
}
