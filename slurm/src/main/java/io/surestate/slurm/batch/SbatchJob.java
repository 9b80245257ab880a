package io.surestate.slurm.batch;

import io.surestate.api.BatchSupervisor;
import io.surestate.api.JobClasses;
import io.surestate.api.JobFilters;
import io.surestate.api.Names;
import io.surestate.api.NodePools;
import io.surestate.api.SlurmAnnotations;
import io.surestate.api.SlurmMail;
import io.surestate.api.limits.JobLimits;
import io.surestate.api.v1.AuthMethod;
import io.surestate.api.v1.AutoSize;
import io.surestate.api.v1.Identity;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobClass;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.NodeUsage;
import io.surestate.api.v1.TaskGroup;
import io.surestate.command.FileStatus;
import io.surestate.command.input.Submitter;
import io.surestate.command.input.Times;
import io.surestate.command.input.Values;
import io.surestate.command.script.CallerLimits;
import io.surestate.command.script.CpuFrequencies;
import io.surestate.command.script.DependencyList;
import io.surestate.command.script.Gres;
import io.surestate.command.script.Script;
import io.surestate.slurm.ClusterName;
import io.surestate.slurm.options.JobOption;
import io.surestate.slurm.options.SlurmOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Translates an sbatch script to a job with one task per node. Each task runs the agent's {@code surestate-batch},
 * which runs the script on the first node.
 */
public final class SbatchJob {
    public static final String JOB_NAME = SlurmAnnotations.JOB_NAME;
    public static final String TASKS = "slurm/ntasks";
    public static final String COMMENT = SlurmAnnotations.COMMENT;
    public static final String COMMAND = "slurm/command";
    public static final String OVERSUBSCRIBE = "slurm/oversubscribe";
    public static final String USER = JobClasses.USER_ANNOTATION;

    /** This is the script of a job that is one step, with the arguments of srun. */
    public static final String SRUN_SCRIPT = "#!/bin/sh\nexec srun \"$@\"\n";

    /** This leaves room for srun, which is a Java process. */
    private static final long MEMORY_MIN = 256L << 20;

    private final Script script;
    private final SlurmOptions options;
    private final Submitter submitter;
    private final ClusterFacts cluster;
    private @Nullable PartitionChoice choice;
    private boolean guesses;

    /** Supplies what a translation needs to know of the cluster. */
    public interface ClusterFacts {
        /** Returns the capacity of each node, by name. */
        Map<String, NodeUsage> nodes();

        /** Returns the specification of each node, by name. */
        Map<String, NodeSpec> hardware();

        default String clusterName() {
            return ClusterName.DEFAULT;
        }

        /** Returns the names of the node pools. */
        default Set<String> pools() {
            return Set.of();
        }

        /** Returns the job classes by name. */
        default Map<String, JobClass> classes() {
            return Map.of();
        }

        /** Returns the submitter, as the servers know it. */
        default Identity identity() {
            return Identity.getDefaultInstance();
        }
    }

    public SbatchJob(Script script, SlurmOptions options, Submitter submitter, ClusterFacts cluster) {
        this.script = script;
        this.options = options;
        this.submitter = submitter;
        this.cluster = cluster;
    }

    /** Saves a request by guessing that the default partition has no minimum of nodes. If it has one, the servers refuse the job. */
    public SbatchJob guessingNoMinimum() {
        guesses = true;
        return this;
    }

    public static Optional<String> annotation(Job job, String key) {
        return JobFilters.annotation(job, key);
    }

    /** Returns Slurm's name for the job, which may be any text and need not be unique. */
    public String name() {
        return options.get(JobOption.JOB_NAME).orElse(script.fileName());
    }

    /** Returns the tenant that {@code --account} chooses, or an empty string for the default. Only a Unix login has a choice. */
    public String tenant() {
        Optional<String> account = options.get(JobOption.ACCOUNT).map(Names::ofAccount);
        if (account.isEmpty()) {
            return "";
        }
        Identity caller = cluster.identity();
        if (caller.getMethod() == AuthMethod.AUTH_METHOD_LOGIN) {
            return account.get();
        }
        if (!caller.getTenant().equals(account.get())) {
            submitter.warn("only a Unix login chooses its tenant, ignored: --account " + Names.shown(account.get()));
        }
        return "";
    }

