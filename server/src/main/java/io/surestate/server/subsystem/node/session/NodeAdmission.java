package io.surestate.server.subsystem.node.session;

import io.surestate.api.Capabilities;
import io.surestate.api.ImageReference;
import io.surestate.api.Names;
import io.surestate.api.UsageRules;
import io.surestate.api.limits.AgentLimits;
import io.surestate.api.limits.ApiLimits;
import io.surestate.api.limits.BudgetLimits;
import io.surestate.api.limits.FileLimits;
import io.surestate.api.limits.JobLimits;
import io.surestate.api.limits.NodeLimits;
import io.surestate.api.limits.SegmentLimits;
import io.surestate.api.limits.StagingLimits;
import io.surestate.api.limits.StallLimits;
import io.surestate.api.limits.StepLimits;
import io.surestate.api.task.DataSets;
import io.surestate.api.v1.DataSetSize;
import io.surestate.api.v1.Device;
import io.surestate.api.v1.DeviceReport;
import io.surestate.api.v1.DeviceTelemetry;
import io.surestate.api.v1.HealthReport;
import io.surestate.api.v1.Heartbeat;
import io.surestate.api.v1.Hello;
import io.surestate.api.v1.HookFailure;
import io.surestate.api.v1.HookKind;
import io.surestate.api.v1.ImageResolution;
import io.surestate.api.v1.Label;
import io.surestate.api.v1.LiveUsage;
import io.surestate.api.v1.NodeCondition;
import io.surestate.api.v1.NodeConditionList;
import io.surestate.api.v1.NodeImages;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.NumaNode;
import io.surestate.api.v1.PcieSwitch;
import io.surestate.api.v1.PrologResult;
import io.surestate.api.v1.QuietTask;
import io.surestate.api.v1.StageWait;
import io.surestate.api.v1.StatusReport;
import io.surestate.api.v1.TaskReport;
import io.surestate.api.v1.TaskState;
import io.surestate.api.v1.TaskUsage;
import io.surestate.api.v1.Telemetry;
import io.surestate.server.api.Problems;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Validates an agent's messages before any of it is proposed. Pure; refuses with the field, the value and what is
 * expected.
 */
final class NodeAdmission {
    /** Each agent of a gang gets that of all its NPUs. */
    private static final int HCCL_BYTES_MAX = 128;

    private NodeAdmission() {}

    static void check(Hello hello) {
        Problems.require(Names.subdomainProblem("nodeName", hello.getNodeName()));
        token("nodeId", hello.getNodeId());
        token("bootId", hello.getBootId());
        token("incarnation", hello.getIncarnation());
        length("agentVersion", hello.getAgentVersion());
        range("inventory", hello.getInventoryCount(), AgentLimits.LISTED_TASKS_MAX);
        hello.getInventoryList().forEach(NodeAdmission::check);
        reportedDevices("devices", hello.getDevicesList());
        conditions("conditions", hello.getConditions());
        check(hello.getHealth());
        check(hello.getSpec());
    }

    static void check(StatusReport report) {
        range("report.tasks", report.getTasksCount(), AgentLimits.REPORTS_PER_MESSAGE_MAX);
        range("report.sequence", report.getSequence(), Long.MAX_VALUE);
        report.getTasksList().forEach(NodeAdmission::check);
        reportedDevices("report.devices", report.getDevicesList());
        conditions("report.conditions", report.getConditions());
        check(report.getHealth());
        range("report.images", report.getImagesCount(), AgentLimits.IMAGES_PER_MESSAGE_MAX);
        for (ImageResolution resolution : report.getImagesList()) {
            length("report.images.allocationId", resolution.getAllocationId());
            reference("report.images.reference", resolution.getImage().getReference());
            if (!ImageReference.isDigest(resolution.getImage().getDigest())) {
                throw Problems.invalid(Names.message(
                        "report.images.digest",
                        resolution.getImage().getDigest(),
                        "sha256: and 64 hexadecimal digits"));
            }
        }
    }

    private static void check(HealthReport health) {
        range("health.failedChecks", health.getFailedChecksCount(), NodeLimits.CHECKS_PER_NODE_MAX);
        for (HookFailure failure : health.getFailedChecksList()) {
            if (failure.getHook() != HookKind.HOOK_KIND_CHECK) {
                throw Problems.invalid(Names.message(
                        "health.failedChecks.hook", failure.getHook().name(), "a check"));
            }
            Problems.require(Names.labelProblem("health.failedChecks.name", failure.getName()));
            hookReason("health.failedChecks.reason", failure.getReason());
        }
        range("health.repairsMax", health.getRepairsMax(), NodeLimits.REPAIRS_MAX);
        hookReason("health.repairError", health.getRepairError());
        hookReason("health.epilogError", health.getEpilogError());
        Problems.length("health.epilogId", health.getEpilogId(), ApiLimits.NAME_CHARS_MAX);
    }

    private static void hookReason(String field, String value) {
        Problems.length(field, value, NodeLimits.HOOK_REASON_CHARS_MAX);
    }

