package io.surestate.cli.ledger;

import io.surestate.api.v1.CommitPlanRequest;
import io.surestate.api.v1.CommitPlanResponse;
import io.surestate.api.v1.LedgerGrpc;
import io.surestate.api.v1.Plan;
import io.surestate.api.v1.RequestHeader;
import io.surestate.command.CliContext;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.input.ManifestFiles;
import io.surestate.command.input.RequestIdOption;
import io.surestate.command.output.OutputOption;
import io.surestate.command.output.Resource;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Commits a plan ({@code ssctl plan commit}). */
@Command(
        description =
                "Commit a plan (YAML or JSON) as one log entry; print the conflicts and exit 1 unless all of it commits.",
        footer = {
            "",
            "A plan that allocates a device under a name, without a job:",
            "  scheduler: mine",
            "  gangs:",
            "    - name: notebook-7",
            "      placements:",
            "        - node: node-17",
            "          nodeEpoch: 42                       see: ssctl node get node-17 -o yaml",
            "          claim: {cores: [{coreId: 3, milli: 1000}], memory: 4Gi, devices: [{ordinal: 0, milli: 1000}]}",
            "",
            "Examples:",
            "  ssctl plan commit -f plan.yaml",
            "  ssctl plan commit -f plan.yaml --validate-only"
        })
public final class PlanCommit extends ClusterCommand {

    @Option(
            names = {"-f", "--file"},
            required = true,
            paramLabel = "FILE",
            description = "Plan file; - = standard input.")
    private String file = "";

    @Option(names = "--validate-only", description = "Check everything, change nothing.")
    private boolean validateOnly;

    @Mixin
    private final RequestIdOption mutation = new RequestIdOption();

    @Mixin
    private final OutputOption output = new OutputOption();

    public PlanCommit(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {
        Plan plan = ManifestFiles.readPlan(context, file);
        RequestHeader header = session.header(mutation.requestId()).toBuilder()
                .setValidateOnly(validateOnly)
                .build();
        CommitPlanResponse reply = session.call(
                LedgerGrpc.getCommitPlanMethod(),
                CommitPlanRequest.newBuilder().setHeader(header).setPlan(plan).build());
        printer(output).one(Resource.of(Long.toString(reply.getRevision()), reply), () -> view(reply));
        return reply.getConflictsCount() == 0 ? ExitCode.DONE : ExitCode.REFUSED;
    }

    private String view(CommitPlanResponse reply) {
        String head = validateOnly ? validated(reply) : committed(reply);
        String gangs = PlanText.gangs(reply.getGangsList());
        String conflicts = PlanText.conflicts(reply.getConflictsList());
        return head + (gangs.isEmpty() ? "" : "\n" + gangs) + (conflicts.isEmpty() ? "" : "\n" + conflicts);
    }

    private static String validated(CommitPlanResponse reply) {
        return reply.getConflictsCount() == 0 ? "valid; nothing was changed\n" : "would be refused\n";
    }

    private static String committed(CommitPlanResponse reply) {
        String done = reply.getConflictsCount() == 0
                ? "committed"
                : reply.getGangsCount() == 0 ? "refused" : "committed in part";
        return done + " at revision " + reply.getRevision() + "\n";
    }
}
