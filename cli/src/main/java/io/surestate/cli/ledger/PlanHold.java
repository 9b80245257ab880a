package io.surestate.cli.ledger;

import io.surestate.api.v1.HoldPlanRequest;
import io.surestate.api.v1.HoldPlanResponse;
import io.surestate.api.v1.LedgerGrpc;
import io.surestate.api.v1.Plan;
import io.surestate.command.CliContext;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.input.Durations;
import io.surestate.command.input.ManifestFiles;
import io.surestate.command.input.RequestIdOption;
import io.surestate.command.output.OutputOption;
import io.surestate.command.output.Resource;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Reserves the resources of a plan ({@code ssctl plan hold}). */
@Command(
        description =
                "Reserve the resources of a plan (YAML or JSON) for a limited time; print the conflicts and exit 1 if they are not free.",
        footer = {
            "",
            "The plan has the same format as for ssctl plan commit.",
            "",
            "Examples:",
            "  ssctl plan hold -f plan.yaml --ttl 10m    prints the hold's id",
            "  ssctl hold confirm ID                     binds its allocations"
        })
public final class PlanHold extends ClusterCommand {

    @Option(
            names = {"-f", "--file"},
            required = true,
            paramLabel = "FILE",
            description = "Plan file; - = standard input.")
    private String file = "";

    @Option(
            names = "--ttl",
            required = true,
            paramLabel = "DURATION",
            description = "Time to live, in cluster time: 1s to 7 days (168h).")
    private String ttl = "";

    @Mixin
    private final RequestIdOption mutation = new RequestIdOption();

    @Mixin
    private final OutputOption output = new OutputOption();

    public PlanHold(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {
        long ttlMillis = Durations.of("--ttl", ttl).toMillis();
        Plan plan = ManifestFiles.readPlan(context, file);
        HoldPlanResponse reply = session.call(
                LedgerGrpc.getHoldPlanMethod(),
                HoldPlanRequest.newBuilder()
                        .setHeader(session.header(mutation.requestId()))
                        .setPlan(plan)
                        .setTtlMillis(ttlMillis)
                        .build());
        String id = reply.getHold().getId();
        printer(output)
                .one(
                        Resource.of(id, reply),
                        () -> reply.hasHold()
                                ? id + "\n"
                                : "not held at revision " + reply.getRevision() + "\n\n"
                                        + PlanText.conflicts(reply.getConflictsList()));
        return reply.hasHold() ? ExitCode.DONE : ExitCode.REFUSED;
    }
}
