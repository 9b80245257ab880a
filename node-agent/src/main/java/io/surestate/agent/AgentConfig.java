package io.surestate.agent;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.surestate.agent.discovery.CpuList;
import io.surestate.agent.environment.RdmaPolicy;
import io.surestate.agent.handover.CleanGpus;
import io.surestate.agent.launch.RetentionPolicy;
import io.surestate.api.DeviceCondition;
import io.surestate.api.HostPort;
import io.surestate.api.Names;
import io.surestate.api.PortRange;
import io.surestate.api.access.Portals;
import io.surestate.api.limits.AgentLimits;
import io.surestate.api.limits.ApiLimits;
import io.surestate.api.limits.JobLimits;
import io.surestate.client.Endpoint;
import io.surestate.manifest.Quantity;
import io.surestate.manifest.hardware.FakeNodes;
import io.surestate.tls.TlsFiles;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The validated content of {@code surestate-agent.yaml}. The configuration reference is generated from these comments.
 *
 * @param clusterId Cluster name, as in the servers' configuration. Required.
 * @param nodeName Node name, a DNS subdomain, unique in the cluster. Default: the host name.
 * @param servers Client addresses of one or more servers, as {@code host:port}. Required.
 * @param dataDir Directory for this agent's identity, task directories and output. Required.
 * @param checkpointDir Checkpoint directory of jobs that name none. A job gets only nodes that share the one with its
 *     checkpoints. Default: a subdirectory of {@code dataDir}, which keeps each such job on one node.
 * @param labels Node labels. Default: none.
 * @param domains The node's position in the topology, outermost level first. Default: none.
 * @param resources Allocatable resources.
 * @param drivers How tasks are run.
 * @param stopGrace Time between SIGTERM and SIGKILL for what a task's program leaves running, and the least such time
 *     for a stopped task whose job has no {@code stopGrace}; 0s to 1h. Default: {@code 5s}.
 * @param stopGraceMax Longest time between SIGTERM and SIGKILL for any task; 0s to 1h. Default: {@code 1h}.
 * @param fakeNodes Simulate up to 20,000 nodes instead of managing this one, as {@code NODESxDEVICES}, such as
 *     {@code 1000x8}, or as supernodes, such as {@code 4xnvl72} or {@code 2xcloudmatrix384}.
 *     If {@code dataDir} has a directory {@code power}, a node runs only while a file of its name is in it.
 *     Default: none.
 * @param sysfsRoot Mount point of sysfs. Default: {@code /sys}.
 * @param discovery How devices are discovered.
 * @param address Host name or IP address at which tasks on other nodes reach this one; used for {@code MASTER_ADDR}.
 *     Default: the host name.
 * @param masterPorts Port range for {@code MASTER_PORT} and, in its upper half, the named ports of jobs, within 1 to 65535. Default: {@code 20000-29999}.
 * @param tls This node's certificate, with the subject {@code CN=nodeName,O=agent}. Relative paths start at this file's
 *     directory; changed files are reloaded. Default: no encryption.
 * @param retention How long the logs and files of tasks stay on this node.
 * @param hooks Health checks, prolog, epilog and repair.
 * @param metrics Listen address for the readings of each device, as {@code host:port}, such as {@code 0.0.0.0:7303}. It
 *     serves plain HTTP without authentication. Default: none.
 * @param containers How images are pulled and containers are run.
 * @param power The node's power rating, for power budgets and caps. Default: none, so nothing is capped.
 * @param storage Local disks for tasks and data sets.
 */
