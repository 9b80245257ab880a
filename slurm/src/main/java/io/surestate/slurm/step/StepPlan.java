package io.surestate.slurm.step;

import com.google.common.base.Suppliers;
import com.google.protobuf.ByteString;
import io.surestate.api.HostRanges;
import io.surestate.api.StepProtocol;
import io.surestate.command.RawText;
import io.surestate.command.SrunProcess;
import io.surestate.command.input.Times;
import io.surestate.command.input.Values;
import io.surestate.command.script.CallerLimits;
import io.surestate.slurm.batch.ContainerOptions;
import io.surestate.slurm.batch.Distribution;
import io.surestate.slurm.batch.ExportedEnvironment;
import io.surestate.slurm.batch.FileNames;
import io.surestate.slurm.batch.PropagatedLimits;
import io.surestate.slurm.batch.SbatchOptions;
import io.surestate.slurm.batch.SingletonGuard;
import io.surestate.slurm.batch.TaskCounts;
import io.surestate.slurm.options.JobOption;
import io.surestate.slurm.options.Option;
import io.surestate.slurm.options.SlurmOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Describes a step's tasks on each node, in the format of the agent's {@code surestate-step}. Immutable. */
final class StepPlan {
    private static final List<Option> HOOKS = List.of(JobOption.TASK_PROLOG, JobOption.TASK_EPILOG);

    private final JobAllocation job;
    private final SlurmOptions options;
    private final StepPart part;
    private final StepRequest request;
    private final List<Slots.Share> shares;
    private final int id;
    private final int tasks;
    private final CallerLimits limits;
    private final Optional<ContainerOptions> container;
    private final boolean bindsGpus;
    private final SrunProcess srun;

    /** The plans of all nodes share these bytes. */
    private final Supplier<ByteString> variables = Suppliers.memoize(() -> encode(environment().entrySet().stream()
            .map(variable -> "variable " + variable.getKey() + "=" + variable.getValue())
            .toList()));

    private final Supplier<List<String>> fieldsToRunAlone = Suppliers.memoize(this::fieldsToRunAlone);

    /**
     * Creates the plan of one part of a step.
     *
     * @param shares are those of all parts of the step
     */
    StepPlan(StepPart part, Optional<ContainerOptions> container, List<Slots.Share> shares, int id, SrunProcess srun) {
        this.srun = srun;
        this.part = part;
        this.job = part.job();
        this.options = part.options();
        this.request = part.request();
        this.container = container;
        this.bindsGpus = part.bindsGpus();
        this.shares = shares;
        this.id = id;
        this.limits = CallerLimits.read(job.caller(), job.environment());
        this.tasks = shares.stream().mapToInt(Slots.Share::tasks).sum();
    }

    Path directory() {
        return job.caller().directory().resolve(options.get(JobOption.CHDIR).orElse(""));
    }

    CommandFiles files() {
        return CommandFiles.of(job, srun, directory());
    }

    /**
     * Describes the tasks on one node of this part.
     *
     * @param streamed whether the input follows in chunks
     * @param pmi the fields for the node's PMI server, which are empty if it has none
     */
    ByteString encode(int node, boolean streamed, List<String> pmi) {
        List<String> fields = new ArrayList<>(pmi);
        if (part.programs().isPresent()) {
            fields.add("program " + part.command().get(0));
        } else {
            options.operands().forEach(word -> fields.add("word " + word));
        }
        for (Option hook : HOOKS) {
            hook(hook).ifPresent(program -> fields.add(hook + " " + program));
        }
        if (options.has(JobOption.UNBUFFERED)) {
            fields.add("unbuffered 1");
        }
        // A child of srun is in its directory already. A task's own directory exists on its node only.
        if (job.isLocal(shares.get(node).host())
                ? options.has(JobOption.CHDIR) || options.has(JobOption.PTY)
                : !job.state().equals(directory().resolve(StepProtocol.STATE_DIRECTORY))) {
            fields.add("folder " + directory());
        }
        if (killsOnBadExit()) {
            fields.add("kill-on-bad-exit 1");
        }
        if (streamed) {
            fields.add("stream 1");
        }
        timeLimit().ifPresent(limit -> fields.add("seconds " + limit.toSeconds()));
        waitAfterFirstTask().ifPresent(wait -> fields.add("wait " + wait.toSeconds()));
        limits.umask().ifPresent(mask -> fields.add("umask " + mask));
        fields.add("limits " + PropagatedLimits.of(limits, options));

        fields.addAll(fieldsToRunAlone.get());
        fields.add("variable SLURM_NODEID=" + node);
        fields.add("variable SLURM_GTIDS="
                + shares.get(node).ranks().stream().map(String::valueOf).collect(Collectors.joining(",")));
        container.ifPresent(given -> {
            fields.addAll(given.stepFields());
            fields.add("first-host " + shares.get(0).host().address());
        });
        if (!pmi.isEmpty() && tasks > 1) {
            SingletonGuard.variables(id).forEach((name, value) -> fields.add("variable " + name + "=" + value));
        }
        if (!pmi.isEmpty()) {
            String slurmId = job.variable("SLURM_JOB_ID") + "." + id;
            fields.addAll(
                    List.of("variable PMI_SIZE=" + tasks, "variable PMI_JOBID=" + slurmId, "pmi-job-id " + slurmId));
        }
        for (int local = 0; local < shares.get(node).tasks(); local++) {
            addRank(fields, node, local);
            if (!pmi.isEmpty()) {
                fields.add("variable PMI_RANK=" + shares.get(node).ranks().get(local));
            }
        }
        return variables.get().concat(encode(fields));
    }

