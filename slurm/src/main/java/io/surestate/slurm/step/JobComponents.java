package io.surestate.slurm.step;

import io.surestate.api.BatchSupervisor;
import io.surestate.api.HostRanges;
import io.surestate.api.v1.DeviceRequest;
import io.surestate.api.v1.GetJobRequest;
import io.surestate.api.v1.GetJobResponse;
import io.surestate.api.v1.JobsGrpc;
import io.surestate.api.v1.Resources;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskGroup;
import io.surestate.command.CliException;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.input.Values;
import io.surestate.slurm.batch.Components;
import io.surestate.slurm.batch.MultiProgram;
import io.surestate.slurm.batch.TaskCounts;
import io.surestate.slurm.options.JobOption;
import io.surestate.slurm.options.SlurmOptions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Holds the components of the surrounding job, each as an allocation of its own. A job that is not heterogeneous has one. */
public record JobComponents(List<JobAllocation> all) {
    private static final int MILLI = 1_000;

    /** Asks the cluster if the job is heterogeneous, since a node does not know the groups of the others. */
    public static JobComponents read(JobAllocation job, Connection connection) {
        if (job.variable("SLURM_HET_SIZE").isEmpty()) {
            return new JobComponents(List.of(job));
        }
        try (Session session = job.connect(connection)) {
            return of(
                    job,
                    session.call(
                            JobsGrpc.getGetJobMethod(),
                            GetJobRequest.newBuilder()
                                    .setTenant(job.variable("SURESTATE_TENANT"))
                                    .setJob(job.variable("SURESTATE_JOB_UID"))
                                    .build()));
        }
    }

    private static JobComponents of(JobAllocation job, GetJobResponse reply) {
        Map<String, JobAllocation.Host> nodes =
                job.hosts().stream().collect(Collectors.toMap(JobAllocation.Host::name, host -> host));
        List<JobAllocation> all = new ArrayList<>();
        int index = 0;
        for (TaskGroup group : reply.getJob().getSpec().getGroupsList()) {
            List<Integer> tasks = TaskCounts.distribute(BatchSupervisor.tasks(group), group.getCount());
            List<JobAllocation.Host> hosts = new ArrayList<>();
            for (Task task : reply.getTasksList().stream()
                    .filter(task -> task.getGroup().equals(group.getName()))
                    .sorted(Comparator.comparingInt(Task::getIndex))
                    .toList()) {
                JobAllocation.Host node = nodes.get(task.getNode());
                if (node == null) {
                    throw CliException.refused("srun: the job's nodes have changed");
                }
                Resources held = group.getResources();
                hosts.add(new JobAllocation.Host(
                        index++,
                        node.name(),
                        node.address(),
                        tasks.get(task.getIndex()),
                        group.getExclusive() ? node.cpus() : (int) (held.getCpuMillicores() / MILLI),
                        group.getAllDevices()
                                ? node.gpus()
                                : held.getDevicesList().stream()
                                        .mapToInt(DeviceRequest::getCount)
                                        .sum(),
                        group.getName(),
                        task.getIndex()));
            }
            all.add(new JobAllocation(
                    all.isEmpty() ? job.environment() : environment(job, group), job.state(), hosts, job.caller()));
        }
        return new JobComponents(all);
    }

    private static Map<String, String> environment(JobAllocation job, TaskGroup group) {
        Predicate<String> ofComponent = Components.REQUEST_VARIABLE.asMatchPredicate();
        Map<String, String> environment = new HashMap<>(job.environment());
        environment.keySet().removeIf(ofComponent);
        group.getEnvList().stream()
                .filter(variable -> ofComponent.test(variable.getName()))
                .forEach(variable -> environment.put(variable.getName(), variable.getValue()));
        return environment;
    }

