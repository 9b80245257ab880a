package io.surestate.agent.host;

import io.surestate.api.Names;
import io.surestate.api.access.Portals;
import io.surestate.api.v1.DesiredTask;
import java.io.IOException;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;

/**
 * Chooses the account of an authenticated job. Immutable; may block.
 *
 * @param unprivilegedAgent the agent's account if it cannot switch to others; empty otherwise
 */
public record AccountMapping(Map<String, String> byPrincipal, Map<String, String> byTenant, String unprivilegedAgent) {
    /** As below. The task of a Unix login runs as that account, since a mapping of the same name may be meant for a token. */
    public Account resolve(DesiredTask task) throws IOException {
        AccountMapping mapping =
                task.getLogin() && unprivilegedAgent.isEmpty() ? new AccountMapping(Map.of(), Map.of(), "") : this;
        return mapping.resolve(
                task.getPrincipal(), task.getTenant(), task.getGroup().getUser());
    }

    /**
     * The account of the principal, else of its tenant, else the ordinary one of the same name. The people of a portal share its account, unless the mapping names them.
     *
     * @param requested the job's {@code user}, which can only confirm the choice
     * @throws TaskDeniedException saying what to configure
     */
    public Account resolve(String principal, String tenant, String requested) throws IOException {
        if (!Portals.hasOwnAccount(byPrincipal, principal)) {
            return accountOf(Portals.accountHolder(byPrincipal, principal), tenant, requested);
        }
        // The portal chooses this name, so the entry of a principal with the same name must not count.
        return new AccountMapping(Map.of(), Map.of(), unprivilegedAgent)
                .accountOf(Portals.person(principal), tenant, requested);
    }

    private Account accountOf(String principal, String tenant, String requested) throws IOException {
        String mapped = mapped(principal, tenant, "");
        if (!unprivilegedAgent.isEmpty() && !mapped.equals(unprivilegedAgent)) {
            throw denied(
                    "principal",
                    principal,
                    "mapped to " + unprivilegedAgent + " in drivers.accounts, as this node's agent is not root");
        }
        Account account = mapped.isEmpty()
                ? sameName(principal)
                : Account.find(mapped)
                        .orElseThrow(() -> denied(
                                "account",
                                mapped,
                                "an account of this node, as drivers.accounts or drivers.tenantAccounts names it"));
        if (account.uid() == 0 && !byPrincipal.containsKey(principal)) {
            throw denied("drivers.tenantAccounts", mapped, "not root, which only drivers.accounts can grant");
        }
        if (!requested.isEmpty() && !requested.equals(account.name())) {
            throw denied("user", requested, "none, or the principal's account " + account.name());
        }
        return account;
    }

    private String mapped(String principal, String tenant, String otherwise) {
        return byPrincipal.getOrDefault(principal, byTenant.getOrDefault(tenant, otherwise));
    }

    private static Account sameName(String principal) throws IOException {
        // Some directories ignore case, which would give several principals one account.
        Optional<Account> account =
                Account.find(principal).filter(found -> found.name().equals(principal));
        if (account.isEmpty() || !account.get().isOrdinary()) {
            throw denied(
                    "principal",
                    principal,
                    "an entry in drivers.accounts or drivers.tenantAccounts of this node's agent, or an account of that name other than root and system accounts");
        }
        return account.get();
    }

    private static TaskDeniedException denied(String field, String value, String expected) {
        return new TaskDeniedException(Names.message(field, value, expected));
    }

    /** Returns whether several principals or tenants have the task's account, so that file modes do not keep them apart. It never blocks. */
    public boolean isShared(DesiredTask task) {
        String principal = task.getPrincipal();
        boolean hasOwnAccount = Portals.hasOwnAccount(byPrincipal, principal);
        if (!hasOwnAccount && !Portals.accountHolder(byPrincipal, principal).equals(principal)) {
            return true;
        }
        String account = hasOwnAccount
                ? Portals.person(principal)
                : task.getLogin() ? principal : mapped(principal, task.getTenant(), principal);
        return !principal.isEmpty()
                && Collections.frequency(byPrincipal.values(), account)
                                + Collections.frequency(byTenant.values(), account)
                        > 1;
    }
}
