package io.surestate.bench;

import io.surestate.api.Names;
import java.io.IOException;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Collectors;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.runner.BenchmarkList;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.RunnerException;
import org.openjdk.jmh.runner.format.OutputFormat;
import org.openjdk.jmh.runner.format.OutputFormatFactory;
import org.openjdk.jmh.runner.options.ChainedOptionsBuilder;
import org.openjdk.jmh.runner.options.CommandLineOptionException;
import org.openjdk.jmh.runner.options.CommandLineOptions;
import org.openjdk.jmh.runner.options.Options;
import org.openjdk.jmh.runner.options.OptionsBuilder;
import org.openjdk.jmh.runner.options.VerboseMode;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The command that runs the JMH benchmarks of one class; its description is in the annotation of that class. */
@Command
final class JmhBenchmark implements Callable<Integer> {
    private final Class<?> type;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Parameters(
            arity = "0..*",
            paramLabel = "JMH_OPTION",
            description = "Options of JMH, such as -prof gc or -p nodes=1000 (-h lists them), and names of methods.")
    private List<String> options = List.of();

    private JmhBenchmark(Class<?> type) {
        this.type = type;
    }

    static CommandLine command(Class<?> type) {
        CommandLine command = new CommandLine(new JmhBenchmark(type)).setUnmatchedOptionsArePositionalParams(true);
        command.getCommandSpec()
                .name(type.getSimpleName())
                .usageMessage()
                .description(type.getAnnotation(Command.class).description());
        return command;
    }

    @Override
    public Integer call() throws IOException, RunnerException {
        CommandLineOptions chosen = parse();
        if (chosen.shouldHelp()) {
            chosen.showHelp();
            return CommandLine.ExitCode.OK;
        }
        chosen.getIncludes().forEach(this::requirePattern);
        chosen.getExcludes().forEach(this::requirePattern);
        ChainedOptionsBuilder builder = new OptionsBuilder().parent(chosen).shouldFailOnError(true);
        Collection<String> methods = chosen.getIncludes().isEmpty() ? List.of("") : chosen.getIncludes();
        methods.forEach(method -> builder.include(Pattern.quote(type.getName() + ".") + ".*" + method));
        Options all = builder.build();
        requireMatch(all);
        new Runner(all).run();
        return CommandLine.ExitCode.OK;
    }

    private void requirePattern(String pattern) {
        try {
            Pattern.compile(pattern);
        } catch (PatternSyntaxException bad) {
            throw new ParameterException(
                    spec.commandLine(), Names.message("JMH_OPTION", pattern, "a regular expression"), bad);
        }
    }

    /** JMH's own exception for this has no message. */
    private void requireMatch(Options chosen) {
        OutputFormat silent = OutputFormatFactory.createFormatInstance(System.out, VerboseMode.SILENT);
        if (BenchmarkList.defaultList()
                .find(silent, chosen.getIncludes(), chosen.getExcludes())
                .isEmpty()) {
            String methods = Arrays.stream(type.getMethods())
                    .filter(method -> method.isAnnotationPresent(Benchmark.class))
                    .map(Method::getName)
                    .sorted()
                    .collect(Collectors.joining(", "));
            throw new ParameterException(
                    spec.commandLine(),
                    Names.message("JMH_OPTION", String.join(" ", options), "a pattern that matches one of " + methods));
        }
    }

    private CommandLineOptions parse() {
        try {
            return new CommandLineOptions(options.toArray(String[]::new));
        } catch (CommandLineOptionException mistake) {
            throw new ParameterException(spec.commandLine(), String.valueOf(mistake.getMessage()), mistake);
        }
    }
}
