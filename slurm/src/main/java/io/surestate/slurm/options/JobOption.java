package io.surestate.slurm.options;

import static io.surestate.slurm.options.CommandName.SALLOC;
import static io.surestate.slurm.options.CommandName.SBATCH;
import static io.surestate.slurm.options.CommandName.SRUN;
import static io.surestate.slurm.options.ComponentRule.COMMON;
import static io.surestate.slurm.options.ComponentRule.COMMON_IN_JOB;
import static io.surestate.slurm.options.ComponentRule.FORBIDDEN;
import static io.surestate.slurm.options.ComponentRule.INHERITED;
import static io.surestate.slurm.options.VariableScope.COMMAND;
import static io.surestate.slurm.options.VariableScope.NEW_JOB;
import static io.surestate.slurm.options.VariableScope.NEW_JOB_FALLBACK;
import static io.surestate.slurm.options.VariableScope.OVERRIDE;
import static io.surestate.slurm.options.VariableScope.PYXIS;
import static io.surestate.slurm.options.VariableScope.SRUN_ONLY;
import static io.surestate.slurm.options.VariableScope.STEP;
import static io.surestate.slurm.options.VariableScope.WITHIN_JOB;

/**
 * Declares the options of sbatch, salloc and srun. If sbatch or salloc finds variables for two options that exclude each other,
 * the option that is declared later counts.
 */
public final class JobOption {
    private static final OptionTable TABLE = new OptionTable(SBATCH, SALLOC, SRUN);
    private static final String CONTAINER_ADVICE = "use --container-image, --container-mounts and --container-workdir";
    private static final String HOOK_ADVICE = "run it before or after srun, or use --task-prolog and --task-epilog";

    // These options request resources and choose nodes.

    public static final Option NODES = TABLE.value("nodes", "N")
            .variable("JOB_NUM_NODES", NEW_JOB)
            .variable("NNODES", NEW_JOB)
            .inHelp(SBATCH);
    public static final Option NTASKS = TABLE.value("ntasks", "n")
            .variable(NEW_JOB)
            .variable("SLURM_NPROCS", NEW_JOB_FALLBACK)
            .inHelp(SBATCH);
    public static final Option CPUS_PER_TASK = TABLE.value("cpus-per-task", "c")
            .variable("SRUN_CPUS_PER_TASK", NEW_JOB_FALLBACK)
            .inHelp(SBATCH);
    public static final Option CPUS_PER_GPU =
            TABLE.value("cpus-per-gpu").variable(COMMAND, NEW_JOB).excludes(CPUS_PER_TASK);
    public static final Option MINCPUS = TABLE.value("mincpus");
    public static final Option NTASKS_PER_NODE =
            TABLE.value("ntasks-per-node", "tasks-per-node").variable(NEW_JOB).inHelp(SBATCH);
    public static final Option NTASKS_PER_GPU = TABLE.value("ntasks-per-gpu").variable(NEW_JOB);
    public static final Option MEM =
            TABLE.value("mem").variable("MEM_PER_NODE", COMMAND, NEW_JOB).inHelp(SBATCH);
    public static final Option MEM_PER_CPU =
            TABLE.value("mem-per-cpu").variable(COMMAND, NEW_JOB).inHelp(SBATCH).excludes(MEM);
    public static final Option MEM_PER_GPU =
            TABLE.value("mem-per-gpu").variable(COMMAND, NEW_JOB).excludes(MEM, MEM_PER_CPU);
    public static final Option GRES = TABLE.value("gres")
            .variable(COMMAND, NEW_JOB)
            .variable("STEP_GRES", WITHIN_JOB)
            .inHelp(SBATCH);
    public static final Option GPUS =
            TABLE.value("gpus", "G").variable(COMMAND, NEW_JOB).inHelp(SBATCH);
    public static final Option GPUS_PER_NODE =
            TABLE.value("gpus-per-node").variable(COMMAND, NEW_JOB).inHelp(SBATCH);
    public static final Option GPUS_PER_TASK =
            TABLE.value("gpus-per-task").variable(COMMAND, NEW_JOB).inHelp(SBATCH);
    public static final Option TRES_PER_TASK = TABLE.value("tres-per-task").variable(COMMAND);
    public static final Option TMP = TABLE.value("tmp");
    public static final Option LICENSES = TABLE.value("licenses", "L");
    public static final Option PORTS = TABLE.value("ports").components(COMMON);
    public static final Option RESV_PORTS =
            TABLE.optional("resv-ports").variable(NEW_JOB).components(COMMON);
    public static final Option CONSTRAINT =
            TABLE.value("constraint", "cons", "C").variable(COMMAND, NEW_JOB).inHelp(SBATCH);
    public static final Option NODELIST = TABLE.value("nodelist", "w").inHelp(SBATCH);
    public static final Option NODEFILE = TABLE.value("nodefile", "F");
    public static final Option EXCLUDE = TABLE.value("exclude", "x").inHelp(SBATCH);
    public static final Option EXCLUSIVE =
            TABLE.optional("exclusive").variable(COMMAND, NEW_JOB).inHelp(SBATCH);
    public static final Option OVERSUBSCRIBE = TABLE.flag("oversubscribe", "share", "s");
    public static final Option SEGMENT = TABLE.value("segment").variable("SEGMENT_SIZE", COMMAND, SRUN_ONLY);
    public static final Option SWITCHES =
            TABLE.value("switches").variable("REQ_SWITCH", COMMAND, NEW_JOB).components(COMMON_IN_JOB);
    public static final Option SWITCH_WAIT = TABLE.internal("switch-wait").variable("WAIT4SWITCH", COMMAND, NEW_JOB);
    public static final Option USE_MIN_NODES = TABLE.flag("use-min-nodes").variable(COMMAND, NEW_JOB);

