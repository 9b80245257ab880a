package io.surestate.slurm.migrate;

import io.surestate.api.v1.PastUsage;
import io.surestate.api.v1.Tenant;
import io.surestate.api.v1.User;
import java.util.List;
import java.util.Map;

/**
 * Converts Slurm's accounts to tenants, and their users to members.
 *
 * @param usage is keyed by tenant
 */
record TenantImport(SlurmConfFile conf, Association root, Map<String, List<PastUsage>> usage) {
    private static final int MEMBERS_MAX = 1_000;
    private static final String PARENT_SHARE = "(?i)parent|2147483647";
    private static final String MAX_WALL = "maxwalldurationperjob";

    /** Returns the tenants, each after its parent. */
    List<Tenant> tenants() {
        long longest = conf.enforces("limits") ? takeMaxWall(root) : 0;
        return root.subtree()
                .filter(one -> !one.isUser())
                .filter(account ->
                        account.parent.isPresent() || account.children.stream().anyMatch(Association::isUser))
                .map(account -> tenant(account, longest))
                .toList();
    }

    private Tenant tenant(Association account, long longestOfCluster) {
        Tenant.Builder tenant = Tenant.newBuilder().setName(account.tenant);
        account.parent.filter(above -> above.parent.isPresent()).ifPresent(above -> tenant.setParent(above.tenant));
        Entry entry = account.entry;
        if (entry.peek("fairshare").matches(PARENT_SHARE)) {
            entry.report("fairshare", "Every tenant has a share of its own; its weight is 1.");
        } else {
            entry.takePositive("fairshare").filter(weight -> weight > 1).ifPresent(tenant::setWeight);
        }
        long longest = tenant.getParent().isEmpty() ? longestOfCluster : 0;
        if (conf.enforces("limits") && account.parent.isPresent()) {
            long own = takeMaxWall(account);
            longest = own == 0 ? longest : own;
            takeMax(entry, tenant);
        }
        if (longest != 0) {
            tenant.getLimitsBuilder().setMaxTimeLimitMillis(longest);
        }
        List<String> members = account.children.stream()
                .filter(Association::isUser)
                .map(one -> one.user)
                .distinct()
                .toList();
        if (members.size() > MEMBERS_MAX) {
            entry.report(
                    "users",
                    members.size() + "",
                    "A tenant names at most 1,000 accounts; name their groups in members.");
        } else if (!members.isEmpty()) {
            tenant.getMembersBuilder().addAllAccounts(members);
        }
        return tenant.addAllPastUsage(usage.getOrDefault(account.tenant, List.of()))
                .build();
    }

    private static long takeMaxWall(Association account) {
        long millis = account.entry.takeMillis(MAX_WALL, "maxwall");
        if (millis != 0) {
            account.entry.report(
                    MAX_WALL, "It is carried over. A longer job is refused, also where a QOS has a longer MaxWall.");
        }
        return millis;
    }

    private static void takeMax(Entry entry, Tenant.Builder tenant) {
        TresList max = TresList.take(entry, "grptres");
        if (max.amounts().getSerializedSize() > 0) {
            tenant.setMax(max.amounts());
        }
        if (max.nodes() > 0) {
            entry.report(
                    "grptres", "node=" + max.nodes(), "A tenant's nodes can be limited only by perTenant of a class.");
        }
    }

    /** Returns an object with the default tenant for each user who has several accounts. */
    List<User> users() {
        return root.byUser().values().stream()
                .filter(all -> all.stream().map(one -> one.tenant).distinct().count() > 1)
                .flatMap(all -> all.stream().filter(Association::isUsersDefault).limit(1))
                .map(home -> User.newBuilder()
                        .setName(home.user)
                        .setDefaultTenant(home.tenant)
                        .build())
                .toList();
    }

    void reportRest() {
        root.subtree().map(one -> one.entry).forEach(entry -> {
            entry.take("description", "organization", "comment", "classification", "defaultaccount");
            entry.takeIf("fairshare", "1");
            entry.takeIf("adminlevel", "none");
            entry.reportRest(this::reason);
        });
    }

    private String reason(String key) {
        return key.matches("(max|grp).*") && !conf.enforces("limits")
                ? QosImport.NOT_ENFORCED
                : Advice.ofAccounting(key);
    }
}
