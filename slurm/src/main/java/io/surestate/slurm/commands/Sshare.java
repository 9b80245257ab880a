package io.surestate.slurm.commands;

import io.surestate.api.Names;
import io.surestate.command.CliContext;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.slurm.account.Association;
import io.surestate.slurm.account.QosColumns;
import io.surestate.slurm.format.AccountingTable;
import io.surestate.slurm.options.OptionSyntax;
import io.surestate.slurm.options.SlurmOptions;
import java.util.List;
import picocli.CommandLine.Command;

/** Lists the fair shares of tenants. */
@Command(
        preprocessor = SlurmCommand.RawArguments.class,
        description = {
            "List the shares and the usage of tenants and their users.",
            "Options: -A, -u, -U, -a, -n, -p, -P, -o."
        },
        footer = {"", "Examples:", "  ssctl slurm sshare -U -o Account,FairShare"})
final class Sshare extends SlurmCommand {
    static final OptionSyntax SYNTAX = new OptionSyntax(
            "accounts|A= users|u= Users|U all|a noheader|n parsable|p parsable2|P format|o= long|l clusters|M=");
    private static final String DEFAULT = "Account%-20,User,RawShares,NormShares,RawUsage,EffectvUsage,FairShare";

    Sshare(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    int run(List<String> words) {
        SlurmOptions options = SYNTAX.parse(words);
        options.requireNoOperands();
        AccountingTable<Association> table = new AccountingTable<>(
                Association.columns(), options.get("format").orElse(DEFAULT), options);
        try (Session session = connection.open()) {
            List<Association> rows = Association.list(
                            session, context, options.list("users"), options.has("all"), QosColumns.among(List.of()))
                    .stream()
                    .filter(row -> row.isUser() || !options.has("Users"))
                    .filter(row -> !options.has("accounts")
                            || options.list("accounts").stream()
                                    .map(Names::ofAccount)
                                    .anyMatch(row.account()::equals))
                    .toList();
            table.print(rows, context.out());
        }
        return ExitCode.DONE;
    }
}
