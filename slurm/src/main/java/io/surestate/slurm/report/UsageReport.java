package io.surestate.slurm.report;

import io.surestate.api.v1.ListUsageSumsResponse;
import io.surestate.command.input.Values;
import io.surestate.slurm.format.AccountingTable;
import io.surestate.slurm.format.Columns;
import io.surestate.slurm.options.SlurmOptions;
import io.surestate.slurm.options.SreportOption;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Prints one report of sreport. Single use. */
public final class UsageReport {
    private static final String RULE = "-".repeat(80);
    private static final int FIGURE_WIDTH_MIN = 8;

    /** Lists the reports. */
    public enum Kind {
        UTILIZATION,
        ACCOUNT_BY_USER,
        USER_BY_ACCOUNT,
        TOP_USERS
    }

    private record Row(UsageLines.Line line, ReportedTres tres) {}

    private final SlurmOptions options;
    private final ReportRequest request;
    private final TimeFormat time;
    private final List<ReportedTres> resources;

    public UsageReport(SlurmOptions options, ReportRequest request) {
        this.options = options;
        this.request = request;
        this.time = options.get(SreportOption.TIME, TimeFormat::parse).orElse(TimeFormat.MINUTES);
        this.resources = options.get(SreportOption.TRES, ReportedTres::parse).orElse(List.of(ReportedTres.CPU));
    }

    /**
     * Prints a report of the sums by tenant and user.
     *
     * @param parents has the parent of each tenant that has one
     */
    public void print(
            Kind kind, String cluster, ListUsageSumsResponse sums, Map<String, String> parents, PrintStream out) {
        if (kind == Kind.UTILIZATION) {
            Stream.of("accounts", "users").filter(request::has).forEach(name -> {
                throw Values.bad(
                        "condition", name, "none that selects jobs, since the capacity is that of the whole cluster");
            });
        }
        UsageLines all = new UsageLines(request, sums.getSumsList(), parents);
        List<UsageLines.Line> lines = switch (kind) {
            case UTILIZATION -> List.of(all.total());
            case ACCOUNT_BY_USER -> all.byAccount();
            case USER_BY_ACCOUNT -> all.byUser(resources.get(0));
            case TOP_USERS ->
                all.byUser(resources.get(0)).stream().limit(all.topCount()).toList();
        };
        AccountingTable<Row> table = new AccountingTable<>(columns(cluster, sums), format(kind), options);
        if (!options.has(SreportOption.NOHEADER)) {
            List.of(RULE, title(kind, all), time.heading(options.has(SreportOption.TRES)), RULE)
                    .forEach(out::println);
        }
        table.print(
                lines.stream()
                        .flatMap(line -> resources.stream().map(tres -> new Row(line, tres)))
                        .toList(),
                out);
    }

    private String title(Kind kind, UsageLines all) {
        String period = request.period() + " (" + (request.endMillis() - request.startMillis()) / 1_000 + " secs)";
        return switch (kind) {
            case UTILIZATION -> "Cluster Utilization " + request.period();
            case ACCOUNT_BY_USER -> "Cluster/Account/User Utilization " + period;
            case USER_BY_ACCOUNT -> "Cluster/User/Account Utilization " + period;
            case TOP_USERS ->
                "Top " + (all.topCount() == Integer.MAX_VALUE ? "ALL" : all.topCount()) + " Users " + period;
        };
    }

    private String format(Kind kind) {
        String tres = options.has(SreportOption.TRES) ? "TresName," : "";
        String used = tres + (options.has(SreportOption.TRES) ? "Used" : "Used,Energy");
        String usual = switch (kind) {
            case UTILIZATION -> "Cluster," + tres + "Allocated,Down,PlannedDown,Idle,Planned,Reported";
            case ACCOUNT_BY_USER -> "Cluster,Accounts,Login,Proper," + used;
            case USER_BY_ACCOUNT, TOP_USERS -> "Cluster,Login,Proper,Accounts," + used;
        };
        List<String> names = kind == Kind.UTILIZATION
                ? List.of(
                        "Allocated",
                        "Cluster",
                        "Down",
                        "Idle",
                        "Planned",
                        "PlannedDown",
                        "Reported",
                        "Reserved",
                        "TresName")
                : List.of("Accounts", "Cluster", "Energy", "Login", "Proper", "TresName", "Used");
        return Stream.of(request.conditions().getOrDefault("format", usual).split(",", -1))
                .map(item -> item.split("(?=%-?[0-9]{1,4}$)", 2))
                .map(parts ->
                        ReportRequest.complete("format field", parts[0], names) + (parts.length == 2 ? parts[1] : ""))
                .collect(Collectors.joining(","));
    }

    private Columns<Row> columns(String cluster, ListUsageSumsResponse sums) {
        long most = resources.stream()
                .mapToLong(tres -> Math.max(
                        tres.millis(sums.getCapacity()),
                        sums.getSumsList().stream()
                                .mapToLong(sum -> tres.millis(sum.getAmounts()))
                                .sum()))
                .max()
                .orElse(0);
        int width = Math.max(FIGURE_WIDTH_MIN, time.of(most, most).length());
        Columns<Row> columns = new Columns<>();
        columns.addTitled("Cluster", "Cluster", 9, row -> cluster);
        columns.addTitled(
                "Accounts",
                "Account",
                request.has("tree") ? -20 : 15,
                row -> row.line().account());
        columns.addTitled("Login", "Login", 9, row -> row.line().user());
        columns.addTitled("Proper", "Proper Name", 15, row -> "");
        columns.addTitled("TresName", "TRES Name", 14, row -> row.tres().label);
        // Slurm divides joules by the unit of time, as it does every resource.
        columns.addTitled(
                "Energy",
                "Energy",
                width,
                row -> time.of(1_000 * row.line().sum(used -> used.getEnergyJoules() + used.getCpuEnergyJoules()), 0));
        BiConsumer<String, ToLongFunction<Shares>> share = (names, part) ->
                columns.addTitled(names.replaceFirst("=.*", ""), names.replaceFirst(".*=", ""), width, row -> {
                    Shares shares = Shares.of(row, sums);
                    return time.of(part.applyAsLong(shares), shares.reported());
                });
        share.accept("Used", Shares::allocated);
        share.accept("Allocated", Shares::allocated);
        share.accept("Down", Shares::down);
        share.accept("PlannedDown=PLND Down", Shares::off);
        share.accept("Idle", shares -> shares.reported() - shares.allocated() - shares.down() - shares.off());
        share.accept("Planned", shares -> 0);
        share.accept("Reserved=Planned", shares -> 0);
        share.accept("Reported", Shares::reported);
        return columns;
    }

    /** Divides the capacity. Tasks that run on a cordoned node count as allocated, and not also as down. */
    private record Shares(long allocated, long down, long off, long reported) {
        static Shares of(Row row, ListUsageSumsResponse sums) {
            ReportedTres tres = row.tres();
            long allocated = row.line().sum(tres::millis);
            long reported = Math.max(allocated, tres.millis(sums.getCapacity()));
            long off = Math.min(reported - allocated, tres.millis(sums.getSwitchedOff()));
            return new Shares(
                    allocated, Math.min(reported - allocated - off, tres.millis(sums.getDown())), off, reported);
        }
    }
}
