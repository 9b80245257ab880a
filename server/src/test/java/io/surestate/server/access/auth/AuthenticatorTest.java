package io.surestate.server.access.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.surestate.api.JobTokens;
import io.surestate.api.Tokens;
import io.surestate.api.v1.AuthMethod;
import io.surestate.api.v1.Identity;
import io.surestate.api.v1.Token;
import io.surestate.server.api.Permission;
import io.surestate.server.federation.RegionTokens;
import io.surestate.statemachine.resource.ResourceKinds;
import io.surestate.statemachine.state.ClusterState;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class AuthenticatorTest {
    private final String token = Tokens.generate();
    private final Token row = Token.newBuilder()
            .setId(Tokens.id(Tokens.sha256Hex(token)))
            .setSha256(Tokens.sha256Hex(token))
            .setName("alice")
            .setExpiresMillis(2_000)
            .build();
    private ClusterState state = ClusterState.empty().apply(ResourceKinds.TOKEN.change(row));
    private CompletableFuture<?> quorum = CompletableFuture.completedFuture("");
    private Supplier<Identity> jobs = Identity::getDefaultInstance;
    private long nanos;
    private long wallMillis = 1_000;
    private final Authenticator authenticator = new Authenticator(
            new TokenLookup(() -> state, Optional.empty()),
            new Freshness(() -> quorum, () -> nanos),
            null,
            null,
            job -> jobs.get(),
            null,
            () -> wallMillis);

    private CompletableFuture<Identity> identify(String header, Permission permission) {
        return authenticator.identify(
                new Credentials(Optional.of(header), List.of(), Optional.empty(), Optional.empty(), ""), permission);
    }

    private CompletableFuture<Identity> identify() {
        return identify("bearer " + token, Permission.READ);
    }

    @Test
    void aServerThatIsCutOffAcceptsTokensForOneSecond() {
        identify().join();
        quorum = CompletableFuture.failedFuture(new IllegalStateException("partitioned"));
        nanos += 999_000_000;
        assertThat(identify().join().getPrincipal()).isEqualTo("alice");
        nanos += 1_000_000;
        assertThatThrownBy(() -> identify().join()).hasMessageContaining("cannot be verified");
        assertThat(identify("Bearer " + token, Permission.STATUS)).isCompleted();
    }

    @Test
    void aFollowerCatchesUpBeforeItRefusesANewToken() {
        identify().join();
        ClusterState later = state;
        state = ClusterState.empty();
        quorum = new CompletableFuture<>();
        CompletableFuture<Identity> waiting = identify();
        state = later;
        quorum.complete(null);
        assertThat(waiting.join().getPrincipal()).isEqualTo("alice");
    }

    @Test
    void aNewLeaderCatchesUpBeforeItRefusesAJobToken() {
        jobs = () -> {
            throw Authenticator.refusal("job token: invalid");
        };
        quorum = new CompletableFuture<>();
        CompletableFuture<Identity> waiting = identify("Bearer " + JobTokens.PREFIX + "/a/job", Permission.READ);
        jobs = () -> Identity.newBuilder().setPrincipal("bob").build();
        quorum.complete(null);
        assertThat(waiting.join().getPrincipal()).isEqualTo("bob");
    }

    @Test
    void aServerCatchesUpBeforeItRefusesAPeerRegion() {
        quorum = new CompletableFuture<>();
        CompletableFuture<Identity> waiting =
                identify("Bearer " + RegionTokens.PREFIX + "west:east:9000:signature", Permission.READ);
        assertThat(waiting).isNotDone();
        quorum.complete(null);
        assertThatThrownBy(waiting::join).hasMessageContaining("the name of the local region");
    }

    @Test
    void expiryFollowsTheClockBothWays() {
        Identity alice = identify().join();
        wallMillis = 2_000;
        assertThat(authenticator.lapsed(alice).orElseThrow())
                .hasMessageContaining("of alice expired at 1970-01-01T00:00:02Z");
        wallMillis = 1_999;
        assertThat(authenticator.lapsed(alice)).isEmpty();
    }

    @Test
    void anEvictedTokenStaysRevoked() {
        Identity alice = identify().join();
        state = state.apply(ResourceKinds.TOKEN.deletion(row));
        assertThat(authenticator.lapsed(alice).orElseThrow()).hasMessageContaining("revoked");
    }

    @Test
    void refusalsNameTheCauseButNotTheSecret() {
        String foreign = Tokens.generate();
        Map.of(
                        "Bearer " + token.substring(0, 50),
                        "truncated",
                        "Bearer " + foreign,
                        "a token of this cluster",
                        token,
                        "no bearer token",
                        "Bearer ",
                        "malformed",
                        "Bearer " + row.getSha256(),
                        "malformed")
                .forEach((header, cause) -> assertThatThrownBy(
                                () -> identify(header, Permission.READ).join())
                        .hasMessageContaining(cause)
                        .hasMessageNotContainingAny(token.substring(4, 20), foreign.substring(4, 20)));
    }

    @Test
    void aStreamOutlastsItsOidcTokenAndThenMayResume() {
        Identity user = Identity.newBuilder()
                .setMethod(AuthMethod.AUTH_METHOD_OIDC)
                .setExpiresMillis(1)
                .build();
        wallMillis = TimeUnit.HOURS.toMillis(12);
        assertThat(authenticator.lapsed(user)).isEmpty();
        wallMillis++;
        assertThat(authenticator.lapsed(user).orElseThrow().detail().getRetryable())
                .isTrue();
    }
}
