package io.surestate.cli.rules;

import io.surestate.api.v1.ClusterGrpc;
import io.surestate.api.v1.ClusterMeta;
import io.surestate.api.v1.GetStatusRequest;
import io.surestate.api.v1.RuleWeight;
import io.surestate.api.v1.TypeRules;
import io.surestate.command.CliContext;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.output.OutputOption;
import io.surestate.command.output.Resource;
import io.surestate.command.output.Table;
import io.surestate.scheduler.rule.Rule;
import io.surestate.scheduler.rule.Rules;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Lists placement rules and their weights for each job type ({@code ssctl rules list}). */
@Command(
        description = "List placement rules and their weights for each job type.",
        footer = {"", "Example:", "  ssctl rules list"})
public final class RulesList extends ClusterCommand {

    @Mixin
    private final OutputOption output = new OutputOption();

    public RulesList(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {
        ClusterMeta meta = session.call(ClusterGrpc.getGetStatusMethod(), GetStatusRequest.getDefaultInstance())
                .getMeta();
        Rules rules = Rules.of(meta.getRulesList());
        List<TypeName> types = List.of(TypeName.values());
        printer(output)
                .many(
                        "rules",
                        types.stream()
                                .map(type -> Resource.of(type.name(), all(rules, type)))
                                .toList(),
                        () -> table(rules, types));
        return ExitCode.DONE;
    }

    private static TypeRules all(Rules rules, TypeName type) {
        TypeRules.Builder all = TypeRules.newBuilder().setType(type.type());
        for (Rule rule : Rule.values()) {
            all.addWeights(RuleWeight.newBuilder()
                    .setRule(rule.word())
                    .setWeight(rules.of(type.type()).of(rule)));
        }
        return all.build();
    }

    private static String table(Rules rules, List<TypeName> types) {
        List<String> heads = new ArrayList<>(List.of("RULE"));
        types.stream().map(TypeName::name).forEach(heads::add);
        heads.add("PREFERS");
        Table table = new Table(heads.toArray(String[]::new));
        for (Rule rule : Rule.values()) {
            List<String> cells = new ArrayList<>(List.of(rule.word()));
            for (TypeName type : types) {
                cells.add(Integer.toString(rules.of(type.type()).of(rule)));
            }
            cells.add(rule.meaning());
            table.row(cells.toArray());
        }
        return table.toString();
    }
}
