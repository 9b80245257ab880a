package io.surestate.server.subsystem.node.session;

import io.surestate.api.Names;
import io.surestate.api.v1.DataSet;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.EndCode;
import io.surestate.api.v1.HealthReport;
import io.surestate.api.v1.Hello;
import io.surestate.api.v1.HookFailure;
import io.surestate.api.v1.HookKind;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.StatusReport;
import io.surestate.statemachine.node.AgentVersions;

/**
 * Adds a failed health check to the messages of an outdated agent, which would ignore the fields of a job that it does not know. Its
 * node is then cordoned and keeps its tasks, until an upgraded agent reports. Pure.
 */
final class VersionCheck {
    private static final String NAME = "agent-version";

    private VersionCheck() {}

    static Hello addTo(Hello hello) {
        return AgentVersions.isOutdated(hello.getAgentVersion())
                ? hello.toBuilder().setHealth(failed(hello.getHealth(), hello)).build()
                : hello;
    }

    static StatusReport addTo(StatusReport report, Hello hello) {
        return report.hasHealth() && AgentVersions.isOutdated(hello.getAgentVersion())
                ? report.toBuilder()
                        .setHealth(failed(report.getHealth(), hello))
                        .build()
                : report;
    }

    /** No repair is ordered, since it could not make this check pass. */
    private static HealthReport.Builder failed(HealthReport health, Hello hello) {
        return health.toBuilder()
                .setChecked(true)
                .clearRepairsMax()
                .addFailedChecks(
                        0,
                        HookFailure.newBuilder()
                                .setHook(HookKind.HOOK_KIND_CHECK)
                                .setName(NAME)
                                .setReason(Names.message(
                                        "version",
                                        hello.getAgentVersion(),
                                        AgentVersions.OLDEST_SERVED + " or newer; upgrade the agent")));
    }

    /** Fails a task that an agent of the last release would start without what it needs. */
    static DesiredTask forStart(Node node, DesiredTask task) {
        boolean needsNewAgent = task.hasResumeSource()
                || task.getGroup().getResources().hasSharedVolume()
                || task.getGetsPeers()
                || task.getGroup().hasSetup()
                || task.getMaxChildren() > 0
                || task.getGroup().getDataSetsList().stream().anyMatch(DataSet::hasSource);
        return needsNewAgent && AgentVersions.isLastRelease(node.getStatus().getAgentVersion())
                ? task.toBuilder()
                        .setStartErrorCode(EndCode.END_CODE_LAUNCH_FAILED)
                        .setStartError(
                                "the agent of node " + node.getName()
                                        + " is too old for shared volumes, setup, independent tasks, maxChildren and the checkpoints of other jobs (expected: 0.9.0 or newer)")
                        .build()
                : task;
    }
}