    /**
     * Builds the specification.
     *
     * @param arguments are those of the script
     * @param variables are set besides the exported ones
     */
    public JobSpec spec(List<String> arguments, Map<String, String> variables) {
        if (options.components().size() > 1) {
            return Components.join(options.components().stream()
                    .map(component -> new SbatchJob(script, component, submitter, cluster)
                            .onNodes(arguments, variables)
                            .build())
                    .toList());
        }
        JobSpec.Builder spec = onNodes(arguments, variables);
        if (!ContainerOptions.areGiven(options)) {
            return spec.build();
        }
        ContainerOptions container = new ContainerOptions(options, submitter);
        TaskGroup.Builder group = spec.getGroupsBuilder(0);
        if (container.fitTask()) {
            new ContainerJob(options, submitter).applyToScript(group, script, arguments);
            return spec.build();
        }
        List<String> command = ContainerJob.scriptCommand(options, group.getCount(), script, arguments);
        List<String> words = new ArrayList<>(
                group.getCommandList().subList(0, group.getCommandList().indexOf("--") + 1));
        words.addAll(List.of(SRUN_SCRIPT, "--ntasks=1", "--preserve-env", "--gpu-bind=none"));
        words.addAll(container.removeForSrun());
        words.add("--");
        group.clearCommand().addAllCommand(words).addAllCommand(command);
        return spec.build();
    }

    /** Returns the job of an srun with {@code --container-image}, whose tasks run the command instead of the script. */
    public JobSpec containerTasks(List<String> command) {
        JobSpec.Builder spec = onNodes(List.of(), Map.of());
        int tasks = share().tasks();
        new ContainerJob(options, submitter).applyToTasks(spec.getGroupsBuilder(0), tasks, command);
        return spec.build();
    }

    private JobSpec.Builder onNodes(List<String> arguments, Map<String, String> variables) {
        NodeShare share = share();
        JobSpec.Builder spec = scheduling()
                .setJobClass(named().jobClass())
                .setQos(named().qos())
                .addAllPools(named().pools())
                .addAllPorts(PortOptions.names(options, share, submitter));
        annotations(share)
                .forEach(
                        (key, value) -> spec.addAnnotationsBuilder().setKey(key).setValue(value));
        TaskGroup.Builder group = resources(share);
        if (options.get(JobOption.EXCLUSIVE)
                .filter(with -> !with.matches("(?i)user|mcs|topo"))
                .isPresent()) {
            AllDevices.request(group, cluster, submitter);
        }
        if (options.get(JobOption.EXCLUSIVE).filter("topo"::equalsIgnoreCase).isPresent()) {
            submitter.warn("--exclusive=topo gives the job whole nodes, but other jobs may use the rest of its block");
        }
        if (group.getCount() > 1) {
            new Segments(options, hardwareFor(share, nodes()), submitter).applyTo(group);
        }
        files(group);
        CallerLimits limits = CallerLimits.read(submitter.caller(), submitter.environment());
        Map<String, String> environment = ExportedEnvironment.of(ExportedEnvironment.items(options), submitter);
        environment.putAll(RequestVariables.of(options, share, name(), submitter));
        environment.put("SLURM_CLUSTER_NAME", cluster.clusterName());
        // Otherwise Perl, which starts the script, complains of a locale that the node lacks.
        environment.putIfAbsent("PERL_BADLANG", "0");
        limits.umask().ifPresent(mask -> environment.putIfAbsent("SLURM_UMASK", mask));
        environment.putAll(variables);
        environment.forEach((name, value) -> group.addEnvBuilder().setName(name).setValue(value));
        ExportedEnvironment.requireStorable(
                group.getEnvList(),
                Stream.concat(arguments.stream(), ExportedEnvironment.items(options).stream())
                        .toList());
        limits.ids().ifPresent(ids -> ids.addTo(group));
        group.addAllCommand(supervisor(
                        share,
                        UnsetVariables.of(
                                environment.keySet(),
                                Stream.of(List.of(script.text()), arguments, ExportedEnvironment.items(options))
                                        .flatMap(List::stream)
                                        .toList()),
                        limits))
                .addCommand(script.text())
                .addAllCommand(arguments);
        return spec.addGroups(group);
    }

    private PartitionChoice choice() {
        if (choice == null) {
            choice = PartitionChoice.of(options, cluster, submitter);
        }
        return choice;
    }

    private PartitionChoice named() {
        return options.has(JobOption.PARTITION) || options.has(JobOption.QOS) ? choice() : PartitionChoice.DEFAULT;
    }

    private NodeShare share() {
        int minimum = (guesses || options.has(JobOption.NODES) ? named() : choice()).minNodes();
        return NodeShare.of(options, () -> List.copyOf(nodes().values()), minimum);
    }

