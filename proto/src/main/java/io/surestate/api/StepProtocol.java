package io.surestate.api;

import io.surestate.api.limits.JobLimits;

/**
 * Defines the constants that srun, the agent and the agent's Perl programs for steps share. The agent copies each into the Perl module
 * {@code Step::Protocol}, so all are numbers or strings. Programs of different releases meet in a rolling upgrade, so names and exit
 * codes must not change. docs/develop/steps.md describes the protocol.
 */
public final class StepProtocol {
    public static final String STEP_PROGRAM = "surestate-step";
    public static final String CONTAINER_PROGRAM = "surestate-container";
    public static final String JOIN_PROGRAM = "surestate-join";
    public static final String INTERACTIVE_PROGRAM = "surestate-interactive";
    public static final String CONTROL_PROGRAM = "surestate-step-control";

    /** This file, in the task's own directory, has a line for each start and end of a step; see {@link StepLog}. */
    public static final String STEP_LOG_FILE = ".surestate-steps";

    /** The agent writes these into a batch task's own directory: its main process's plan, and fields of the plan of each step. */
    public static final String BATCH_PLAN_FILE = ".surestate-batch-plan";

    public static final String STEP_FIELDS_FILE = ".surestate-step-fields";

    /** This directory, inside the task's own, holds the files below and the directories of the steps. */
    public static final String STATE_DIRECTORY = ".surestate-batch";

    public static final String ALLOCATION_FILE = "allocation";
    public static final String VARIABLES_FILE = "variables";
    public static final String HOST_FILE = "hostfile";
    public static final String PRINTED_FILE = "printed";

    /** Before it stops a batch task, the agent makes a file in the task's own directory, named by this and an {@code EndCode}. */
    public static final String STOP_CAUSE_PREFIX = ".surestate-stop-";

    /** In a task with a stall policy, this variable has a path, to which the name of a file adds the following. */
    public static final String WATCH_VARIABLE = "SURESTATE_STALL_WATCH";

    /** Steps append a copy of what their tasks print to this file. */
    public static final String STEP_OUTPUT_SUFFIX = "-steps";

    /** Before a writer adds to a copy that has more than {@link #COPY_BYTES_MAX}, it appends this to the file's name. */
    public static final String OLDER_COPY_SUFFIX = ".1";

    public static final int COPY_BYTES_MAX = 4 << 20;

    /** The directory of a step has this name, followed by the step's id, and holds the files below. */
    public static final String STEP_DIRECTORY_PREFIX = "step-";

    public static final String PLAN_FILE = "plan";
    public static final String INPUT_FILE = "input";
    public static final String STOP_FILE = "stop";

    /** Requests to a running step are appended to this file: {@code signal NUMBER}, {@code limit SECONDS} and {@code cancel}. */
    public static final String CONTROL_FILE = "control";

    /** On the node of srun, this file exists for as long as the step runs. */
    public static final String RUNNING_FILE = "running";

    /** The chunks of a streamed input go to the step's id followed by this. */
    public static final String INPUT_SUFFIX = ".input";

    /** The input of a job's script is streamed as if it were that of a step with this id. */
    public static final String SCRIPT_INPUT_ID = "job";

    /** The mode {@code feed} exits with this once the chunk has been taken. */
    public static final int FEED_TAKEN = 10;

    /** The mode {@code feed} exits with this if no task reads the input any more. */
    public static final int FEED_CLOSED = 11;

    /** The mode {@code reap} exits with this once no process of the step is left on its node. */
    public static final int REAPED = 12;

    /** The start of a container exits with this after it has printed the image that the Exec must name. */
    public static final int NEEDS_IMAGE = 75;

    /** The start of a container exits with this while the agent pulls the image. */
    public static final int PULLING = 76;

    /** {@code surestate-container start} prints this if it was asked to save the container, since an srun of 0.8.0 fails otherwise. */
    public static final String WILL_SAVE = "will save";

    /** As in a shell, this is the exit code for a program that does not exist. */
    public static final int NOT_FOUND = 127;

    /** As in a shell, signal N is reported as the exit code of this number plus N. */
    public static final int SIGNAL_BASE = 128;

    /** A job's main process sends signal N to the tasks of srun when it gets the real-time signal of this number plus N. */
    public static final int RANK_SIGNAL_BASE = 33;

    /** A step that waits for CPUs or GPUs prints the message after this time. */
    public static final int SLOT_SILENT_MILLIS = 5_000;

    public static final String SLOT_WAIT_MESSAGE =
            "srun: waiting for CPUs or GPUs that other steps use; --overlap shares them";

    /** The agent makes this empty file in the task's own directory, because agents and sruns of 0.8.0 open it. */
    public static final String SHARED_SLOTS_FILE = ".surestate-slots";

    /** This precedes the task's index in the id of a step. */
    public static final String OWNED_INDEX_PREFIX = "0";

    /** This is the grace period of a step whose agent states none. */
    public static final long DEFAULT_STOP_GRACE_MILLIS = JobLimits.STOP_GRACE_MILLIS_SBATCH;

    /** The output of a stopped step is still copied for so long after its grace period. */
    public static final int STOP_MARGIN_SECONDS = 5;

    /** The mode {@code attach} prints this between two NULs if its output follows in numbered chunks. */
    public static final String CHUNKS_MARKER = "surestate-output-chunks";

    /** The PMI server announces this limit of a value, with its terminating NUL. */
    public static final int PMI_VALUE_BYTES_MAX = 1_024;

    /** These variables, separated by spaces, belong to a surrounding step and mean nothing in a new one. */
    public static final String OUTER_STEP_VARIABLES =
            "PMI_FD PMI_JOBID PMI_RANK PMI_SIZE PMIX_NAMESPACE PMIX_RANK " + StepProtocol.SRUN_JOB_VARIABLE;

    /** So much of a step's program is searched for its libraries and for the names of variables. */
    public static final int PROGRAM_BYTES_SEARCHED = 4 << 20;

    /** So many arguments of a step's command may name a script, of which {@link #SCRIPT_BYTES_SEARCHED} are searched. */
    public static final int COMMAND_WORDS_SEARCHED = 8;

    public static final int SCRIPT_BYTES_SEARCHED = 256 << 10;

    /** This variable is set for the srun that starts the only step of a job that another srun has submitted. */
    public static final String SRUN_JOB_VARIABLE = "SLURM_SURESTATE_SRUN_JOB";

    /** A job stores a variable under this prefix, with its name in hexadecimal digits, if a shell would refuse the name or the value is not UTF-8. */
    public static final String ENCODED_VARIABLE_PREFIX = "SLURM_ENCODED_";

    private StepProtocol() {}
}
