package io.surestate.cli.queue;

import io.surestate.api.v1.ListTenantsRequest;
import io.surestate.api.v1.SchedulingGrpc;
import io.surestate.api.v1.Tenant;
import io.surestate.command.CliContext;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.output.OutputOption;
import io.surestate.command.output.Table;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Lists tenants ({@code ssctl tenant list}). */
@Command(
        description = "List the tenants that were created. ssctl queue shows their usage.",
        footer = {"", "Example:", "  ssctl tenant list"})
public final class TenantList extends ClusterCommand {
    @Mixin
    private final OutputOption output = new OutputOption();

    public TenantList(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {
        List<Tenant> tenants = session.call(
                        SchedulingGrpc.getListTenantsMethod(), ListTenantsRequest.getDefaultInstance())
                .getTenantsList();
        printer(output).messages("tenants", tenants, Tenant::getName, () -> table(tenants));
        return ExitCode.DONE;
    }

    private static String table(List<Tenant> tenants) {
        Table table = new Table("NAME", "PARENT", "WEIGHT", "GUARANTEED", "MAX", "PREEMPTS LOWER PRIORITY");
        for (Tenant tenant : tenants) {
            table.row(
                    tenant.getName(),
                    tenant.getParent(),
                    tenant.getWeight(),
                    QuotaText.format(tenant.getGuaranteed()),
                    QuotaText.format(tenant.getMax()),
                    tenant.getPreemptLowerPriority() ? "yes" : "no");
        }
        return table.toString();
    }
}
