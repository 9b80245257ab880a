package io.surestate.statemachine.node;

import io.surestate.api.v1.Device;
import io.surestate.api.v1.DeviceHealth;
import io.surestate.api.v1.DeviceReport;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.StatusReport;
import io.surestate.log.v1.Outcome;
import io.surestate.log.v1.ReportTasks;
import io.surestate.log.v1.Reported;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.Outcomes;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.health.HealthEdit;
import io.surestate.statemachine.job.ImageDigests;
import io.surestate.statemachine.job.TaskReports;
import java.util.List;

/** Applies an agent's report. Duplicates are accepted and ignored. */
public final class ReportTasksHandler {
    private final TaskReports reports = new TaskReports();

    public Outcome decide(StateTransaction txn, ReportTasks command) {
        StatusReport report = command.getReport();
        return NodeCheck.refusal(txn, command.getNode(), report.getNodeEpoch())
                .orElseGet(() -> apply(txn, command.getNode(), report));
    }

    private Outcome apply(StateTransaction txn, String name, StatusReport report) {
        Node node = NodeCheck.node(txn, name);
        if (report.getSequence() <= node.getStatus().getReportSequence()) {
            return Outcomes.accepted();
        }
        Node.Builder heard = node.toBuilder();
        heard.getStatusBuilder().setReportSequence(report.getSequence());
        report.getDevicesList().forEach(device -> health(txn, heard, device));
        if (report.hasConditions()) {
            ReportedConditions.replace(txn, heard.getStatusBuilder(), report.getConditions());
        }
        if (report.hasHealth() && txn.hasLevel(FeatureLevels.NODE_HEALTH)) {
            new HealthEdit(txn, heard.getStatusBuilder())
                    .reported(report.getHealth())
                    .commit();
        }
        txn.put(heard);
        if (txn.hasLevel(FeatureLevels.REGISTRY_IMAGES)) {
            report.getImagesList().forEach(image -> ImageDigests.reported(txn, name, image));
        }
        List<String> stale = reports.apply(txn, name, report.getTasksList());
        return stale.isEmpty()
                ? Outcomes.accepted()
                : Outcome.newBuilder()
                        .setReported(Reported.newBuilder().addAllStaleAllocations(stale))
                        .build();
    }

    /** Applies the health of known devices; an unhealthy one is quarantined with the agent's reason. */
    static void health(StateTransaction txn, Node.Builder node, DeviceReport report) {
        for (Device.Builder device : node.getSpecBuilder().getDevicesBuilderList()) {
            if (device.getOrdinal() == report.getOrdinal()) {
                device.setHealth(report.getHealth());
                if (report.getHealth() == DeviceHealth.DEVICE_HEALTH_UNHEALTHY) {
                    Quarantines quarantines = NodeConditions.quarantinesOf(txn, node.buildPartial());
                    quarantines.reported(
                            report.getOrdinal(),
                            report.getReason(),
                            report.getLeftoverMemory() && txn.hasLevel(FeatureLevels.LEFTOVER_MEMORY));
                    quarantines.into(node.getStatusBuilder());
                }
            }
        }
    }
}
