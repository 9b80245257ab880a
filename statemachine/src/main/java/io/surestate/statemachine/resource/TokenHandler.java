package io.surestate.statemachine.resource;

import io.surestate.api.limits.AccessLimits;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Token;
import io.surestate.log.v1.CreateToken;
import io.surestate.log.v1.Outcome;
import io.surestate.log.v1.RevokeToken;
import io.surestate.statemachine.decision.Caller;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.Outcomes;
import io.surestate.statemachine.decision.StateTransaction;
import java.util.Optional;

/** Stores and revokes tokens. Time never deletes one, so a wrong clock cannot destroy a credential. */
public final class TokenHandler {
    public Outcome create(StateTransaction txn, Caller caller, CreateToken command) {
        if (!txn.hasLevel(FeatureLevels.TOKENS)) {
            return unsupported(txn);
        }
        Token token = command.getToken();
        if (txn.state().token(token.getId()).isPresent()) {
            return Outcomes.rejected(ErrorCode.ERROR_CODE_ALREADY_EXISTS, "token", token.getId(), "a new random token");
        }
        return insert(txn, caller, token.toBuilder(), AccessLimits.TOKENS_MAX);
    }

    public Outcome revoke(StateTransaction txn, Caller caller, RevokeToken command) {
        if (!txn.hasLevel(FeatureLevels.TOKENS)) {
            return unsupported(txn);
        }
        Optional<Token> stored = txn.state().token(command.getId());
        if (stored.isPresent()) {
            return put(txn, stored.get().toBuilder().setRevoked(true));
        }
        if (!command.hasExternal()) {
            return Outcomes.rejected(
                    ErrorCode.ERROR_CODE_NOT_FOUND, "token", command.getId(), "an id from ssctl token list");
        }
        Token.Builder revocation = command.getExternal().toBuilder()
                .setId(command.getId())
                .clearSha256()
                .setRevoked(true);
        return insert(txn, caller, revocation, AccessLimits.TOKENS_MAX + AccessLimits.REVOCATIONS_RESERVED);
    }

    private static Outcome insert(StateTransaction txn, Caller caller, Token.Builder token, int limit) {
        if (txn.state().tokens().size() >= limit && !TokenKind.evictRevoked(txn)) {
            return Outcomes.rejected(
                    ErrorCode.ERROR_CODE_ILLEGAL_STATE,
                    "tokens",
                    Integer.toString(txn.state().tokens().size()),
                    "fewer than " + limit + "; revoke expired or unused ones");
        }
        return put(txn, token.setCreatedMillis(txn.timestampMillis()).setCreatedBy(caller.principal()));
    }

    private static Outcome put(StateTransaction txn, Token.Builder token) {
        Token stored = ResourceKinds.TOKEN.put(txn, token.build());
        return Outcome.newBuilder().setToken(stored.toBuilder().clearSha256()).build();
    }

    private static Outcome unsupported(StateTransaction txn) {
        return Outcomes.needsLevel(txn.state().meta(), FeatureLevels.TOKENS);
    }
}
