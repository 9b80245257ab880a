package io.surestate.agent.core;

import io.surestate.agent.driver.TaskStates;
import io.surestate.api.limits.AgentLimits;
import io.surestate.api.limits.StepLimits;
import io.surestate.api.v1.DesiredState;
import io.surestate.api.v1.DeviceReport;
import io.surestate.api.v1.HealthReport;
import io.surestate.api.v1.ImageResolution;
import io.surestate.api.v1.NodeConditionList;
import io.surestate.api.v1.StatusReport;
import io.surestate.api.v1.TaskReport;
import io.surestate.api.v1.TaskState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Tracks what the leader has acknowledged and builds reports of the differences. Agent thread only.
 *
 * <p>One report is in flight at a time. It is resent unchanged until acknowledged or the epoch ends, since its sequence
 * number may already have been applied.
 *
 * <p>A task's end is reported at once. Other changes are delayed briefly, so that a short task needs only one report. The exception is a start for which somebody waits.
 */
final class Reports {
    private static final long REPORT_DELAY_MILLIS = 500;

    private final Map<String, TaskReport> acknowledged = new HashMap<>();
    /** Since when each allocation has had an unreported change. */
    private final Map<String, Long> changedMillis = new HashMap<>();

    private final Map<Integer, DeviceReport> reportedHealth = new HashMap<>();

    private NodeConditionList reportedConditions = NodeConditionList.getDefaultInstance();
    private Optional<HealthReport> reportedHooks = Optional.empty();
    private boolean healthInFlight;
    /** The start of these allocations is reported at once. */
    private Set<String> awaited = Set.of();

    private final Set<ImageResolution> reportedImages = new HashSet<>();
    private List<ImageResolution> images = List.of();

    /** The last node snapshot that was fully reported. */
    private Optional<NodeSnapshot> settled = Optional.empty();

    private Optional<StatusReport> inFlight = Optional.empty();
    private long epoch;
    private long lastSequence;
    private long sentMillis;

    /** The leader registered this node with {@code inventory} and {@code snapshot}. */
    void registered(long epoch, List<TaskReport> inventory, NodeSnapshot snapshot) {
        if (epoch != this.epoch) {
            this.epoch = epoch;
            lastSequence = 0;
            inFlight = Optional.empty();
        }
        acknowledged.clear();
        inventory.forEach(task -> acknowledged.put(task.getAllocationId(), task));
        settled = Optional.empty();
        reportedHealth.clear();
        reportedHealth.putAll(NodeSnapshot.byOrdinal(snapshot.health()));
        reportedConditions = snapshot.conditions();
        sentMillis = Long.MIN_VALUE;
        reportedImages.clear();
        reportedHooks = Optional.empty();
        healthInFlight = false;
    }

    /** Returns the inventory of a hello, which cannot be split, and so leaves out the output of very many failed tasks. */
    static List<TaskReport> forHello(List<TaskReport> inventory) {
        List<TaskReport> bounded = new ArrayList<>();
        int tails = 0;
        for (TaskReport report : inventory) {
            boolean tooMany = report.hasOutputTail() && ++tails > AgentLimits.OUTPUT_TAILS_PER_MESSAGE_MAX;
            bounded.add(tooMany ? report.toBuilder().clearOutputTail().build() : report);
        }
        return bounded;
    }

    /** Notes the starts that peers wait for, or most likely a user who follows the output. */
    void follow(DesiredState desired) {
        awaited = desired.getTasksList().stream()
                .filter(task -> !task.getStarted())
                .filter(task -> task.getGetsPeers()
                        || task.getGroup().getAttached()
                        || !task.getGroup().getUpload().isEmpty())
                .map(task -> task.getAllocation().getId())
                .collect(Collectors.toSet());
    }

    /** The tags that this node has resolved; each is reported once. */
    void resolved(List<ImageResolution> current) {
        if (!current.equals(images)) {
            images = current;
            reportedImages.retainAll(Set.copyOf(current));
        }
    }

