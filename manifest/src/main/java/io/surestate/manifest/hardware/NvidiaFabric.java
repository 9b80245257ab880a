package io.surestate.manifest.hardware;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Reads a GPU's state in its fabric from {@code nvidia-smi -q -x}. None of these states is a fault of the GPU: they can reach a whole
 * rack, and end without a reset. The sources are NVIDIA's open kernel modules 595: {@code subdeviceCtrlCmdGetGpuFabricProbeInfo},
 * {@code nvlinkGetFabricHealthSummary} and {@code _gpuRefreshRecoveryActionInLock}. It is stateless.
 */
final class NvidiaFabric {
    /** The driver asks for these recovery actions because of the fabric. */
    static final String RECOVERY_ACTIONS = "(?i:Drain P2P|Recover IMEX Domain)";

    private static final String NO_CLUSTER = "00000000-0000-0000-0000-000000000000";
    private static final String CHECK_MANAGER =
            "start nvidia-fabricmanager, of the driver's version, or check the rack's NVLink switches";
    private static final String CHECK_SWITCHES = "; check the rack's NVLink switches";
    private static final String NO_PARTITION =
            "is in no NVLink partition; if this lasts, add it to one on the rack's switches";

    private record Rule(FabricState state, NvidiaField field) {
        Rule(FabricState state, String path, String values, String detail) {
            this(state, new NvidiaField(path, values, detail));
        }
    }

    /** The first rule that matches counts. The summary comes late, since it is also Unhealthy during a recovery from a timeout. */
    private static final List<Rule> RULES = List.of(
            new Rule(
                    FabricState.NO_PARTITION,
                    "fabric/health/incorrect_configuration",
                    "(?i)No Partition",
                    NO_PARTITION),
            new Rule(
                    FabricState.FAILED,
                    "fabric/health/incorrect_configuration",
                    NvidiaField.ANY_BUT_NONE,
                    "reports an incorrect configuration: VALUE" + CHECK_SWITCHES),
            new Rule(FabricState.NO_PARTITION, "fabric/health/partition_assigned", "False", NO_PARTITION),
            new Rule(
                    FabricState.FAILED,
                    "fabric/health/route_unhealthy",
                    "True",
                    "has an unhealthy route" + CHECK_SWITCHES),
            new Rule(
                    FabricState.FAILED,
                    "gpu_recovery_action",
                    "(?i)Recover IMEX Domain",
                    "cannot export memory since the IMEX daemon crashed; stop the domain's GPU tasks, and restart nvidia-imex"),
            new Rule(
                    FabricState.REGISTERING,
                    "gpu_recovery_action",
                    "(?i)Drain P2P",
                    "gets other links once its traffic has ended (Drain P2P); wait for its tasks, or requeue them"),
            new Rule(
                    FabricState.DEGRADED,
                    "fabric/health/access_timeout_recovery",
                    "True",
                    "its NVLink fabric is recovering from a timeout"),
            new Rule(
                    FabricState.FAILED,
                    "fabric/health/summary",
                    "Unhealthy",
                    "has an unhealthy fabric" + CHECK_SWITCHES),
            new Rule(FabricState.DEGRADED, "fabric/health/bandwidth", "Degraded", "its NVLink bandwidth is degraded"),
            new Rule(
                    FabricState.DEGRADED,
                    "fabric/health/route_recovery_in_progress",
                    "True",
                    "a route of its NVLink fabric is being recovered"),
            new Rule(
                    FabricState.DEGRADED,
                    "fabric/health/summary",
                    "Limited.*",
                    "its NVLink fabric has limited capacity"),
            new Rule(
                    FabricState.DEGRADED,
                    "fabric/health/gfm_state",
                    "Disconnected",
                    "the fabric manager on its rack's switches is disconnected"));

    private NvidiaFabric() {}

    static GpuFabric of(XmlElement gpu) {
        String state = NvidiaHealth.value(gpu, "fabric", "state");
        String status = gpu.textAt("fabric", "status");
        boolean completed = state.equals("Completed");
        if (!state.isEmpty() && !(completed && (status.isEmpty() || status.equals("Success")))) {
            return GpuFabric.NONE.in(
                    completed ? FabricState.FAILED : FabricState.REGISTERING,
                    "has the fabric state " + state
                            + (completed ? " with status " + status + "; " : "; if this lasts, ") + CHECK_MANAGER);
        }
        String domain = domain(gpu);
        if (isUnreadable(gpu, domain)) {
            return GpuFabric.NONE.in(FabricState.FAILED, "has a registration that cannot be read; run nvidia-smi -q");
        }
        GpuFabric registered = new GpuFabric(
                completed || !domain.isEmpty() ? FabricState.HEALTHY : FabricState.NONE,
                domain,
                "",
                Stream.of("summary", "bandwidth")
                        .anyMatch(field -> !NvidiaHealth.value(gpu, "fabric", "health", field)
                                .isEmpty()),
                "");
        for (Rule rule : RULES) {
            Optional<String> detail = rule.field().of(gpu);
            if (detail.isPresent()) {
                return registered.in(rule.state(), detail.get());
            }
        }
        return registered;
    }

    /** Such a GPU must not pass for one without a fabric, since its tray would leave its domain. */
    private static boolean isUnreadable(XmlElement gpu, String domain) {
        String cluster = NvidiaSmiXml.uuid(gpu, "fabric", "clusterUuid");
        return Stream.of("state", "clusterUuid")
                        .anyMatch(field -> gpu.textAt("fabric", field).matches("(?i).*(Unknown Error|ERR!).*"))
                || (domain.isEmpty()
                        && !cluster.isEmpty()
                        && !cluster.equals(NO_CLUSTER)
                        && !gpu.textAt("fabric", "cliqueId").isEmpty());
    }

    /** A cluster UUID of zeros is that of a machine alone. */
    private static String domain(XmlElement gpu) {
        String cluster = NvidiaSmiXml.uuid(gpu, "fabric", "clusterUuid");
        String clique = gpu.textAt("fabric", "cliqueId");
        return !cluster.isEmpty() && !cluster.equals(NO_CLUSTER) && clique.matches("\\d{1,10}")
                ? cluster + "." + Long.parseLong(clique)
                : "";
    }
}