    static void check(Heartbeat heartbeat) {
        range("waits", heartbeat.getWaitsCount(), AgentLimits.LISTED_TASKS_MAX);
        for (StageWait wait : heartbeat.getWaitsList()) {
            length("waits.allocationId", wait.getAllocationId());
            token("waits.stage", wait.getStage());
            length("waits.message", wait.getMessage());
        }
        range("quiet", heartbeat.getQuietCount(), AgentLimits.LISTED_TASKS_MAX);
        range(
                "quiet.ranks",
                heartbeat.getQuietList().stream()
                        .mapToInt(QuietTask::getRanksCount)
                        .sum(),
                StallLimits.RANKS_PER_NODE_MAX);
        for (QuietTask task : heartbeat.getQuietList()) {
            length("quiet.allocationId", task.getAllocationId());
            task.getRanksList()
                    .forEach(
                            rank -> Problems.length("quiet.ranks.frame", rank.getFrame(), StallLimits.FRAME_CHARS_MAX));
        }
        range("caps", heartbeat.getCapsCount(), AgentLimits.LISTED_TASKS_MAX);
        heartbeat.getCapsList().forEach(cap -> length("caps.allocationId", cap.getAllocationId()));
        range("usage", heartbeat.getUsageCount(), AgentLimits.LISTED_TASKS_MAX);
        for (LiveUsage usage : heartbeat.getUsageList()) {
            length("usage.allocationId", usage.getAllocationId());
            check("usage.total", usage.getTotal());
            range("usage.steps", usage.getSteps().getSerializedSize(), StepLimits.RECORDS_BYTES_MAX);
        }
        range("dataSets", heartbeat.getDataSetsCount(), StagingLimits.COPIES_MAX);
        heartbeat.getDataSetsList().forEach(id -> Problems.length("dataSets", id, DataSets.ID_CHARS));
        NodeImages images = heartbeat.getImages();
        range("images.cached", images.getCachedCount(), AgentLimits.IMAGES_PER_MESSAGE_MAX);
        range("images.pulls", images.getPullsCount(), AgentLimits.IMAGES_PER_MESSAGE_MAX);
        images.getCachedList().forEach(cached -> reference("images.cached", cached));
        images.getPullsList().forEach(pull -> reference("images.pulls", pull.getReference()));
        Telemetry telemetry = heartbeat.getTelemetry();
        range("telemetry.devices", telemetry.getDevicesCount(), NodeLimits.DEVICES_PER_NODE_MAX);
        for (DeviceTelemetry device : telemetry.getDevicesList()) {
            range("telemetry.devices.ordinal", device.getOrdinal(), NodeLimits.DEVICES_PER_NODE_MAX);
        }
    }

    /** A complete reference is longer than one as it was written. */
    private static void reference(String field, String value) {
        Problems.length(field, value, 2 * ImageReference.CHARS_MAX);
    }

    private static void reportedDevices(String field, List<DeviceReport> devices) {
        range(field, devices.size(), NodeLimits.DEVICES_PER_NODE_MAX);
        devices.forEach(device -> length(field + ".reason", device.getReason()));
    }

    private static void conditions(String field, NodeConditionList reported) {
        range(field, reported.getConditionsCount(), NodeLimits.CONDITIONS_PER_NODE_MAX);
        for (NodeCondition condition : reported.getConditionsList()) {
            token(field + ".name", condition.getName());
            Problems.length(field + ".reason", condition.getReason(), NodeLimits.CONDITION_REASON_CHARS_MAX);
        }
        range(field + ".dataSetRoom", reported.getDataSetRoom().getSizesCount(), StagingLimits.DATA_SET_SIZES_MAX);
        for (DataSetSize size : reported.getDataSetRoom().getSizesList()) {
            range(field + ".dataSetRoom.ids", size.getIdsCount(), StagingLimits.DATA_SETS_MAX);
            size.getIdsList().forEach(id -> Problems.length(field + ".dataSetRoom.ids", id, DataSets.ID_CHARS));
        }
    }

    private static void check(String field, TaskUsage usage) {
        if (!UsageRules.isValid(usage)) {
            throw Problems.invalid(
                    field + ": out of range (expected: no negative figure, and a deviceUseMilli of at most 1000)");
        }
    }

    private static void check(TaskReport report) {
        check("report.usage", report.getUsage());
        range("report.steps", report.getSteps().getSerializedSize(), StepLimits.RECORDS_BYTES_MAX);
        length("report.allocationId", report.getAllocationId());
        length("report.reason", report.getReason());
        range("report.checkpointStep", report.getCheckpointStep(), Long.MAX_VALUE);
        range("report.keptSteps", report.getKeptStepsCount(), AgentLimits.KEPT_STEPS_MAX);
        range("report.outputTail", report.getOutputTail().getData().size(), AgentLimits.OUTPUT_TAIL_BYTES_MAX);
        range("report.pid", report.getPid(), Long.MAX_VALUE);
        if (report.getProlog() == PrologResult.PROLOG_RESULT_FAILED) {
            hookReason("report.reason", report.getReason());
        }
        if (report.getExitState() == TaskState.UNRECOGNIZED) {
            throw Problems.invalid("report.exitState: " + report.getExitStateValue() + " (expected: a known state)");
        }
        if (report.getProlog() == PrologResult.UNRECOGNIZED) {
            throw Problems.invalid("report.prolog: " + report.getPrologValue() + " (expected: a known result)");
        }
    }