    // These options decide when a job runs.

    public static final Option ACCOUNT = TABLE.value("account", "A").variable(COMMAND, NEW_JOB);
    public static final Option PARTITION =
            TABLE.value("partition", "p").variable(COMMAND, NEW_JOB).components(INHERITED);
    public static final Option QOS =
            TABLE.value("qos", "q").variable(COMMAND, NEW_JOB).components(INHERITED);
    public static final Option TIME = TABLE.value("time", "t")
            .variable("TIMELIMIT", COMMAND, STEP)
            .inHelp(SBATCH)
            .components(COMMON);
    public static final Option TIME_MIN = TABLE.value("time-min");
    public static final Option BEGIN = TABLE.value("begin", "b").inHelp(SBATCH).components(COMMON);
    public static final Option DEADLINE = TABLE.value("deadline").components(COMMON);
    public static final Option DEPENDENCY =
            TABLE.value("dependency", "d").variable(NEW_JOB).inHelp(SBATCH).components(COMMON);
    public static final Option KILL_ON_INVALID_DEP =
            TABLE.value("kill-on-invalid-dep").only(SBATCH, SALLOC);
    public static final Option ARRAY = TABLE.value("array", "a")
            .only(SBATCH)
            .variable("ARRAY_INX", COMMAND)
            .inHelp()
            .components(FORBIDDEN);
    public static final Option HOLD = TABLE.flag("hold", "H").inHelp(SBATCH).components(COMMON);
    public static final Option NICE = TABLE.optional("nice").components(COMMON);
    public static final Option PRIORITY = TABLE.value("priority").components(COMMON);

    // These options describe a job's name, files and environment.

    public static final Option JOB_NAME = TABLE.value("job-name", "J")
            .variable(COMMAND, NEW_JOB)
            .inHelp(SBATCH)
            .components(INHERITED);
    public static final Option COMMENT = TABLE.value("comment").components(COMMON);
    public static final Option CHDIR = TABLE.value("chdir", "workdir", "D")
            .variable("WORKING_DIR", STEP)
            .variable("REMOTE_CWD", STEP)
            .inHelp(SBATCH)
            .components(INHERITED);
    public static final Option INPUT = TABLE.value("input", "i")
            .variable(COMMAND, SRUN_ONLY)
            .variable("STDINMODE", STEP)
            .inHelp(SBATCH)
            .components(COMMON);
    public static final Option OUTPUT = TABLE.value("output", "o")
            .variable(COMMAND, SRUN_ONLY)
            .variable("STDOUTMODE", STEP)
            .inHelp(SBATCH)
            .components(COMMON_IN_JOB);
    public static final Option ERROR = TABLE.value("error", "e")
            .variable(COMMAND, SRUN_ONLY)
            .variable("STDERRMODE", STEP)
            .inHelp(SBATCH)
            .components(COMMON_IN_JOB);
    public static final Option OPEN_MODE =
            TABLE.value("open-mode").variable(COMMAND, STEP).components(COMMON);
    public static final Option EXPORT = TABLE.value("export")
            .variable(COMMAND)
            .variable("EXPORT_ENV", SRUN_ONLY, STEP)
            .inHelp(SBATCH)
            .components(INHERITED);
    public static final Option PROPAGATE =
            TABLE.optional("propagate").inHelp(SBATCH).components(INHERITED);
    public static final Option IMAGE_PULL_SECRET = TABLE.value("image-pull-secret");
    public static final Option MAIL_TYPE = TABLE.value("mail-type");
    public static final Option MAIL_USER = TABLE.value("mail-user");

