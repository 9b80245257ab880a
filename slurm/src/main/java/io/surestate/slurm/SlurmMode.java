package io.surestate.slurm;

import io.surestate.api.StepProtocol;
import io.surestate.api.slurm.SlurmEditions;
import io.surestate.api.v1.ClusterMeta;
import java.util.Map;
import java.util.Optional;

/**
 * Decides where Slurm's commands follow Slurm, and where they keep a released behavior. Each row of the tables "Strict mode" and
 * "Editions" in the manual has a method, in the tables' order, and no other code asks which mode is set. The method is here, or in
 * {@link SlurmEditions} if the agent needs it.
 */
public enum SlurmMode {
    DEFAULT(0),
    /** This is the strict mode of version 0.5.0. */
    EDITION_1(SlurmEditions.FIRST),
    /** This is the strict mode of version 0.6.0. */
    EDITION_2(SlurmEditions.SECOND),

    /** This is the strict mode of version 0.7.0. */
    EDITION_3(SlurmEditions.THIRD);

    private final int edition;

    SlurmMode(int edition) {
        this.edition = edition;
    }

    /** Returns the cluster's present setting. */
    public static SlurmMode of(ClusterMeta meta) {
        return meta.getQueueSettings().getStrictSlurm() ? ofEdition(SlurmEditions.of(meta)) : DEFAULT;
    }

    /** Returns the mode in which the job with these variables was submitted. A strict job that names no edition has the first. */
    public static SlurmMode ofJob(Map<String, String> environment) {
        return recordedIn(environment).orElse(EDITION_1);
    }

    /** Returns the mode that a job's variables record, or empty for a strict job that was started before there were editions. */
    public static Optional<SlurmMode> recordedIn(Map<String, String> environment) {
        if (!environment.containsKey(StepProtocol.STRICT_VARIABLE)) {
            return Optional.of(DEFAULT);
        }
        return Optional.ofNullable(environment.get(StepProtocol.EDITION_VARIABLE))
                .filter(text -> text.matches("[1-9][0-9]{0,8}"))
                .map(text -> ofEdition(Integer.parseInt(text)));
    }

    /** An edition of a later version counts as the newest that this one knows. */
    private static SlurmMode ofEdition(int edition) {
        return values()[Math.min(edition, SlurmEditions.NEWEST)];
    }

    /** Returns the variables by which a job keeps this mode. */
    public Map<String, String> jobVariables() {
        return this == DEFAULT
                ? Map.of()
                : Map.of(StepProtocol.STRICT_VARIABLE, "1", StepProtocol.EDITION_VARIABLE, Integer.toString(edition));
    }

    private boolean since(SlurmMode first) {
        return edition >= first.edition;
    }

    /** An unknown {@code --partition} is an error also in a cluster without job classes. */
    public boolean refusesUnknownPartition() {
        return since(EDITION_1);
    }

    /** {@code --nodes=MIN-MAX} takes as many nodes as it can, instead of the fewest. */
    public boolean takesMostNodesOfRange() {
        return since(EDITION_1);
    }

    /** A job that fits one NVLink domain or supernode waits for one. */
    public boolean keepsJobInOneDomain() {
        return since(EDITION_1);
    }

    /** {@code --overcommit} requests the cores of one task on each node, even if each task could have its own. */
    public boolean overcommitsAlways() {
        return since(EDITION_1);
    }

    /** {@code --tmp} reserves local storage, instead of being ignored. */
    public boolean reservesTemporaryDisk() {
        return since(EDITION_2);
    }

    /** {@code --test-only} does not add that the job is valid. */
    public boolean printsOnlyExpectedStart() {
        return since(EDITION_2);
    }

    /** {@code srun -c} without a number of tasks starts as many as the cores allow. */
    public boolean fillsCpusWithTasks() {
        return since(EDITION_1);
    }

    /** {@code srun --jobid} starts a step even if its options ask for no more than one command. */
    public boolean joinsJobsWithStep() {
        return since(EDITION_2);
    }

    /** Steps get only the variables that {@code sbatch --export} has named. */
    public boolean limitsStepsToExport() {
        return since(EDITION_1);
    }

    /** A step has {@code SLURM_DISTRIBUTION} also without {@code -m}. */
    public boolean setsDefaultDistribution() {
        return since(EDITION_1);
    }

    /** A step that has no MPI launcher has {@code SLURM_STEP_ID} even if its command does not name that variable. */
    public boolean setsStepIdUnasked() {
        return since(EDITION_1);
    }

    /** Only a second SIGINT within a second stops a step. */
    public boolean needsSecondInterrupt() {
        return since(EDITION_1);
    }

