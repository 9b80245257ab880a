package io.surestate.slurm.step;

import com.google.common.collect.Maps;
import com.google.protobuf.ByteString;
import io.surestate.api.HostRanges;
import io.surestate.api.StepProtocol;
import io.surestate.api.step.NodeSlots;
import io.surestate.api.step.StepGrant;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.SrunProcess;
import io.surestate.command.StandardInput;
import io.surestate.command.input.Submitter;
import io.surestate.slurm.batch.ContainerOptions;
import io.surestate.slurm.batch.ExportedEnvironment;
import io.surestate.slurm.options.JobOption;
import io.surestate.slurm.options.SlurmOptions;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Holds all that is decided about a step once it has its slots. Nodes are counted within the step. Immutable. */
final class PlannedStep {
    private final CliContext context;
    private final JobAllocation job;
    private final SlurmOptions options;
    private final List<StepPart> parts;
    private final StepGrant grant;
    private final SrunProcess srun;
    private final List<Slots.Share> shares = new ArrayList<>();
    private final List<Integer> partOfNode = new ArrayList<>();
    private final List<StepPlan> plans;

    PlannedStep(
            CliContext context,
            JobAllocation job,
            SlurmOptions options,
            List<StepPart> parts,
            StepGrant grant,
            SrunProcess srun) {
        this.context = context;
        this.job = job;
        this.options = options;
        this.parts = parts;
        this.grant = grant;
        this.srun = srun;
        for (int part = 0; part < parts.size(); part++) {
            StepRequest request = parts.get(part).request();
            Map<Integer, JobAllocation.Host> hosts = Maps.uniqueIndex(request.candidates(), JobAllocation.Host::index);
            int firstRank = shares.stream().mapToInt(Slots.Share::tasks).sum();
            for (List<Integer> ranks : request.ranks()) {
                NodeSlots slots = grant.nodes().get(shares.size());
                shares.add(new Slots.Share(
                        Objects.requireNonNull(hosts.get(slots.node())),
                        ranks.stream().map(rank -> firstRank + rank).toList(),
                        slots.cpus(),
                        slots.devices()));
                partOfNode.add(part);
            }
        }
        this.plans = parts.stream()
                .map(part -> new StepPlan(part, container(context, part), shares, grant.number(), srun))
                .toList();
    }

    static Optional<ContainerOptions> container(CliContext context, StepPart part) {
        return Optional.of(part.options())
                .filter(ContainerOptions::areGiven)
                .map(given -> new ContainerOptions(given, Submitter.of(context, "srun")));
    }

    JobAllocation job() {
        return job;
    }

    SlurmOptions options() {
        return options;
    }

    int number() {
        return grant.number();
    }

    StepGrant grant() {
        return grant;
    }

    /** Names its directory on each node. */
    String id() {
        return job.ownedStepId(number());
    }

    String slurmId() {
        return job.variable("SLURM_JOB_ID") + "." + number();
    }

    List<Slots.Share> shares() {
        return shares;
    }

    StepPart partOf(int node) {
        return parts.get(partOfNode.get(node));
    }

    /** Returns the plan of the first part, which has what applies to the whole step. */
    StepPlan first() {
        return plans.get(0);
    }

    boolean hasOneTask() {
        return shares.size() == 1 && shares.get(0).tasks() == 1;
    }

    private boolean isLocal() {
        return shares.size() == 1 && job.isLocal(shares.get(0).host());
    }

    /** Returns whether an agent must take part in its start, which srun reaches through the servers. */
    boolean needsExec() {
        return !isLocal()
                || options.has(JobOption.PTY)
                || ContainerOptions.areGiven(parts.get(0).options());
    }

    /** Returns the file of {@code --input} that srun reads for all tasks. */
    Optional<Path> inputFile() {
        return first().sharedFile(JobOption.INPUT)
                .filter(file -> first().isShared(JobOption.INPUT) && first().forwardsInput());
    }

