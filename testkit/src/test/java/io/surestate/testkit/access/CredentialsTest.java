package io.surestate.testkit.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.Channel;
import io.grpc.Context;
import io.surestate.api.Tokens;
import io.surestate.api.v1.AccessGrpc;
import io.surestate.api.v1.AgentMessage;
import io.surestate.api.v1.AgentsGrpc;
import io.surestate.api.v1.AuthMethod;
import io.surestate.api.v1.CancelJobRequest;
import io.surestate.api.v1.CreateTokenRequest;
import io.surestate.api.v1.Hello;
import io.surestate.api.v1.Identity;
import io.surestate.api.v1.JobsGrpc;
import io.surestate.api.v1.RequestHeader;
import io.surestate.api.v1.Role;
import io.surestate.api.v1.WatchGrpc;
import io.surestate.api.v1.WatchRequest;
import io.surestate.api.v1.WatchResponse;
import io.surestate.api.v1.WhoAmIRequest;
import io.surestate.server.api.Callers;
import io.surestate.testkit.cluster.TestPki;
import io.surestate.tls.TlsFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Iterator;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tokens, certificates, limits and audit on three real servers. */
@Tag("safety")
class CredentialsTest {
    private static final WatchRequest WATCH =
            WatchRequest.newBuilder().setInitialList(true).build();
    private static SecuredCluster cluster;

    @BeforeAll
    static void start(@TempDir Path directory) {
        cluster = new SecuredCluster(directory);
        cluster.token("ready --role viewer");
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static String whoAmI(Channel channel) {
        return SecuredCluster.call(channel, AccessGrpc.getWhoAmIMethod(), WhoAmIRequest.getDefaultInstance())
                .toString();
    }

    private static SecuredCluster.Result admin(String line) {
        return cluster.ssctl(cluster.bootstrapToken, line);
    }

    private static Iterator<WatchResponse> watch(Channel channel) {
        Iterator<WatchResponse> watch = WatchGrpc.newBlockingStub(channel)
                .withDeadlineAfter(SecuredCluster.PATIENCE)
                .watchChanges(WATCH);
        watch.next();
        return watch;
    }

    @Test
    void aTokenWithoutARoleIsAMemberThroughEveryInterface(@TempDir Path directory) throws IOException {
        String byCommand = cluster.token("by-command --tenant vision");
        String byCall = Tokens.generate();
        AccessGrpc.newBlockingStub(cluster.withToken(cluster.leader(), cluster.bootstrapToken))
                .createToken(CreateTokenRequest.newBuilder()
                        .setHeader(RequestHeader.newBuilder().setRequestId("by-call"))
                        .setName("by-call")
                        .setTenant("vision")
                        .setSha256(Tokens.sha256Hex(byCall))
                        .build());
        String byFile = Tokens.generate();
        Path file = Files.writeString(
                directory.resolve("token.yaml"),
                "token: {name: by-file, tenant: vision, expires: '%s', sha256: '%s'}"
                        .formatted(
                                Instant.now().plus(1, ChronoUnit.DAYS).truncatedTo(ChronoUnit.SECONDS),
                                Tokens.sha256Hex(byFile)));
        assertThat(admin("apply -f " + file).err()).isEmpty();

        for (String token : List.of(byCommand, byCall, byFile)) {
            assertThat(cluster.ssctl(token, "whoami").out()).containsPattern("by-[a-z]+ +member +vision");
        }
    }

    @Test
    void revokingATokenEndsItsStreamsOnEveryServer() {
        String token = cluster.token("carol --role user --tenant vision");
        assertThat(cluster.ssctl(token, "whoami").out()).containsPattern("carol +user +vision +token");
        assertThat(admin("token list -o json").out()).contains("carol").doesNotContain(token, Tokens.sha256Hex(token));
        List<Channel> servers = IntStream.range(0, 3)
                .mapToObj(server -> cluster.withToken(server, token))
                .toList();
        List<Iterator<WatchResponse>> watches =
                servers.stream().map(CredentialsTest::watch).toList();
        assertThat(admin("token revoke carol").exitCode()).isZero();
        watches.forEach(watch -> assertThatThrownBy(() -> watch.forEachRemaining(event -> {}))
                .hasMessageContaining("of carol is revoked"));
        servers.forEach(server -> assertThat(whoAmI(server)).contains("UNAUTHENTICATED", "revoked"));
    }

    @Test
    void tokensAndTheRevocationOfTheBootstrapTokenSurviveARestart(@TempDir Path directory) {
        try (SecuredCluster own = new SecuredCluster(directory)) {
            String root = own.token("root --role admin");
            assertThat(own.ssctl(root, "token revoke admin").exitCode()).isZero();
            IntStream.range(0, 3).forEach(own.servers::stop);
            IntStream.range(0, 3).forEach(own.servers::restart);
            assertThat(own.ssctl(root, "whoami -o name").out()).isEqualTo("root\n");
            assertThat(own.ssctl(own.bootstrapToken, "token list").err()).contains("of admin is revoked");
            assertThat(own.ssctl(root, "audit").out()).contains("RevokeToken");
            assertThat(cluster.ssctl(root, "whoami").err())
                    .contains("a token of this cluster")
                    .doesNotContain(root);
        }
    }

    @Test
    void aTokenExpires() {
        Channel channel = cluster.withToken(0, cluster.token("brief --role viewer --ttl 1s"));
        await().atMost(SecuredCluster.PATIENCE).until(() -> whoAmI(channel).contains("of brief expired at"));
    }

    @Test
    void aCertificateCanBeRevoked() {
        TlsFiles files = cluster.layout.pki().issue("CN=dave,O=viewer", TestPki.valid());
        Iterator<WatchResponse> watch = watch(cluster.channel(0, files));
        assertThat(admin("token revoke --certificate " + files.cert()).out()).contains("of dave");
        assertThatThrownBy(() -> watch.forEachRemaining(event -> {})).hasMessageContaining("revoked");
        assertThat(whoAmI(cluster.channel(0, files))).contains("revoked");
        assertThat(whoAmI(cluster.channel(0, "CN=dave,O=viewer"))).contains("code=OK");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "CN=a,CN=admin,O=viewer",
                "CN=a,O=viewer,O=admin",
                "CN=a,OU=x,OU=y,O=viewer",
                "CN=a+CN=b,O=viewer",
                "CN=a,O=user",
                "CN=a,O=Acme",
                "CN=anonymous,O=admin",
                "CN=node:n1,O=viewer"
            })
    void refusesCertificatesWithoutOneClearIdentity(String subject) {
        assertThat(whoAmI(cluster.channel(0, subject))).contains("UNAUTHENTICATED", "certificate CN=");
    }

