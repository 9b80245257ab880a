package io.surestate.agent.launch;

import io.surestate.agent.host.Account;
import io.surestate.agent.host.Accounts;
import io.surestate.agent.host.TaskDeniedException;
import io.surestate.api.v1.DesiredTask;
import io.surestate.daemon.login.UnixAccount;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * Holds all that the start of a task needs from the name service.
 *
 * @param account is empty for an anonymous task that runs as the agent does
 * @param groupName is the name of its primary group; only a task with an image has one, because a large group is slow to look up
 */
public record TaskAccount(Optional<Account> account, String groupName) {
    /**
     * Asks the name service, which may block.
     *
     * @throws IOException if this node has no account for the task, or the name service fails
     */
    public static TaskAccount lookUp(DriverSettings settings, DesiredTask task) throws IOException {
        Optional<Account> account = find(settings, task);
        if (task.hasRequiredMembers() && settings.tools().privileged() && account.isPresent()) {
            requireMember(task, UnixAccount.of(account.get().uid()).groups());
        }
        if (task.getGroup().getImage().isEmpty()) {
            return new TaskAccount(account, "");
        }
        long gid = account.isPresent()
                ? account.get().gid()
                : Integer.toUnsignedLong(
                        Accounts.Numbers.of(Path.of("/proc/self")).gid());
        return new TaskAccount(account, Account.groupName(gid));
    }

    /** Returns the task's account, whether or not it may still start tasks. It asks the name service, which may block. */
    public static Optional<Account> find(DriverSettings settings, DesiredTask task) throws IOException {
        boolean isAnonymous = task.getPrincipal().isEmpty();
        return (isAnonymous
                        ? settings.accounts().find(task.getGroup().getUser())
                        : Optional.of(settings.sandbox().accounts().resolve(task)))
                .map(own ->
                        isAnonymous || settings.tools().privileged() ? own.withRequestedGroup(task.getGroup()) : own);
    }

    static void requireMember(DesiredTask task, List<String> groups) throws TaskDeniedException {
        if (Collections.disjoint(groups, task.getRequiredMembers().getGroupsList())) {
            throw new TaskDeniedException("account " + task.getPrincipal() + ": has left tenant " + task.getTenant()
                    + " (expected: a service whose owner is a member)");
        }
    }
}
