package io.surestate.slurm.batch;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.surestate.api.Names;
import io.surestate.api.StepProtocol;
import io.surestate.api.Tokens;
import io.surestate.command.input.ClusterTokens;
import io.surestate.command.input.Submitter;
import io.surestate.slurm.options.JobOption;
import io.surestate.slurm.options.SlurmOptions;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Chooses the submitter's variables that are stored in a job, where everyone who can read the job sees them. */
public final class ExportedEnvironment {
    /** This matches what describes the submitter's session, account or connection to the cluster. */
    private static final Pattern LOCAL = Pattern.compile(
            "(SURESTATE|SSCTL|SLURMD|SSH|XDG_SESSION)_.*|_|PWD|OLDPWD|SHLVL|HOSTNAME|HOME|USER|LOGNAME|TMPDIR|DISPLAY|XDG_RUNTIME_DIR|DBUS_SESSION_BUS_ADDRESS|KRB5CCNAME|LS_COLORS|.*_VISIBLE_DEVICES");
    /** This matches what describes a job or step, and so must not reach another job. */
    private static final Pattern OF_SLURM_JOB = Pattern.compile(
            "SLURM_((JOB|STEP|ARRAY|SUBMIT|TOPOLOGY|SRUN|SURESTATE|HET|LAUNCH)_.*|.*_HET_GROUP_.*|JOBID|STEPID|PROCID|LOCALID|NODEID|GTIDS|NODELIST|NNODES|NPROCS|NTASKS.*|TASKS_PER_NODE|TASK_PID|[CG]PUS.*|GPU_BIND|MEM_PER_.*|RESTART_COUNT|CLUSTER_NAME|UMASK|CONF|JWT)");

    /** This matches what the agent gave to the job from which this one is submitted. */
    private static final Pattern OF_PARENT_JOB = Pattern.compile(
            "SLURM_(OPEN_MODE|OVERCOMMIT|DISTRIBUTION|DIST_PLANESIZE|ARBITRARY_NODELIST|EXPORT_ENV)|(OMPI|PRTE)_MCA_(plm.*|ras|schizo|.*_hostfile)|(HYDRA|CUDA_MPS|PET)_.*|PMI_(FD|RANK|SIZE|JOBID)|PMIX_(NAMESPACE|RANK)|MASTER_(ADDR|PORT)|(LOCAL_|NODE_|GROUP_)?(RANK|WORLD_SIZE)|JAX_(COORDINATOR_ADDRESS|LOCAL_DEVICE_IDS)|JOB_COMPLETION_INDEX");

    private static final String RANK_TABLE_OF_PARENT_JOB = "/.surestate/hccl.json";

    private static final Pattern SECRET_NAME =
            Pattern.compile("(?i).*(TOKEN|PASSWORD|PASSWD|PASSPHRASE|_PASS|_PWD|_PAT|_JWT|_KEY|APIKEY|SECRET)");
    private static final Pattern URL_WITH_PASSWORD = Pattern.compile("://[^/\\s:@]*+:[^/\\s@]++@");
    private static final Pattern BASH_FUNCTION = Pattern.compile("BASH_FUNC_(\\w+)(?:%%|\\(\\))");

    private static final Pattern EXPORT_ITEM = Pattern.compile("(?:\"[^\"]*+\"|'[^']*+'|[^,\"']++|[\"'])++");

    private ExportedEnvironment() {}

    /**
     * Returns the variables to store in the job.
     *
     * @param export has the items of {@code --export}; an empty list means ALL
     */
    static Map<String, String> of(List<String> export, Submitter submitter) {
        return choose(export, submitter, false);
    }

    private static Map<String, String> choose(List<String> export, Submitter submitter, boolean withSecrets) {
        Map<String, String> chosen = new TreeMap<>();
        Set<String> withheld = new TreeSet<>();
        boolean inJob = submitter.environment().containsKey("SURESTATE_JOB_UID");
        if (exportsAll(export)) {
            withFunctions(submitter.environment()).forEach((name, value) -> {
                String stored = storedName(name);
                if (LOCAL.matcher(name).matches()
                        || OF_SLURM_JOB.matcher(name).matches()
                        || (inJob && OF_PARENT_JOB.matcher(name).matches())
                        || (inJob && value.endsWith(RANK_TABLE_OF_PARENT_JOB))
                        || Names.envNameProblem("", stored).isPresent()
                        || ClusterTokens.occurIn(value, submitter)) {
                    return;
                }
                if (!withSecrets
                        && (SECRET_NAME.matcher(name).matches()
                                || URL_WITH_PASSWORD.matcher(value).find()
                                || !Tokens.redact(value).equals(value))) {
                    withheld.add(name);
                } else {
                    chosen.put(stored, value);
                }
            });
        }
        named(export, withFunctions(submitter.environment()))
                .forEach((name, value) ->
                        chosen.put(storedName(name), ClusterTokens.checked("--export", name, value, submitter)));
        withheld.removeIf(name -> chosen.containsKey(storedName(name)));
        if (!withheld.isEmpty()) {
            submitter.warn(
                    "likely secrets were not exported, because everyone who can read the job would see them; to export them, use sbatch --export=ALL,"
                            + String.join(",", withheld));
        }
        return chosen;
    }

    /**
     * Returns the variables that {@code srun --jobid} takes into a job. They are not stored, so the caller's own job gets likely
     * secrets too.
     */
    public static Map<String, String> forStep(SlurmOptions options, Submitter submitter, boolean ownJob) {
        return choose(items(options), submitter, ownJob);
    }

    /** The agent's programs restore the names that a job cannot store, such as that of the function {@code module}. */
    private static String storedName(String name) {
        Matcher function = BASH_FUNCTION.matcher(name);
        if (function.matches()) {
            return "SLURM_BASH_FUNC_" + function.group(1);
        }
        return name.isEmpty() || Names.envNameProblem("", name).isEmpty() ? name : encodedName(name);
    }

    /** Returns the name under which a job or a plan carries a variable that it cannot name itself. */
    public static String encodedName(String name) {
        return StepProtocol.ENCODED_VARIABLE_PREFIX + HexFormat.of().formatHex(name.getBytes(StandardCharsets.UTF_8));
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

    /** Adds what the launcher of ssctl saved from its shell: exported Bash functions, and other names that a shell drops. */
    public static Map<String, String> withFunctions(Map<String, String> environment) {
        Map<String, String> all = new TreeMap<>(environment);
        String saved = new String(
                Base64.getMimeDecoder()
                        .decode(Objects.requireNonNullElse(all.remove("SURESTATE_CALLER_FUNCTIONS"), "")),
                UTF_8);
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