    /** What to send now, if anything. */
    Optional<StatusReport> next(
            List<TaskReport> current, NodeSnapshot snapshot, Optional<HealthReport> hooks, long nowMillis) {
        if (inFlight.isPresent()) {
            if (sentMillis != Long.MIN_VALUE && nowMillis - sentMillis < AgentLimits.REPORT_RESEND_MILLIS) {
                return Optional.empty();
            }
        } else {
            inFlight = difference(current, snapshot, hooks, nowMillis);
        }
        sentMillis = nowMillis;
        return inFlight;
    }

    private Optional<StatusReport> difference(
            List<TaskReport> current, NodeSnapshot snapshot, Optional<HealthReport> hooks, long nowMillis) {
        List<TaskReport> changed = new ArrayList<>();
        long stepBytes = 0;
        int tails = 0;
        for (TaskReport report : current) {
            if (changed.size() < AgentLimits.REPORTS_PER_MESSAGE_MAX
                    && stepBytes < StepLimits.MESSAGE_BYTES_MAX
                    && tails < AgentLimits.OUTPUT_TAILS_PER_MESSAGE_MAX
                    && !report.equals(acknowledged.get(report.getAllocationId()))
                    && isDue(report, nowMillis)) {
                changed.add(report);
                stepBytes += report.getSteps().getSerializedSize();
                tails += report.hasOutputTail() ? 1 : 0;
            }
        }
        StatusReport.Builder report = StatusReport.newBuilder().addAllTasks(changed);
        addChanges(report, snapshot);
        images.stream()
                .filter(image -> !reportedImages.contains(image))
                .limit(AgentLimits.IMAGES_PER_MESSAGE_MAX)
                .forEach(report::addImages);
        hooks.filter(any -> !hooks.equals(reportedHooks)).ifPresent(report::setHealth);
        healthInFlight = report.hasHealth();
        if (report.build().equals(StatusReport.getDefaultInstance())) {
            return Optional.empty();
        }
        changed.forEach(reported -> changedMillis.remove(reported.getAllocationId()));
        return Optional.of(
                report.setNodeEpoch(epoch).setSequence(++lastSequence).build());
    }

    /** Adds the unreported changes of a node snapshot. */
    private void addChanges(StatusReport.Builder report, NodeSnapshot snapshot) {
        if (settled.filter(snapshot::equals).isPresent()) {
            return;
        }
        List<DeviceReport> health = health(snapshot);
        boolean sameConditions = snapshot.conditions().equals(reportedConditions);
        report.addAllDevices(health);
        if (!sameConditions) {
            report.setConditions(snapshot.conditions());
        }
        settled = sameConditions && health.isEmpty() ? Optional.of(snapshot) : Optional.empty();
    }

    /** The devices known to the leader whose health has changed. */
    private List<DeviceReport> health(NodeSnapshot snapshot) {
        return snapshot.health().stream()
                .filter(report -> reportedHealth.containsKey(report.getOrdinal())
                        && !reportedHealth
                                .get(report.getOrdinal())
                                .equals(report.toBuilder().clearReason().build()))
                .toList();
    }

    private boolean isDue(TaskReport report, long nowMillis) {
        return TaskStates.isFinal(report.getState())
                || report.getExitState() != TaskState.TASK_STATE_UNSPECIFIED
                || (report.getState() == TaskState.TASK_STATE_RUNNING && awaited.contains(report.getAllocationId()))
                || nowMillis - changedMillis.computeIfAbsent(report.getAllocationId(), id -> nowMillis)
                        >= REPORT_DELAY_MILLIS;
    }

    void acknowledged(long sequence) {
        inFlight.filter(report -> report.getSequence() == sequence).ifPresent(report -> {
            report.getTasksList().forEach(task -> acknowledged.put(task.getAllocationId(), task));
            reportedHealth.putAll(NodeSnapshot.byOrdinal(report.getDevicesList()));
            if (report.hasConditions()) {
                reportedConditions = report.getConditions();
            }
            reportedImages.addAll(report.getImagesList());
            if (healthInFlight) {
                reportedHooks = Optional.of(report.getHealth());
            }
            inFlight = Optional.empty();
        });
    }

    /** The ledger dropped it and so did the node. */
    void forget(String allocationId) {
        acknowledged.remove(allocationId);
        changedMillis.remove(allocationId);
    }
}