    // These options say how a job stops and restarts.

    public static final Option STOP_GRACE =
            TABLE.value("stop-grace").variable(COMMAND).inHelp(SBATCH).components(COMMON);
    public static final Option STALL_TIMEOUT =
            TABLE.value("stall-timeout").variable(COMMAND).inHelp(SBATCH).components(COMMON);
    public static final Option STALL_PATTERN =
            TABLE.value("stall-pattern").variable(COMMAND).inHelp(SBATCH).components(COMMON);
    public static final Option DATA_SET =
            TABLE.scriptList("data-set").variable(COMMAND).inHelp(SBATCH);
    public static final Option ATTEMPTS =
            TABLE.value("attempts").only(SBATCH).variable(COMMAND).inHelp().components(COMMON);
    public static final Option SAVES_STATE = TABLE.optional("saves-state")
            .only(SBATCH)
            .variable(COMMAND)
            .inHelp()
            .components(COMMON);
    public static final Option TYPE =
            TABLE.value("type").variable("JOB_TYPE", COMMAND).inHelp(SBATCH).components(COMMON);
    public static final Option SIGNAL =
            TABLE.value("signal").variable(COMMAND, NEW_JOB).inHelp(SBATCH).components(COMMON);
    public static final Option REQUEUE =
            TABLE.flag("requeue").only(SBATCH).variable(COMMAND).inHelp().components(COMMON);
    public static final Option NO_REQUEUE = TABLE.flag("no-requeue")
            .only(SBATCH)
            .variable(COMMAND)
            .excludes(REQUEUE)
            .components(COMMON);

    // These options control the command itself, and the tasks of a step.

