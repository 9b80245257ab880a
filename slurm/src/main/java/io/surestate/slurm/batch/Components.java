package io.surestate.slurm.batch;

import io.surestate.api.BatchSupervisor;
import io.surestate.api.JobClasses;
import io.surestate.api.v1.EnvVar;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.Label;
import io.surestate.api.v1.TaskGroup;
import io.surestate.command.CliException;
import io.surestate.command.input.Submitter;
import io.surestate.command.input.Values;
import io.surestate.slurm.options.ComponentRule;
import io.surestate.slurm.options.JobOption;
import io.surestate.slurm.options.Option;
import io.surestate.slurm.options.OptionSyntax;
import io.surestate.slurm.options.SlurmOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Reads command lines whose components are separated by a colon, and maps a heterogeneous job's components to groups. */
public final class Components {
    public static final String SEPARATOR = ":";
    /** This matches the variables that repeat what one component requested. */
    public static final Pattern REQUEST_VARIABLE = Pattern.compile(
            "SLURM_(NTASKS\\w*|NPROCS|TASKS_PER_NODE|CPUS_PER_\\w+|GPUS|GPUS_PER_\\w+|GPU_BIND|MEM_PER_\\w+|JOB_PARTITION)");

    private Components() {}

    /** Parses the command line of sbatch or salloc, {@code OPTIONS [: OPTIONS]... OPERANDS}. The first component gets the operands. */
    public static SlurmOptions parseJob(OptionSyntax syntax, List<String> words) {
        SlurmOptions first = syntax.parseUntilOperand(words);
        while (first.operands().indexOf(SEPARATOR) == 0) {
            SlurmOptions next = syntax.parseUntilOperand(
                    first.operands().subList(1, first.operands().size()));
            first.clearOperands();
            next.operands().forEach(first::addOperand);
            next.clearOperands();
            next.get(JobOption.WRAP.ifDeclared()).ifPresent(command -> first.put(JobOption.WRAP, command));
            first.addComponent(next);
        }
        return first;
    }

    /**
     * Parses the command line of srun, {@code OPTIONS [COMMAND] [: OPTIONS [COMMAND]]...}. A component without a command runs the next
     * one's. A colon is an argument after {@code --}, and after a command unless {@link StepSeparator} says otherwise.
     *
     * @param heterogeneousJob whether srun is called in a heterogeneous job
     */
    public static SlurmOptions parseStep(List<String> words, boolean heterogeneousJob) {
        List<SlurmOptions> all = new ArrayList<>();
        List<String> rest = words;
        while (true) {
            SlurmOptions component = SbatchOptions.SRUN.parseUntilOperand(rest);
            all.add(component);
            List<String> operands = component.operands();
            int start = rest.size() - operands.size();
            int colon = IntStream.range(0, operands.size())
                    .filter(at -> operands.get(at).equals(SEPARATOR))
                    .filter(at -> at == 0
                            || StepSeparator.isAt(
                                    operands, at, heterogeneousJob && !component.has(JobOption.HET_GROUP)))
                    .findFirst()
                    .orElse(-1);
            if (colon < 0 || (start > 0 && rest.get(start - 1).equals("--"))) {
                break;
            }
            if (start + colon == 0 && !heterogeneousJob) {
                throw CliException.usage(
                        "component " + (all.size() - 1) + ": empty (expected: options or a command before the colon)");
            }
            component.clearOperands();
            operands.subList(0, colon).forEach(component::addOperand);
            rest = operands.subList(colon + 1, operands.size());
        }
        for (int at = all.size() - 2; at >= 0; at--) {
            if (all.get(at).operands().isEmpty()) {
                all.get(at + 1).operands().forEach(all.get(at)::addOperand);
            }
        }
        all.stream().skip(1).forEach(all.get(0)::addComponent);
        return all.get(0);
    }

    /** Gives the later components of a job what they share with the first. */
    static void shareInJob(SlurmOptions first, Submitter submitter) {
        share(first, Set.of(ComponentRule.COMMON, ComponentRule.COMMON_IN_JOB), submitter);
    }

