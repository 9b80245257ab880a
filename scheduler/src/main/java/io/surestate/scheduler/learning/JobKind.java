package io.surestate.scheduler.learning;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.Label;
import io.surestate.api.v1.TaskGroup;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Identifies jobs of one tenant that are expected to behave alike. The label {@value #LABEL} names a kind. Without it,
 * jobs are of one kind if they have, digits aside, the same image and the same Slurm job name up to a parenthesis, or
 * the same shell script, or the same program and first operand.
 *
 * @param fingerprint a 64-bit hash of what they have in common
 */
public record JobKind(String tenant, long fingerprint) {
    public static final String LABEL = "surestate.io/kind";

    /** These are the names that sbatch gives to a job without a script file. */
    private static final Set<String> NO_NAME = Set.of("wrap", "sbatch");

    private static final Set<String> SHELLS = Set.of("sh", "bash", "dash", "zsh");
    private static final long FNV_OFFSET = 0xcbf29ce484222325L;
    private static final long FNV_PRIME = 0x100000001b3L;

    public static JobKind of(Job job) {
        Optional<String> stated = value(job.getSpec().getLabelsList(), LABEL);
        if (stated.isPresent()) {
            return named(job.getTenant(), stated.get());
        }
        if (job.getSpec().getGroupsCount() == 0) {
            return named(job.getTenant(), "");
        }
        TaskGroup first = job.getSpec().getGroups(0);
        return new JobKind(
                job.getTenant(),
                slurmName(job)
                        .filter(name -> !NO_NAME.contains(name))
                        .map(name -> fingerprint(first, List.of(upTo(name, '('))))
                        .orElseGet(() -> fingerprintOfCommand(first)));
    }

    /** A sealed group keeps this value, since its command cannot be read. */
    public static long fingerprintOfCommand(TaskGroup group) {
        return group.hasSealed() ? group.getSealed().getKind() : fingerprint(group, program(group.getCommandList()));
    }

    private static long fingerprint(TaskGroup group, List<String> words) {
        long hash = addWithoutDigits(FNV_OFFSET, upTo(group.getImage(), '@'));
        for (String word : words) {
            hash = addWithoutDigits(hash, word);
        }
        return hash;
    }

    /** Returns whether sbatch or srun submitted the job. */
    public static boolean isSlurm(Job job) {
        return slurmName(job).isPresent();
    }

    /** Returns the name that sbatch or srun gave the job. */
    public static Optional<String> slurmName(Job job) {
        return value(job.getSpec().getAnnotationsList(), "slurm/job-name");
    }

    /** Returns the kind of jobs with this value of the label. */
    public static JobKind named(String tenant, String name) {
        long hash = FNV_OFFSET;
        for (int i = 0; i < name.length(); i++) {
            hash = (hash ^ name.charAt(i)) * FNV_PRIME;
        }
        return new JobKind(tenant, hash);
    }

    private static List<String> program(List<String> command) {
        if (command.size() < 2) {
            return command;
        }
        String program = command.get(0);
        if (SHELLS.contains(program.substring(program.lastIndexOf('/') + 1))
                && command.get(1).matches("-[a-z]*c")) {
            return command;
        }
        return command.stream()
                .skip(1)
                .filter(word -> !word.startsWith("-") && word.chars().anyMatch(Character::isLetter))
                .findFirst()
                .map(operand -> List.of(program, operand))
                .orElse(List.of(program));
    }

    private static long addWithoutDigits(long start, String word) {
        long hash = start;
        for (int i = 0; i < word.length(); i++) {
            char next = word.charAt(i);
            if (next < '0' || next > '9') {
                hash = (hash ^ next) * FNV_PRIME;
            }
        }
        return hash * FNV_PRIME;
    }

    private static String upTo(String text, char end) {
        int at = text.indexOf(end);
        return at < 0 ? text : text.substring(0, at);
    }

    /** Returns the value of a label or annotation. */
    public static Optional<String> value(List<Label> labels, String key) {
        return labels.stream()
                .filter(label -> label.getKey().equals(key))
                .map(Label::getValue)
                .findFirst();
    }
}
