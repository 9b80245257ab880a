package io.surestate.slurm.account;

import io.surestate.api.ClassAccess;
import io.surestate.api.Quotas;
import io.surestate.api.Roles;
import io.surestate.api.v1.AccessGrpc;
import io.surestate.api.v1.GetQueueRequest;
import io.surestate.api.v1.GetQueueResponse;
import io.surestate.api.v1.Identity;
import io.surestate.api.v1.JobClass;
import io.surestate.api.v1.SchedulingGrpc;
import io.surestate.api.v1.Tenant;
import io.surestate.api.v1.TenantStatus;
import io.surestate.api.v1.UserShare;
import io.surestate.api.v1.WhoAmIRequest;
import io.surestate.command.CliContext;
import io.surestate.command.connect.Session;
import io.surestate.command.input.Values;
import io.surestate.slurm.ClusterName;
import io.surestate.slurm.format.Columns;
import io.surestate.slurm.format.SlurmText;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.LongFunction;
import java.util.stream.Stream;

/**
 * Describes a line of sacctmgr or sshare: a tenant as Slurm's account, or a user within it.
 *
 * @param user is empty on the account's own line
 * @param home the account that the caller's jobs get by default
 * @param lineage the account, then those of its ancestors that the caller knows of
 * @param share the user's own with fair share among users, and otherwise the account's
 * @param qos are the QOS of the cluster
 */