    /** Gives the later components of a step what they share with the first. */
    static void shareInStep(SlurmOptions first, Submitter submitter) {
        share(first, Set.of(ComponentRule.COMMON), submitter);
    }

    private static void share(SlurmOptions first, Set<ComponentRule> common, Submitter submitter) {
        for (SlurmOptions later : first.components().stream().skip(1).toList()) {
            for (SlurmOptions component : List.of(first, later)) {
                component.given().stream()
                        .filter(option -> option.componentRule() == ComponentRule.FORBIDDEN)
                        .forEach(option -> component.refuse(option, "none with several components"));
            }
            for (Option option : first.syntax().options()) {
                if (common.contains(option.componentRule())) {
                    if (later.has(option) && !later.get(option).equals(first.get(option))) {
                        submitter.warn("--" + option + " counts only in the first component");
                    }
                    later.remove(option);
                }
            }
            first.given().stream()
                    .filter(option -> option.componentRule() != ComponentRule.SEPARATE && !later.has(option))
                    .forEach(option -> later.put(option, first.get(option).orElseThrow()));
        }
    }

    /**
     * Returns the components of a heterogeneous job, each with one group and with its own name and number of tasks. Other jobs are
     * one.
     */
    public static List<JobSpec> split(JobSpec job) {
        return job.getGroupsCount() > 1
                        && variable(job.getGroups(0), "SLURM_HET_SIZE").isPresent()
                        && job.getGroupsList().stream()
                                .allMatch(group -> group.getCommandList().indexOf(BatchSupervisor.PROGRAM) == 0)
                ? job.getGroupsList().stream().map(group -> alone(job, group)).toList()
                : List.of(job);
    }

    private static JobSpec alone(JobSpec job, TaskGroup group) {
        JobSpec.Builder part = job.toBuilder().clearGroups().addGroups(group);
        for (Label.Builder note : part.getAnnotationsBuilderList()) {
            if (note.getKey().equals(SbatchJob.JOB_NAME)) {
                variable(group, "SLURM_JOB_NAME").ifPresent(note::setValue);
            } else if (note.getKey().equals(SbatchJob.TASKS)) {
                note.setValue(Integer.toString(BatchSupervisor.tasks(group)));
            }
        }
        return part.build();
    }

    private static Optional<String> variable(TaskGroup group, String name) {
        return group.getEnvList().stream()
                .filter(variable -> variable.getName().equals(name))
                .map(EnvVar::getValue)
                .findFirst();
    }

    /** Joins the jobs that the components would be alone. The first one's script leads; the others' tasks hold their nodes. */
    static JobSpec join(List<JobSpec> components) {
        JobSpec.Builder job = components.get(0).toBuilder().clearGroups();
        for (int at = 0; at < components.size(); at++) {
            if (!components.get(at).getPoolsList().equals(job.getPoolsList())) {
                throw Values.bad(
                        "--partition",
                        String.join(",", components.get(at).getPoolsList()),
                        "the same pools in all components; choose among their nodes with --constraint");
            }
            if (!JobClasses.of(components.get(at)).equals(JobClasses.of(components.get(0)))) {
                throw Values.bad(
                        "--partition, --qos",
                        String.join(", ", JobClasses.of(components.get(at))),
                        "the same in all components, since a job has one of each");
            }
            TaskGroup alone = components.get(at).getGroups(0);
            List<String> command = new ArrayList<>(alone.getCommandList());
            command.add(1, "component=" + at);
            TaskGroup.Builder group = alone.toBuilder().setLeader(at == 0);
            if (at > 0) {
                command.subList(command.indexOf("--") + 1, command.size()).clear();
                group.setName("het" + at)
                        .clearOutput()
                        .clearError()
                        .clearAppendOutput()
                        .clearEnv();
                alone.getEnvList().stream()
                        .filter(variable -> variable.getName().matches("SLURM_(?!BASH_FUNC_).*|PERL_BADLANG|PATH"))
                        .forEach(group::addEnv);
            }
            group.addEnvBuilder().setName("SLURM_HET_SIZE").setValue(Integer.toString(components.size()));
            job.addGroups(group.clearCommand().addAllCommand(command));
        }
        return job.build();
    }
}