    static ByteString encode(List<String> fields) {
        return ByteString.copyFrom(
                RawText.encode(fields.stream().map(field -> field + "\0").collect(Collectors.joining())));
    }

    private Optional<String> hook(Option option) {
        return options.get(option)
                .filter(program -> !program.isEmpty() && !program.equals("none"))
                .map(program -> CommandFiles.of(job, srun, job.caller().directory())
                        .script(program)
                        .map(Path::toString)
                        .orElse(program));
    }

    /** Returns the step's {@code --job-name}, or else the name of its program. */
    String name() {
        return options.get(JobOption.JOB_NAME).orElse(options.operands().get(0).replaceFirst("(?s).*/", ""));
    }

    Optional<Duration> timeLimit() {
        return options.get(JobOption.TIME, Times::limitMillis)
                .filter(millis -> millis > 0)
                .map(Duration::ofMillis);
    }

    Optional<Duration> waitAfterFirstTask() {
        return options.get(JobOption.WAIT_SECONDS, (option, text) -> Values.count(option, text, 0))
                .filter(seconds -> seconds > 0)
                .map(Duration::ofSeconds);
    }

    boolean killsOnBadExit() {
        String usual = options.has(JobOption.AS_TASKS) ? "1" : "0";
        return !options.get(JobOption.KILL_ON_BAD_EXIT)
                .orElse(job.environment().getOrDefault("SLURM_KILL_BAD_EXIT", usual))
                .equals("0");
    }

    /** Returns the variables that are the same on all nodes. */
    private Map<String, String> environment() {
        Map<String, String> env = ExportedEnvironment.withFunctions(job.environment());
        env.keySet().removeAll(Set.of(StepProtocol.OUTER_STEP_VARIABLES.split(" ", -1)));
        List<String> export = ExportedEnvironment.items(options);
        if (!ExportedEnvironment.exportsAll(export)) {
            env.keySet().removeIf(name -> !name.matches("SLURM.*|SSCTL.*|CUDA_DEVICE_ORDER|PATH|HOME|USER"));
        }
        env.putAll(ExportedEnvironment.named(export, ExportedEnvironment.withFunctions(job.environment())));
        Map.of(
                        "NTASKS NPROCS STEP_NUM_TASKS",
                        Integer.toString(tasks),
                        "NNODES STEP_NUM_NODES",
                        Integer.toString(shares.size()),
                        "TASKS_PER_NODE STEP_TASKS_PER_NODE",
                        TaskCounts.format(
                                shares.stream().map(Slots.Share::tasks).toList()))
                .forEach((names, value) -> Stream.of(names.split(" ", -1))
                        .filter(name -> name.startsWith("STEP") || !options.has(JobOption.PRESERVE_ENV))
                        .forEach(name -> env.put("SLURM_" + name, value)));
        for (Option option : List.of(JobOption.CPUS_PER_TASK, JobOption.NTASKS_PER_NODE)) {
            options.get(option).ifPresent(value -> env.put(option.asVariable("SLURM_"), value));
        }
        env.put(
                "SLURM_STEP_NODELIST",
                HostRanges.of(shares.stream().map(each -> each.host().address()).toList()));
        env.keySet().removeAll(Set.of("SLURM_NODEID", "SLURM_GTIDS"));
        env.put("SLURM_STEP_ID", Integer.toString(id));
        env.put("SLURM_STEPID", Integer.toString(id));
        env.put("SLURM_SRUN_COMM_HOST", job.variable("SLURMD_NODENAME"));
        env.put("SLURM_DISTRIBUTION", tasks > shares.size() ? "block" : "cyclic");
        env.putAll(Distribution.of(options).variables());
        if (options.has(JobOption.OVERCOMMIT)) {
            env.put("SLURM_OVERCOMMIT", "1");
        }

        env.put("SLURM_LAUNCH_NODE_IPADDR", job.variable("SLURMD_NODENAME"));
        return env;
    }