    public static final Option WRAP = TABLE.value("wrap").only(SBATCH).inHelp();
    public static final Option PARSABLE = TABLE.flag("parsable").only(SBATCH).inHelp();
    public static final Option WAIT =
            TABLE.flag("wait", "W").only(SBATCH).variable(COMMAND).inHelp().components(COMMON);
    public static final Option WAIT_ALL_NODES =
            TABLE.value("wait-all-nodes").only(SBATCH, SALLOC).variable(COMMAND);
    public static final Option IGNORE_PBS =
            TABLE.flag("ignore-pbs").only(SBATCH).variable(COMMAND);
    public static final Option TEST_ONLY = TABLE.flag("test-only").inHelp(SBATCH);
    public static final Option QUIET = TABLE.flag("quiet", "Q");
    public static final Option VERBOSE = TABLE.counted("verbose", "v").variable("DEBUG", COMMAND, STEP);
    public static final Option NO_SHELL = TABLE.flag("no-shell").only(SALLOC).inHelp();
    public static final Option KILL_COMMAND =
            TABLE.optional("kill-command", "K").only(SALLOC).variable("KILL_CMD", COMMAND);
    public static final Option LABEL = TABLE.flag("label", "l")
            .only(SRUN)
            .variable("LABELIO", STEP)
            .inHelp()
            .components(COMMON);
    public static final Option UNBUFFERED = TABLE.flag("unbuffered", "u")
            .only(SRUN)
            .variable("UNBUFFEREDIO", STEP)
            .inHelp()
            .components(COMMON);
    public static final Option KILL_ON_BAD_EXIT =
            TABLE.optional("kill-on-bad-exit", "K").only(SRUN).inHelp().components(COMMON);
    public static final Option WAIT_SECONDS =
            TABLE.value("wait", "W").only(SRUN).variable(STEP).inHelp().components(COMMON);
    public static final Option RELATIVE =
            TABLE.value("relative", "r").only(SRUN).inHelp();
    public static final Option DISTRIBUTION =
            TABLE.value("distribution", "m").variable(COMMAND, STEP).inHelp(SRUN);
    public static final Option OVERCOMMIT =
            TABLE.flag("overcommit", "O").variable(COMMAND, STEP).inHelp(SRUN);
    public static final Option IMMEDIATE = TABLE.optional("immediate", "I")
            .only(SALLOC, SRUN)
            .variable(COMMAND, STEP)
            .inHelp("--immediate", SALLOC)
            .inHelp(SRUN)
            .components(COMMON);
    public static final Option BELL =
            TABLE.flag("bell").only(SALLOC).variable(COMMAND).inHelp();
    public static final Option NO_BELL = TABLE.flag("no-bell").only(SALLOC).variable(COMMAND);
    public static final Option DISABLE_STATUS =
            TABLE.flag("disable-status", "X").only(SRUN).variable(STEP).inHelp();
    public static final Option QUIT_ON_INTERRUPT =
            TABLE.flag("quit-on-interrupt").only(SRUN);
    public static final Option MULTI_PROG =
            TABLE.flag("multi-prog").only(SRUN).inHelp().components(FORBIDDEN);
    public static final Option TASK_PROLOG =
            TABLE.value("task-prolog").only(SRUN).variable(STEP).inHelp();
    public static final Option TASK_EPILOG =
            TABLE.value("task-epilog").only(SRUN).variable(STEP).inHelp();
    public static final Option OVERLAP =
            TABLE.flag("overlap").only(SRUN).inHelp().components(COMMON);
    public static final Option EXACT = TABLE.flag("exact").only(SRUN);
    public static final Option WHOLE = TABLE.flag("whole").only(SRUN);
    public static final Option GPU_BIND =
            TABLE.value("gpu-bind").variable(COMMAND, NEW_JOB).inHelp("--gpu-bind=none", SRUN);
    public static final Option JOBID = TABLE.value("jobid").only(SRUN).inHelp().components(FORBIDDEN);
    public static final Option PTY = TABLE.flag("pty").only(SRUN).inHelp().components(FORBIDDEN);
    public static final Option PRESERVE_ENV = TABLE.flag("preserve-env", "E").only(SRUN);
    public static final Option MPI =
            TABLE.value("mpi").only(SRUN).variable("MPI_TYPE", STEP).inHelp().components(COMMON);
    public static final Option HET_GROUP =
            TABLE.value("het-group", "pack-group").only(SRUN).inHelp();

    // These are the options of pyxis.

    public static final Option CONTAINER_IMAGE =
            TABLE.value("container-image").variable(PYXIS).inHelp(SRUN).ofContainers();
    public static final Option CONTAINER_MOUNTS =
            TABLE.list("container-mounts").variable(PYXIS).inHelp(SRUN).ofContainers();
    public static final Option CONTAINER_WORKDIR =
            TABLE.value("container-workdir").variable(PYXIS).inHelp(SRUN).ofContainers();
    public static final Option CONTAINER_NAME =
            TABLE.value("container-name").variable(PYXIS).inHelp(SRUN).ofContainers();
    public static final Option CONTAINER_ENV =
            TABLE.list("container-env").variable(PYXIS).inHelp(SRUN).ofContainers();
    public static final Option CONTAINER_SAVE =
            TABLE.value("container-save").variable(PYXIS).ofContainers();
    public static final Option CONTAINER_MOUNT_HOME =
            TABLE.flag("container-mount-home").variable(PYXIS).inHelp(SRUN).ofContainers();
    public static final Option NO_CONTAINER_MOUNT_HOME =
            TABLE.flag("no-container-mount-home").excludes(CONTAINER_MOUNT_HOME).ofContainers();
    public static final Option CONTAINER_WRITABLE =
            TABLE.flag("container-writable").variable(PYXIS).ofContainers();
    public static final Option CONTAINER_READONLY = TABLE.flag("container-readonly")
            .variable(PYXIS)
            .inHelp(SRUN)
            .excludes(CONTAINER_WRITABLE)
            .ofContainers();
    public static final Option CONTAINER_REMAP_ROOT =
            TABLE.flag("container-remap-root").variable(PYXIS).inHelp(SRUN).ofContainers();
    public static final Option NO_CONTAINER_REMAP_ROOT =
            TABLE.flag("no-container-remap-root").excludes(CONTAINER_REMAP_ROOT).ofContainers();
    public static final Option CONTAINER_ENTRYPOINT =
            TABLE.flag("container-entrypoint").variable(PYXIS).inHelp(SRUN).ofContainers();
    public static final Option NO_CONTAINER_ENTRYPOINT =
            TABLE.flag("no-container-entrypoint").excludes(CONTAINER_ENTRYPOINT).ofContainers();
    public static final Option CONTAINER_ENTRYPOINT_LOG =
            TABLE.flag("container-entrypoint-log").variable(PYXIS).ofContainers();

