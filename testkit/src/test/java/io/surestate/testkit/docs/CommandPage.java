package io.surestate.testkit.docs;

import io.surestate.agent.AgentMain;
import io.surestate.cli.Ssctl;
import io.surestate.command.input.RequestIdOption;
import io.surestate.command.output.OutputOption;
import io.surestate.server.ServerMain;
import io.surestate.testkit.cluster.CommandOutput;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** The command-line reference, from the picocli models. It omits what is hidden, and does not depend on a terminal. */
final class CommandPage {
    /** Most commands have these options, so the page describes them once. */
    private static final List<OptionSpec> COMMON = Stream.of(new OutputOption(), new RequestIdOption())
            .flatMap(mixin -> CommandSpec.forAnnotatedObject(mixin).options().stream())
            .toList();

    private CommandPage() {}

    static String generate() {
        Page page = new Page("Command-line reference", "the help texts of the programs");
        page.block("""
        The programs are [ssctl](#ssctl), [surestated](#surestated) and [surestate-agent](#surestate-agent).
        The options of `ssctl` itself apply to all of its commands, and many commands have these:
        """);
        page.table("Common option", "Description");
        COMMON.forEach(option -> page.row(Page.code(label(option)), lines(option.description())));
        OutputStream nowhere = OutputStream.nullOutputStream();
        CommandLine ssctl = new Ssctl(CommandOutput.context(nowhere, nowhere, Map.of(), Path.of("~"))).whole();
        add(page, "ssctl", ssctl.getCommandSpec());
        add(page, "surestated", CommandSpec.forAnnotatedObject(ServerMain.class));
        add(page, "surestate-agent", CommandSpec.forAnnotatedObject(AgentMain.class));
        return page.text();
    }

    static void add(Page page, String name, CommandSpec command) {
        page.block((name.contains(" ") ? "### " : "## ") + name);
        page.block(lines(command.usageMessage().description()));
        arguments(page, command);
        Map<String, CommandSpec> children = new TreeMap<>();
        command.subcommands().forEach((word, child) -> {
            CommandSpec spec = child.getCommandSpec();
            if (!spec.usageMessage().hidden() && !Arrays.asList(spec.aliases()).contains(word)) {
                children.put(name + " " + word, spec);
            }
        });
        page.block(children.keySet().stream()
                .map(child -> "[" + child + "](#" + child.replace(' ', '-') + ")")
                .collect(Collectors.joining(", ")));
        String footer = lines(command.usageMessage().footer());
        if (!footer.isEmpty()) {
            page.block("```\n" + footer + "\n```");
        }
        children.forEach((child, spec) -> add(page, child, spec));
    }

    private static void arguments(Page page, CommandSpec command) {
        // Sorted, because reflection finds annotated methods in no fixed order.
        Map<String, ArgSpec> options = new TreeMap<>();
        command.options().stream()
                .filter(option -> !option.usageHelp())
                .forEach(option -> options.put(option.longestName(), option));
        List<ArgSpec> shown = Stream.<ArgSpec>concat(command.positionalParameters().stream(), options.values().stream())
                .filter(argument -> !argument.hidden() && (!argument.inherited() || argument.required()))
                .toList();
        if (!shown.isEmpty()) {
            page.table("Argument", "Description");
        }
        for (ArgSpec argument : shown) {
            boolean isCommon =
                    COMMON.stream().anyMatch(option -> Arrays.equals(option.description(), argument.description()));
            page.row(
                    Page.code(label(argument)) + (argument.required() ? " (required)" : ""),
                    isCommon ? "[Common](#command-line-reference)." : lines(argument.description()));
        }
    }

    private static String label(ArgSpec argument) {
        if (argument instanceof OptionSpec option) {
            return String.join(", ", option.names()) + (option.arity().max() == 0 ? "" : " " + option.paramLabel());
        }
        return argument.paramLabel() + (argument.isMultiValue() ? "..." : "");
    }

    private static String lines(String[] help) {
        return Pattern.compile("%[n%]")
                .matcher(String.join("\n", help))
                .replaceAll(escape -> escape.group().formatted())
                .strip();
    }
}
