package io.surestate.server.api;

import io.surestate.api.JobGates;
import io.surestate.api.Names;
import io.surestate.api.Roles;
import io.surestate.api.v1.AuthMethod;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Identity;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.Role;
import io.surestate.server.error.Refused;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Makes every authorization decision; denies by throwing {@link Refused}. Methods without a caller use {@link Callers#current}. */
public final class Authorizer {
    public static final String DEFAULT_TENANT = "default";

    /** Of an agent's principal, before its node name. */
    public static final String NODE_PREFIX = "node:";

    /** What a peer region may call about the jobs that it has sent. */
    private static final Set<String> REGION_CALLS =
            Set.of("GetJob", "ExplainJob", "ReadOutput", "FetchFiles", "UpdateJob", "RequeueJob", "SignalJob");

    /** The token of every job may call these. */
    private static final Set<String> JOB_CALLS =
            Set.of("Exec", "GetJob", "GetStatus", "ListJobEvents", "RequeueJob", "ResizeJob");

    /** The token of a job with {@code maxChildren} may also call these. */
    private static final Set<String> PARENT_CALLS = Set.of(
            "CancelJob",
            "CancelJobs",
            "FetchFiles",
            "ListJobs",
            "ParseJob",
            "PutUploadPart",
            "ReadOutput",
            "SubmitJob");

    private Authorizer() {}

    /** Returns whether the caller has the token of a job, whose uid is then its credential's id. */
    public static boolean isJob(Identity caller) {
        return caller.getMethod() == AuthMethod.AUTH_METHOD_JOB;
    }

    /** The peer region that is calling; empty if the caller is none. */
    public static String region() {
        Identity caller = Callers.current();
        return caller.getMethod() == AuthMethod.AUTH_METHOD_REGION ? caller.getCredentialId() : "";
    }

    /** Checked for every call before its service sees it. */
    public static void requireRole(Identity caller, Permission permission, String action) {
        if (isJob(caller) && !JOB_CALLS.contains(action)) {
            if (!PARENT_CALLS.contains(action)) {
                throw denied(action + ": called with a job token (expected: the credentials of a person)");
            }
            if (!caller.getSubmitsChildren()) {
                throw denied(action + ": called with a job token (expected: that of a job with maxChildren)");
            }
        }
        if (caller.getMethod() == AuthMethod.AUTH_METHOD_REGION) {
            if (permission != Permission.REGION && !REGION_CALLS.contains(action)) {
                throw denied(action + ": called by a peer region (expected: only calls about its own jobs)");
            }
            return;
        }
        if (FormerMembers.includes(caller) && !FormerMembers.mayCall(caller, permission, action)) {
            throw FormerMembers.refusal(caller);
        }
        if (!admitsRoleOf(caller, permission)) {
            String roles = permission.roles().stream().map(Roles::name).collect(Collectors.joining(" or "));
            throw denied(action + ": " + caller.getPrincipal() + " has role " + Roles.name(caller.getRole())
                    + " (expected: " + (roles.isEmpty() ? "an action that exists" : roles) + ")");
        }
    }

    private static boolean admitsRoleOf(Identity caller, Permission permission) {
        return permission.roles().contains(caller.getRole())
                || (isLoginOperator(caller) && permission.roles().contains(Role.ROLE_MEMBER));
    }

    /** Returns the gRPC methods for which the caller passes {@link #requireRole}. */
    public static List<String> methodsOf(Identity caller) {
        return Arrays.stream(Permission.values())
                .filter(permission -> admitsRoleOf(caller, permission))
                .flatMap(permission -> permission
                        .methods()
                        .filter(method -> hasRole(caller, permission, method.substring(method.indexOf('/') + 1))))
                .toList();
    }

    private static boolean hasRole(Identity caller, Permission permission, String action) {
        try {
            requireRole(caller, permission, action);
            return true;
        } catch (Refused denied) {
            return false;
        }
    }

    /** An operator by Unix login is also a person who submits jobs, and may change and read those of others. */
    public static boolean isLoginOperator(Identity caller) {
        return caller.getRole() == Role.ROLE_OPERATOR && isLogin(caller);
    }

    public static boolean isLogin(Identity caller) {
        return caller.getMethod() == AuthMethod.AUTH_METHOD_LOGIN;
    }

    /** For tokens: otherwise anybody could plant an admin token before the cluster is secured. */
    public static void requireAuthentication(String subject) {
        if (Callers.current().equals(Callers.ANONYMOUS)) {
            throw Refused.of(
                    ErrorCode.ERROR_CODE_ILLEGAL_STATE,
                    subject
                            + ": authentication: off (expected: an auth section in the server configuration, as ssctl cluster init writes)");
        }
    }

    public static boolean isAuthenticatedAdmin() {
        return Callers.current().getRole() == Role.ROLE_ADMIN
                && !Callers.current().equals(Callers.ANONYMOUS);
    }

    /** Returns whether the caller is known to run the cluster, and so may lift its rules for a job. */
    public static boolean isJobOperator() {
        return isAuthenticatedAdmin() || isLoginOperator(Callers.current());
    }

    /** As {@link #isJobOperator}, but also true without authentication, where every caller is an admin. */
    public static boolean actsAsOperator() {
        return Callers.current().getRole() == Role.ROLE_ADMIN || isLoginOperator(Callers.current());
    }

    /** For an answer that depends on the objects of all tenants. */
    public static void requireAllTenants(String action) {
        if (!tenantFilter("").isEmpty()) {
            throw denied(action + ": " + Callers.current().getPrincipal()
                    + " is bound to a tenant (expected: a cluster-wide role)");
        }
    }

    /** The tenant that a request acts on; empty asks for the caller's own, or else the default tenant. */
    public static String tenant(String requested) {
        Identity caller = Callers.current();
        if (FormerMembers.includes(caller)) {
            throw FormerMembers.refusal(caller);
        }
        return requested.isEmpty() && caller.getTenantsCount() > 0
                ? caller.getTenants(0)
                : tenantName(within(caller, requested));
    }

    /**
     * Returns the tenant that keeps the id of a request which creates nothing. A Unix login may name a tenant that it has left,
     * and then gets its default.
     */
    public static String tenantOfRequest(String requested) {
        Visibility visibility = Visibility.current();
        if (FormerMembers.includes(visibility.caller())) {
            return DEFAULT_TENANT;
        }
        return tenant(visibility.isLoginMember() && !visibility.tenants().contains(requested) ? "" : requested);
    }

    /** Whether an id may mean something of any tenant: the caller is confined to none, and has named none. */
    public static boolean spansTenants(String requested) {
        return requested.isEmpty() && Callers.current().getTenant().isEmpty();
    }

    /** As {@link #tenant}, for a read. */
    public static String tenantToRead(String requested) {
        return requested.isEmpty() ? tenant("") : tenantName(tenantFilter(requested));
    }

    /** The tenant that a list is limited to; empty = all. A scheduler reads all tenants, since it must know what is free. */
    public static String tenantFilter(String requested) {
        Identity caller = Callers.current();
        return caller.getRole() == Role.ROLE_SCHEDULER ? requested : within(caller, requested);
    }

    /**
     * As {@link #tenantFilter}, for jobs and allocations. A Unix login or a portal may get all tenants here, so the result must also pass
     * {@link Visibility}; the redaction of replies does that for entries that name their tenant.
     */
    public static String queueFilter(String requested) {
        Visibility visibility = Visibility.current();
        return (visibility.isLoginMember() || visibility.isPortal())
                        && (requested.isEmpty()
                                || visibility.showsTenant(requested)
                                || FormerMembers.includes(visibility.caller()))
                ? requested
                : tenantFilter(requested);
    }

    private static String within(Identity caller, String requested) {
        String own = caller.getTenant();
        if (own.isEmpty() || caller.getTenantsList().contains(requested)) {
            return requested;
        }
        if (!requested.isEmpty() && !requested.equals(own)) {
            if (FormerMembers.includes(caller)) {
                throw FormerMembers.refusal(caller);
            }
            if (caller.getRole() == Role.ROLE_PORTAL) {
                throw denied(Names.message("tenant", requested, own + " or a tenant below it"));
            }
            throw denied(Names.message(
                    "tenant",
                    requested,
                    caller.getTenantsCount() > 1
                            ? String.join(" or ", caller.getTenantsList()) + ", the tenants of " + caller.getPrincipal()
                            : own + ", the tenant of " + caller.getPrincipal()));
        }
        return own;
    }

    /** An exec session runs under the account of the job's owner, so other users of the tenant may not open one. */
    public static void requireOwner(Job job) {
        Identity caller = Callers.current();
        if (!new Visibility(caller).reaches(job)) {
            throw beyondToken(job.getName());
        }
        boolean ofCallingRegion = JobGates.isSentBy(job, region());
        if (caller.getRole() != Role.ROLE_ADMIN
                && !ofCallingRegion
                && !new Visibility(caller).owns(job.getPrincipal())) {
            throw notOwner(job);
        }
    }

    /** As {@link #requireOwner}, for a command that is to run in the job. */
    public static void requireExec(Job job) {
        requireOwner(job);
        requireJobOfToken(job.getUid());
        Identity caller = Callers.current();
        // The agent may have mapped the principal of such a job to another account, even to root.
        if (isLogin(caller) && !job.hasLogin()) {
            throw denied("job: " + job.getName()
                    + " was submitted with a token or certificate (expected: the same to enter it)");
        }
        if (caller.getHost().startsWith(NODE_PREFIX) && job.getSpec().getTrusted()) {
            throw denied("job: " + job.getName() + " is trusted (expected: to enter it from a login host)");
        }
    }

    /** Returns whether the caller gets the scripts, arguments and variables of a job or service that belongs to this principal. */
    public static boolean mayUnseal(Identity caller, String owner, boolean trusted) {
        boolean runsJobs = isLogin(caller) || Permission.JOBS.roles().contains(caller.getRole());
        boolean untrustedHost = trusted && caller.getHost().startsWith(NODE_PREFIX);
        return caller.getRole() == Role.ROLE_ADMIN
                || (runsJobs && !untrustedHost && new Visibility(caller).owns(owner));
    }

    /** Why the caller must not change this job or read its output, although it may see it. */
    public static Optional<Refused> memberRefusal(Job job) {
        return Visibility.current().hasAccessTo(job.getPrincipal()) ? Optional.empty() : Optional.of(notOwner(job));
    }

    /** Returns whether the caller could call ReadOutput for a job that it has found. */
    public static boolean mayReadOutput(Job job) {
        return hasRole(Callers.current(), Permission.JOBS, "ReadOutput")
                && memberRefusal(job).isEmpty();
    }

    private static Refused notOwner(Job job) {
        return denied("job: " + job.getName() + " belongs to " + job.getPrincipal() + " (expected: a job of "
                + Callers.current().getPrincipal() + ")");
    }

    /** Refuses a job token alike for the jobs of others and for those that do not exist. */
    public static Refused beyondToken(String id) {
        return denied(Names.message("job", id, "the job of the token, or one of its children"));
    }

    /** A job token enters and requeues its own job only, named by its uid. */
    public static void requireJobOfToken(String uid) {
        Identity caller = Callers.current();
        if (isJob(caller) && !caller.getCredentialId().equals(uid)) {
            throw denied(Names.message("job", uid, "the uid of the job of the token"));
        }
    }

    /** Why the calling agent may not act for this node; empty if it may. */
    public static Optional<Refused> nodeRefusal(String node) {
        Identity caller = Callers.current();
        return caller.equals(Callers.ANONYMOUS) || caller.getPrincipal().equals(NODE_PREFIX + node)
                ? Optional.empty()
                : Optional.of(denied(Names.message(
                        "nodeName",
                        node,
                        caller.getPrincipal().replace(NODE_PREFIX, "") + ", the name in the agent's certificate")));
    }

    /** Empty = the default tenant; refuses an invalid name. */
    public static String tenantName(String requested) {
        String tenant = requested.isEmpty() ? DEFAULT_TENANT : requested;
        Problems.require(Names.subdomainProblem("tenant", tenant));
        return tenant;
    }

    private static Refused denied(String message) {
        return Refused.of(ErrorCode.ERROR_CODE_PERMISSION_DENIED, message);
    }
}