    @Test
    void onlyServersForwardIdentities() {
        byte[] admin = Identity.newBuilder()
                .setPrincipal("admin")
                .setRole(Role.ROLE_ADMIN)
                .setMethod(AuthMethod.AUTH_METHOD_CERTIFICATE)
                .build()
                .toByteArray();
        for (String subject : List.of("", "CN=n1,O=agent", "CN=eve,O=viewer")) {
            assertThat(whoAmI(SecuredCluster.withHeader(cluster.channel(0, subject), Callers.FORWARDED, admin)))
                    .contains("not sent by a server");
        }
    }

    @Test
    void anAgentCannotClaimAnotherNodeEvenIfItsCertificateListsThatHost() {
        Channel agent = cluster.channel(
                cluster.leader(), cluster.layout.pki().issue("CN=n1,O=agent", TestPki.valid(), "n1", "n2"));
        AgentMessage hello = AgentMessage.newBuilder()
                .setHello(Hello.newBuilder().setNodeName("n2"))
                .build();
        assertThat(SecuredCluster.call(agent, AgentsGrpc.getConnectMethod(), hello)
                        .toString())
                .contains("PERMISSION_DENIED", "n1, the name in the agent's certificate");
    }

    @Test
    void watchesCountPerPrincipal() {
        Channel greedy = cluster.withToken(0, cluster.token("greedy --role user --tenant shared"));
        try (Context.CancellableContext open = Context.current().withCancellation()) {
            open.run(() -> IntStream.range(0, SecuredCluster.STREAMS).forEach(i -> watch(greedy)));
            assertThatThrownBy(() -> watch(greedy)).hasMessageContaining("streams of greedy");
            watch(cluster.withToken(0, cluster.token("modest --role user --tenant shared")));
        }
        await().atMost(SecuredCluster.PATIENCE)
                .until(() -> SecuredCluster.call(greedy, WatchGrpc.getWatchChangesMethod(), WATCH)
                        .isOk());
    }

    @Test
    void aTokenThatIsPastedAsANameIsRefusedBeforeTheLog() {
        for (String command : List.of("job cancel ", "job hold ")) {
            assertThat(admin(command + cluster.bootstrapToken).err())
                    .contains("contains a token")
                    .doesNotContain(cluster.bootstrapToken);
        }
    }

    @Test
    void auditShowsEachCallOnceWhicheverServerTookIt() {
        String token = cluster.token("frank --role user --tenant vision");
        for (int server = 0; server < 3; server++) {
            SecuredCluster.call(
                    cluster.withToken(server, token),
                    JobsGrpc.getCancelJobMethod(),
                    CancelJobRequest.newBuilder()
                            .setJob("job" + server)
                            .setHeader(RequestHeader.newBuilder().setRequestId("r" + server))
                            .build());
        }
        assertThat(cluster.ssctl(token, "audit").err()).contains("PERMISSION_DENIED");
        List<String> lines = admin("audit --since 1h --principal frank")
                .out()
                .lines()
                .skip(1)
                .toList();
        assertThat(lines).hasSize(4);
        IntStream.range(0, 3)
                .forEach(i -> assertThat(lines.get(i))
                        .containsPattern("frank +127.0.0.1 +CancelJob +vision +job" + i + " +allowed"));
        assertThat(lines.get(3)).contains("refused: ListAuditRecords: frank has role user");
        assertThat(admin("audit --principal frank --limit 1").err()).contains("Older records match too");
    }

    @Test
    void usageErrorsDoNotRepeatAToken() {
        assertThat(admin("whoami " + cluster.bootstrapToken).err())
                .contains("USAGE")
                .doesNotContain(cluster.bootstrapToken.substring(4, 20));
    }
}
