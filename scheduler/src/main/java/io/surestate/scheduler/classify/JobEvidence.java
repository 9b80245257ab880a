package io.surestate.scheduler.classify;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.JobType;
import io.surestate.scheduler.classify.Evidence.Rank;
import io.surestate.scheduler.learning.JobKind;
import java.util.Optional;
import java.util.function.Consumer;

/** Collects what a job's commands, images, name and shape indicate. */
final class JobEvidence {
    private JobEvidence() {}

    static void collect(Job job, Consumer<Evidence> found) {
        JobSpec spec = job.getSpec();
        JobShape shape = JobShape.of(spec);
        JobCommands commands = JobCommands.of(spec);
        CommandEvidence programs = new CommandEvidence(shape, found);
        commands.commands().forEach(programs::read);
        spec.getGroupsList().stream()
                .limit(JobCommands.GROUPS_MAX)
                .filter(group -> !group.getImage().isEmpty())
                .forEach(group -> image(group.getImage(), group.getImageEntrypoint(), shape)
                        .ifPresent(found));
        String name = JobKind.slurmName(job).orElse(job.getName());
        Keywords.ofName(name, shape.accelerated())
                .ifPresent(type -> found.accept(Evidence.of(Rank.CONTEXT, type, "is named", name)));
        (shape.accelerated()
                        ? withAccelerators(commands, programs)
                        : withoutAccelerators(spec, shape, commands, programs))
                .ifPresent(found);
    }

    /**
     * Judges a job by its image. The image of a server counts only with its entrypoint, since other commands often run
     * its client.
     */
    private static Optional<Evidence> image(String image, boolean entrypoint, JobShape shape) {
        String last = Programs.name(image.split("@", 2)[0]);
        String name = last.split(":", 2)[0];
        return Programs.typeOf(name)
                .filter(type -> entrypoint || type != JobType.JOB_TYPE_SERVICE)
                .map(type -> Evidence.of(Rank.OPTIONS, type, "uses the image", name))
                .or(() -> Keywords.ofName(name, shape.accelerated())
                        .map(type -> Evidence.of(Rank.CONTEXT, type, "uses the image", name)));
    }

    private static Optional<Evidence> withAccelerators(JobCommands commands, CommandEvidence programs) {
        if (!programs.runsInterpreter()) {
            return programs.runsBinary()
                    ? shape(JobType.JOB_TYPE_HPC, "runs a compiled program on accelerators")
                    : Optional.empty();
        }
        if (!programs.framework().isEmpty()) {
            return Optional.of(Evidence.of(
                    Rank.SHAPE, JobType.JOB_TYPE_AI_TRAINING, "has accelerators and the module", programs.framework()));
        }
        return commands.variables().stream()
                .filter(name -> name.startsWith("WANDB_"))
                .findFirst()
                .map(name -> Evidence.of(Rank.SHAPE, JobType.JOB_TYPE_AI_TRAINING, "has accelerators and sets", name));
    }

    private static Optional<Evidence> withoutAccelerators(
            JobSpec spec, JobShape shape, JobCommands commands, CommandEvidence programs) {
        if (shape.processes() > 1) {
            if (!programs.mpiModule().isEmpty()) {
                return Optional.of(Evidence.of(
                        Rank.SHAPE, JobType.JOB_TYPE_HPC, "has several tasks and the module", programs.mpiModule()));
            }
            return programs.runsBinaryWithSrun() || (programs.runsBinary() && !programs.runsInterpreter())
                    ? shape(JobType.JOB_TYPE_HPC, "has several tasks and runs a compiled program")
                    : Optional.empty();
        }
        if (programs.runsBinary() && !programs.runsInterpreter()) {
            if (commands.variables().contains("OMP_NUM_THREADS") && shape.millicores() > 1_000) {
                return shape(JobType.JOB_TYPE_HPC, "runs a compiled program with OMP_NUM_THREADS");
            }
            if (shape.millicores() > 1_000) {
                return Optional.empty();
            }
        }
        boolean ordinary = (programs.runsInterpreter() && !programs.runsBinary())
                || commands.commands().isEmpty()
                || spec.hasArray()
                || spec.getGroupsList().stream()
                        .anyMatch(group -> !group.getImage().isEmpty());
        return ordinary && commands.isComplete() && programs.framework().isEmpty() && !programs.suggestsAModel()
                ? shape(JobType.JOB_TYPE_BATCH, "is one task without accelerators")
                : Optional.empty();
    }

    private static Optional<Evidence> shape(JobType type, String reason) {
        return Optional.of(new Evidence(Rank.SHAPE, type, reason));
    }
}