    /** {@code sacct} and {@code sstat -a} list steps. */
    public boolean listsStepsUnasked() {
        return since(EDITION_1);
    }

    /** A job whose dependency cannot hold stays pending, instead of being cancelled. */
    public boolean keepsUnsatisfiableJobPending() {
        return since(EDITION_1);
    }

    /** Priorities are positive, and 0 means that a job is held. */
    public boolean hasPositivePriorities() {
        return since(EDITION_1);
    }

    /** {@code scontrol requeue} of a live array also requeues the elements that have finished. */
    public boolean requeuesFinishedElements() {
        return since(EDITION_1);
    }

    /** {@code scontrol show job} has Slurm's {@code UserId}, memory and state of a job that is stopping. */
    public boolean showsJobAsSlurm() {
        return since(EDITION_1);
    }

    /** {@code scontrol show job} does not know an element that was cancelled before it ran, while its array goes on. */
    public boolean forgetsRemovedElements() {
        return since(EDITION_2);
    }

    /** {@code scancel} of an unknown number succeeds. */
    public boolean ignoresCancelOfUnknownJob() {
        return since(EDITION_1);
    }

    /** {@code scancel --signal=TERM} sends that signal, instead of cancelling the job. */
    public boolean sendsTermAsSignal() {
        return since(EDITION_1);
    }

    /** {@code scancel --signal} waits for a named job that has not started, instead of failing at once. */
    public boolean delaysSignalUntilStart() {
        return since(EDITION_2);
    }

    /** An unknown node in {@code squeue -w} or {@code scancel -w} is an error, instead of a warning. */
    public boolean refusesUnknownNode() {
        return since(EDITION_1);
    }

    /** {@code --long} prints Slurm's columns, and its line with the time. */
    public boolean hasLongFormatsOfSlurm() {
        return since(EDITION_1);
    }

    /** {@code sacct} lists the jobs of all users when root calls it. */
    public boolean listsAllUsersForRoot() {
        return since(EDITION_1);
    }

    /** {@code sacct} lists a waiting job from when it is eligible, instead of from its submission. */
    public boolean listsJobsOnceEligible() {
        return since(EDITION_1);
    }

    /** The table of {@code sacct} has Slurm's forms, such as {@code CANCELLED by UID} and {@code None assigned}. */
    public boolean printsAccountingFieldsAsSlurm() {
        return since(EDITION_2);
    }

    /** {@code sacct -T} gives a start and an end also to a job that has none. */
    public boolean truncatesEveryJob() {
        return since(EDITION_2);
    }

    /** {@code state.current} in {@code sacct --json} is a list. */
    public boolean printsStateAsList() {
        return since(EDITION_1);
    }

    /** {@code --version} prints the release of Slurm that the commands follow. */
    public boolean namesSlurmsVersion() {
        return since(EDITION_2);
    }

    /** GPUs have the forms of Slurm 24.11, such as {@code gres/gpu:2} in a request and {@code gpu:h100:3} on a node, and so have lists of TRES. */
    public boolean printsGresAsSlurm() {
        return since(EDITION_2);
    }

    /** A node's free memory is what its kernel has free, instead of what is not allocated. */
    public boolean measuresFreeMemory() {
        return since(EDITION_2);
    }

    /** {@code --container-entrypoint} runs once on each node, instead of for each task. */
    public boolean runsEntrypointOncePerNode() {
        return since(EDITION_1);
    }

    /** The home of a remapped root is {@code /root}, as under enroot. */
    public boolean mountsHomeOnRoot() {
        return since(EDITION_1);
    }

    /** {@code --test-only} says when the job would start. */
    public boolean printsExpectedStart() {
        return this != EDITION_1;
    }

    /** A job shows that it was submitted with {@code --oversubscribe}. */
    public boolean recordsOversubscribe() {
        return this != EDITION_1;
    }

    /** {@code srun --jobid} starts a step for options such as {@code --ntasks-per-node}, instead of ignoring them. */
    public boolean joinsWithStepForLayout() {
        return this != EDITION_1;
    }

    /** {@code scontrol show job} has {@code HetJobId}, {@code HetJobOffset} and {@code JOB_GRES}. */
    public boolean showsComponentsAndGres() {
        return this != EDITION_1;
    }

    /** A node has its load and architecture. */
    public boolean showsHostReadings() {
        return this != EDITION_1;
    }

    /** {@code sacct} and {@code sshare} fill fields such as {@code TRESUsageInTot} and {@code RawUsage}. */
    public boolean fillsUsageFields() {
        return this != EDITION_1;
    }

    /** {@code seff} has lines on GPUs. */
    public boolean reportsGpuEfficiency() {
        return this != EDITION_1;
    }
}
