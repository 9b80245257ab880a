package io.surestate.slurm.step;

import io.surestate.api.JobNumbers;
import io.surestate.api.StepProtocol;
import io.surestate.api.step.OwnerProtocol;
import io.surestate.api.v1.ExecStart;
import io.surestate.command.Caller;
import io.surestate.command.CliException;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.slurm.batch.TaskCounts;
import io.surestate.slurm.options.SlurmOptions;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Describes the sbatch job that this process runs in, read from the files of the agent's {@code surestate-batch}.
 *
 * @param state the directory of those files
 */
public record JobAllocation(Map<String, String> environment, Path state, List<Host> hosts, Caller caller) {
    private static final int FILE_BYTES_MAX = 2 << 20;

    /**
     * Describes one node's share.
     *
     * @param address its name in Slurm's variables
     * @param group is that of the task that holds the share, or empty if the job has only one task on each node
     * @param task its index in that group
     */
    public record Host(int index, String name, String address, int tasks, int cpus, int gpus, String group, int task) {
        boolean isIn(Collection<String> names) {
            return names.contains(name) || names.contains(address);
        }
    }

    /** Finds the job of this process. */
    public static Optional<JobAllocation> find(Map<String, String> environment) {
        return find(environment, Caller.SELF);
    }

    public static Optional<JobAllocation> find(Map<String, String> environment, Caller caller) {
        return Optional.ofNullable(environment.get("SURESTATE_HOSTFILE"))
                .map(file ->
                        Path.of(file, "../..", StepProtocol.STATE_DIRECTORY).normalize())
                .filter(state -> caller.status(state.resolve(StepProtocol.ALLOCATION_FILE))
                        .isPresent())
                .map(state -> new JobAllocation(environment, state, readHosts(state, caller), caller));
    }

    private static String read(Caller caller, Path file) throws IOException {
        return new String(caller.read(file, FILE_BYTES_MAX), StandardCharsets.UTF_8);
    }

    private static List<Host> readHosts(Path state, Caller caller) {
        try {
            List<String> facts = read(caller, state.resolve(StepProtocol.ALLOCATION_FILE))
                    .lines()
                    .toList();
            List<String> addresses = SlurmOptions.expandHosts("SLURM_JOB_NODELIST", facts.get(0));
            List<Integer> cpus = TaskCounts.parse(facts.get(1));
            List<Integer> gpus = TaskCounts.parse(facts.size() > 3 ? facts.get(3) : "");
            List<Host> hosts = new ArrayList<>();
            for (String line :
                    read(caller, state.resolve(StepProtocol.HOST_FILE)).lines().toList()) {
                String[] words = line.split(" slots=", 2);
                int at = hosts.size();
                int tasks = Integer.parseInt(words[1]);
                // The agent omits very long lists.
                hosts.add(new Host(
                        at,
                        words[0],
                        at < addresses.size() ? addresses.get(at) : words[0],
                        tasks,
                        at < cpus.size() ? cpus.get(at) : tasks,
                        at < gpus.size() ? gpus.get(at) : Integer.parseInt("0" + facts.get(2)),
                        "",
                        0));
            }
            return hosts;
        } catch (IOException unreadable) {
            throw CliException.refused(
                    caller.status(state.resolve(StepProtocol.HOST_FILE)).isEmpty()
                            ? "the job has ended"
                            : "srun: the job's files cannot be read: " + unreadable.getMessage());
        }
    }

    /** Returns this job with those of Slurm's variables that the caller has unset, as programs do before {@code srun --jobid}. */
    public JobAllocation withSlurmVariables() {
        if (environment.containsKey("SLURM_JOB_ID")) {
            return this;
        }
        Map<String, String> all = recorded("SLURM");
        all.putAll(environment);
        return new JobAllocation(all, state, hosts, caller);
    }

    /** Returns the directory of the agent's programs, which the variables of {@code job exec} and of ssh do not name. */
    String scripts() {
        String name = "SURESTATE_SCRIPTS";
        return (environment.containsKey(name) ? environment : recorded(name)).getOrDefault(name, "");
    }

    private Map<String, String> recorded(String prefix) {
        Map<String, String> variables = new TreeMap<>();
        Path file = state.resolve(StepProtocol.VARIABLES_FILE);
        try {
            String fields = caller.status(file).isPresent() ? read(caller, file) : "";
            Stream.of(fields.split("\0", -1))
                    .filter(field -> field.startsWith("variable " + prefix))
                    .map(field -> field.substring("variable ".length()).split("=", 2))
                    .forEach(pair -> variables.put(pair[0], pair[1]));
        } catch (IOException unreadable) {
            throw CliException.refused("srun: the job's files cannot be read: " + unreadable.getMessage());
        }
        return variables;
    }

    String variable(String name) {
        return environment.getOrDefault(name, "");
    }

    public boolean hasId(String id) {
        return JobNumbers.of(id).equals(JobNumbers.of(variable("SURESTATE_JOB_UID")));
    }

    /** Returns the job's uid, if the id is its number or, for an element, {@code ARRAY_INDEX}. */
    public Optional<String> uidIfNamed(String id) {
        return hasId(id) || id.equals(variable("SLURM_ARRAY_JOB_ID") + "_" + variable("SLURM_ARRAY_TASK_ID"))
                ? Optional.of(variable("SURESTATE_JOB_UID"))
                : Optional.empty();
    }

    ExecStart taskOn(Host host) {
        return ExecStart.newBuilder()
                .setTenant(variable("SURESTATE_TENANT"))
                .setJob(variable("SURESTATE_JOB_UID"))
                .setNode(host.group().isEmpty() ? host.name() : "")
                .setGroup(host.group())
                .setIndex(host.task())
                .build();
    }

    /** Returns a step's {@code SURESTATE_STEP}. */
    String stepId(int number) {
        return variable("SURESTATE_GROUP") + "." + variable("SURESTATE_INDEX") + "." + number;
    }

    /** Returns the id that names the directory of a step on each node. */
    String ownedStepId(int number) {
        return OwnerProtocol.stepId(variable("SURESTATE_GROUP"), variable("SURESTATE_INDEX"), number);
    }

    Path stepDirectory(String id) {
        return state.resolve(StepProtocol.STEP_DIRECTORY_PREFIX + id);
    }

    /** Returns the time between SIGTERM and SIGKILL. */
    Duration grace() {
        String millis = variable("SURESTATE_STOP_GRACE_MILLIS");
        return Duration.ofMillis(
                millis.matches("[0-9]{1,9}") ? Long.parseLong(millis) : StepProtocol.DEFAULT_STOP_GRACE_MILLIS);
    }

    boolean isLocal(Host host) {
        return host.group().isEmpty()
                ? host.name().equals(variable("SURESTATE_NODE"))
                : host.group().equals(variable("SURESTATE_GROUP"))
                        && Integer.toString(host.task()).equals(variable("SURESTATE_INDEX"));
    }

    public Session connect(Connection connection) {
        return JobConnection.open(this, connection);
    }
}