    /** Returns whether srun reads the input for the tasks. An only task inherits it, but could not read a terminal. */
    boolean copiesInput() {
        return first().forwardsInput()
                && !(hasOneTask()
                        && isLocal()
                        && inputFile().isEmpty()
                        && job.caller().input() != StandardInput.TERMINAL);
    }

    /** Returns the values of its line {@code start} in the {@link io.surestate.api.StepLog}. */
    String record() {
        return String.format(
                Locale.ROOT,
                "%d %d %d %d %s %s",
                shares.stream().mapToInt(Slots.Share::tasks).sum(),
                shares.stream().mapToInt(Slots.Share::cpus).sum(),
                shares.size(),
                first().timeLimit().orElse(Duration.ZERO).toSeconds(),
                HostRanges.of(shares.stream().map(share -> share.host().name()).toList()),
                first().name().replaceAll("[\n\r]", "?"));
    }

    /** Empties the output files, and announces the tasks if srun is verbose. */
    void prepare() {
        for (Path file : IntStream.range(0, options.has(JobOption.PTY) ? 0 : shares.size())
                .boxed()
                .flatMap(node -> plans.get(partOfNode.get(node)).filesToTruncate(node))
                .distinct()
                .toList()) {
            try {
                srun.truncate(file);
            } catch (IOException failed) {
                throw CliException.refused("srun: " + file + ": "
                        + (failed instanceof AccessDeniedException ? "Permission denied" : failed.getMessage()));
            }
        }
        if (options.has(JobOption.VERBOSE)) {
            shares.forEach(share -> context.err()
                    .println("srun: launching StepId=" + slurmId() + " on host "
                            + share.host().name() + ", " + share.tasks() + " tasks: "
                            + share.ranks().stream().map(String::valueOf).collect(Collectors.joining(","))));
        }
    }

    /**
     * Returns the exchange of a step that serves MPI. The caller closes it.
     *
     * @param earlier is the {@link PmiExchange#identity} of one that the nodes may already know
     */
    Optional<PmiExchange> openPmi(Optional<String> earlier) throws IOException {
        String mpi = options.get(JobOption.MPI).orElse("").toLowerCase(Locale.ROOT);
        if (hasOneTask() ? !mpi.equals("pmi2") : mpi.equals("none")) {
            return Optional.empty();
        }
        return Optional.of(new PmiExchange(
                context,
                shares,
                hasOneTask() ? List.of() : new OpenMpiDetection(first().files()).fields(parts, mpi),
                earlier));
    }

    ByteString planOf(int node, boolean streamed, Optional<PmiExchange> pmi) {
        int part = partOfNode.get(node);
        ByteString plan = plans.get(part)
                .encode(
                        node,
                        streamed,
                        pmi.map(exchange -> exchange.fields(node, part, job.variable("SLURMD_NODENAME")))
                                .orElse(List.of()));
        // A node sets this variable to the name of the step's directory, unless the plan has it encoded.
        String variable = ExportedEnvironment.encodedName("SURESTATE_STEP");
        return StepPlan.encode(List.of("variable " + variable + "=" + job.stepId(number())))
                .concat(plan);
    }

    /** Returns the field that lets a node delete the files of all other earlier steps. */
    String runningSteps() {
        return runningSteps(grant.unfinished());
    }

    static String runningSteps(List<Integer> numbers) {
        return "running-steps " + numbers.stream().map(String::valueOf).collect(Collectors.joining(" "));
    }

    Path program() {
        return Path.of(job.scripts(), StepProtocol.STEP_PROGRAM);
    }

    List<String> command(String mode) {
        return List.of(program().toString(), mode, id());
    }

    /** Returns those of the job's variables that its supervisor needs, and that the caller of srun has unset. */
    Map<String, String> restoredVariables() {
        return Maps.filterKeys(job.environment(), name -> !context.environment().containsKey(name));
    }
}
