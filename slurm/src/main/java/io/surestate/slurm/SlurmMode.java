package io.surestate.slurm;

import io.surestate.api.StepProtocol;
import io.surestate.api.v1.ClusterMeta;
import java.util.Map;

/**
 * Decides where Slurm's commands follow Slurm, and where they keep Surestate's released default. Each row of the table "Strict
 * mode" in the manual has a method, in the table's order, and no other code asks which mode is set. The method is here, or in
 * {@code Step::SlurmMode} if the agent's Perl programs need it, or under the same name in both.
 */
public enum SlurmMode {
    DEFAULT,
    STRICT;

    /** Returns the cluster's present setting. */
    public static SlurmMode of(ClusterMeta meta) {
        return meta.getQueueSettings().getStrictSlurm() ? STRICT : DEFAULT;
    }

    /** Returns the mode in which the job with these variables was submitted. */
    public static SlurmMode ofJob(Map<String, String> environment) {
        return environment.containsKey(StepProtocol.STRICT_VARIABLE) ? STRICT : DEFAULT;
    }

    /** Returns the variables by which a job keeps this mode. */
    public Map<String, String> jobVariables() {
        return this == STRICT ? Map.of(StepProtocol.STRICT_VARIABLE, "1") : Map.of();
    }

    /** An unknown {@code --partition} is an error also in a cluster without job classes. */
    public boolean refusesUnknownPartition() {
        return this == STRICT;
    }

    /** {@code --nodes=MIN-MAX} takes as many nodes as it can, instead of the fewest. */
    public boolean takesMostNodesOfRange() {
        return this == STRICT;
    }

    /** A job that fits one NVLink domain or supernode waits for one. */
    public boolean keepsJobInOneDomain() {
        return this == STRICT;
    }

    /** {@code --overcommit} requests the cores of one task on each node, even if each task could have its own. */
    public boolean overcommitsAlways() {
        return this == STRICT;
    }

    /** {@code --tmp} reserves local storage, instead of being ignored. */
    public boolean reservesTemporaryDisk() {
        return this == STRICT;
    }

    /** {@code --test-only} does not add that the job is valid. */
    public boolean printsOnlyExpectedStart() {
        return this == STRICT;
    }

    /** {@code srun -c} without a number of tasks starts as many as the cores allow. */
    public boolean fillsCpusWithTasks() {
        return this == STRICT;
    }

    /** {@code srun --jobid} starts a step even if its options ask for no more than one command. */
    public boolean joinsJobsWithStep() {
        return this == STRICT;
    }

    /** Steps get only the variables that {@code sbatch --export} has named. */
    public boolean limitsStepsToExport() {
        return this == STRICT;
    }

    /** A step has {@code SLURM_DISTRIBUTION} also without {@code -m}. */
    public boolean setsDefaultDistribution() {
        return this == STRICT;
    }

    /** A step that has no MPI launcher has {@code SLURM_STEP_ID} even if its command does not name that variable. */
    public boolean setsStepIdUnasked() {
        return this == STRICT;
    }

    /** Only a second SIGINT within a second stops a step. */
    public boolean needsSecondInterrupt() {
        return this == STRICT;
    }

    /** {@code sacct} and {@code sstat -a} list steps. */
    public boolean listsStepsUnasked() {
        return this == STRICT;
    }

    /** A job whose dependency cannot hold stays pending, instead of being cancelled. */
    public boolean keepsUnsatisfiableJobPending() {
        return this == STRICT;
    }

    /** Priorities are positive, and 0 means that a job is held. */
    public boolean hasPositivePriorities() {
        return this == STRICT;
    }

    /** {@code scontrol requeue} of a live array also requeues the elements that have finished. */
    public boolean requeuesFinishedElements() {
        return this == STRICT;
    }

    /** {@code scontrol show job} has Slurm's {@code UserId}, memory and state of a job that is stopping. */
    public boolean showsJobAsSlurm() {
        return this == STRICT;
    }

    /** {@code scontrol show job} does not know an element that was cancelled before it ran, while its array goes on. */
    public boolean forgetsRemovedElements() {
        return this == STRICT;
    }

    /** {@code scancel} of an unknown number succeeds. */
    public boolean ignoresCancelOfUnknownJob() {
        return this == STRICT;
    }

    /** {@code scancel --signal=TERM} sends that signal, instead of cancelling the job. */
    public boolean sendsTermAsSignal() {
        return this == STRICT;
    }

    /** {@code scancel --signal} waits for a named job that has not started, instead of failing at once. */
    public boolean delaysSignalUntilStart() {
        return this == STRICT;
    }

    /** An unknown node in {@code squeue -w} or {@code scancel -w} is an error, instead of a warning. */
    public boolean refusesUnknownNode() {
        return this == STRICT;
    }

    /** {@code --long} prints Slurm's columns, and its line with the time. */
    public boolean hasLongFormatsOfSlurm() {
        return this == STRICT;
    }

    /** {@code sacct} lists the jobs of all users when root calls it. */
    public boolean listsAllUsersForRoot() {
        return this == STRICT;
    }

    /** {@code sacct} lists a waiting job from when it is eligible, instead of from its submission. */
    public boolean listsJobsOnceEligible() {
        return this == STRICT;
    }

    /** The table of {@code sacct} has Slurm's forms, such as {@code CANCELLED by UID} and {@code None assigned}. */
    public boolean printsAccountingFieldsAsSlurm() {
        return this == STRICT;
    }

    /** {@code sacct -T} gives a start and an end also to a job that has none. */
    public boolean truncatesEveryJob() {
        return this == STRICT;
    }

    /** {@code state.current} in {@code sacct --json} is a list. */
    public boolean printsStateAsList() {
        return this == STRICT;
    }

    /** {@code --version} prints the release of Slurm that the commands follow. */
    public boolean namesSlurmsVersion() {
        return this == STRICT;
    }

    /** GPUs have the forms of Slurm 24.11, such as {@code gres/gpu:2} in a request and {@code gpu:h100:3} on a node, and so have lists of TRES. */
    public boolean printsGresAsSlurm() {
        return this == STRICT;
    }

    /** A node's free memory is what its kernel has free, instead of what is not allocated. */
    public boolean measuresFreeMemory() {
        return this == STRICT;
    }

    /** {@code --container-entrypoint} runs once on each node, instead of for each task. */
    public boolean runsEntrypointOncePerNode() {
        return this == STRICT;
    }

    /** The home of a remapped root is {@code /root}, as under enroot. */
    public boolean mountsHomeOnRoot() {
        return this == STRICT;
    }
}
