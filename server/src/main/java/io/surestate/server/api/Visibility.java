package io.surestate.server.api;

import io.surestate.api.access.Portals;
import io.surestate.api.v1.AuthMethod;
import io.surestate.api.v1.Identity;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobVisibility;
import io.surestate.api.v1.Role;
import java.util.List;

/** What a member sees of the work of others. It hides nothing from other roles, which only {@link Authorizer} confines. Pure. */
public record Visibility(Identity caller) {
    public static final Visibility ALL = new Visibility(Callers.ANONYMOUS);

    public static Visibility current() {
        return new Visibility(Callers.current());
    }

    /** A portal is a member of each tenant in its subtree. */
    public boolean isMember() {
        return caller.getRole() == Role.ROLE_MEMBER || isPortal();
    }

    public boolean isPortal() {
        return caller.getRole() == Role.ROLE_PORTAL;
    }

    /** Returns whether the caller is a portal that names nobody, and so acts for all its people. */
    public boolean isWholePortal() {
        return isPortal() && Portals.person(caller.getPrincipal()).isEmpty();
    }

    /** Returns whether the caller is this principal, or its portal. */
    public boolean owns(String owner) {
        return caller.getPrincipal().equals(isWholePortal() ? Portals.credentialHolder(owner) : owner);
    }

    /** Whether the caller is a member that may belong to several tenants. */
    public boolean isLoginMember() {
        return isMember() && caller.getMethod() == AuthMethod.AUTH_METHOD_LOGIN;
    }

    /** Whether the caller may change, and read in full, what belongs to this principal. */
    public boolean hasAccessTo(String owner) {
        return !isMember() || owns(owner);
    }

    /** Whether even the names of what belongs to this principal are hidden. */
    public boolean hides(String owner) {
        return caller.getJobVisibility() == JobVisibility.JOB_VISIBILITY_OWN && !hasAccessTo(owner);
    }

    /** Returns whether the caller sees the jobs of other principals at all. */
    public boolean showsAllOwners() {
        return !isMember() || caller.getJobVisibility() != JobVisibility.JOB_VISIBILITY_OWN;
    }

    /** Returns whether the caller sees the queue and allocations of every tenant. */
    public boolean showsAllTenants() {
        return !isMember() || (isLoginMember() && caller.getJobVisibility() == JobVisibility.JOB_VISIBILITY_ALL);
    }

    /** Whether the caller sees this tenant's queue and allocations. */
    public boolean showsTenant(String tenant) {
        return showsAllTenants() || tenants().contains(tenant);
    }

    public boolean shows(Job job) {
        return showsJob(job.getTenant(), job.getPrincipal()) && reaches(job);
    }

    /** Returns false if the caller has the token of a job, and this is neither that job nor a child of it. */
    public boolean reaches(Job job) {
        return !Authorizer.isJob(caller)
                || caller.getCredentialId().equals(job.getUid())
                || caller.getCredentialId().equals(job.getParent().getUid());
    }

    /** People keep their jobs in a tenant that they have left. */
    public boolean showsJob(String tenant, String owner) {
        return (isLoginMember() && hasAccessTo(owner)) || (showsTenant(tenant) && !hides(owner));
    }

    /** Of a member, with the default first. */
    public List<String> tenants() {
        return isLoginMember() || isPortal() ? caller.getTenantsList() : List.of(caller.getTenant());
    }
}
