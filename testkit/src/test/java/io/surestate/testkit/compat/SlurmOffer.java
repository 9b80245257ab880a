package io.surestate.testkit.compat;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Lists the options of Slurm's commands. They parse their own arguments, so each candidate is tried. */
final class SlurmOffer {
    private static final List<String> COMMANDS = List.of(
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
            "sreport",
            "srun",
            "sshare",
            "sstat");
    private static final Pattern OPTION = Pattern.compile("(?<![\\w-])(--[a-z][a-z0-9-]+|-[a-zA-Z]\\b)");
    private static final String UNKNOWN = "--no-such-option";
    /** It is never contacted, because parsing fails first. */
    private static final String SERVER = "127.0.0.1:1";

    private SlurmOffer() {}

    /** Tries the options that the help, the usage line or the released list names. */
    static Offer all(Set<String> released) {
        Offer offer = new Offer();
        for (String command : COMMANDS) {
            String help = CommandOutput.of(SERVER, "slurm", command, "--help").out();
            String usage = CommandOutput.of(SERVER, "slurm", command, "--usage").out();
            Set<String> candidates = new TreeSet<>();
            OPTION.matcher(usage + "\n" + help)
                    .results()
                    .map(MatchResult::group)
                    .forEach(candidates::add);
            released.stream()
                    .filter(item -> item.startsWith(command + " "))
                    .forEach(item -> candidates.add(item.substring(command.length() + 1)));
            candidates.stream()
                    .filter(option -> parses(command, option))
                    .forEach(option -> offer.add(command + " " + option));
        }
        return offer;
    }

    /** The first unknown word may become the option's value; the second cannot. */
    private static boolean parses(String command, String option) {
        return CommandOutput.of(SERVER, "slurm", command, option, UNKNOWN, UNKNOWN)
                .err()
                .contains(UNKNOWN + ": unknown option");
    }
}
