package io.surestate.statemachine.resource;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.limits.AccessLimits;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Token;
import io.surestate.log.v1.CreateToken;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.RaiseFeatureLevel;
import io.surestate.log.v1.RevokeToken;
import io.surestate.statemachine.Core;
import io.surestate.statemachine.Decision;
import io.surestate.statemachine.decision.ApplyContext;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.fixture.TestCluster;
import io.surestate.statemachine.state.ClusterState;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class TokenHandlerTest {
    private final TestCluster cluster = TestCluster.with();
    private final Core core = new Core((index, command, fault) -> {});

    @AfterEach
    void close() {
        cluster.close();
    }

    private static Token token(String id) {
        return Token.newBuilder()
                .setId(id)
                .setName("alice")
                .setSha256("hash of " + id)
                .setExpiresMillis(1)
                .build();
    }

    private static Envelope create(String id) {
        return Envelope.newBuilder()
                .setPrincipal("admin")
                .setCreateToken(CreateToken.newBuilder().setToken(token(id)))
                .build();
    }

    private static Envelope revoke(String id) {
        return Envelope.newBuilder()
                .setRevokeToken(RevokeToken.newBuilder().setId(id))
                .build();
    }

    private void raise() {
        cluster.run(Envelope.newBuilder()
                .setRaiseFeatureLevel(RaiseFeatureLevel.newBuilder().setLevel(FeatureLevels.TOKENS))
                .build());
    }

    private Decision decide(ClusterState state, Envelope command) {
        return core.decide(
                state, command, new ApplyContext(100, TestCluster.TERM, cluster.timeMillis(), cluster.timeMillis(), 0));
    }

    @Test
    void needsItsFeatureLevel() {
        TestCluster.assertRefused(cluster.run(create("a")), ErrorCode.ERROR_CODE_ILLEGAL_STATE);
        TestCluster.assertRefused(cluster.run(revoke("a")), ErrorCode.ERROR_CODE_ILLEGAL_STATE);
        assertThat(cluster.state().tokens()).isEmpty();
    }

    @Test
    void storesTheHashButNeverReturnsIt() {
        raise();
        Token created = cluster.run(create("a")).getToken();
        assertThat(created.getCreatedBy()).isEqualTo("admin");
        assertThat(created.getSha256()).isEmpty();
        assertThat(cluster.state().token("a").orElseThrow().getSha256()).isEqualTo("hash of a");
        assertThat(cluster.run(revoke("a")).getToken())
                .isEqualTo(created.toBuilder().setRevoked(true).build());
        TestCluster.assertRefused(cluster.run(create("a")), ErrorCode.ERROR_CODE_ALREADY_EXISTS);
        TestCluster.assertRefused(cluster.run(revoke("b")), ErrorCode.ERROR_CODE_NOT_FOUND);
    }

    @Test
    void aFullTableEvictsRevokedTokensButNoExpiredOnesOrRevokedCertificates() {
        raise();
        ClusterState state = cluster.state();
        for (int i = 0; i < AccessLimits.TOKENS_MAX; i++) {
            state = state.apply(ResourceKinds.TOKEN.change(token("t" + i)));
        }
        state = decide(
                        state,
                        Envelope.newBuilder()
                                .setRevokeToken(
                                        RevokeToken.newBuilder().setId("cert").setExternal(token("cert")))
                                .build())
                .next();
        assertThat(state.token("cert").orElseThrow().getRevoked()).isTrue();
        TestCluster.assertRefused(decide(state, create("new")).outcome(), ErrorCode.ERROR_CODE_ILLEGAL_STATE);

        state = decide(decide(state, revoke("t7")).next(), create("new")).next();
        assertThat(state.tokens())
                .extracting(Token::getId)
                .contains("new", "cert")
                .doesNotContain("t7");
    }
}
