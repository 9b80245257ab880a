package io.surestate.slurm.commands;

import io.surestate.api.Names;
import io.surestate.command.CliContext;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.slurm.account.Association;
import io.surestate.slurm.account.QosColumns;
import io.surestate.slurm.format.AccountingTable;
import io.surestate.slurm.options.SlurmOptions;
import io.surestate.slurm.options.SshareOption;
import java.util.List;
import picocli.CommandLine.Command;

/** Lists the fair shares of tenants. */
@Command(
        preprocessor = SlurmCommand.RawArguments.class,
        description = {"List the shares and the usage of tenants and their users."},
        footer = {"", "Examples:", "  ssctl slurm sshare -U -o Account,FairShare"})
final class Sshare extends SlurmCommand {

    private static final String DEFAULT = "Account%-20,User,RawShares,NormShares,RawUsage,EffectvUsage,FairShare";

    Sshare(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    List<String> describeOptions() {
        return List.of("Options: " + String.join(", ", SshareOption.SYNTAX.mainOptions()) + ".");
    }

    @Override
    int run(List<String> words) {
        SlurmOptions options = SshareOption.SYNTAX.parse(words);
        options.requireNoOperands();
        AccountingTable<Association> table = new AccountingTable<>(
                Association.columns(), options.get(SshareOption.FORMAT).orElse(DEFAULT), options);
        try (Session session = connection.open()) {
            List<Association> rows = Association.list(
                            session,
                            context,
                            options.list(SshareOption.USERS),
                            options.has(SshareOption.ALL),
                            QosColumns.among(List.of()))
                    .stream()
                    .filter(row -> row.isUser() || !options.has(SshareOption.USERS_ONLY))
                    .filter(row -> !options.has(SshareOption.ACCOUNTS)
                            || options.list(SshareOption.ACCOUNTS).stream()
                                    .map(Names::ofAccount)
                                    .anyMatch(row.account()::equals))
                    .toList();
            table.print(rows, context.out());
        }
        return ExitCode.DONE;
    }
}
