package io.surestate.server.access.auth;

import io.grpc.stub.StreamObserver;
import io.surestate.api.Roles;
import io.surestate.api.Tokens;
import io.surestate.api.limits.AccessLimits;
import io.surestate.api.v1.AccessGrpc;
import io.surestate.api.v1.CreateTokenRequest;
import io.surestate.api.v1.CreateTokenResponse;
import io.surestate.api.v1.Identity;
import io.surestate.api.v1.ListAuditRecordsRequest;
import io.surestate.api.v1.ListAuditRecordsResponse;
import io.surestate.api.v1.ListTokensRequest;
import io.surestate.api.v1.ListTokensResponse;
import io.surestate.api.v1.RevokeTokenRequest;
import io.surestate.api.v1.RevokeTokenResponse;
import io.surestate.api.v1.Role;
import io.surestate.api.v1.Token;
import io.surestate.api.v1.WhoAmIRequest;
import io.surestate.api.v1.WhoAmIResponse;
import io.surestate.log.v1.CreateToken;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.RevokeToken;
import io.surestate.server.access.audit.AuditQueries;
import io.surestate.server.api.Authorizer;
import io.surestate.server.api.Callers;
import io.surestate.server.api.Problems;
import io.surestate.server.api.Reads;
import io.surestate.server.api.Replies;
import io.surestate.server.api.request.Mutations;
import io.surestate.statemachine.resource.ResourceKinds;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** The Access gRPC service: the caller's identity, tokens and audit records. */
public final class AccessService extends AccessGrpc.AccessImplBase {
    private static final int CERTIFICATE_CHARS_MAX = 64 << 10;

    private final Mutations mutations;
    private final Reads reads;
    private final Optional<Token> bootstrap;
    private final AuditQueries audit;

    public AccessService(Mutations mutations, Reads reads, Optional<AuthConfig> config, AuditQueries audit) {
        this.mutations = mutations;
        this.reads = reads;
        this.bootstrap = config.flatMap(AuthConfig::bootstrapToken);
        this.audit = audit;
    }

    @Override
    public void whoAmI(WhoAmIRequest request, StreamObserver<WhoAmIResponse> caller) {
        Replies.read(
                caller,
                () -> CompletableFuture.completedFuture(WhoAmIResponse.newBuilder()
                        .setIdentity(Callers.current())
                        .addAllMethods(Authorizer.methodsOf(Callers.current()))
                        .build()));
    }

    @Override
    public void createToken(CreateTokenRequest request, StreamObserver<CreateTokenResponse> caller) {
        Replies.mutation(request, caller, () -> {
            Authorizer.requireAuthentication("tokens");
            Token token = validated(request);
            return mutations.submit(new Mutations.Mutation<>(
                    AccessGrpc.getCreateTokenMethod(),
                    request,
                    Authorizer.tenant(request.getHeader().getTenant()),
                    Envelope.newBuilder()
                            .setCreateToken(CreateToken.newBuilder().setToken(token)),
                    view -> Problems.belowLevel(view, ResourceKinds.TOKEN.levelOf(token)),
                    done -> CreateTokenResponse.newBuilder()
                            .setToken(done.outcome().getToken())
                            .setRevision(done.revision())
                            .build()));
        });
    }

    private Token validated(CreateTokenRequest request) {
        Role role = Roles.orDefault(request.getRole());
        Problems.require(Roles.clientProblem(request.getName(), role, request.getTenant())
                .map(Tokens::redact));
        long ttl = request.getTtlMillis() == 0 ? AccessLimits.TOKEN_TTL_MILLIS_DEFAULT : request.getTtlMillis();
        Problems.duration("ttl", ttl, AccessLimits.TOKEN_TTL_MILLIS_MIN, AccessLimits.TOKEN_TTL_MILLIS_MAX);
        if (!Tokens.isSha256(request.getSha256())
                || bootstrapWithId(Tokens.id(request.getSha256())).isPresent()) {
            throw Problems.invalid("sha256: invalid (expected: the hash of a new token, as 64 lowercase hex digits)");
        }
        return Token.newBuilder()
                .setId(Tokens.id(request.getSha256()))
                .setSha256(request.getSha256())
                .setName(request.getName())
                .setRole(role)
                .setTenant(request.getTenant())
                .setExpiresMillis(System.currentTimeMillis() + ttl)
                .build();
    }

    @Override
    public void listTokens(ListTokensRequest request, StreamObserver<ListTokensResponse> caller) {
        Replies.read(caller, () -> {
            Authorizer.requireAuthentication("tokens");
            return reads.linearizable().thenApply(view -> {
                Map<String, Token> tokens = new TreeMap<>();
                Stream.concat(bootstrap.stream(), view.state().tokens().stream())
                        .forEach(token -> tokens.put(
                                token.getId(), token.toBuilder().clearSha256().build()));
                return ListTokensResponse.newBuilder()
                        .addAllTokens(tokens.values())
                        .setRevision(view.revision())
                        .build();
            });
        });
    }

    @Override
    public void revokeToken(RevokeTokenRequest request, StreamObserver<RevokeTokenResponse> caller) {
        Replies.mutation(request, caller, () -> {
            Authorizer.requireAuthentication("tokens");
            return mutations.submit(new Mutations.Mutation<>(
                    AccessGrpc.getRevokeTokenMethod(),
                    request,
                    Authorizer.tenant(request.getHeader().getTenant()),
                    Envelope.newBuilder()
                            .setRevokeToken(
                                    request.hasCertificate()
                                            ? certificateRevocation(request.getCertificate())
                                            : tokenRevocation(request.getId())),
                    done -> RevokeTokenResponse.newBuilder()
                            .setToken(done.outcome().getToken())
                            .setRevision(done.revision())
                            .build()));
        });
    }

    private RevokeToken tokenRevocation(String id) {
        if (!Tokens.isId(id)) {
            throw Problems.invalid("id: invalid (expected: 16 hex digits from ssctl token list)");
        }
        RevokeToken.Builder command = RevokeToken.newBuilder().setId(id);
        bootstrapWithId(id).ifPresent(command::setExternal);
        return command.build();
    }

    private static RevokeToken certificateRevocation(String pem) {
        Problems.range("certificate (characters)", pem.length(), 1, CERTIFICATE_CHARS_MAX);
        Identity holder = CertificateIdentities.ofPem(pem);
        if (holder.getRole() == Role.ROLE_SERVER) {
            throw Problems.invalid(
                    "certificate: of " + holder.getPrincipal()
                            + " (expected: of a client, agent or login host; to exclude a server, replace the certificate authority)");
        }
        return RevokeToken.newBuilder()
                .setId(holder.getCredentialId())
                .setExternal(Token.newBuilder()
                        .setName(holder.getPrincipal())
                        .setRole(holder.getRole())
                        .setTenant(holder.getTenant())
                        .setExpiresMillis(holder.getExpiresMillis()))
                .build();
    }

    private Optional<Token> bootstrapWithId(String id) {
        return bootstrap.filter(token -> token.getId().equals(id));
    }

    @Override
    public void listAuditRecords(ListAuditRecordsRequest request, StreamObserver<ListAuditRecordsResponse> caller) {
        Replies.read(caller, () -> {
            Authorizer.requireAuthentication("audit log");
            return audit.list(request);
        });
    }
}
