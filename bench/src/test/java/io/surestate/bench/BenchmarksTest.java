package io.surestate.bench;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import picocli.CommandLine.Command;

class BenchmarksTest {
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    private int run(String... args) {
        return Benchmarks.commandLine()
                .setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(err, true))
                .execute(args);
    }

    @Test
    void listsEveryBenchmarkOfTheModuleInALineWithItsArguments() {
        JavaClasses all = new ClassFileImporter()
                .withImportOption(new ImportOption.DoNotIncludeTests())
                .importPackages("io.surestate.bench");
        List<String> benchmarks = all.stream()
                .filter(type -> type.isAnnotatedWith(Command.class)
                        && !type.isEquivalentTo(Benchmarks.class)
                        && !type.isEquivalentTo(JmhBenchmark.class))
                .map(type -> Benchmarks.JMH.contains(type.reflect())
                        ? type.getSimpleName()
                        : type.getAnnotationOfType(Command.class).name())
                .toList();
        assertThat(run("--list")).isZero();
        List<String> lines = out.toString().lines().toList();
        assertThat(lines)
                .extracting(line -> line.substring(0, line.indexOf(' ')))
                .containsExactlyInAnyOrderElementsOf(benchmarks);
        assertThat(lines)
                .anyMatch(line -> line.matches("NodeLossTime LOSSES LEASE_SECONDS AGENTS +Measure the time .*"))
                .anyMatch(line -> line.matches("ColdStart \\[SECONDS] +Measure how long .*"))
                .anyMatch(line -> line.matches("PlacementBench \\[JMH_OPTION\\.\\.\\.] +Measure the time .*"));
    }

    @Test
    void everyBenchmarkHasItsCommandOnAPage() throws IOException {
        StringBuilder pages = new StringBuilder();
        try (Stream<Path> files = Files.walk(Path.of("../docs"))) {
            for (Path page :
                    files.filter(file -> file.toString().endsWith(".md")).toList()) {
                pages.append(Files.readString(page));
            }
        }
        List<String> commands = new ArrayList<>();
        Benchmarks.commandLine().getSubcommands().keySet().forEach(name -> commands.add("bench/run " + name));
        try (Stream<Path> files = Files.list(Path.of("."))) {
            files.filter(Files::isRegularFile)
                    .filter(Files::isExecutable)
                    .forEach(script -> commands.add("bench/" + script.getFileName()));
        }

        assertThat(commands)
                .contains("bench/run GangBench", "bench/busy-site")
                .filteredOn(command -> !Pattern.compile(Pattern.quote(command) + "(?![\\w-])")
                        .matcher(pages)
                        .find())
                .as("benchmarks that no page in docs names; describe or delete them")
                .isEmpty();
    }

    @Test
    void clustersThatAreBusyInTurnNeedHalfTheGpusWhenPooled(@TempDir Path directory) throws IOException {
        String header = "submission_time,duration,num_gpu\n";
        Path day = Files.writeString(directory.resolve("day.csv"), header + "0,100,64\n200,100,8\n400,100,8\n");
        Path night = Files.writeString(directory.resolve("night.csv"), header + "100,100,8\n300,100,8\n500,100,8\n");

        assertThat(run("ClusterPooling", "--wait", "0", day.toString(), night.toString()))
                .isZero();

        assertThat(out.toString()).contains("apart: 16 GPUs, load 50.0 %", "pooled: 8 GPUs, load 100.0 %");
    }

    @Test
    void podsThatAskForAQuarterUseOnlyThatOfWholeGpus(@TempDir Path directory) throws IOException {
        Path nodes = Files.writeString(
                directory.resolve("nodes.csv"), "sn,cpu_milli,memory_mib,gpu,model\nn,64000,65536,5,T4\n");
        Path pods = Files.writeString(
                directory.resolve("pods.csv"),
                "name,cpu_milli,memory_mib,num_gpu,gpu_milli,gpu_spec\np,100,10,1,250,\n");

        assertThat(run("PlacementMixes", "--whole-gpus", nodes.toString(), pods.toString(), "1"))
                .isZero();

        assertThat(out.toString()).contains("100.00 % of the GPUs with shares", "25.00 % with whole GPUs");
    }

    @Test
    void aJobThatEndsAtAQuarterOfItsLimitLetsTheNextStartEarlierThanExpected(@TempDir Path directory)
            throws IOException {
        Path log = Files.writeString(directory.resolve("two.swf"), """
                ; MaxProcs: 4
                1 0 0 3600 4 -1 -1 4 14400 -1 1 1 1 -1 1 -1 -1 -1
                2 0 0 60 4 -1 -1 4 14400 -1 1 2 1 -1 1 -1 -1 -1
                """);

        assertThat(run("StartAccuracy", log.toString())).isZero();

        assertThat(out.toString())
                .contains("1 of 2 jobs waited; median wait 60 min; error: median 180 min", "factor of two 0 %");
    }

    @Test
    void everyClaimantReclaimsItsGpus() {
        assertThat(run("Reclaim", "--nodes", "2")).isZero();

        assertThat(out.toString())
                .contains("singles | 16 of 16", "nodes | 16 of 16", "elastic | 16 of 16", "gang | 1 of 1");
    }

    @Test
    void aPartitionWaitsBesideAnotherAsItDoesAlone() {
        assertThat(run("PartitionWaits", "--partitions", "2", "--hours", "6")).isZero();

        assertThat(out.toString().lines().skip(2))
                .hasSize(2)
                .allMatch(row -> row.matches("\\| . (\\| \\S+ h )\\1\\| \\+0\\.0% .*"))
                .anyMatch(row -> !row.contains("0.00 h"));
    }

    @ParameterizedTest
    @CsvSource({
        "'', NAME: missing (expected: ",
        "Nothing 1, 'NAME: \"Nothing\" (expected: '",
        "NodeLossTime 1, 'Missing required parameters: ''LEASE_SECONDS'', ''AGENTS'''",
        "NodeLossTime 1 many 3, '(LEASE_SECONDS): \"many\" (expected: a whole number, 1 or more)'",
        "NodeLossTime 1 10 0, '(AGENTS): \"0\" (expected: a whole number, 1 or more)'",
        "ScaleLoad 100000 2, NODES: 100000 (expected: at most 20000)",
        "NodeLossTime 1 10 1, AGENTS: 1 (expected: 2 or more)",
        "supernodes no-such-file.csv, TRACE: no-such-file.csv (expected: a readable file)",
        "supernodes pom.xml, submission_time",
        "supernodes --load 0, '--load: \"0\" (expected: 1 to 100, or saturated)'",
        "supernodes --fake-nodes 16x4, '--fake-nodes: \"16x4\" (expected: supernodes'",
        "supernodes --apply nothing:, --apply",
        "faults --kinds kill, '--kinds: kill (expected: stop-leader, '",
        "faults --nodes 20001, '--nodes: 20001 (expected: at most 20000)'",
        "faults --out /, '--out: / (expected: a directory that does not exist)'",
        "faults --check nothing.jsonl, 'HISTORY: nothing.jsonl: no such file'",
        "faults --check pom.xml, 'HISTORY: pom.xml: line 1 is no event'",
        "PlacementBench nothing, 'JMH_OPTION: \"nothing\" (expected: a pattern that matches one of '",
        "PlacementBench (, 'JMH_OPTION: \"(\" (expected: a regular expression'",
        "PlacementBench -f many, many"
    })
    void refusesWhatItCannotRun(String arguments, String message) {
        String[] words = arguments.isEmpty() ? new String[0] : arguments.split(" ", -1);
        assertThat(run(words)).isEqualTo(CommandLine.ExitCode.USAGE);
        assertThat(err.toString()).startsWith("bench/run: ").contains(message);
        assertThat(err.toString().lines()).hasSizeLessThanOrEqualTo(3);
    }
}
