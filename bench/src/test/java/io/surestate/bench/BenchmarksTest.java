package io.surestate.bench;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.surestate.bench.compare.Compare;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;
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
                .map(type -> type.isEquivalentTo(Compare.class) || type.isEquivalentTo(Faults.class)
                        ? type.getSimpleName().toLowerCase(Locale.ROOT)
                        : type.getSimpleName())
                .toList();
        assertThat(run("--list")).isZero();
        List<String> lines = out.toString().lines().toList();
        assertThat(lines)
                .extracting(line -> line.substring(0, line.indexOf(' ')))
                .containsExactlyInAnyOrderElementsOf(benchmarks);
        assertThat(lines)
                .anyMatch(line -> line.matches("JobLoad JOBS TASKS CALLERS NODES WARM_UP_JOBS +Measure jobs .*"))
                .anyMatch(line -> line.matches("DeviceRaceLoad \\[CLIENTS] \\[COMMITS] +Measure commits .*"))
                .anyMatch(line -> line.matches("PlacementBench \\[JMH_OPTION\\.\\.\\.] +Measure the time .*"));
    }

    @ParameterizedTest
    @CsvSource({
        "'', NAME: missing (expected: ",
        "Nothing 1, 'NAME: \"Nothing\" (expected: '",
        "JobLoad 600 64, 'Missing required parameters: ''CALLERS'', ''NODES'', ''WARM_UP_JOBS'''",
        "JobLoad 600 many 16 40 300, '(TASKS): \"many\" (expected: a whole number, 1 or more)'",
        "JobLoad 600 64 0 40 300, '(CALLERS): \"0\" (expected: a whole number, 1 or more)'",
        "ScaleLoad 100000 2, NODES: 100000 (expected: at most 20000)",
        "NodeLossTime 1 10 1, AGENTS: 1 (expected: 2 or more)",
        "CommitLoad here 1 1 1, 'server: \"here\" (expected: host:port'",
        "TopologyComparison no-such-file.csv, TRACE: no-such-file.csv: no such file",
        "TopologyComparison ., TRACE: .: cannot be read",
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
