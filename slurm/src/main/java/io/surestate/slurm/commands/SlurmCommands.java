package io.surestate.slurm.commands;

import io.surestate.command.CliContext;
import io.surestate.command.connect.Connection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/** Lists Slurm's commands. */
public final class SlurmCommands {
    private SlurmCommands() {}

    /** Returns the commands by name, for picocli. */
    public static Map<String, Supplier<Object>> all(CliContext context, Connection connection) {
        Map<String, Supplier<Object>> specs = new LinkedHashMap<>();
        byName(context, connection)
                .forEach((name, maker) -> specs.put(name, () -> maker.get().spec()));
        return specs;
    }

    private static Map<String, Supplier<SlurmCommand>> byName(CliContext context, Connection connection) {
        Map<String, Supplier<SlurmCommand>> commands = new LinkedHashMap<>();
        commands.put("sbatch", () -> new Sbatch(context, connection));
        commands.put("srun", () -> new Srun(context, connection));
        commands.put("salloc", () -> new Salloc(context, connection));
        commands.put("squeue", () -> new Squeue(context, connection));
        commands.put("sacct", () -> new Sacct(context, connection));
        commands.put("scancel", () -> new Scancel(context, connection));
        commands.put("sinfo", () -> new Sinfo(context, connection));
        commands.put("scontrol", () -> new Scontrol(context, connection));
        commands.put("sacctmgr", () -> new Sacctmgr(context, connection));
        commands.put("sshare", () -> new Sshare(context, connection));
        commands.put("sreport", () -> new Sreport(context, connection));
        commands.put("sdiag", () -> new Sdiag(context, connection));
        commands.put("sstat", () -> new Sstat(context, connection));
        commands.put("seff", () -> new Seff(context, connection));
        return commands;
    }

    /**
     * Returns the command of a line such as {@code slurm squeue -h}, if picocli would only pass on its arguments. Building a command
     * line with that library takes nearly as long as such a command.
     */
    public static Optional<IntSupplier> plain(CliContext context, Connection connection, List<String> words) {
        if (words.size() < 2 || !words.get(0).equals("slurm")) {
            return Optional.empty();
        }
        List<String> rest = words.subList(2, words.size());
        if (rest.stream().anyMatch(word -> word.startsWith("@"))) {
            return Optional.empty();
        }
        return Optional.ofNullable(byName(context, connection).get(words.get(1)))
                .map(maker -> {
                    SlurmCommand command = maker.get();
                    command.setArguments(rest);
                    return command::call;
                });
    }
}