    /** Returns the script's variables and the hosts of a plain mpirun, as lines for the agent's {@code surestate-batch}. */
    public List<String> describe() {
        List<String> lines = new ArrayList<>();
        all.get(0).hosts().forEach(host -> lines.add("host " + host.name() + " " + host.tasks()));
        variables(all.get(0)).forEach((name, value) -> lines.add("variable " + name + "=" + value));
        for (int at = 0; at < all.size(); at++) {
            String suffix = "_HET_GROUP_" + at + "=";
            variables(all.get(at)).forEach((name, value) -> lines.add("variable " + name + suffix + value));
        }
        return lines;
    }

    private static Map<String, String> variables(JobAllocation component) {
        List<JobAllocation.Host> hosts = component.hosts();
        Map<String, String> variables = new TreeMap<>(component.environment());
        variables
                .keySet()
                .removeIf(Components.REQUEST_VARIABLE.asMatchPredicate().negate());
        String nodes =
                HostRanges.of(hosts.stream().map(JobAllocation.Host::address).toList());
        Stream.of("SLURM_JOB_NODELIST", "SLURM_NODELIST").forEach(name -> variables.put(name, nodes));
        Stream.of("SLURM_JOB_NUM_NODES", "SLURM_NNODES")
                .forEach(name -> variables.put(name, Integer.toString(hosts.size())));
        variables.put("SLURM_JOB_ID", component.variable("SLURM_JOB_ID"));
        variables.put(
                "SLURM_JOB_CPUS_PER_NODE",
                TaskCounts.format(hosts.stream().map(JobAllocation.Host::cpus).toList()));
        return variables;
    }

    /** Assigns the components of srun's command line to those of the job, or else to different nodes. */
    List<StepPart> partsFor(SlurmOptions step) {
        List<StepPart> parts = new ArrayList<>();
        Set<JobAllocation.Host> used = new HashSet<>();
        List<SlurmOptions> components = step.components();
        for (int at = 0; at < components.size(); at++) {
            SlurmOptions options = components.get(at);
            for (int group : groupsOf(options, at)) {
                JobAllocation whole = all.get(group);
                List<JobAllocation.Host> free = whole.hosts().stream()
                        .filter(host -> !used.contains(host))
                        .toList();
                if (free.isEmpty()) {
                    throw CliException.usage("component " + at + ": no node is left (expected: nodes of its own,"
                            + " so limit the others with --nodes; or -- before a command that has : as an argument)");
                }
                JobAllocation job = new JobAllocation(whole.environment(), whole.state(), free, whole.caller());
                Optional<MultiProgram> programs = MultiProgram.of(options, job.caller());
                programs.ifPresent(file -> file.addTasksTo(options));
                StepRequest request = StepRequest.of(options, job);
                int tasks = request.ranks().stream().mapToInt(List::size).sum();
                programs.ifPresent(file -> file.requireTasks(tasks));
                if (components.size() > 1) {
                    request = request.onFirstCandidates();
                }
                used.addAll(request.candidates());
                parts.add(new StepPart(job, options, request, programs));
            }
        }
        return parts;
    }

    private List<Integer> groupsOf(SlurmOptions options, int position) {
        if (!options.list(JobOption.HET_GROUP).isEmpty()) {
            return options.list(JobOption.HET_GROUP).stream()
                    .flatMap(this::range)
                    .distinct()
                    .toList();
        }
        List<String> named = options.hosts(JobOption.NODELIST);
        int usual = Math.min(position, all.size() - 1);
        return List.of(IntStream.concat(IntStream.of(usual), IntStream.range(0, all.size()))
                .filter(group -> all.get(group).hosts().stream().anyMatch(host -> host.isIn(named)))
                .findFirst()
                .orElse(usual));
    }

    private Stream<Integer> range(String text) {
        String[] ends = text.split("-", 2);
        int first = Values.count("--het-group", ends[0], 0);
        int last = Values.count("--het-group", ends[ends.length - 1], first);
        if (last >= all.size()) {
            throw Values.bad("--het-group", text, "components of this job, from 0 to " + (all.size() - 1));
        }
        return IntStream.rangeClosed(first, last).boxed();
    }
}
