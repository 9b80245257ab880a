package io.surestate.cli.login;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.surestate.cli.setup.ClusterDirectory;
import io.surestate.cli.setup.HostSpec;
import io.surestate.daemon.login.LoginReplies;
import io.surestate.daemon.login.LoginSocket;
import io.surestate.daemon.login.UnixAccount;
import io.surestate.tls.LoginToken;
import io.surestate.tls.TlsStore;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class LoginServiceTest {
    private final Queue<Runnable> lookups = new ArrayDeque<>();
    private Instant now = Instant.now();
    private List<String> groups = List.of("vision");

    @TempDir
    private Path directory;

    private TlsStore tls;

    @BeforeEach
    void enrol() {
        ClusterDirectory cluster = ClusterDirectory.create(
                directory.resolve("cluster"), "c", List.of(HostSpec.parse("s1")), InstantSource.system());
        cluster.enrolLoginHost(HostSpec.parse("login-1"), Duration.ofDays(1));
        cluster.enrolAgent(HostSpec.parse("login-1"), Duration.ofDays(1));
        tls = TlsStore.ofAgent(cluster.loginFiles("login-1"));
    }

    private LoginReplies replies() {
        return new LoginReplies(
                List.of("a:1", "b:2"), tls, peer -> new UnixAccount(peer.getName(), groups), () -> now, lookups::add);
    }

    private LoginToken token(String reply) throws GeneralSecurityException {
        return LoginToken.verify(reply.replaceAll("(?s).*token=(\\S+).*", "$1"), tls.authorities());
    }

    private static UserPrincipal named(String name) throws IOException {
        return FileSystems.getDefault().getUserPrincipalLookupService().lookupPrincipalByName(name);
    }

    @Test
    @SuppressWarnings("try")
    void theSocketNamesItsPeerAndReplacesThatOfAnEarlierProcess() throws IOException, GeneralSecurityException {
        Path path = directory.resolve("run/socket");
        LoginReplies.Directory anybody = peer -> new UnixAccount(peer.getName(), groups);
        LoginSocket.open(path, List.of("a:1"), tls, anybody).close();

        try (LoginSocket socket = LoginSocket.open(path, List.of("a:1", "b:2"), tls, anybody);
                SocketChannel silent = SocketChannel.open(UnixDomainSocketAddress.of(path));
                SocketChannel client = SocketChannel.open(UnixDomainSocketAddress.of(path))) {
            String reply = new String(Channels.newInputStream(client).readAllBytes(), UTF_8);

            assertThatThrownBy(() -> LoginSocket.open(path, List.of("c:3"), tls, anybody))
                    .hasMessageContaining("another login service");
            assertThat(reply).startsWith("server=a:1,b:2\nca=").endsWith("refresh=60\n");
            assertThat(token(reply).account()).isEqualTo(System.getProperty("user.name"));
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(path)))
                    .isEqualTo("rw-rw-rw-");
        }
    }

    @Test
    void aNewGroupShowsWithinAMinute() throws GeneralSecurityException {
        LoginReplies replies = replies();
        UserPrincipal alice = () -> "alice";
        CompletableFuture<String> first = replies.of(alice);
        lookups.remove().run();
        groups = List.of("vision", "speech");

        assertThat(replies.of(alice)).isCompletedWithValue(first.join());
        now = now.plusSeconds(15);
        CompletableFuture<String> later = replies.of(alice);
        lookups.remove().run();
        assertThat(token(later.join()).groups()).contains(LoginToken.digest("speech"));
    }

    @Test
    void anAccountWhoseLookupHangsTakesOneThreadAndABoundedNumberOfConnections() throws GeneralSecurityException {
        LoginReplies replies = replies();
        UserPrincipal greedy = () -> "greedy";
        List<CompletableFuture<String>> flood =
                Stream.generate(() -> replies.of(greedy)).limit(600).toList();

        assertThat(flood.stream().filter(reply -> !reply.isDone())).hasSize(512);
        assertThat(flood.get(599).join()).startsWith("error=more than 512");
        lookups.remove();
        CompletableFuture<String> other = replies.of(() -> "bob");
        lookups.remove().run();
        assertThat(token(other.join()).account()).isEqualTo("bob");
    }

    @ParameterizedTest
    @ValueSource(strings = {"root", "daemon", "nobody", "999"})
    void nobodyVouchesForASystemAccount(String name) {
        assertThatThrownBy(() -> UnixAccount.of(named(name))).hasMessageContaining("system account");
    }

    /** This also shows that the JDK gives away the uid as the code assumes. */
    @Test
    void aUidWithoutAnAccountIsRefused() throws IOException {
        UserPrincipal unknown = named("1987654");
        assumeTrue(!Files.readString(Path.of("/etc/passwd")).contains("1987654"));

        assertThat(unknown.hashCode()).isEqualTo(1_987_654);
        assertThatThrownBy(() -> UnixAccount.of(unknown)).hasMessageContaining("account 1987654: not found");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "tls/login | tls/agent | --role login",
                "login.key | absent.key | absent.key",
                "servers: | srvers: | srvers",
                "tls: | 'socket: /proc/absent/socket\ntls:' | socket: /proc/absent/socket"
            })
    void aWrongConfigurationIsNamed(String right, String wrong, String message) throws IOException {
        Path file = directory.resolve("cluster/hosts/login-1/surestate-login.yaml");
        Files.writeString(file, Files.readString(file).replace(right, wrong));
        StringWriter log = new StringWriter();

        assertThat(new CommandLine(new LoginMain(new PrintWriter(log))).execute("--config", file.toString()))
                .isEqualTo(2);
        assertThat(log.toString()).contains(message);
    }
}