public record Association(
        String cluster,
        TenantStatus status,
        String user,
        String home,
        List<String> lineage,
        UserShare share,
        List<JobClass> qos) {
    private static final String DEFAULT_TENANT = "default";
    private static final double MILLION = 1e6;

    /**
     * Returns each tenant that the caller sees, followed by the caller's line in it, and those of other users that have a share.
     *
     * @param users are names that select the users' lines; an empty list selects the caller's
     * @param allUsers selects all of them
     */
    public static List<Association> list(
            Session session, CliContext context, List<String> users, boolean allUsers, List<JobClass> qos) {
        Identity caller = session.call(AccessGrpc.getWhoAmIMethod(), WhoAmIRequest.getDefaultInstance())
                .getIdentity();
        String local = context.caller().account().userName(context.environment());
        String user = caller.getPrincipal().isEmpty() || caller.getPrincipal().equals(Roles.ANONYMOUS)
                ? local
                : caller.getPrincipal();
        String home = Stream.concat(Stream.of(session.tenant(), caller.getTenant()), caller.getTenantsList().stream())
                .filter(name -> !name.isEmpty())
                .findFirst()
                .orElse(DEFAULT_TENANT);
        GetQueueRequest request =
                GetQueueRequest.newBuilder().setTenant(session.tenant()).build();
        GetQueueResponse queue = session.call(SchedulingGrpc.getGetQueueMethod(), request);
        List<TenantStatus> tenants = new ArrayList<>(queue.getTenantsList());
        List<String> own =
                session.tenant().isEmpty() && caller.getTenantsCount() > 0 ? caller.getTenantsList() : List.of(home);
        for (String name : own) {
            if (tenants.stream()
                    .noneMatch(status -> status.getTenant().getName().equals(name))) {
                tenants.add(queue.getIdleTenantsList().stream()
                        .filter(status -> status.getTenant().getName().equals(name))
                        .findFirst()
                        .orElseGet(() -> TenantStatus.newBuilder()
                                .setTenant(Tenant.newBuilder().setName(name))
                                .build()));
            }
        }
        boolean selected = users.isEmpty() || users.contains(user) || users.contains(local);
        Map<String, String> parents = new HashMap<>();
        tenants.forEach(status ->
                parents.put(status.getTenant().getName(), status.getTenant().getParent()));
        String cluster = ClusterName.of(() -> session.status().getMeta(), context.environment());
        List<Association> rows = new ArrayList<>();
        for (TenantStatus status : tenants) {
            String account = status.getTenant().getName();
            List<String> lineage = Stream.iterate(
                            account, name -> !name.isEmpty(), name -> parents.getOrDefault(name, ""))
                    .toList();
            Set<String> shown = new LinkedHashSet<>(List.of(""));
            if (selected && (caller.getTenantsCount() == 0 || own.contains(account))) {
                shown.add(user);
            }
            status.getUsersList().stream()
                    .map(UserShare::getName)
                    .filter(name -> allUsers || users.contains(name))
                    .forEach(shown::add);
            Map<String, UserShare> shares = shares(status);
            UserShare usual = status.getUsersCount() > 0 ? UserShare.getDefaultInstance() : ofAccount(status);
            shown.forEach(name -> rows.add(
                    new Association(cluster, status, name, home, lineage, shares.getOrDefault(name, usual), qos)));
        }
        return rows;
    }

    /** Returns the shares by user, and the account's under the empty name. */
    private static Map<String, UserShare> shares(TenantStatus status) {
        Map<String, UserShare> byName = new HashMap<>(Map.of("", ofAccount(status)));
        status.getUsersList().forEach(one -> byName.put(one.getName(), one));
        return byName;
    }

    private static UserShare ofAccount(TenantStatus status) {
        return UserShare.newBuilder()
                .setSharePpm(status.getSharePpm())
                .setFairSharePpm(status.getFairSharePpm())
                .build();
    }

    private ClassAccess access() {
        return new ClassAccess(user, lineage);
    }

    /** Returns Slurm's names of the QOS that the line may use. */
    private List<String> openQos() {
        return qos.stream().filter(access()::isOpen).map(QosColumns::name).toList();
    }

    public boolean isUser() {
        return !user.isEmpty();
    }

    public String account() {
        return status.getTenant().getName();
    }

    public static Columns<Association> columns() {
        Columns<Association> columns = new Columns<>();
        columns.add("Cluster", "", Association::cluster);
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
        columns.add("NormShares", "", 11, row -> fraction(row.share().getFairSharePpm() / MILLION));
        columns.add(
                "EffectvUsage NormUsage", "", 13, row -> fraction(row.share().getSharePpm() / MILLION));
        columns.add("RawUsage", "", Association::rawUsage);
        columns.add("FairShare", "", row -> fraction(row.fairShareFactor()));
        columns.add(
                "GrpTRES",
                "",
                20,
                row -> row.isUser() ? "" : SlurmText.tres(row.status.getTenant().getMax(), 0));
        columns.add("GrpCPU GrpCPUs", "", row -> row.groupLimit(Quotas.CPU, SlurmText::cpus));
        columns.add("GrpMem GrpMemory", "", row -> row.groupLimit(Quotas.MEMORY, bytes -> bytes / Values.MEBIBYTE));
        columns.add("MaxWall MaxWallDurationPerJob", "", 11, Association::maxWall);
        columns.add("QOS", "", row -> String.join(",", row.openQos()));
        columns.add(
                "DefaultQOS DefQOS",
                "",
                row -> row.access().defaultQos(row.qos).map(QosColumns::name).orElse(""));
        columns.add(
                "Partition Descr Description MaxJobs MaxSubmit MaxSubmitJobs MaxTRES GrpJobs GrpSubmit GrpSubmitJobs GrpTRESMins Flags",
                "",
                row -> "");
        return columns;
    }

    /** Returns Slurm's classic factor: 1 without use, and 0.5 at exactly the fair share. */
    private double fairShareFactor() {
        if (share.getFairSharePpm() == 0) {
            return share.getSharePpm() == 0 ? 1 : 0;
        }
        return Math.pow(2, -(double) share.getSharePpm() / share.getFairSharePpm());
    }

    /** The scheduler keeps the usage of users only with fair share among them. */
    private String rawUsage() {
        if (!status.hasDecayedCpuSeconds() || (isUser() && status.getUsersCount() == 0)) {
            return "";
        }
        return Long.toString(isUser() ? share.getDecayedCpuSeconds() : status.getDecayedCpuSeconds());
    }

    private String groupLimit(String resource, LongFunction<Long> unit) {
        Long amount =
                isUser() ? null : Quotas.amounts(status.getTenant().getMax()).get(resource);
        return amount == null ? "" : unit.apply(amount).toString();
    }

    private String maxWall() {
        long millis = status.getEffectiveLimits().getMaxTimeLimitMillis();
        return millis == 0 ? "" : SlurmText.duration(millis);
    }

    private static String fraction(double value) {
        return String.format(Locale.ROOT, "%.6f", value);
    }
}
