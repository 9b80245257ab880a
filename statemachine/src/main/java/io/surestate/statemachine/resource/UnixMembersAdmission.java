package io.surestate.statemachine.resource;

import static io.surestate.statemachine.resource.ResourceKind.require;

import io.surestate.api.Names;
import io.surestate.api.Ranges;
import io.surestate.api.Roles;
import io.surestate.api.limits.AccessLimits;
import io.surestate.api.v1.UnixMembers;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** Validates the groups and accounts that a tenant or the access policy names. Pure. */
final class UnixMembersAdmission {
    /** Directories allow spaces inside a name. */
    private static final Pattern GROUP = Pattern.compile("(?!\\s)[^\\p{Cntrl}:]{1,256}(?<!\\s)");

    private UnixMembersAdmission() {}

    /** Sorted, and each name once. */
    static UnixMembers admit(String field, UnixMembers members) {
        require(Ranges.problem(field + ".groups entries", members.getGroupsCount(), 0, AccessLimits.MEMBERS_MAX));
        require(Ranges.problem(field + ".accounts entries", members.getAccountsCount(), 0, AccessLimits.MEMBERS_MAX));
        for (String group : members.getGroupsList()) {
            if (!GROUP.matcher(group).matches()) {
                throw new InvalidResourceException(
                        Names.message(field + ".groups", group, "the name of a group, as id -Gn prints it"));
            }
        }
        members.getAccountsList().forEach(account -> require(Roles.accountProblem(field + ".accounts", account)));
        return UnixMembers.newBuilder()
                .addAllGroups(new TreeSet<>(members.getGroupsList()))
                .addAllAccounts(new TreeSet<>(members.getAccountsList()))
                .build();
    }
}
