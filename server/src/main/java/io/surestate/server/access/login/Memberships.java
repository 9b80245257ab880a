package io.surestate.server.access.login;

import io.surestate.api.v1.Tenant;
import io.surestate.api.v1.UnixMembers;
import io.surestate.tls.LoginToken;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** An index of the accounts and groups that the tenants and the access policy name. Immutable. */
final class Memberships {
    private final Map<String, List<String>> byAccount = new HashMap<>();
    private final Map<Long, List<String>> byGroup = new HashMap<>();
    private final Set<String> operatorAccounts;
    private final Set<Long> operatorGroups = new HashSet<>();

    /** @param tenants in the order of their names */
    Memberships(Collection<Tenant> tenants, UnixMembers operators) {
        for (Tenant tenant : tenants) {
            for (String account : tenant.getMembers().getAccountsList()) {
                byAccount.computeIfAbsent(account, key -> new ArrayList<>()).add(tenant.getName());
            }
            for (String group : tenant.getMembers().getGroupsList()) {
                byGroup.computeIfAbsent(LoginToken.digest(group), key -> new ArrayList<>())
                        .add(tenant.getName());
            }
        }
        operatorAccounts = Set.copyOf(operators.getAccountsList());
        operators.getGroupsList().forEach(group -> operatorGroups.add(LoginToken.digest(group)));
    }

    /** First those that name the account, then those that name its primary group, then the others; each part by name. */
    List<String> tenantsOf(LoginToken token) {
        return Stream.of(
                        byAccount.getOrDefault(token.account(), List.of()).stream(),
                        ofGroups(token.groups().stream().limit(1)),
                        ofGroups(token.groups().stream()).sorted())
                .flatMap(names -> names)
                .distinct()
                .toList();
    }

    private Stream<String> ofGroups(Stream<Long> groups) {
        return groups.flatMap(group -> byGroup.getOrDefault(group, List.of()).stream());
    }

    boolean isOperator(LoginToken token) {
        return operatorAccounts.contains(token.account())
                || token.groups().stream().anyMatch(operatorGroups::contains);
    }
}