    private static void check(NodeSpec spec) {
        range("spec.memory", spec.getMemoryBytes(), JobLimits.MEMORY_BYTES_MAX);
        Problems.length("spec.address", spec.getAddress(), ApiLimits.NAME_CHARS_MAX);
        range("spec.addresses", spec.getAddressesCount(), SegmentLimits.ADDRESSES_PER_NODE_MAX);
        spec.getAddressesList().forEach(address -> token("spec.addresses", address));
        range("spec.localFileSystems", spec.getLocalFileSystemsCount(), NodeLimits.FILE_SYSTEMS_PER_NODE_MAX);
        range("spec.labels", spec.getLabelsCount(), JobLimits.ENV_PER_GROUP_MAX);
        range("spec.domains", spec.getDomainsCount(), FileLimits.MANIFEST_DEPTH_MAX);
        range("spec.nics", spec.getNicsCount(), NodeLimits.DEVICES_PER_NODE_MAX);
        range("spec.storage", spec.getStorageCount(), NodeLimits.DEVICES_PER_NODE_MAX);
        range("spec.links", spec.getLinksCount(), (long) NodeLimits.DEVICES_PER_NODE_MAX * ApiLimits.LABEL_CHARS_MAX);
        Stream.concat(
                        Stream.of(
                                spec.getPower().getBaseWatts(),
                                spec.getPower().getCpuMaxWatts(),
                                spec.getPower().getCpuMinWatts()),
                        spec.getDevicesList().stream()
                                .flatMap(device -> Stream.of(device.getMaxWatts(), device.getMinWatts())))
                .forEach(watts -> range("spec.power (watts)", watts, BudgetLimits.PART_WATTS_MAX));
        range("spec.countables", spec.getCountablesCount(), JobLimits.ENV_PER_GROUP_MAX);
        range("spec.pcieSwitches", spec.getPcieSwitchesCount(), NodeLimits.DEVICES_PER_NODE_MAX);
        for (PcieSwitch one : spec.getPcieSwitchesList()) {
            range("spec.pcieSwitches.members", one.getMembersCount(), NodeLimits.DEVICES_PER_NODE_MAX);
            one.getMembersList().forEach(member -> length("spec.pcieSwitches.members", member));
        }
        range("spec.caches", spec.getCachesCount(), NodeLimits.CACHES_PER_NODE_MAX);
        spec.getCachesList().forEach(cache -> length("spec.caches.type", cache.getType()));
        for (Label label : spec.getLabelsList()) {
            length("spec.labels", label.getKey());
            length("spec.labels", label.getValue());
        }
        Problems.require(Capabilities.problem(spec));
        cores(spec.getNumaList());
        devices(spec.getDevicesList());
    }

    private static void cores(List<NumaNode> numa) {
        Set<Integer> ids = new HashSet<>();
        for (NumaNode numaNode : numa) {
            range("spec.numa.memory", numaNode.getMemoryBytes(), JobLimits.MEMORY_BYTES_MAX);
            range("spec.numa.coreIds", (long) ids.size() + numaNode.getCoreIdsCount(), NodeLimits.CORES_PER_NODE_MAX);
            for (int core : numaNode.getCoreIdsList()) {
                range("spec.numa.coreIds", core, Integer.MAX_VALUE);
                once("spec.numa.coreIds", ids, core);
            }
        }
    }

    private static void devices(List<Device> devices) {
        range("spec.devices", devices.size(), NodeLimits.DEVICES_PER_NODE_MAX);
        Set<Integer> ordinals = new HashSet<>();
        for (Device device : devices) {
            range("spec.devices.ordinal", device.getOrdinal(), NodeLimits.DEVICES_PER_NODE_MAX);
            once("spec.devices.ordinal", ordinals, device.getOrdinal());
            range("spec.devices.memory", device.getMemoryBytes(), JobLimits.MEMORY_BYTES_MAX);
            length("spec.devices.model", device.getModel());
            length("spec.devices.vendor", device.getVendor());
            length("spec.devices.hardwareId", device.getHardwareId());
            range("spec.devices.env", device.getEnvCount(), 0);
            Problems.range("spec.devices.hccl (bytes)", device.getHccl().getSerializedSize(), 0, HCCL_BYTES_MAX);
        }
    }

    private static void once(String field, Set<Integer> seen, int value) {
        if (!seen.add(value)) {
            throw Problems.invalid(field + ": " + value + " (expected: each once)");
        }
    }

    private static void token(String field, String value) {
        if (value.isEmpty() || value.length() > ApiLimits.NAME_CHARS_MAX) {
            throw Problems.invalid(Names.message(field, value, "1-" + ApiLimits.NAME_CHARS_MAX + " characters"));
        }
    }

    private static void length(String field, String value) {
        Problems.length(field, value, ApiLimits.REASON_CHARS_MAX);
    }

    private static void range(String field, long value, long max) {
        Problems.range(field, value, 0, max);
    }
}