    /** Returns the nodes that the job may get. */
    private Map<String, NodeUsage> nodes() {
        Map<String, NodeUsage> nodes = new TreeMap<>(cluster.nodes());
        cluster.hardware().forEach((name, node) -> {
            if (!mayGet(node)) {
                nodes.remove(name);
            }
        });
        return nodes;
    }

    private boolean mayGet(NodeSpec node) {
        return !choice().limitsNodes() || (choice().has(node) && NodePools.hasHardware(node));
    }

    /** Returns the specifications of those of these nodes that are large enough. */
    private Map<String, NodeSpec> hardwareFor(NodeShare share, Map<String, NodeUsage> nodes) {
        Map<String, NodeSpec> hardware = new TreeMap<>(cluster.hardware());
        hardware.keySet().removeIf(name -> !nodes.containsKey(name) || !share.fits(nodes.get(name)));
        return hardware;
    }

    private JobSpec.Builder scheduling() {
        JobSpec.Builder spec = JobSpec.newBuilder().setHeld(options.has(JobOption.HOLD));
        options.get(JobOption.TYPE, Values::jobType).ifPresent(spec::setType);
        options.get(JobOption.TIME, Times::limitMillis).ifPresent(spec::setTimeLimitMillis);
        options.get(JobOption.STOP_GRACE, Times::graceMillis).ifPresent(spec::setStopGraceMillis);
        RecoveryOptions.applyTo(spec, options);
        options.get(JobOption.BEGIN, this::time).ifPresent(spec::setNotBeforeMillis);
        options.get(JobOption.DEADLINE, this::time).ifPresent(spec::setDeadlineMillis);
        options.get(JobOption.ARRAY.ifDeclared(), Values::array).ifPresent(spec::setArray);
        options.get(JobOption.DEPENDENCY, DependencyList::parse).ifPresent(spec::setDependencies);
        options.get(JobOption.NICE, (option, text) -> -priority(option, text.isEmpty() ? "100" : text))
                .ifPresent(spec::setPriority);
        WaitOptions.applyTo(spec, options, submitter);
        Switches.applyTo(spec, options, submitter);
        options.get(JobOption.SIGNAL, WarningSignal::parse).ifPresent(signal -> {
            // A job without --time may get its limit from its partition.
            if (spec.getTimeLimitMillis() == 0 || signal.before().toMillis() < spec.getTimeLimitMillis()) {
                spec.setTimeLimitSignal(signal.forSupervisor());
            } else {
                submitter.warn("--signal is ignored without a --time of more than "
                        + signal.before().toSeconds() + " seconds");
            }
        });
        return spec;
    }

    private long time(String option, String text) {
        return Times.futureMillis(option, text, submitter.now());
    }

    public static int priority(String option, String text) {
        if (!text.matches("[-+]?[0-9]{1,10}")) {
            throw Values.bad(option, text, "a whole number");
        }
        return (int) Math.max(
                -JobLimits.PRIORITY_ABSOLUTE_MAX, Math.min(JobLimits.PRIORITY_ABSOLUTE_MAX, Long.parseLong(text)));
    }

    private Map<String, String> annotations(NodeShare share) {
        Map<String, String> notes = new TreeMap<>(Map.of(
                JOB_NAME,
                name(),
                TASKS,
                Integer.toString(share.tasks()),
                COMMAND,
                submitter
                                .caller()
                                .status(submitter.directory().resolve(script.source()))
                                .filter(FileStatus::isRegularFile)
                                .isPresent()
                        ? submitter.absolute(script.source())
                        : "(null)"));
        options.get(JobOption.COMMENT).ifPresent(comment -> notes.put(COMMENT, comment));
        Stream.of(JobOption.MINCPUS, JobOption.CPUS_PER_TASK, JobOption.NTASKS_PER_NODE)
                .forEach(option -> options.get(option).ifPresent(value -> notes.put("slurm/" + option, value)));
        Stream.of(JobOption.MEM, JobOption.MEM_PER_CPU)
                .forEach(option -> options.get(option, Values::bytes)
                        .ifPresent(bytes -> notes.put("slurm/" + option, Long.toString(bytes / Values.MEBIBYTE))));
        if (options.has(JobOption.OVERSUBSCRIBE)) {
            notes.put(OVERSUBSCRIBE, "1");
        }
        MailOptions.request(options, submitter).ifPresent(mail -> notes.put(SlurmMail.ANNOTATION, mail));
        notes.put(USER, submitter.caller().account().userName(submitter.environment()));
        return notes;
    }

