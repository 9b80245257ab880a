package io.surestate.slurm.migrate;

import io.surestate.api.Names;
import io.surestate.api.v1.PastUsage;
import io.surestate.command.input.Values;
import io.surestate.manifest.hardware.HardwareSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Converts the users' RawUsage in the output of {@code sshare} to the past usage of tenants. */
final class UsageImport {
    private UsageImport() {}

    /**
     * RawUsage is CPU seconds that decay with the half-life, so holding one CPU for ever gives the half-life over ln 2.
     *
     * @return the past usage by tenant
     */
    static Map<String, List<PastUsage>> read(
            HardwareSource source, Association root, long halfLifeMillis, long nowMillis, List<Finding> findings) {
        Set<String> known =
                root.subtree().map(one -> one.tenant + " " + one.user).collect(Collectors.toSet());
        Map<String, List<PastUsage>> byTenant = new TreeMap<>();
        for (PipeTable.Row row : PipeTable.read(source, "sshare -a -P", "account", "user", "rawusage")) {
            String raw = row.get("rawusage");
            if (!raw.matches("[0-9]{0,18}")) {
                throw Values.bad(row.place() + ": RawUsage", raw, "a whole number");
            }
            String tenant = Names.ofAccount(row.get("account"));
            String user = row.get("user");
            long millicores = Math.round(Long.parseLong("0" + raw) * Math.log(2) / (halfLifeMillis / 1e3) * 1_000);
            if (user.isEmpty() || user.equals("root") || millicores == 0) {
                continue;
            }
            if (known.contains(tenant + " " + user)) {
                PastUsage.Builder usage = PastUsage.newBuilder().setUser(user).setTimeMillis(nowMillis);
                usage.getAverageBuilder().setCpuMillicores(millicores);
                byTenant.computeIfAbsent(tenant, absent -> new ArrayList<>()).add(usage.build());
            } else {
                findings.add(new Finding(
                        row.place(),
                        "user " + user + " in " + tenant,
                        "rawusage=" + raw,
                        "The dump has no such association.",
                        true));
            }
        }
        return byTenant;
    }
}