    // These options are ignored with a warning.

    public static final Option ACCTG_FREQ =
            TABLE.value("acctg-freq").variable(COMMAND, NEW_JOB).ignored();
    public static final Option CLUSTERS =
            TABLE.value("clusters", "cluster", "M").variable(COMMAND, NEW_JOB).ignored();
    public static final Option CORE_SPEC =
            TABLE.value("core-spec", "S").variable(COMMAND, NEW_JOB).ignored();
    public static final Option DELAY_BOOT =
            TABLE.value("delay-boot").variable(COMMAND, NEW_JOB).ignored();
    public static final Option GPU_FREQ =
            TABLE.value("gpu-freq").variable(COMMAND, NEW_JOB).ignored();
    public static final Option GRES_FLAGS =
            TABLE.value("gres-flags").variable(COMMAND, NEW_JOB).ignored();
    public static final Option HINT =
            TABLE.value("hint").variable(COMMAND, OVERRIDE, NEW_JOB).ignored();
    public static final Option NETWORK =
            TABLE.value("network").variable(COMMAND, NEW_JOB).ignored();
    public static final Option NO_KILL =
            TABLE.optional("no-kill", "k").variable(COMMAND, NEW_JOB).ignored();
    public static final Option POWER =
            TABLE.value("power").variable(COMMAND, NEW_JOB).ignored();
    public static final Option PROFILE =
            TABLE.value("profile").variable(COMMAND, NEW_JOB).ignored();
    public static final Option RESERVATION =
            TABLE.value("reservation").variable(COMMAND, NEW_JOB).ignored();
    public static final Option SPREAD_JOB =
            TABLE.flag("spread-job", "spread").variable(COMMAND, NEW_JOB).ignored();
    public static final Option THREAD_SPEC =
            TABLE.value("thread-spec").variable(COMMAND, NEW_JOB).ignored();
    public static final Option THREADS_PER_CORE =
            TABLE.value("threads-per-core").variable(COMMAND, NEW_JOB).ignored();
    public static final Option WCKEY =
            TABLE.value("wckey").variable(COMMAND, NEW_JOB).ignored();
    public static final Option MEM_BIND =
            TABLE.value("mem-bind").variable(COMMAND, STEP).ignored();
    public static final Option BATCH =
            TABLE.value("batch").only(SBATCH, SALLOC).variable(COMMAND).ignored();
    public static final Option GET_USER_ENV = TABLE.optional("get-user-env")
            .only(SBATCH, SALLOC)
            .variable(COMMAND)
            .ignored();
    public static final Option CLUSTER_CONSTRAINT =
            TABLE.value("cluster-constraint").ignored();
    public static final Option MCS_LABEL = TABLE.value("mcs-label").ignored();
    /** This option is ignored only if its value has no counterpart. */
    public static final Option CPU_FREQ =
            TABLE.value("cpu-freq").variable("CPU_FREQ_REQ", NEW_JOB).ignored();

