package io.surestate.cli.service;

import io.surestate.api.Services;
import io.surestate.api.v1.Service;
import io.surestate.cli.resource.ServiceTable;
import io.surestate.command.CliContext;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.output.OutputOption;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Lists services ({@code ssctl service list}). */
@Command(
        description =
                "List services with their ready and desired replicas. ssctl get service NAME shows the replicas of one.",
        footer = {"", "Example:", "  ssctl service list"})
public final class ServiceList extends ClusterCommand {
    @Mixin
    private final OutputOption output = new OutputOption();

    public ServiceList(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {
        List<Service> services = ServiceCalls.all(session).stream()
                .filter(service -> ServiceTable.isShown(service, session.tenant()))
                .toList();
        printer(output).messages("services", services, Services::key, () -> ServiceTable.of(services));
        return ExitCode.DONE;
    }
}
