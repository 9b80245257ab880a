package io.surestate.server.access.audit;

import com.google.protobuf.Message;
import io.grpc.Metadata;
import io.grpc.Status;
import io.surestate.api.Tokens;
import io.surestate.api.access.Portals;
import io.surestate.api.v1.AuditRecord;
import io.surestate.api.v1.AuthMethod;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.ErrorDetail;
import io.surestate.api.v1.Identity;
import io.surestate.api.v1.ReadOutputRequest;
import io.surestate.api.v1.Role;
import io.surestate.server.api.Authorizer;
import io.surestate.server.api.Permission;
import io.surestate.server.error.Refused;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Records one call: a unary call when it ends, a stream when it opens, and any refusal. Thread-safe. */
public final class CallAudit {
    private static final int NAME_CHARS_MAX = 256;

    /** An agent's side of a client's call or job. */
    private static final Set<String> RELAYS = Set.of("SendOutput", "AttachExec", "GetUploadPart", "FetchInput");

    private final AuditLog log;
    private final Permission permission;
    private final String action;
    private final String source;
    private final String person;
    private Identity caller = Identity.getDefaultInstance();
    private @Nullable Message request;
    private boolean recordedElsewhere;
    private boolean admitted;
    private boolean recorded;

    public CallAudit(AuditLog log, Permission permission, String action, String source, String person) {
        this.log = log;
        this.permission = permission;
        this.action = action;
        this.source = source;
        this.person = person;
    }

    /** A forwarded call is recorded by the server that the caller connected to. */
    public synchronized void identified(Identity identity, boolean forwarded) {
        caller = identity;
        recordedElsewhere = forwarded
                || (identity.getRole() == Role.ROLE_SERVER && permission == Permission.AUDIT)
                || (identity.getRole() == Role.ROLE_AGENT && RELAYS.contains(action));
    }

    public synchronized void admitted() {
        admitted = true;
    }

    public synchronized void received(Object message) {
        if (request == null && message instanceof Message first) {
            request = first;
        }
    }

    public void streamOpened() {
        allowed(ErrorCode.ERROR_CODE_UNSPECIFIED);
    }

    /** The call is over. If it had no reply the caller hung up, and the request may still take effect. */
    public synchronized void abandoned() {
        if (request != null) {
            allowed(ErrorCode.ERROR_CODE_DEADLINE_EXCEEDED);
        }
    }

    public void closed(Status status, Metadata trailers) {
        if (status.isOk()) {
            allowed(ErrorCode.ERROR_CODE_UNSPECIFIED);
        } else {
            failed(Refused.detailOf(status, trailers));
        }
    }

    public synchronized void failed(ErrorDetail error) {
        ErrorCode code = error.getCode();
        if (admitted
                && code != ErrorCode.ERROR_CODE_UNAUTHENTICATED
                && code != ErrorCode.ERROR_CODE_PERMISSION_DENIED) {
            allowed(code, !error.getOutcomeUnknown());
            return;
        }
        recorded = true;
        if (!recordedElsewhere || caller.getRole() == Role.ROLE_AGENT) {
            log.add(categoryOf(error), describe().setError(code).setReason(printable(error.getMessage())));
        }
    }

    /** While the leader changes, the Execs of all steps get retryable refusals before their tokens can be verified. */
    private Category categoryOf(ErrorDetail refusal) {
        boolean anonymous = caller.getPrincipal().isEmpty();
        if (refusal.getRetryable() && (isExecOfJob() || (anonymous && permission == Permission.EXEC))) {
            return Category.STEPS;
        }
        return anonymous ? Category.UNAUTHENTICATED : Category.REFUSED;
    }

    private boolean isExecOfJob() {
        return permission == Permission.EXEC && caller.getMethod() == AuthMethod.AUTH_METHOD_JOB;
    }

    private void allowed(ErrorCode result) {
        allowed(result, false);
    }

    private synchronized void allowed(ErrorCode result, boolean failed) {
        // Acknowledgements belong to a stream that has its record, and are frequent.
        boolean acknowledges = request instanceof ReadOutputRequest read && read.getAcknowledge();
        if (!recorded && !recordedElsewhere && !acknowledges) {
            Category.of(permission, caller.getRole())
                    .map(category -> isExecOfJob() ? Category.STEPS : failed ? Category.FAILED : category)
                    .ifPresent(category ->
                            log.add(category, describe().setAllowed(true).setError(result)));
        }
        recorded = true;
    }

    private AuditRecord.Builder describe() {
        RequestSummary summary = request == null ? RequestSummary.NONE : RequestSummary.of(request);
        return AuditRecord.newBuilder()
                .setPrincipal(Portals.credentialHolder(caller.getPrincipal()))
                .setOnBehalfOf(person.isEmpty() ? Portals.person(caller.getPrincipal()) : printable(person))
                .setRole(caller.getRole())
                .setCredentialId(caller.getCredentialId())
                .setSource(source)
                .setAction(printable(action))
                .setTenant(summary.tenant().isEmpty() ? impliedTenant() : printable(summary.tenant()))
                .setTarget(printable(summary.target()));
    }

    private String impliedTenant() {
        boolean workload =
                request != null && Category.of(permission, caller.getRole()).equals(Optional.of(Category.WORKLOAD));
        return workload && caller.getTenant().isEmpty() ? Authorizer.DEFAULT_TENANT : caller.getTenant();
    }

    /** Callers choose these texts, and admins read them in a terminal. */
    private static String printable(String text) {
        char[] chars = Tokens.redact(text.substring(0, Math.min(text.length(), NAME_CHARS_MAX)))
                .toCharArray();
        for (int i = 0; i < chars.length; i++) {
            if (chars[i] < ' ' || chars[i] > '~') {
                chars[i] = '?';
            }
        }
        return new String(chars);
    }
}
