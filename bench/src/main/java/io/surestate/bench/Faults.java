package io.surestate.bench;

import io.surestate.bench.faults.Campaign;
import io.surestate.bench.faults.CampaignOptions;
import io.surestate.bench.faults.history.History;
import io.surestate.bench.faults.history.HistoryFile;
import io.surestate.bench.faults.inject.FaultKind;
import io.surestate.bench.faults.inject.FaultKinds;
import io.surestate.bench.faults.inject.PlannedFault;
import io.surestate.bench.faults.report.Report;
import io.surestate.bench.faults.testbed.Sandbox;
import io.surestate.bench.faults.testbed.Testbed;
import io.surestate.bench.harness.BenchCluster;
import io.surestate.bench.harness.BenchmarkFailed;
import io.surestate.bench.harness.IntegerArgument;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** This is the command line of the fault campaign. It runs itself again inside a sandbox, and then checks the history. */
@Command(
        name = "faults",
        description = "Inject faults into a cluster under load, check its history and measure the outages.",
        footer = {
            "",
            "It needs root, loop devices, ip, nft, mkfs.ext4, perl, cc and libfuse. The exit code is 1 if a property is violated.",
            "docs/develop/availability.md names the kinds. Options of bench/run, such as --jvm-flags, come before faults."
        })
final class Faults implements Callable<Integer> {
    private static final int SIMULATED_NODES_MAX = 20_000;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(names = "--seed", description = "Decides the order of faults and their targets (default: 1).")
    private long seed = 1;

    @Option(
            names = "--faults",
            paramLabel = "COUNT",
            converter = IntegerArgument.Positive.class,
            description = "Faults that must take effect (default: 300).")
    private int faults = 300;

    @Option(
            names = "--overlap",
            description =
                    "Inject two or three faults together. --faults then counts the rounds in which two took effect.")
    private boolean overlap;

    @Option(
            names = "--distribution",
            paramLabel = "DIRECTORY",
            description = "Run the servers and agents of another version (default: this build).")
    private Optional<Path> distribution = Optional.empty();

    @Option(
            names = "--minutes",
            converter = IntegerArgument.Positive.class,
            description = "Begin no fault after this time (default: no limit).")
    private int minutes = Integer.MAX_VALUE;

    @Option(
            names = "--kinds",
            paramLabel = "KIND",
            split = ",",
            description = "Kinds of fault; * matches any text (default: all).")
    private List<String> kinds = List.of("*");

    @Option(
            names = "--nodes",
            paramLabel = "COUNT",
            converter = IntegerArgument.NotNegative.class,
            description = "Simulated nodes beside the two real ones, at most 20000 (default: 0).")
    private int nodes;

    @Option(
            names = "--out",
            paramLabel = "DIRECTORY",
            description = "A new directory for history and logs (default: faults-SEED).")
    private Optional<Path> out = Optional.empty();

    @Option(
            names = "--check",
            paramLabel = "HISTORY",
            arity = "1..*",
            description = "Only check these histories, and report on them together.")
    private List<Path> check = List.of();

    @Option(names = "--inside-sandbox", hidden = true)
    private boolean inside;

    @Override
    public Integer call() throws IOException {
        if (!check.isEmpty()) {
            return report(check);
        }
        CampaignOptions options = options();
        if (inside) {
            BenchCluster.useShippedFlags("-XX:-UsePerfData");
            Campaign.run(options, spec.commandLine().getOut());
            return CommandLine.ExitCode.OK;
        }
        List<String> missing = Sandbox.missing();
        if (!missing.isEmpty()) {
            throw new BenchmarkFailed("needs " + String.join(", ", missing));
        }
        Files.createDirectories(options.directory());
        if (Sandbox.run(options.cluster(), options.scratch(), again(options)) != 0) {
            throw new BenchmarkFailed("the campaign did not run to its end; its files are in " + options.directory());
        }
        return report(List.of(options.history()));
    }

    private CampaignOptions options() {
        if (nodes > SIMULATED_NODES_MAX) {
            throw misuse("--nodes", nodes, "at most " + SIMULATED_NODES_MAX);
        }
        List<FaultKind> chosen = kinds.stream()
                .flatMap(pattern -> matching(pattern).stream())
                .distinct()
                .toList();
        Path directory = out.orElse(Path.of("faults-" + seed)).toAbsolutePath().normalize();
        if (!directory.toString().matches("[\\w./+-]+")) {
            throw misuse("--out", directory, "a path of letters, digits and ._+-/");
        }
        if (!inside && Files.exists(directory)) {
            throw misuse("--out", directory, "a directory that does not exist");
        }
        if (distribution.isPresent() && !Files.isRegularFile(distribution.get().resolve("bin/surestated"))) {
            throw misuse("--distribution", distribution.get(), "a directory with bin/surestated");
        }
        if (overlap
                && PlannedFault.overlapping(2, chosen, Testbed.SERVERS.get(0), new Random(seed))
                                .size()
                        < 2) {
            throw misuse("--kinds", String.join(",", kinds), "kinds that can overlap");
        }
        return new CampaignOptions(
                directory,
                seed,
                faults,
                overlap,
                distribution.map(Path::toAbsolutePath),
                chosen,
                nodes,
                Duration.ofMinutes(minutes));
    }

    private List<FaultKind> matching(String pattern) {
        String expression = Pattern.quote(pattern).replace("*", "\\E.*\\Q");
        List<FaultKind> found = FaultKinds.ALL.stream()
                .filter(kind -> kind.name().matches(expression))
                .toList();
        if (found.isEmpty()) {
            throw misuse(
                    "--kinds",
                    pattern,
                    FaultKinds.ALL.stream().map(FaultKind::name).collect(Collectors.joining(", ")));
        }
        return found;
    }

    /** Returns this command as it was given, for the sandbox. */
    private List<String> again(CampaignOptions options) {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-XX:-UsePerfData",
                "-Djava.io.tmpdir=" + options.scratch(),
                "-Dbasedir=" + System.getProperty("basedir", ""),
                "-cp",
                System.getProperty("java.class.path"),
                "io.surestate.bench.Benchmarks"));
        command.addAll(spec.root().commandLine().getParseResult().expandedArgs());
        command.add("--inside-sandbox");
        return command;
    }

    private int report(List<Path> files) {
        Map<Path, History> histories = new LinkedHashMap<>();
        for (Path file : files) {
            try {
                histories.put(file, HistoryFile.read(file));
            } catch (IOException unreadable) {
                throw new ParameterException(
                        spec.commandLine(),
                        "HISTORY: " + file + ": " + (Files.exists(file) ? unreadable.getMessage() : "no such file"));
            }
        }
        return Report.print(histories, spec.commandLine().getOut())
                ? CommandLine.ExitCode.OK
                : CommandLine.ExitCode.SOFTWARE;
    }

    private ParameterException misuse(String option, Object value, String expected) {
        return new ParameterException(spec.commandLine(), option + ": " + value + " (expected: " + expected + ")");
    }
}
