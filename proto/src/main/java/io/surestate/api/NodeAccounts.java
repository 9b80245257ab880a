package io.surestate.api;

import io.surestate.api.access.Portals;
import io.surestate.api.v1.Job;
import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Collectors;

/**
 * Which accounts a node runs jobs as. Its agent gives this to its hooks as a file, so that Slurm's commands there name users as the node does.
 *
 * @param anonymous the account of anonymous jobs that name no {@code user}
 */
public record NodeAccounts(Map<String, String> byPrincipal, Map<String, String> byTenant, String anonymous) {
    /** Has the path of the file. */
    public static final String VARIABLE = "SURESTATE_NODE_ACCOUNTS";

    private static final String PRINCIPAL = "principal.";
    private static final String TENANT = "tenant.";
    private static final String ANONYMOUS = "anonymous";

    /** The accounts of a job's tasks. */
    public List<String> of(Job job) {
        if (!job.getPrincipal().isEmpty() && !job.getPrincipal().equals(Roles.ANONYMOUS)) {
            String holder = Portals.accountHolder(byPrincipal, job.getPrincipal());
            return List.of(
                    Portals.hasOwnAccount(byPrincipal, job.getPrincipal())
                            ? Portals.person(job.getPrincipal())
                            : byPrincipal.getOrDefault(holder, byTenant.getOrDefault(job.getTenant(), holder)));
        }
        return job.getSpec().getGroupsList().stream()
                .map(group -> group.getUser().isEmpty() ? anonymous : group.getUser())
                .distinct()
                .toList();
    }

    /** In the format of {@link Properties}. */
    public String format() throws IOException {
        Properties all = new Properties();
        byPrincipal.forEach((principal, account) -> all.setProperty(PRINCIPAL + principal, account));
        byTenant.forEach((tenant, account) -> all.setProperty(TENANT + tenant, account));
        all.setProperty(ANONYMOUS, anonymous);
        StringWriter text = new StringWriter();
        all.store(text, null);
        return text.toString();
    }

    public static NodeAccounts parse(String text) throws IOException {
        Properties all = new Properties();
        all.load(new StringReader(text));
        return new NodeAccounts(below(PRINCIPAL, all), below(TENANT, all), all.getProperty(ANONYMOUS, ""));
    }

    private static Map<String, String> below(String prefix, Properties all) {
        return all.stringPropertyNames().stream()
                .filter(key -> key.startsWith(prefix))
                .collect(Collectors.toMap(key -> key.substring(prefix.length()), all::getProperty));
    }
}
