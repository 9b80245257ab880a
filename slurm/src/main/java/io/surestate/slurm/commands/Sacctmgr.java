package io.surestate.slurm.commands;

import io.surestate.api.Names;
import io.surestate.api.v1.JobClass;
import io.surestate.command.CliContext;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.input.Values;
import io.surestate.slurm.ClusterName;
import io.surestate.slurm.account.Association;
import io.surestate.slurm.account.QosColumns;
import io.surestate.slurm.batch.JobClassList;
import io.surestate.slurm.format.AccountingTable;
import io.surestate.slurm.format.Columns;
import io.surestate.slurm.options.Option;
import io.surestate.slurm.options.SacctmgrOption;
import io.surestate.slurm.options.SlurmOptions;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import picocli.CommandLine.Command;

/** Lists tenants as accounts, and job classes as QOS. It changes nothing. */
@Command(
        preprocessor = SlurmCommand.RawArguments.class,
        description = {
            "List tenants as accounts, and job classes as QOS: show account, association, user, qos or cluster."
        },
        footer = {"", "Examples:", "  ssctl slurm sacctmgr show association format=Account,User,MaxWall"})
final class Sacctmgr extends SlurmCommand {

    private enum Entity {
        ACCOUNT(SacctmgrOption.ACCOUNT, "Account,Descr%20,Org%20"),
        ASSOCIATION(SacctmgrOption.ACCOUNT, "Cluster,Account,User,Partition,Share,GrpTRES,MaxWall,QOS"),
        USER(SacctmgrOption.USER, "User,DefaultAccount,Account"),
        QOS(SacctmgrOption.QOS, ""),
        CLUSTER(SacctmgrOption.CLUSTER, "Cluster");

        /** A bare name sets this condition. */
        @SuppressWarnings("ImmutableEnumChecker") // An option never changes after its declaration.
        final Option key;

        final String format;

        Entity(Option key, String format) {
            this.key = key;
            this.format = format;
        }

        /** Takes plurals and abbreviations. */
        static Entity parse(String word) {
            return Stream.of(values())
                    .filter(entity ->
                            word.length() > 1 && (entity.name() + "S").startsWith(word.toUpperCase(Locale.ROOT)))
                    .findFirst()
                    .orElseThrow(() -> Values.bad("entity", word, "account, association, user, qos or cluster"));
        }
    }

    Sacctmgr(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    List<String> describeOptions() {
        return List.of("Options: " + String.join(", ", SacctmgrOption.SYNTAX.mainOptions())
                + "; format=, accounts=, users=, withassoc.");
    }

    @Override
    int run(List<String> words) {
        SlurmOptions options = SacctmgrOption.SYNTAX.parse(words);
        List<String> operands = options.operands();
        if (operands.size() < 2 || !operands.get(0).matches("(?i)show|list")) {
            throw Values.bad(
                    "command",
                    String.join(" ", operands),
                    "show or list with an entity; change tenants with ssctl tenant");
        }
        Entity entity = Entity.parse(operands.get(1));
        operands.stream().skip(2).forEach(word -> addCondition(options, entity, word));
        if (entity == Entity.QOS) {
            show(
                    entity,
                    options,
                    QosColumns.create(),
                    (classes, account) -> QosColumns.rows(classes, account)
                            .filter(row -> !options.has(SacctmgrOption.QOS)
                                    || options.list(SacctmgrOption.QOS).stream()
                                            .anyMatch(QosColumns.name(row.qos())::equalsIgnoreCase)));
        } else {
            Columns<Association> columns = Association.columns();
            columns.add("Name", "", columns.get(entity.key.name()).value());
            show(entity, options, columns, (classes, line) -> Stream.of(line));
        }
        return ExitCode.DONE;
    }

    /**
     * Prints the table of an entity.
     *
     * @param rowsOf gives the lines for each selected association, given the cluster's job classes
     */
    private <T> void show(
            Entity entity,
            SlurmOptions options,
            Columns<T> columns,
            BiFunction<Collection<JobClass>, Association, Stream<T>> rowsOf) {
        Optional<AccountingTable<T>> given =
                options.get(SacctmgrOption.FORMAT).map(format -> new AccountingTable<>(columns, format, options));
        try (Session session = connection.open()) {
            Collection<JobClass> classes = JobClassList.of(session).values();
            List<T> rows = associations(session, entity, options, QosColumns.among(classes)).stream()
                    .flatMap(line -> rowsOf.apply(classes, line))
                    .toList();
            String usual = entity == Entity.QOS ? QosColumns.defaultFormat(classes) : entity.format;
            given.orElseGet(() -> new AccountingTable<>(columns, usual, options))
                    .print(rows, context.out());
        }
    }

    private List<Association> associations(Session session, Entity entity, SlurmOptions options, List<JobClass> qos) {
        List<String> clusters = options.list(SacctmgrOption.CLUSTER);
        if (options.has(SacctmgrOption.CLUSTER)
                && !clusters.contains(ClusterName.DEFAULT)
                && !clusters.contains(session.status().getMeta().getClusterId())) {
            return List.of();
        }
        return Association.list(session, context, options.list(SacctmgrOption.USER), false, qos).stream()
                .filter(row -> shows(entity, row, options))
                .filter(row -> !options.has(SacctmgrOption.ACCOUNT)
                        || options.list(SacctmgrOption.ACCOUNT).stream()
                                .map(Names::ofAccount)
                                .anyMatch(row.account()::equals))
                .toList();
    }

    private static void addCondition(SlurmOptions options, Entity entity, String word) {
        String[] parts = word.split("=", 2);
        String key = parts[0].toLowerCase(Locale.ROOT);
        if (parts.length == 1 && key.matches("where|tree|withassoc")) {
            if (key.equals("withassoc")) {
                options.put(SacctmgrOption.ASSOCIATIONS, "");
            }
        } else if (parts.length == 1 || key.matches("names?")) {
            options.put(entity.key, parts[parts.length - 1]);
        } else {
            Option condition = switch (key) {
                case "format" -> SacctmgrOption.FORMAT;
                case "account", "accounts" -> SacctmgrOption.ACCOUNT;
                case "user", "users" -> SacctmgrOption.USER;
                case "cluster", "clusters" -> SacctmgrOption.CLUSTER;
                default -> throw Values.bad("condition", word, "format, names, accounts, users or clusters");
            };
            options.put(condition, parts[1]);
        }
    }

    private static boolean shows(Entity entity, Association row, SlurmOptions options) {
        boolean all = options.has(SacctmgrOption.ASSOCIATIONS);
        boolean home = row.account().equals(row.home());
        return switch (entity) {
            case ACCOUNT -> all || !row.isUser();
            case ASSOCIATION -> row.isUser() || !options.has(SacctmgrOption.USER);
            case USER -> row.isUser() && (all || home);
            case QOS, CLUSTER -> !row.isUser() && home;
        };
    }
}