public record AgentConfig(
        @Nullable String clusterId,
        @Nullable String nodeName,
        @Nullable List<String> servers,
        @Nullable String dataDir,
        @Nullable String checkpointDir,
        @Nullable Map<String, String> labels,
        @Nullable List<TopologyDomain> domains,
        @Nullable Offered resources,
        @Nullable Drivers drivers,
        @Nullable Duration stopGrace,
        @Nullable Duration stopGraceMax,
        @Nullable String fakeNodes,
        @Nullable String sysfsRoot,
        @Nullable Discovery discovery,
        @Nullable String address,
        @Nullable String masterPorts,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable TlsFiles tls,
        @Nullable Retention retention,
        @Nullable HooksConfig hooks,
        @Nullable String metrics,
        @Nullable ContainersConfig containers,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable PowerConfig power,
        @Nullable StorageConfig storage) {
    private static final String MASTER_PORTS_DEFAULT = "20000-29999";
    private static final Duration STOP_GRACE_MAX = Duration.ofMillis(JobLimits.STOP_GRACE_MILLIS_MAX);

    /**
     * One topology domain that contains the node.
     *
     * @param level Topology level, such as {@code rack}. Required.
     * @param name Name of the domain at that level, such as {@code r7}. Required.
     */
    public record TopologyDomain(
            @Nullable String level, @Nullable String name) {
        public TopologyDomain {
            level = required("domains.level", level);
            name = required("domains.name", name);
        }
    }

    /**
     * Allocatable resources.
     *
     * @param cores Allocatable cores, such as {@code 0-3,8}. Default: all that are online and allowed to the agent.
     * @param memory Allocatable memory, such as {@code 480Gi}, at most what the machine has. Default: all but 5% or
     *     512Mi, whichever is more.
     */
    public record Offered(@Nullable String cores, @Nullable String memory) {
        public Offered {
            cores = orEmpty(cores);
            memory = orEmpty(memory);
            CpuList.parse("resources.cores", cores);
            if (!memory.isEmpty()) {
                Quantity.bytes("resources.memory", memory);
            }
        }
    }

    /**
     * How long the logs and files of tasks stay on this node. Beyond a size, the tenant that holds the most loses some.
     *
     * @param age How long logs and files stay after a task's end; 0s or more. Default: {@code 7d}.
     * @param logSize Total size of the logs of ended tasks; 0 or more. Default: what the disk has room for.
     * @param streamSize Size of each task's standard output, and of its standard error; at least 32Mi. Its start is
     *     deleted in steps of 16Mi. Default: what the disk has room for, or 128Mi while a reader is attached.
     * @param fileSize Total size of the directories of ended tasks; 0 keeps none. Default: what the disk has room for.
     */
    public record Retention(
            @Nullable Duration age,
            @Nullable String logSize,
            @Nullable String streamSize,
            @Nullable String fileSize) {
        public Retention {
            age = age == null ? Duration.ofDays(7) : age;
            logSize = size("logSize", orEmpty(logSize), 0);
            streamSize = size("streamSize", orEmpty(streamSize), 2 * AgentLimits.OUTPUT_FILE_BYTES_MAX);
            fileSize = size("fileSize", orEmpty(fileSize), 0);
        }

        private static long bytes(String key, String text) {
            return text.isEmpty() ? Long.MAX_VALUE : Quantity.bytes("retention." + key, text);
        }

        private static String size(String key, String text, long min) {
            if (bytes(key, text) < min) {
                throw new IllegalArgumentException(
                        Names.message("retention." + key, text, "at least " + Quantity.formatBytes(min)));
            }
            return text;
        }

        RetentionPolicy policy() {
            return new RetentionPolicy(
                    set(age),
                    bytes("logSize", set(logSize)),
                    bytes("streamSize", set(streamSize)),
                    bytes("fileSize", set(fileSize)));
        }
    }

    /** Whether tasks get a control group of the kernel's. */
    public enum UseControlGroups {
        /** Where the kernel and the agent's rights allow it. */
        AUTO,
        /** The agent does not start without. */
        REQUIRED,
        OFF
    }

    /**
     * How tasks are run.
     *
     * @param pinCores Pin tasks that have no cgroup to their cores with {@code taskset}. Default: {@code true}.
     * @param controlGroups Whether cgroups enforce allocations. With {@code AUTO}, an agent that cannot use them
     *     takes no task if it has {@code tls}, and otherwise enforces no limits. With {@code REQUIRED} it does not start. With {@code OFF}
     *     it enforces no limits. Default: {@code AUTO}.
     * @param controlGroupParent Parent of the tasks' cgroups, relative to the root of each hierarchy. Default:
     *     {@code surestate}.
     * @param processesMax Limit of processes and threads per task, enforced by cgroups; up to 4,194,304, or 0 for no
     *     limit. Default: {@code 16384}.
     * @param user Account for anonymous jobs that name none; the agent must be root. Default: the agent's account.
     * @param users Accounts that anonymous jobs may request with {@code user}. Default: none.
     * @param runtime OCI runtime, by name or absolute path. Default: runc if installed, else crun.
     * @param images Absolute paths under which images are allowed. Default: none.
     * @param mounts Absolute paths under which mount sources are allowed. Default: none.
     * @param mpsPipeDirectory Absolute path of the CUDA MPS daemon's pipe directory. Default: GPU shares are not
     *     enforced.
     * @param accounts Local account of each principal, such as {@code alice: asmith}; the only way to run authenticated
     *     jobs as root. With {@code "portal:NAME:*": "*"}, the people of that portal get their own accounts. Default: the tenant's account, else the ordinary account named like the principal.
     * @param tenantAccounts Local account of each tenant, other than root, for principals not in {@code accounts}.
     *     Default: none.
     * @param isolateJobs Give each authenticated job its own processes, shared memory and temporary directories. Such
     *     jobs fail if that is impossible, so an agent that is not root needs {@code false}. Default: {@code true}.
     * @param waitForCheckpointDir Whether an isolated task without checkpoints waits while {@code checkpointDir} hangs, if several
     *     principals or tenants have its account. With {@code false} it starts, and that whole file system stays closed to it.
     *     Default: {@code true}.
     * @param rdma Which tasks may use the RDMA adapters. {@code AUTO}: all, but those of isolated jobs only with
     *     {@code network: RDMA}. {@code ALWAYS}: all. {@code REQUESTED}: those with {@code network: RDMA}, on the NICs
     *     whose bandwidth they hold. {@code NEVER}: none. Default: {@code AUTO}.
     * @param cleanGpus Which memory keeps an NVIDIA GPU from its next task. {@code AUTO}: what no process owns, if the GPU was
     *     unused when its task began. {@code ALWAYS}: also that of processes. {@code OFF}: none. Default: {@code AUTO}.
     * @param isolateGpuMemory Where the memory of GPUs is in NUMA nodes, whether a task's cpuset omits those of other tasks'
     *     GPUs. Default: {@code true}.
     */
    public record Drivers(
            @Nullable Boolean pinCores,
            @Nullable UseControlGroups controlGroups,
            @Nullable String controlGroupParent,
            @Nullable Long processesMax,
            @Nullable String user,
            @Nullable List<String> users,
            @Nullable String runtime,
            @Nullable List<String> images,
            @Nullable List<String> mounts,
            @Nullable String mpsPipeDirectory,
            @Nullable Map<String, String> accounts,
            @Nullable Map<String, String> tenantAccounts,
            @Nullable Boolean isolateJobs,
            @Nullable Boolean waitForCheckpointDir,
            @Nullable RdmaPolicy rdma,
            @Nullable CleanGpus cleanGpus,
            @Nullable Boolean isolateGpuMemory) {
        private static final long PROCESSES_MAX_DEFAULT = 16_384;
        private static final long PROCESSES_MAX_MAX = 4_194_304;

        public Drivers {
            pinCores = pinCores == null || pinCores;
            controlGroups = controlGroups == null ? UseControlGroups.AUTO : controlGroups;
            controlGroupParent = controlGroupParent == null ? "surestate" : controlGroupParent;
            if (!controlGroupParent.matches("[A-Za-z0-9_.@-]+(/[A-Za-z0-9_.@-]++)*+")
                    || controlGroupParent.contains("..")) {
                throw new IllegalArgumentException(Names.message(
                        "drivers.controlGroupParent", controlGroupParent, "a relative path such as surestate"));
            }
            processesMax = processesMax == null ? PROCESSES_MAX_DEFAULT : processesMax;
            if (processesMax < 0 || processesMax > PROCESSES_MAX_MAX) {
                throw new IllegalArgumentException(
                        Names.message("drivers.processesMax", Long.toString(processesMax), "0-" + PROCESSES_MAX_MAX));
            }
            user = orEmpty(user);
            users = users == null ? List.of() : List.copyOf(users);
            if (!user.isEmpty()) {
                refuse(Names.accountProblem("drivers.user", user));
            }
            users.forEach(name -> refuse(Names.accountProblem("drivers.users", name)));
            accounts = accountMap("drivers.accounts", accounts);
            tenantAccounts = accountMap("drivers.tenantAccounts", tenantAccounts);
            tenantAccounts.keySet().forEach(tenant -> refuse(Names.subdomainProblem("drivers.tenantAccounts", tenant)));
            isolateJobs = isolateJobs == null || isolateJobs;
            waitForCheckpointDir = waitForCheckpointDir == null || waitForCheckpointDir;
            rdma = rdma == null ? RdmaPolicy.AUTO : rdma;
            cleanGpus = cleanGpus == null ? CleanGpus.AUTO : cleanGpus;
            isolateGpuMemory = isolateGpuMemory == null || isolateGpuMemory;
            runtime = orEmpty(runtime);
            images = absolute("drivers.images", images);
            mounts = absolute("drivers.mounts", mounts);
            mpsPipeDirectory = orEmpty(mpsPipeDirectory);
            if (!mpsPipeDirectory.isEmpty() && !mpsPipeDirectory.startsWith("/")) {
                throw new IllegalArgumentException(
                        Names.message("drivers.mpsPipeDirectory", mpsPipeDirectory, "an absolute path"));
            }
        }

        private static Map<String, String> accountMap(String field, @Nullable Map<String, String> given) {
            Map<String, String> sorted = given == null ? Map.of() : new TreeMap<>(given);
            sorted.forEach((key, account) -> {
                if (Portals.person(key).equals(Portals.OWN_ACCOUNT) && !Portals.OWN_ACCOUNT.equals(account)) {
                    refuse(Optional.of(Names.message(
                            field + "." + key,
                            orEmpty(account),
                            "*; an entry for the portal's own name gives all its people one account")));
                } else if (!Portals.hasOwnAccount(sorted, key)) {
                    refuse(Names.accountProblem(field + "." + key, orEmpty(account)));
                }
            });
            return Collections.unmodifiableMap(sorted);
        }

        static Drivers ordinary() {
            return new Drivers(
                    null, null, null, null, null, null, null, null, null, null, null, null, null, null, null, null,
                    null);
        }
    }

    /**
     * How devices are discovered.
     *
     * @param plugins Absolute paths of at most 16 discovery plug-ins, with distinct file names. Default: none.
     * @param programLimit Timeout for one run of a vendor tool or plug-in, 100ms to 1m. Default: {@code 30s}.
     * @param programPath Colon-separated search path for vendor tools and {@code dmesg}. It is also their whole
     *     {@code PATH}, so it must cover what they run, such as Python for {@code rocm-smi}. Default: the system's bin
     *     and sbin directories, {@code /opt/rocm/bin} and {@code /usr/local/Ascend/driver/tools}.
     * @param ignoreConditions Conditions that the agent does not raise, so that tasks get the devices all the same; any of
     *     {@code nvidia-driver}, {@code nvidia-uvm}, {@code nvlink-fabric}, {@code imex}, {@code cdi},
     *     {@code ascend-driver} and {@code rdma}, which includes {@code rdma-rate}. Default: none.
     * @param rdmaPorts The RDMA ports that GPU tasks need, such as {@code mlx5_0:1}. If one is missing, is down, flaps or
     *     is slower than the others, the node gets the condition {@code rdma}. Default: those that have been active.
     */
    public record Discovery(
            @Nullable List<String> plugins,
            @Nullable Duration programLimit,
            @Nullable String programPath,
            @Nullable List<String> ignoreConditions,
            @Nullable List<String> rdmaPorts) {
        private static final Duration LIMIT_DEFAULT = Duration.ofSeconds(30);
        private static final Duration LIMIT_MIN = Duration.ofMillis(100);
        private static final Duration LIMIT_MAX = Duration.ofMinutes(1);
        private static final String PATH_DEFAULT =
                "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin:/opt/rocm/bin:/usr/local/Ascend/driver/tools";

        public Discovery {
            plugins = plugins == null ? List.of() : List.copyOf(plugins);
            if (plugins.size() > AgentLimits.PLUGINS_MAX) {
                throw new IllegalArgumentException(Names.message(
                        "discovery.plugins", plugins.size() + " plug-ins", "at most " + AgentLimits.PLUGINS_MAX));
            }
            Set<String> names = new HashSet<>();
            for (String plugin : plugins) {
                Path path = Path.of(plugin);
                if (!path.isAbsolute()
                        || path.getFileName() == null
                        || !names.add(path.getFileName().toString())) {
                    throw new IllegalArgumentException(Names.message(
                            "discovery.plugins", plugin, "an absolute path whose file name no other plug-in has"));
                }
            }
            programLimit = programLimit == null ? LIMIT_DEFAULT : programLimit;
            if (programLimit.compareTo(LIMIT_MIN) < 0 || programLimit.compareTo(LIMIT_MAX) > 0) {
                throw new IllegalArgumentException(
                        Names.message("discovery.programLimit", programLimit.toString(), "100ms to 1m"));
            }
            programPath = orEmpty(programPath);
            if (programPath.isEmpty()) {
                programPath = PATH_DEFAULT;
            }
            rdmaPorts = rdmaPorts == null ? List.of() : List.copyOf(rdmaPorts);
            for (String port : rdmaPorts) {
                if (!port.matches("[\\w.-]{1,63}:[1-9][0-9]{0,2}")) {
                    throw new IllegalArgumentException(
                            Names.message("discovery.rdmaPorts", port, "ADAPTER:PORT, such as mlx5_0:1"));
                }
            }
            ignoreConditions = ignoreConditions == null ? List.of() : List.copyOf(ignoreConditions);
            for (String name : ignoreConditions) {
                if (DeviceCondition.named(name).isEmpty()) {
                    throw new IllegalArgumentException(Names.message(
                            "discovery.ignoreConditions",
                            name,
                            Stream.of(DeviceCondition.values())
                                    .map(DeviceCondition::conditionName)
                                    .collect(Collectors.joining(", ", "one of ", ""))));
                }
            }
        }
    }

    public AgentConfig {
        clusterId = required("clusterId", clusterId);
        nodeName = orEmpty(nodeName);
        if (!nodeName.isEmpty()) {
            refuse(Names.subdomainProblem("nodeName", nodeName));
        }
        servers = servers == null ? List.of() : List.copyOf(servers);
        if (servers.isEmpty()) {
            throw new IllegalArgumentException("servers: empty (expected: at least one host:port)");
        }
        servers.forEach(Endpoint::parse);
        dataDir = required("dataDir", dataDir);
        checkpointDir = orEmpty(checkpointDir);
        if (checkpointDir.isEmpty()) {
            checkpointDir = Path.of(dataDir, "checkpoints").toString();
        }
        labels = labels == null ? Map.of() : java.util.Collections.unmodifiableMap(new TreeMap<>(labels));
        domains = domains == null ? List.of() : List.copyOf(domains);
        resources = resources == null ? new Offered("", "") : resources;
        drivers = drivers == null ? Drivers.ordinary() : drivers;
        stopGrace = grace("stopGrace", stopGrace == null ? Duration.ofMillis(JobLimits.STOP_GRACE_MILLIS) : stopGrace);
        stopGraceMax = grace("stopGraceMax", stopGraceMax == null ? STOP_GRACE_MAX : stopGraceMax);
        fakeNodes = orEmpty(fakeNodes);
        if (!fakeNodes.isEmpty()) {
            FakeNodes.parse("fakeNodes", fakeNodes);
        }
        sysfsRoot = orEmpty(sysfsRoot);
        if (sysfsRoot.isEmpty()) {
            sysfsRoot = "/sys";
        }
        discovery = discovery == null ? new Discovery(null, null, null, null, null) : discovery;
        retention = retention == null ? new Retention(null, null, null, null) : retention;
        hooks = hooks == null ? HooksConfig.NONE : hooks;
        if (!fakeNodes.isEmpty() && !hooks.equals(HooksConfig.NONE)) {
            throw new IllegalArgumentException("hooks: set (expected: none with fakeNodes, which run no programs)");
        }
        containers = containers == null ? ContainersConfig.DEFAULT : containers;
        storage = storage == null ? StorageConfig.DEFAULT : storage;
        if (!fakeNodes.isEmpty() && !storage.equals(StorageConfig.DEFAULT)) {
            throw new IllegalArgumentException("storage: set (expected: none with fakeNodes, which have no disks)");
        }
        address = orEmpty(address);
        if (!address.matches("[A-Za-z0-9._:-]{0," + ApiLimits.NAME_CHARS_MAX + "}")) {
            throw new IllegalArgumentException(Names.message("address", address, "a host name or an IP address"));
        }
        metrics = orEmpty(metrics);
        if (!metrics.isEmpty() && HostPort.parse(metrics).isEmpty()) {
            throw new IllegalArgumentException(Names.message("metrics", metrics, "host:port, such as 0.0.0.0:7303"));
        }
        masterPorts = masterPorts == null ? MASTER_PORTS_DEFAULT : masterPorts;
        PortRange.parse("masterPorts", masterPorts);
    }

    private static Duration grace(String field, Duration value) {
        if (value.isNegative() || value.compareTo(STOP_GRACE_MAX) > 0) {
            throw new IllegalArgumentException(Names.message(field, value.toString(), "0s to 1h"));
        }
        return value;
    }

    private static List<String> absolute(String field, @Nullable List<String> directories) {
        List<String> all = directories == null ? List.of() : List.copyOf(directories);
        for (String directory : all) {
            if (!directory.startsWith("/")) {
                throw new IllegalArgumentException(Names.message(field, directory, "an absolute path"));
            }
        }
        return all;
    }

    /** The same with another node name. */
    AgentConfig named(String name) {
        return with(name, set(sysfsRoot), tls);
    }

    /** The same with another root of sysfs. */
    AgentConfig rooted(String sysfs) {
        return with(set(nodeName), sysfs, tls);
    }

    /** With certificate paths resolved against the directory of the configuration file. */
    AgentConfig relativeTo(Path configFile) {
        return tls == null ? this : with(set(nodeName), set(sysfsRoot), tls.relativeTo(configFile));
    }

    private AgentConfig with(String name, String sysfs, @Nullable TlsFiles files) {
        return new AgentConfig(
                clusterId,
                name,
                servers,
                dataDir,
                checkpointDir,
                labels,
                domains,
                resources,
                drivers,
                stopGrace,
                stopGraceMax,
                fakeNodes,
                sysfs,
                discovery,
                address,
                masterPorts,
                files,
                retention,
                hooks,
                metrics,
                containers,
                power,
                storage);
    }

    static <T> T set(@Nullable T value) {
        return Optional.ofNullable(value).orElseThrow();
    }

    private static void refuse(Optional<String> problem) {
        problem.ifPresent(message -> {
            throw new IllegalArgumentException(message);
        });
    }

    private static String required(String field, @Nullable String value) {
        if (value == null || value.isBlank()) {
            throw new IllegalArgumentException(field + ": missing (expected: a value)");
        }
        return value;
    }

    private static String orEmpty(@Nullable String value) {
        return value == null ? "" : value;
    }
}