    public static final Option SOCKETS_PER_NODE =
            TABLE.value("sockets-per-node").ignored();
    public static final Option CORES_PER_SOCKET =
            TABLE.value("cores-per-socket").ignored();
    public static final Option EXTRA_NODE_INFO =
            TABLE.value("extra-node-info", "B").ignored();
    public static final Option NTASKS_PER_CORE =
            TABLE.value("ntasks-per-core").variable(NEW_JOB).ignored();
    public static final Option NTASKS_PER_SOCKET =
            TABLE.value("ntasks-per-socket").variable(NEW_JOB).ignored();
    public static final Option CONTIGUOUS = TABLE.flag("contiguous").ignored();
    public static final Option CONSOLIDATE_SEGMENTS =
            TABLE.flag("consolidate-segments").ignored();
    public static final Option SPREAD_SEGMENTS = TABLE.flag("spread-segments").ignored();
    public static final Option PREFER = TABLE.value("prefer").ignored();
    public static final Option REBOOT = TABLE.flag("reboot").ignored();
    public static final Option EXTRA = TABLE.value("extra").ignored();
    public static final Option OOM_KILL_STEP = TABLE.optional("oom-kill-step").ignored();
    public static final Option STEPMGR =
            TABLE.flag("stepmgr").only(SBATCH, SALLOC).ignored();
    public static final Option CPU_BIND =
            TABLE.value("cpu-bind", "cpu_bind").only(SRUN).variable(STEP).ignored();
    public static final Option ACCEL_BIND = TABLE.value("accel-bind").only(SRUN).ignored();
    public static final Option SLURMD_DEBUG =
            TABLE.value("slurmd-debug").only(SRUN).ignored();
    public static final Option THREADS = TABLE.value("threads", "T").only(SRUN).ignored();

    // These options are refused.

    public static final Option BB =
            TABLE.value("bb").variable("BURST_BUFFER", COMMAND, NEW_JOB).refused();
    public static final Option GPUS_PER_SOCKET =
            TABLE.value("gpus-per-socket").variable(COMMAND).refused("use --gpus-per-node");
    public static final Option CONTAINER =
            TABLE.value("container").variable(COMMAND, SRUN_ONLY).refused(CONTAINER_ADVICE);
    public static final Option CONTAINER_ID = TABLE.value("container-id").refused(CONTAINER_ADVICE);
    public static final Option CONTAINER_UNSHARE =
            TABLE.value("container-unshare").refused(CONTAINER_ADVICE);
    public static final Option UID = TABLE.value("uid").refused();
    public static final Option GID = TABLE.value("gid").refused();
    public static final Option BBF = TABLE.value("bbf").refused();
    public static final Option TRES_BIND = TABLE.value("tres-bind").refused("use --gpus-per-task");
    public static final Option X11 = TABLE.optional("x11").refused();
    public static final Option EXPORT_FILE =
            TABLE.value("export-file").only(SBATCH, SALLOC).refused("use --export");
    public static final Option PROLOG =
            TABLE.value("prolog").only(SRUN).variable(STEP).refused(HOOK_ADVICE);
    public static final Option EPILOG =
            TABLE.value("epilog").only(SRUN).variable(STEP).refused(HOOK_ADVICE);
    public static final Option BCAST =
            TABLE.optional("bcast").only(SRUN).variable(STEP).refused("put the program on a shared file system");

    // Only Surestate itself sets these options.

    /** The ranks are prefixed, stopped and confined as the tasks of a job with an image are. */
    public static final Option AS_TASKS =
            TABLE.flag("surestate-as-tasks").only(SRUN).hidden();
    /** srun only prints the components of its job. */
    public static final Option LIST_COMPONENTS =
            TABLE.flag("surestate-components").only(SRUN).hidden();
    /** This srun is in the right job, however {@code --jobid} spells the id. */
    public static final Option JOINED =
            TABLE.flag("surestate-joined").only(SRUN).hidden();
    /** The step is that of a job that srun has submitted itself. */
    public static final Option OWN_JOB =
            TABLE.flag("surestate-own-job").only(SRUN).hidden();
    /** srun sends the script's standard input. */
    public static final Option STREAMED_INPUT = TABLE.internal("streamed-input").only(SRUN);
    /** The job's script only starts the step of the srun that has submitted it. */
    public static final Option SRUN_JOB = TABLE.internal("srun-job").only(SRUN);

    private JobOption() {}

    public static OptionSyntax syntax(CommandName command) {
        return TABLE.syntax(command);
    }
}