    private List<String> fieldsToRunAlone() {
        boolean alone = tasks == 1 || options.get(JobOption.MPI).orElse("").equalsIgnoreCase("none");
        return alone ? new OpenMpiDetection(files()).fieldsToRunAlone(part.command()) : List.of();
    }

    private void addRank(List<String> fields, int node, int local) {
        Slots.Share share = shares.get(node);
        String rank = Integer.toString(share.ranks().get(local));
        fields.addAll(List.of("rank " + rank, "variable SLURM_PROCID=" + rank, "variable SLURM_LOCALID=" + local));
        part.programs()
                .ifPresent(file -> file.command(share.ranks().get(local)).forEach(word -> fields.add("word " + word)));
        if (options.has(JobOption.LABEL)) {
            fields.add("label " + " ".repeat(Integer.toString(tasks - 1).length() - rank.length()) + rank + ": ");
        } else if (tasks > 1 && options.has(JobOption.AS_TASKS)) {
            fields.add("prefix [main/" + rank + "] ");
        }
        int own = request.gpusPerTask();
        if (bindsGpus) {
            (own == 0 ? share.gpus() : share.gpus().subList(local * own, (local + 1) * own))
                    .forEach(gpu -> fields.add("gpu " + gpu));
        }
        for (Option stream : List.of(JobOption.OUTPUT, JobOption.ERROR)) {
            file(stream, node, local).ifPresent(file -> fields.add(stream + " " + file));
        }
        if (!isShared(JobOption.INPUT) || options.list(JobOption.INPUT).contains("none")) {
            file(JobOption.INPUT, node, local).ifPresent(file -> fields.add("input " + file));
        }
    }

    /** Returns whether all tasks have the same file for this stream, or all none. */
    boolean isShared(Option stream) {
        return mode(stream)
                .filter(mode -> isTask(mode) || FileNames.isPerTask(mode))
                .isEmpty();
    }

    /** Returns the first task's file for this stream. */
    Optional<Path> sharedFile(Option stream) {
        return file(stream, 0, 0).map(directory()::resolve);
    }

    /** Returns whether tasks read what srun reads, from its standard input or from one file. */
    boolean forwardsInput() {
        return mode(JobOption.INPUT)
                .filter(mode -> mode.equals("none") || FileNames.isPerTask(mode))
                .isEmpty();
    }

    private Optional<String> mode(Option stream) {
        return options.get(stream)
                .or(() -> options.get(JobOption.OUTPUT).filter(mode -> stream == JobOption.ERROR))
                .map(mode -> mode.equals("-") ? "all" : mode);
    }

    private boolean isTask(String mode) {
        return mode.matches("[0-9]{1,9}") && Integer.parseInt(mode) < tasks;
    }

    /** Returns the output files of one node's tasks that must be emptied before any task starts, since the nodes append to them. */
    Stream<Path> filesToTruncate(int node) {
        if (options.get(JobOption.OPEN_MODE, SbatchOptions::appends).orElse(false)) {
            return Stream.empty();
        }
        return IntStream.range(0, shares.get(node).tasks())
                .boxed()
                .flatMap(local -> Stream.of(JobOption.OUTPUT, JobOption.ERROR)
                        .flatMap(stream -> file(stream, node, local).stream()))
                // These name the streams of srun, which may have earlier output.
                .filter(name -> !name.matches("/dev/std(out|err)"))
                .map(directory()::resolve);
    }

    /** Returns a task's file for this stream, or empty if the task uses the stream of srun. */
    private Optional<String> file(Option stream, int node, int local) {
        String number = job.variable("SLURM_JOB_ID");
        Slots.Share share = shares.get(node);
        return mode(stream)
                .filter(mode -> !mode.equals("all")
                        && !(isTask(mode)
                                && Integer.parseInt(mode) == share.ranks().get(local)))
                .map(pattern -> pattern.equals("none") || isTask(pattern)
                        ? "/dev/null"
                        : FileNames.expand(
                                pattern,
                                Map.ofEntries(
                                        Map.entry("j", number),
                                        Map.entry("J", number + "." + id),
                                        Map.entry("s", Integer.toString(id)),
                                        Map.entry("A", job.environment().getOrDefault("SLURM_ARRAY_JOB_ID", number)),
                                        Map.entry("a", job.variable("SLURM_ARRAY_TASK_ID")),
                                        Map.entry("x", job.variable("SLURM_JOB_NAME")),
                                        Map.entry("u", job.variable("USER")),
                                        Map.entry("N", share.host().name()),
                                        Map.entry("n", Integer.toString(node)),
                                        Map.entry(
                                                "t",
                                                Integer.toString(share.ranks().get(local))))));
    }
}
