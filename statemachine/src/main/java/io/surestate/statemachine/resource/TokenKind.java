package io.surestate.statemachine.resource;

import io.surestate.api.Roles;
import io.surestate.api.Tokens;
import io.surestate.api.limits.AccessLimits;
import io.surestate.api.v1.ConfigResource.KindCase;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Role;
import io.surestate.api.v1.Token;
import io.surestate.log.v1.Outcome;
import io.surestate.statemachine.decision.Caller;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.state.ClusterState;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Bearer tokens by id, and revocations of other credentials. A put names a new token by its hash; afterwards it can only revoke it. */
public final class TokenKind extends ResourceKind<Token> {
    TokenKind() {
        super(KindCase.TOKEN, Token.class, Token.parser(), Token::getId, AccessLimits.TOKENS_MAX);
    }

    @Override
    public Token admit(Token token) {
        String id = token.getId();
        Token.Builder admitted = Token.newBuilder().setRoleValue(token.getRoleValue());
        if (!token.getSha256().isEmpty() || id.isEmpty()) {
            if (!Tokens.isSha256(token.getSha256())) {
                throw new InvalidResourceException(
                        "sha256: invalid (expected: the hash of the token, as 64 lowercase hex digits)");
            }
            Role role = Roles.orDefault(token.getRole());
            require(Roles.clientProblem(token.getName(), role, token.getTenant())
                    .map(Tokens::redact));
            admitted.setRole(role);
            id = Tokens.id(token.getSha256());
        }
        if (!token.getId().isEmpty() && !(token.getId().equals(id) && Tokens.isId(id))) {
            throw new InvalidResourceException("id: invalid (expected: none, or the first 16 digits of sha256)");
        }
        return admitted.setId(id)
                .setName(token.getName())
                .setTenant(token.getTenant())
                .setExpiresMillis(token.getExpiresMillis())
                .setRevoked(token.getRevoked())
                .setSha256(token.getSha256())
                .build();
    }

    @Override
    public int levelOf(Token token) {
        return switch (token.getRole()) {
            case ROLE_MEMBER -> FeatureLevels.MEMBERS;
            case ROLE_PORTAL -> FeatureLevels.PORTALS;
            case ROLE_ROUTER -> FeatureLevels.ROUTERS;
            default -> level();
        };
    }

    @Override
    public boolean isAdminOnly() {
        return true;
    }

    @Override
    public Optional<Token> visible(ClusterState state, Token object, String tenant) {
        return Optional.of(object.toBuilder().clearSha256().build());
    }

    @Override
    protected Token merge(StateTransaction txn, Caller caller, Optional<Token> before, Token admitted) {
        if (before.isEmpty() && in(txn.state()).size() >= AccessLimits.TOKENS_MAX) {
            evictRevoked(txn);
        }
        return admitted.toBuilder()
                .setSha256(
                        admitted.getSha256().isEmpty()
                                ? before.map(Token::getSha256).orElse("")
                                : admitted.getSha256())
                .setCreatedMillis(before.map(Token::getCreatedMillis).orElse(txn.timestampMillis()))
                .setCreatedBy(before.map(Token::getCreatedBy).orElse(caller.principal()))
                .build();
    }

    @Override
    protected Optional<Outcome> checkPut(ClusterState before, StateTransaction txn, List<Token> changed) {
        return changed.stream()
                .flatMap(token -> before
                        .token(token.getId())
                        .map(present -> changeProblem(present, token))
                        .orElseGet(() -> creationProblem(txn, token))
                        .map(problem -> rejected(ErrorCode.ERROR_CODE_INVALID_ARGUMENT, token.getId(), problem))
                        .stream())
                .findFirst();
    }

    private static Optional<String> creationProblem(StateTransaction txn, Token token) {
        if (token.getSha256().isEmpty()) {
            return Optional.of("sha256: absent (expected: the hash of a new token)");
        }
        return token.getExpiresMillis() > 0
                        && token.getExpiresMillis() <= txn.wallMillis() + AccessLimits.TOKEN_TTL_MILLIS_MAX
                ? Optional.empty()
                : Optional.of("expires: absent or too late (expected: a time within ten years)");
    }

    private static Optional<String> changeProblem(Token present, Token token) {
        if (present.getRevoked() && !token.getRevoked()) {
            return Optional.of("revoked: false (expected: true, since it was revoked; or remove it from the file)");
        }
        return present.toBuilder()
                        .setRevoked(true)
                        .setRevision(token.getRevision())
                        .build()
                        .equals(token)
                ? Optional.empty()
                : Optional.of("changed (expected: the same name, role, tenant and expiry; create a new token instead)");
    }

    /** The row stays, so that the revocation holds. */
    @Override
    protected void delete(StateTransaction txn, Token token) {
        if (!token.getRevoked()) {
            put(txn, token.toBuilder().setRevoked(true).build());
        }
    }

    /** Deletes the oldest revoked token; false if there is none. */
    static boolean evictRevoked(StateTransaction txn) {
        // A row without a hash revokes an external credential, which would be valid again without it.
        Optional<Token> evicted = txn.state().tokens().stream()
                .filter(old -> old.getRevoked() && !old.getSha256().isEmpty())
                .min(Comparator.comparingLong(Token::getCreatedMillis));
        evicted.ifPresent(token -> txn.add(ResourceKinds.TOKEN.deletion(token)));
        return evicted.isPresent();
    }
}
