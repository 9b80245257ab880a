package io.surestate.slurm.batch;

import io.surestate.api.EnvironmentSize;
import io.surestate.api.Names;
import io.surestate.api.StepProtocol;
import io.surestate.api.v1.EnvVar;
import io.surestate.command.CliException;
import io.surestate.command.RawText;
import io.surestate.command.input.Submitter;
import io.surestate.slurm.options.JobOption;
import io.surestate.slurm.options.SlurmOptions;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Chooses the submitter's variables that a job gets: all but those that its node sets, and those of another job. */
public final class ExportedEnvironment {
    /** This matches what the node or the job's shell sets, and the submitter's connection to the cluster. */
    private static final Pattern LOCAL = Pattern.compile(
            "(SURESTATE|SSCTL|SLURMD)_.*|_|PWD|OLDPWD|SHLVL|HOSTNAME|HOME|USER|LOGNAME|(CUDA|NVIDIA|ROCR|HIP|ASCEND|ASCEND_RT)_VISIBLE_DEVICES");

    /** This matches what describes a job or step, and so must not reach another job. */
    private static final Pattern OF_SLURM_JOB = Pattern.compile(
            "SLURM_((JOB|STEP|ARRAY|SUBMIT|TOPOLOGY|SRUN|SURESTATE|HET|LAUNCH)_.*|.*_HET_GROUP_.*|JOBID|STEPID|PROCID|LOCALID|NODEID|GTIDS|NODELIST|NNODES|NPROCS|NTASKS.*|TASKS_PER_NODE|TASK_PID|[CG]PUS.*|GPU_BIND|MEM_PER_.*|RESTART_COUNT|CLUSTER_NAME|UMASK|CONF|JWT)");

    /** This matches what the agent gave to the job from which this one is submitted. */
    private static final Pattern OF_PARENT_JOB = Pattern.compile(
            "SLURM_(OPEN_MODE|OVERCOMMIT|DISTRIBUTION|DIST_PLANESIZE|ARBITRARY_NODELIST|EXPORT_ENV)|(OMPI|PRTE)_MCA_(plm.*|ras|schizo|.*_hostfile)|(HYDRA|CUDA_MPS|PET)_.*|PMI_(FD|RANK|SIZE|JOBID)|PMIX_(NAMESPACE|RANK)|MASTER_(ADDR|PORT)|(LOCAL_|NODE_|GROUP_)?(RANK|WORLD_SIZE)|JAX_(COORDINATOR_ADDRESS|LOCAL_DEVICE_IDS)|JOB_COMPLETION_INDEX");

    private static final String RANK_TABLE_OF_PARENT_JOB = "/.surestate/hccl.json";

    private static final String REPLACEMENT = "\uFFFD";

    private static final Pattern BASH_FUNCTION = Pattern.compile("BASH_FUNC_(\\w+)(?:%%|\\(\\))");

    private static final Pattern EXPORT_ITEM = Pattern.compile("(?:\"[^\"]*+\"|'[^']*+'|[^,\"']++|[\"'])++");

    private ExportedEnvironment() {}

    /**
     * Returns the variables to store in the job.
     *
     * @param export has the items of {@code --export}; an empty list means ALL
     */
    static Map<String, String> of(List<String> export, Submitter submitter) {
        Map<String, String> chosen = new TreeMap<>();
        Map<String, String> own = withFunctions(submitter.environment());
        boolean inJob = own.containsKey("SURESTATE_JOB_UID");
        if (exportsAll(export)) {
            own.forEach((name, value) -> {
                boolean leftOut = LOCAL.matcher(name).matches()
                        || OF_SLURM_JOB.matcher(name).matches()
                        || (inJob && OF_PARENT_JOB.matcher(name).matches())
                        || (inJob && value.endsWith(RANK_TABLE_OF_PARENT_JOB))
                        || Names.envNameProblem("", storedName(name, value)).isPresent();
                if (!leftOut) {
                    chosen.put(storedName(name, value), value);
                }
            });
        }
        named(export, own).forEach((name, value) -> {
            chosen.remove(storedName(name, own.getOrDefault(name, "")));
            chosen.put(storedName(name, value), value);
        });
        return chosen;
    }

    /** Refuses what would reach the job changed, or not at all. */
    static void requireStorable(List<EnvVar> variables, List<String> words) {
        // Java has replaced each byte that is not UTF-8 before the command sees its arguments.
        words.stream().filter(word -> word.contains(REPLACEMENT)).findFirst().ifPresent(word -> {
            throw CliException.usage(Names.message("argument", word, "UTF-8; an exported variable may have any bytes"));
        });
        EnvironmentSize.problem("environment", variables).ifPresent(problem -> {
            throw CliException.usage(problem + "; unset some, or name those that the job needs with --export");
        });
    }

    /** Returns the variables that {@code srun --jobid} takes into a job. The owner of another job gets only those that the caller names. */
    public static Map<String, String> forStep(SlurmOptions options, Submitter submitter, boolean ownJob) {
        List<String> export = items(options);
        return of(
                ownJob
                        ? export
                        : Stream.concat(Stream.of("NONE"), export.stream())
                                .filter(item -> !item.equalsIgnoreCase("ALL"))
                                .toList(),
                submitter);
    }

    /** The agent's programs restore the names and values that a job cannot store, such as the name of the function {@code module}. */
    private static String storedName(String name, String value) {
        if (RawText.hasRawBytes(value)) {
            return encodedName(name);
        }
        Matcher function = BASH_FUNCTION.matcher(name);
        if (function.matches()) {
            return "SLURM_BASH_FUNC_" + function.group(1);
        }
        return name.isEmpty() || Names.envNameProblem("", name).isEmpty() ? name : encodedName(name);
    }

    /** Returns the name under which a job or a plan carries a variable that it cannot name itself. */
    public static String encodedName(String name) {
        return StepProtocol.ENCODED_VARIABLE_PREFIX + HexFormat.of().formatHex(RawText.encode(name));
    }

    /** Returns the items of {@code --export}. As in Slurm, a comma within quotes ends none, and the quotes stay in the value. */
    public static List<String> items(SlurmOptions options) {
        return EXPORT_ITEM
                .matcher(options.get(JobOption.EXPORT).orElse(""))
                .results()
                .map(item -> item.group().strip())
                .filter(item -> !item.isEmpty())
                .toList();
    }

    /** Adds what the launcher of ssctl saved from its shell: exported Bash functions, other names that a shell drops, and values that are not UTF-8. */
    public static Map<String, String> withFunctions(Map<String, String> environment) {
        Map<String, String> all = new TreeMap<>(environment);
        String saved = RawText.decode(ByteBuffer.wrap(Base64.getMimeDecoder()
                .decode(Objects.requireNonNullElse(all.remove("SURESTATE_CALLER_FUNCTIONS"), ""))));
        all.putAll(named(List.of(saved.split("\0", -1)), Map.of()));
        return all;
    }

    public static boolean exportsAll(List<String> export) {
        return export.isEmpty() || export.stream().anyMatch("ALL"::equalsIgnoreCase);
    }

    /** Returns the {@code NAME} and {@code NAME=VALUE} items of {@code --export}. */
    public static Map<String, String> named(List<String> export, Map<String, String> environment) {
        Map<String, String> named = new TreeMap<>();
        for (String item : export) {
            String[] parts = item.split("=", 2);
            String value = parts.length == 2 ? parts[1] : environment.get(item);
            if (value != null) {
                named.put(parts[0], value);
            }
        }
        return named;
    }
}
