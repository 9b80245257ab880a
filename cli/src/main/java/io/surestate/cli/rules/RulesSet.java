package io.surestate.cli.rules;

import io.surestate.api.v1.ClusterGrpc;
import io.surestate.api.v1.RuleWeight;
import io.surestate.api.v1.SetRulesRequest;
import io.surestate.api.v1.TypeRules;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.input.RequestIdOption;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Sets the weights of placement rules for a job type ({@code ssctl rules set}). */
@Command(
        description = "Set the weights of placement rules for a job type.",
        footer = {
            "",
            "near, apart, numa and bandwidth are on (1) or off (0). The weights of load, network, temperature, power and uplink are summed",
            "for each node under such pressure, and nodes with a lower sum are preferred. Omitted rules are unchanged.",
            "",
            "Examples:",
            "  ssctl rules set AI_TRAINING uplink=2 network=2",
            "  ssctl rules set BATCH apart=1",
            "  ssctl rules set HPC --reset"
        })
public final class RulesSet extends ClusterCommand {

    @Parameters(index = "0", paramLabel = "TYPE", description = "AI_TRAINING, HPC, BATCH, SERVICE or INFERENCE.")
    private TypeName type = TypeName.BATCH;

    @Parameters(index = "1..*", paramLabel = "RULE=N", description = "Weight from 0 to 100; 0 disables the rule.")
    private Map<String, Integer> weights = new TreeMap<>();

    @Option(names = "--reset", description = "Start from the default weights.")
    private boolean reset;

    @Mixin
    private final RequestIdOption mutation = new RequestIdOption();

    public RulesSet(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {
        if (weights.isEmpty() && !reset) {
            throw CliException.usage("no rules given for " + type + " (expected: RULE=N or --reset)");
        }
        TypeRules.Builder rules = TypeRules.newBuilder().setType(type.type());
        weights.forEach((rule, weight) ->
                rules.addWeights(RuleWeight.newBuilder().setRule(rule).setWeight(weight)));
        session.call(
                ClusterGrpc.getSetRulesMethod(),
                SetRulesRequest.newBuilder()
                        .setHeader(session.header(mutation.requestId()))
                        .setRules(rules)
                        .setReset(reset)
                        .build());
        context.out().println(type + " set");
        return ExitCode.DONE;
    }
}