    private TaskGroup.Builder resources(NodeShare share) {
        boolean allMemory = Stream.of(JobOption.MEM, JobOption.MEM_PER_CPU)
                .anyMatch(option -> options.get(option, Values::bytes).equals(Optional.of(0L)));
        TaskGroup.Builder group = TaskGroup.newBuilder()
                .setName("main")
                .setCount(share.nodes())
                .addAllImagePullSecrets(options.list(JobOption.IMAGE_PULL_SECRET))
                .setExclusive(allMemory || options.has(JobOption.EXCLUSIVE))
                .addAllNodeSelector(NodeSelectors.of(
                        options,
                        options.has(JobOption.EXCLUDE) ? cluster.nodes().keySet() : Set.of()));
        if (share.nodes() > 1) {
            group.setLeader(true).getTopologyBuilder().setSpread("node");
        }
        group.getResourcesBuilder()
                .setCpuMillicores(leavesOutCpus(share) ? 0 : share.millicores())
                .setMemoryBytes(share.memoryBytes() == 0 ? 0 : Math.max(MEMORY_MIN, share.memoryBytes()));
        if (options.has(JobOption.NO_REQUEUE.ifDeclared())) {
            keepRequest(group);
        }
        options.get(JobOption.CPU_FREQ)
                .flatMap(CpuFrequencies::ofSlurm)
                .ifPresent(group.getResourcesBuilder()::setCpuFrequency);
        TemporaryDisk.applyTo(group, options);
        DataSetOption.applyTo(group, options, submitter);
        share.gres().forEach(gres -> gres.addTo(group));
        options.get(JobOption.LICENSES, (option, text) -> Gres.parse(option, text.replace('@', '.')))
                .orElse(List.of())
                .forEach(
                        license -> new Gres("licenses", license.name(), Values.divideUp(license.count(), share.nodes()))
                                .addTo(group));
        return group;
    }

    /** Turns off learned sizes for a job that must not run twice, as one with a learned size may. */
    public static void keepRequest(TaskGroup.Builder group) {
        group.getResourcesBuilder().clearAuto().addAuto(AutoSize.AUTO_SIZE_NONE);
    }

    /** The servers choose the CPUs of a job that has accelerators and names none, and give it at least one for each task. */
    private boolean leavesOutCpus(NodeShare share) {
        return share.gres().stream().anyMatch(Gres::isAccelerator)
                && Stream.of(JobOption.CPUS_PER_TASK, JobOption.CPUS_PER_GPU, JobOption.MINCPUS, JobOption.OVERCOMMIT)
                        .noneMatch(options::has);
    }

    private void files(TaskGroup.Builder group) {
        group.setSubmitDir(submitter.directory().toString())
                .setOutput(options.get(JobOption.OUTPUT)
                        .map(SbatchJob::fileOrNull)
                        .orElse(options.has(JobOption.ARRAY.ifDeclared()) ? "slurm-%A_%a.out" : "slurm-%j.out"));
        options.get(JobOption.ERROR).map(SbatchJob::fileOrNull).ifPresent(group::setError);
        options.get(JobOption.CHDIR).map(submitter::absolute).ifPresent(group::setWorkingDir);
        options.get(JobOption.OPEN_MODE, SbatchOptions::appends).ifPresent(group::setAppendOutput);
    }

    private static String fileOrNull(String name) {
        return name.equalsIgnoreCase("none") ? "/dev/null" : name;
    }

    private List<String> supervisor(NodeShare share, List<String> unset, CallerLimits limits) {
        List<String> words = new ArrayList<>(List.of(
                BatchSupervisor.PROGRAM,
                "tasks=" + share.tasks(),
                "unset=" + String.join(",", unset),
                "limits=" + PropagatedLimits.of(limits, options)));
        options.get(JobOption.INPUT).filter(file -> !file.equals("none")).ifPresent(file -> words.add("input=" + file));
        if (options.has(JobOption.STREAMED_INPUT.ifDeclared())) {
            words.add("stream=1");
        }
        Optional.ofNullable(submitter.environment().get("SURESTATE_HOME"))
                .ifPresent(home -> words.add("ssctl=" + home + "/bin/ssctl"));
        options.get(JobOption.SIGNAL, WarningSignal::parse).ifPresent(signal -> words.add(signal.argument()));
        if (options.has(JobOption.NO_REQUEUE.ifDeclared())) {
            words.add("requeue=0");
        }
        words.add("--");
        return words;
    }
}
