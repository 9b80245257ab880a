package io.surestate.cli.queue;

import io.surestate.api.Names;
import io.surestate.api.limits.SchedulingLimits;
import io.surestate.api.v1.GetQueueRequest;
import io.surestate.api.v1.SchedulingGrpc;
import io.surestate.api.v1.Tenant;
import io.surestate.api.v1.TenantLimits;
import io.surestate.api.v1.TenantStatus;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.output.AutoSizeText;
import io.surestate.command.output.OutputOption;
import io.surestate.command.output.Resource;
import io.surestate.command.output.Table;
import io.surestate.manifest.Quantity;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Shows a tenant with its usage ({@code ssctl tenant get}). */
@Command(
        description = "Show a tenant's quotas, limits, usage and share.",
        footer = {"", "Example:", "  ssctl tenant get vision"})
public final class TenantGet extends ClusterCommand {
    @Parameters(paramLabel = "NAME", description = "A tenant that was created or has jobs.")
    private String name = "";

    @Mixin
    private final OutputOption output = new OutputOption();

    public TenantGet(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {
        TenantStatus status = session
                .call(
                        SchedulingGrpc.getGetQueueMethod(),
                        GetQueueRequest.newBuilder().setTenant(name).build())
                .getTenantsList()
                .stream()
                .filter(found -> !name.isEmpty())
                .findFirst()
                .orElseThrow(() -> CliException.refused(
                        "NOT_FOUND: " + Names.message("tenant", name, "one that was created or has jobs")));
        printer(output).one(Resource.of(name, status), () -> show(status));
        return ExitCode.DONE;
    }

    private static String show(TenantStatus status) {
        Tenant tenant = status.getTenant();
        Table head = new Table()
                .row("Name:", tenant.getName())
                .pair("Parent:", tenant.getParent())
                .pair("Member groups:", String.join(", ", tenant.getMembers().getGroupsList()))
                .pair("Member accounts:", String.join(", ", tenant.getMembers().getAccountsList()))
                .row("Weight:", tenant.getWeight())
                .row("Preempts lower priority:", tenant.getPreemptLowerPriority() ? "yes" : "no")
                .row("Share:", QueueView.percent(status.getSharePpm()))
                .row("Target share:", QueueView.percent(status.getFairSharePpm()))
                .row("Queued jobs:", status.getPendingJobs());
        TenantLimits limits = status.getEffectiveLimits();
        head.pair("Max pending jobs:", limits.hasMaxPendingJobs() ? count(limits.getMaxPendingJobs()) : "")
                .pair("Max pending tasks:", limits.hasMaxPendingTasks() ? count(limits.getMaxPendingTasks()) : "")
                .pair("Max priority:", limits.hasMaxPriority() ? count(limits.getMaxPriority()) : "")
                .pair("Default time limit:", duration(limits.getDefaultTimeLimitMillis()))
                .pair("Max time limit:", duration(limits.getMaxTimeLimitMillis()))
                .pair("Max stop grace:", duration(limits.getMaxStopGraceMillis()))
                .pair("Max checkpoint grace:", duration(limits.getMaxCheckpointGraceMillis()))
                .pair("Pre-allocation:", tenant.getPreallocate() ? "on" : "")
                .pair("Auto size:", AutoSizeText.format(tenant.getAutoSizeList()))
                .pair("Network:", tenant.getNetwork().getIsolate() ? "isolated" : "")
                .pair("Idle policy:", tenant.hasIdlePolicy() ? IdlePolicyText.format(tenant.getIdlePolicy()) : "");
        return head + (status.getResourcesCount() == 0 ? "" : "\n" + QueueView.usage(List.of(status)));
    }

    private static String count(int limit) {
        return limit == SchedulingLimits.PENDING_LIMIT_MAX ? "unlimited" : Integer.toString(limit);
    }

    private static String duration(long millis) {
        return millis == 0 ? "" : Quantity.formatDuration(millis);
    }
}
