package io.surestate.slurm.commands;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Writes the answers to {@code --usage} and {@code --help}, which name only what the command itself takes. Pure. */
final class SlurmHelp {
    private static final Map<String, String> OPERANDS = Map.of(
            "srun", " executable [args...]",
            "sbatch", " executable [args...]",
            "salloc", " [command [args...]]",
            "scancel", " [job_id[_index][.step]...]",
            "scontrol", " [command]",
            "sacctmgr", " show entity [conditions...]",
            "sreport", " entity report [conditions...]",
            "seff", " job");

    private SlurmHelp() {}

    static String usage(String name, List<String> options) {
        String synopsis = Stream.concat(options.stream(), Stream.of("--help", "--usage", "-V|--version"))
                .collect(Collectors.joining("] [", "[", "]"));
        return folded("Usage: " + name + " " + synopsis, "    ") + OPERANDS.getOrDefault(name, "");
    }

    static String help(String name, List<String> description, List<String> footer, List<String> options) {
        return Stream.of(
                        Stream.of("Usage: " + name + " [OPTIONS]" + OPERANDS.getOrDefault(name, "")),
                        description.stream().map(line -> folded(line.formatted(), "")),
                        Stream.of(
                                "",
                                "All options that it takes:",
                                folded("  " + String.join(" ", options), "  "),
                                "",
                                "Help options:",
                                "  --help         Show this help.",
                                "  --usage        List only the options.",
                                "  -V, --version  Show the version.",
                                "",
                                "Variables such as SSCTL_SERVER choose the cluster. So do the options of ssctl, before the word slurm."),
                        footer.stream().map(line -> line.formatted().replace("ssctl slurm ", "")))
                .flatMap(lines -> lines)
                .collect(Collectors.joining("\n"));
    }

    /** Joins at least two items with commas, and the last one with this conjunction. */
    static String enumerate(List<String> items, String conjunction) {
        int last = items.size() - 1;
        return String.join(", ", items.subList(0, last)) + conjunction + items.get(last);
    }

    private static String folded(String text, String indent) {
        return text.replaceAll("(.{1,90})(?: |$)", "$1\n" + indent).stripTrailing();
    }
}
