package io.surestate.cli.slurm;

import io.surestate.api.Quotas;
import io.surestate.api.Roles;
import io.surestate.api.v1.AccessGrpc;
import io.surestate.api.v1.GetQueueRequest;
import io.surestate.api.v1.Identity;
import io.surestate.api.v1.Quota;
import io.surestate.api.v1.SchedulingGrpc;
import io.surestate.api.v1.Tenant;
import io.surestate.api.v1.TenantStatus;
import io.surestate.api.v1.WhoAmIRequest;
import io.surestate.cli.CliContext;
import io.surestate.cli.connect.Session;
import io.surestate.cli.slurm.batch.ClusterQueries;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A line of sacctmgr or sshare: a tenant as Slurm's account, or the caller within it. The cluster keeps no list of other users.
 *
 * @param user empty on the account's own line
 * @param home the account that the caller's jobs get by default
 */
record Association(TenantStatus status, String user, String home) {
    private static final String DEFAULT_TENANT = "default";
    private static final double MILLION = 1e6;

    /**
     * Each tenant that the caller sees, followed by the caller's line in it.
     *
     * @param users names that select the caller's lines; empty = all
     */
    static List<Association> list(Session session, CliContext context, List<String> users) {
        Identity caller = session.call(AccessGrpc.getWhoAmIMethod(), WhoAmIRequest.getDefaultInstance())
                .getIdentity();
        String local = ClusterQueries.localUser(context.environment(), context.caller());
        String user = caller.getPrincipal().isEmpty() || caller.getPrincipal().equals(Roles.ANONYMOUS)
                ? local
                : caller.getPrincipal();
        String home = Stream.concat(Stream.of(session.tenant(), caller.getTenant()), caller.getTenantsList().stream())
                .filter(name -> !name.isEmpty())
                .findFirst()
                .orElse(DEFAULT_TENANT);
        GetQueueRequest request =
                GetQueueRequest.newBuilder().setTenant(session.tenant()).build();
        List<TenantStatus> tenants = new ArrayList<>(
                session.call(SchedulingGrpc.getGetQueueMethod(), request).getTenantsList());
        List<String> own =
                session.tenant().isEmpty() && caller.getTenantsCount() > 0 ? caller.getTenantsList() : List.of(home);
        for (String name : own) {
            if (tenants.stream()
                    .noneMatch(status -> status.getTenant().getName().equals(name))) {
                tenants.add(TenantStatus.newBuilder()
                        .setTenant(Tenant.newBuilder().setName(name))
                        .build());
            }
        }
        boolean selected = users.isEmpty() || users.contains(user) || users.contains(local);
        return tenants.stream()
                .flatMap(status -> Stream.of(new Association(status, "", home), new Association(status, user, home)))
                .filter(row ->
                        !row.isUser() || (selected && (caller.getTenantsCount() == 0 || own.contains(row.account()))))
                .toList();
    }

    boolean isUser() {
        return !user.isEmpty();
    }

    String account() {
        return status.getTenant().getName();
    }

    static Columns<Association> columns() {
        Columns<Association> columns = new Columns<>();
        columns.add("Cluster", "", row -> SlurmConfig.CLUSTER_NAME);
        columns.add("Account Acct Org Organization", "", Association::account);
        columns.add("User", "", Association::user);
        columns.add("DefaultAccount DefAcct", "", Association::home);
        columns.add(
                "ParentName",
                "",
                row -> row.isUser() ? "" : row.status.getTenant().getParent());
        columns.add(
                "Share Shares RawShares",
                "",
                row -> Math.max(1, row.status.getTenant().getWeight()));
        columns.add("NormShares", "", 11, row -> fraction(row.status.getFairSharePpm() / MILLION));
        columns.add("EffectvUsage NormUsage", "", 13, row -> fraction(row.status.getSharePpm() / MILLION));
        columns.add("FairShare", "", row -> fraction(row.fairShareFactor()));
        columns.add(
                "GrpTRES",
                "",
                20,
                row -> row.isUser() ? "" : tres(row.status.getTenant().getMax()));
        columns.add("MaxWall MaxWallDurationPerJob", "", 11, Association::maxWall);
        columns.add("QOS DefaultQOS", "", row -> "normal");
        columns.add(
                "Partition Descr Description RawUsage MaxJobs MaxSubmit MaxSubmitJobs MaxTRES GrpJobs GrpTRESMins Flags",
                "",
                row -> "");
        return columns;
    }

    /** Slurm's classic factor: 1 without use, and 0.5 at exactly the fair share. */
    private double fairShareFactor() {
        if (status.getFairSharePpm() == 0) {
            return status.getSharePpm() == 0 ? 1 : 0;
        }
        return Math.pow(2, -(double) status.getSharePpm() / status.getFairSharePpm());
    }

    private String maxWall() {
        long millis = status.getEffectiveLimits().getMaxTimeLimitMillis();
        return millis == 0 ? "" : SlurmText.duration(millis);
    }

    private static String fraction(double value) {
        return String.format(Locale.ROOT, "%.6f", value);
    }

    private static String tres(Quota quota) {
        return Quotas.amounts(quota).entrySet().stream()
                .map(amount -> switch (amount.getKey()) {
                    case Quotas.CPU -> "cpu=" + SlurmText.cpus(amount.getValue());
                    case Quotas.MEMORY -> "mem=" + SlurmText.size(amount.getValue());
                    default -> "gres/" + amount.getKey() + "=" + Quotas.format(amount.getKey(), amount.getValue());
                })
                .collect(Collectors.joining(","));
    }
}
