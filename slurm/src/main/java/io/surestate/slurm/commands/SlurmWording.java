package io.surestate.slurm.commands;

import io.surestate.slurm.batch.ClusterQueries;
import io.surestate.slurm.submit.SlurmErrors;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Words the errors by which programs decide under Slurm whether a job is gone or the controller is, since only the first line or
 * its beginning tells them. Pure.
 *
 * @param command is a name such as {@code squeue}
 */
public record SlurmWording(String command, List<String> arguments) {

    private static final String LOAD_JOBS = "slurm_load_jobs error: ";

    private static final String POLICY =
            "Job violates accounting/QOS policy (job submit limit, user's size and/or time limits)";

    /** The first pattern that is found in the servers' message gives Slurm's words. */
    private static final List<Map.Entry<String, String>> RULES = List.of(
            Map.entry("^qos: ", "Invalid qos specification"),
            Map.entry("^tenant: ", "Invalid account or account/partition combination specified"),
            Map.entry("^class: .* is not open to ", "Access/permission denied"),
            Map.entry("^timeLimit: ", "Requested time limit is invalid (missing or exceeds some limit)"),
            Map.entry("submittedJobs|maxPending(Jobs|Tasks) of tenant|the \\S+ of class ", POLICY),
            Map.entry("^groups\\.\\S+\\.count: ", "More processors requested than permitted"),
            Map.entry("^dependenc", "Job dependency problem"));

    /** Returns how Slurm's command begins its other errors. */
    public String prefix() {
        return command + ": error: ";
    }

    /** Returns the first line for a cluster that does not answer, or whose answer to a change was lost. */
    public String unavailable(boolean outcomeUnknown) {
        if (command.matches("sacct|sacctmgr|sreport")) {
            return prefix() + "Problem talking to the database: Connection refused";
        }
        return action()
                + (outcomeUnknown
                        ? "Socket timed out on send/recv operation"
                        : "Unable to contact slurm controller (connect failure)");
    }

    /** Returns the words that go before the message, if it tells of a rule that a submitted job breaks. */
    public Optional<String> brokenRule(String message) {
        return RULES.stream()
                .filter(rule -> command.matches("sbatch|srun|salloc")
                        && Pattern.compile(rule.getKey()).matcher(message).find())
                .map(rule -> SlurmErrors.failedSubmission(command) + rule.getValue() + ": ")
                .findFirst();
    }

    /** Returns the whole error for an unknown job, if this command only reads jobs. Galaxy compares all of it. */
    public Optional<String> unknownJob(String message) {
        return Optional.of(LOAD_JOBS + ClusterQueries.INVALID_ID)
                .filter(line -> action().equals(LOAD_JOBS) && message.contains(ClusterQueries.INVALID_ID));
    }

    private String action() {
        return switch (command) {
            case "squeue" -> LOAD_JOBS;
            case "sinfo" -> "slurm_load_partitions: ";
            case "sdiag" -> "slurm_get_statistics: ";
            case "scontrol" -> ofScontrol();
            case "scancel" -> prefix() + "Kill job error: ";
            case "sbatch", "srun", "salloc" -> prefix() + SlurmErrors.failedSubmission(command);
            default -> prefix();
        };
    }

    private String ofScontrol() {
        String words = arguments.stream()
                .filter(word -> !word.startsWith("-"))
                .collect(Collectors.joining(" "))
                .toLowerCase(Locale.ROOT);
        return Map.of(
                        "show job", LOAD_JOBS,
                        "show node", "slurm_load_node error: ",
                        "show part", "slurm_load_partitions error: ",
                        "show conf", "slurm_load_ctl_conf error: ")
                .entrySet()
                .stream()
                .filter(entry -> words.startsWith(entry.getKey()))
                .map(Map.Entry::getValue)
                .findFirst()
                .orElse(prefix());
    }
}
