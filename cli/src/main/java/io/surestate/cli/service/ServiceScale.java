package io.surestate.cli.service;

import io.surestate.api.v1.ResourceAction;
import io.surestate.api.v1.Service;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Changes the number of replicas ({@code ssctl service scale}). */
@Command(
        description = "Set the number of replicas of a service, or the bounds between which it follows its load.",
        footer = {
            "",
            "Examples:",
            "  ssctl service scale chat --replicas 4",
            "  ssctl service scale chat --min 2 --max 16"
        })
public final class ServiceScale extends ClusterCommand {
    @Parameters(paramLabel = "NAME", description = ServiceCalls.NAME)
    private String name = "";

    @Option(names = "--replicas", paramLabel = "N", description = "Number of replicas of a service without scaling.")
    private @Nullable Integer replicas;

    @Option(names = "--min", paramLabel = "N", description = "Fewest replicas of a service with scaling.")
    private @Nullable Integer min;

    @Option(names = "--max", paramLabel = "N", description = "Most replicas of a service with scaling.")
    private @Nullable Integer max;

    public ServiceScale(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {
        if ((replicas == null) == (min == null && max == null)) {
            throw CliException.usage("--replicas: " + (replicas == null ? "missing" : "given beside --min or --max")
                    + " (expected: --replicas N, or --min N and --max N)");
        }
        ResourceAction action = new ServiceCalls(session, name).change(this::scaled);
        context.out()
                .println("service/" + name
                        + (action == ResourceAction.RESOURCE_ACTION_UNCHANGED ? " unchanged" : " scaled"));
        return ExitCode.DONE;
    }

    private Service scaled(Service service) {
        if (service.hasScaling() == (replicas != null)) {
            throw CliException.refused("ILLEGAL_STATE: service " + service.getName()
                    + (service.hasScaling()
                            ? " follows its load (expected: --min and --max, or ssctl apply of a file without scaling)"
                            : " has no scaling (expected: --replicas, or ssctl apply of a file with scaling)"));
        }
        Service.Builder scaled = service.toBuilder();
        if (replicas != null) {
            scaled.setReplicas(replicas);
        }
        if (min != null) {
            scaled.getScalingBuilder().setMin(min);
        }
        if (max != null) {
            scaled.getScalingBuilder().setMax(max);
        }
        return scaled.build();
    }
}
