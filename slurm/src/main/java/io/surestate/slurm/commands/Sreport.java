package io.surestate.slurm.commands;

import io.surestate.api.v1.ListTenantsRequest;
import io.surestate.api.v1.ListUsageSumsRequest;
import io.surestate.api.v1.ListUsageSumsResponse;
import io.surestate.api.v1.SchedulingGrpc;
import io.surestate.api.v1.Tenant;
import io.surestate.api.v1.UsageDimension;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.input.Values;
import io.surestate.command.job.UsageSums;
import io.surestate.slurm.ClusterName;
import io.surestate.slurm.options.SlurmOptions;
import io.surestate.slurm.options.SreportOption;
import io.surestate.slurm.options.VariableScope;
import io.surestate.slurm.report.ReportRequest;
import io.surestate.slurm.report.UsageReport;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;

/** Prints the reports of usage that sites make each month. */
@Command(
        preprocessor = SlurmCommand.RawArguments.class,
        description = {
            "Report usage: cluster Utilization, AccountUtilizationByUser or UserUtilizationByAccount, or user TopUsage."
        },
        footer = {
            "",
            "Examples:",
            "  ssctl slurm sreport cluster utilization start=2027-03-01 end=2027-04-01",
            "  ssctl slurm sreport -t hours -T gres/gpu user top start=now-30days end=now"
        })
final class Sreport extends SlurmCommand {

    Sreport(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    List<String> describeOptions() {
        return List.of("Options: " + String.join(", ", SreportOption.SYNTAX.mainOptions())
                + ". Conditions: Start, End, Accounts, Users, Format, Tree, TopCount, Group.");
    }

    @Override
    int run(List<String> words) {
        SlurmOptions options = SreportOption.SYNTAX.parse(words);
        options.addDefaults(context.environment(), VariableScope.COMMAND);
        List<String> operands = options.operands();
        if (operands.size() < 2) {
            throw CliException.usage("report: missing (expected: such as cluster utilization, or user topusage)");
        }
        UsageReport.Kind kind = kind(operands.get(0), operands.get(1));
        ReportRequest request = ReportRequest.parse(
                operands.subList(2, operands.size()),
                context.time().instant().atZone(context.caller().zone()));
        UsageReport report = new UsageReport(options, request);
        try (Session session = connection.open()) {
            String cluster = ClusterName.of(() -> session.status().getMeta(), context.environment());
            options.get(SreportOption.CLUSTER)
                    .or(() -> Optional.ofNullable(request.conditions().get("clusters")))
                    .filter(names ->
                            Collections.disjoint(Values.list(names), List.of(cluster, ClusterName.DEFAULT, "all")))
                    .ifPresent(names -> {
                        throw Values.bad("cluster", names, cluster + ", the only one that it reports on");
                    });
            ListUsageSumsResponse sums = UsageSums.read(
                    session,
                    ListUsageSumsRequest.newBuilder()
                            .setTenant(session.tenant())
                            .setStartMillis(request.startMillis())
                            .setEndMillis(request.endMillis())
                            .addBy(UsageDimension.USAGE_DIMENSION_TENANT)
                            .addBy(UsageDimension.USAGE_DIMENSION_USER));
            report.print(kind, cluster, sums, parents(session), context.out());
            if (!options.has(SreportOption.QUIET)) {
                UsageSums.caveats(sums, request.startMillis(), request.zone()).forEach(this::warn);
                if (sums.getRestricted()) {
                    warn("Only the usage that you may see is counted.");
                }
            }
        }
        return ExitCode.DONE;
    }

    private void warn(String sentence) {
        context.err().println("sreport: warning: " + sentence);
    }

    private static UsageReport.Kind kind(String entity, String name) {
        if (ReportRequest.complete("report", entity, List.of("cluster", "user")).equals("user")) {
            var _ = ReportRequest.complete("report", name, List.of("TopUsage"));
            return UsageReport.Kind.TOP_USERS;
        }
        return switch (ReportRequest.complete(
                "report", name, List.of("Utilization", "AccountUtilizationByUser", "UserUtilizationByAccount"))) {
            case "Utilization" -> UsageReport.Kind.UTILIZATION;
            case "AccountUtilizationByUser" -> UsageReport.Kind.ACCOUNT_BY_USER;
            default -> UsageReport.Kind.USER_BY_ACCOUNT;
        };
    }

    private static Map<String, String> parents(Session session) {
        return session
                .call(SchedulingGrpc.getListTenantsMethod(), ListTenantsRequest.getDefaultInstance())
                .getTenantsList()
                .stream()
                .collect(Collectors.toMap(Tenant::getName, Tenant::getParent));
    }
}
