package io.surestate.cli;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.UsageMessageSpec;

/** Lays out {@code ssctl --help}: the commands grouped by task, and then the options. */
final class RootHelp {
    private record Section(String heading, List<String> commands) {
        Section(String heading, String commands) {
            this(heading, List.of(commands.split(" ", -1)));
        }
    }

    private static final List<Section> SECTIONS = List.of(
            new Section("Try it", "quickstart dev"),
            new Section("Run jobs", "job service queue secret slurm"),
            new Section("Show and configure", "get apply diff delete watch import"),
            new Section("Operate", "status doctor node maintenance cluster server backup upgrade"),
            new Section("Plan capacity", "usage forecast topology simulate"),
            new Section("Control access", "login logout whoami token user audit"));

    /** These are only named. */
    private static final List<Section> BRIEF = List.of(
            new Section("Edit without files", "tenant reservation region units consumables rules"),
            new Section("Use the ledger", "alloc hold plan ledger request export"),
            new Section("Shortcuts for job", "run ps logs cancel"),
            new Section("Other", "completion version"));

    private RootHelp() {}

    static void install(CommandLine root) {
        UsageMessageSpec usage = root.getCommandSpec().usageMessage();
        usage.sectionMap().put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, RootHelp::commands);
        usage.customSynopsis("ssctl [OPTIONS] COMMAND")
                .optionListHeading("%nOptions of every command:%n")
                .sectionKeys(List.of(
                        UsageMessageSpec.SECTION_KEY_SYNOPSIS_HEADING,
                        UsageMessageSpec.SECTION_KEY_SYNOPSIS,
                        UsageMessageSpec.SECTION_KEY_DESCRIPTION,
                        UsageMessageSpec.SECTION_KEY_COMMAND_LIST,
                        UsageMessageSpec.SECTION_KEY_OPTION_LIST_HEADING,
                        UsageMessageSpec.SECTION_KEY_OPTION_LIST,
                        UsageMessageSpec.SECTION_KEY_FOOTER));
    }

    private static String commands(Help help) {
        StringBuilder text = new StringBuilder();
        for (Section section : SECTIONS) {
            Map<String, Help> commands = new LinkedHashMap<>();
            section.commands()
                    .forEach(name -> Optional.ofNullable(help.subcommands().get(name))
                            .ifPresent(command -> commands.put(name, command)));
            if (!commands.isEmpty()) {
                text.append('\n').append(section.heading()).append(":\n").append(help.commandList(commands));
            }
        }
        text.append('\n');
        BRIEF.forEach(section -> text.append(section.heading() + ": " + String.join(", ", section.commands()) + "\n"));
        return text.toString();
    }
}
