package io.surestate.slurm.step;

import com.google.protobuf.ByteString;
import io.surestate.api.StepProtocol;
import io.surestate.api.step.StepDemand;
import io.surestate.api.step.StepGrant;
import io.surestate.api.step.WordReader;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.ExitCode;
import io.surestate.command.SrunProcess;
import io.surestate.command.connect.Connection;
import io.surestate.slurm.options.JobOption;
import io.surestate.slurm.options.Option;
import io.surestate.slurm.options.SlurmOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Plans one call of srun inside an sbatch job, and gets its slots from the agent. Up to the start of its tasks it
 * reaches nothing but its caller, and may start over, so the node's command service can run it.
 */
public final class Step {
    private final CliContext context;
    private final Connection connection;
    private final JobAllocation job;
    private final SlurmOptions options;

    public Step(CliContext context, Connection connection, JobAllocation job, SlurmOptions options) {
        this.context = context;
        this.connection = connection;
        this.job = job;
        this.options = options;
    }

    /** Returns the highest exit code of the tasks. */
    public int run() {
        if (options.has(JobOption.PTY)) {
            if (options.count(JobOption.NTASKS).orElse(1) > 1) {
                warn("--pty runs the command once; start the other tasks with srun from there");
            }
            Stream.of(JobOption.NTASKS, JobOption.NODES).forEach(option -> options.put(option, "1"));
            options.put(JobOption.PRESERVE_ENV, "");
        }
        JobComponents components = JobComponents.read(job, connection);
        List<StepPart> parts = components.partsFor(options);

        List<String> ofJobs = Stream.of(
                        JobOption.STOP_GRACE,
                        JobOption.STALL_TIMEOUT,
                        JobOption.STALL_PATTERN,
                        JobOption.TYPE,
                        JobOption.BEGIN,
                        JobOption.DEADLINE,
                        JobOption.DEPENDENCY,
                        JobOption.SIGNAL,
                        JobOption.CONSTRAINT,
                        JobOption.CPU_FREQ,
                        JobOption.TMP,
                        JobOption.DATA_SET,
                        JobOption.PORTS)
                .filter(options::has)
                .map(Option::name)
                .toList();
        if (!ofJobs.isEmpty()) {
            warn("ignored in a step: --" + String.join(", --", ofJobs));
        }
        if (options.has(JobOption.RESV_PORTS)
                && job.variable("SLURM_STEP_RESV_PORTS").isEmpty()) {
            warn("ignored in a step: --resv-ports; give it to sbatch or salloc");
        }
        if (options.has(JobOption.TEST_ONLY)) {
            return ExitCode.DONE;
        }
        try {
            Optional<SrunProcess.ThinClient> thin = context.caller().thinSrun();
            if (thin.isPresent()) {
                return start(components, parts, thin.get());
            }
            try (JvmSrun srun = new JvmSrun(context, job)) {
                return start(components, parts, srun);
            }
        } catch (IOException | UncheckedIOException failed) {
            throw CliException.refused("srun: " + failed.getMessage());
        }
    }

    private int start(JobComponents components, List<StepPart> parts, SrunProcess srun) throws IOException {
        StepProgress progress = new StepProgress(context, srun);
        Optional<StepGrant> grant =
                progress.recall(StepProgress.Fact.GRANT).map(kept -> StepGrant.read(new WordReader(kept)));
        if (grant.isEmpty()) {
            grant = slots(components, srun)
                    .take(
                            demand(parts),
                            options.get(JobOption.IMMEDIATE).map(seconds -> Integer.valueOf("0" + seconds)));
        }
        if (grant.isEmpty()) {
            return Immediate.refuse(context, "srun", "Unable to create step for job " + job.variable("SLURM_JOB_ID"));
        }
        PlannedStep step = new PlannedStep(context, job, options, parts, grant.get(), srun);
        if (srun instanceof SrunProcess.ThinClient thin && !step.needsExec()) {
            handOver(step, thin);
            return ExitCode.DONE;
        }
        return new StepCoordinator(context, connection, step, srun, progress).run();
    }

    private Slots slots(JobComponents components, SrunProcess srun) {
        return components.all().stream()
                .flatMap(component -> component.hosts().stream())
                .filter(host -> job.isLocal(host) && host.index() > 0 && !overlaps())
                .findFirst()
                .<Slots>map(here ->
                        new FirstNodeSlots(context, connection, components.all().get(0), here, srun))
                .orElseGet(() -> Slots.ofThisNode(srun));
    }

    /** An srun within a step would otherwise wait for the slots of that step. */
    private boolean overlaps() {
        return options.has(JobOption.OVERLAP)
                || job.environment().containsKey("SURESTATE_STEP")
                || job.variable("SLURM_OVERLAP").equals("1");
    }

    private StepDemand demand(List<StepPart> parts) {
        int node = job.hosts().stream()
                .filter(job::isLocal)
                .mapToInt(JobAllocation.Host::index)
                .findFirst()
                .orElse(0);
        return new StepDemand(
                overlaps(),
                StepNumbers.first(node),
                parts.stream().map(part -> part.request().demand()).toList());
    }

    /** Leaves a step of this node to the agent's {@code Step::Mode::Lead}, so that no JVM is needed while it runs. */
    private void handOver(PlannedStep step, SrunProcess.ThinClient srun) throws IOException {
        List<String> fields = new ArrayList<>(List.of("record " + step.record(), step.runningSteps()));
        fields.addAll(SrunSignals.fields(options, step.slurmId(), step.hasOneTask()));
        if (step.copiesInput()) {
            fields.add("copy-input " + step.inputFile().map(Path::toString).orElse(""));
        }
        // The exchange of one node has no port to close.
        ByteString plan = StepPlan.encode(fields).concat(step.planOf(0, false, step.openPmi(Optional.empty())));
        step.prepare();
        srun.exec(
                job.stepDirectory(step.id()).resolve(StepProtocol.PLAN_FILE),
                plan.toByteArray(),
                step.command("lead"),
                step.restoredVariables());
    }

    private void warn(String warning) {
        context.err().println("srun: warning: " + warning);
    }
}
