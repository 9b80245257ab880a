package io.surestate.cli.login;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.surestate.cli.setup.ClusterDirectory;
import io.surestate.cli.setup.HostSpec;
import io.surestate.daemon.Program;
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
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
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
                () -> List.of("a:1", "b:2"),
                tls,
                uid -> new UnixAccount("user" + uid, groups),
                () -> now,
                lookups::add);
    }

    private LoginToken token(String reply) throws GeneralSecurityException {
        return LoginToken.verify(reply.replaceAll("(?s).*token=(\\S+).*", "$1"), tls.authorities());
    }

    @Test
    @SuppressWarnings("try")
    void theSocketNamesItsPeerAndReplacesThatOfAnEarlierProcess() throws IOException, GeneralSecurityException {
        Path path = directory.resolve("run/socket");
        LoginReplies.Directory anybody = uid -> new UnixAccount("user" + uid, groups);
        LoginSocket.open(path, () -> List.of("a:1"), tls, anybody).close();

        try (LoginSocket socket = LoginSocket.open(path, () -> List.of("a:1", "b:2"), tls, anybody);
                SocketChannel silent = SocketChannel.open(UnixDomainSocketAddress.of(path));
                SocketChannel client = SocketChannel.open(UnixDomainSocketAddress.of(path))) {
            String reply = new String(Channels.newInputStream(client).readAllBytes(), UTF_8);

            assertThatThrownBy(() -> LoginSocket.open(path, () -> List.of("c:3"), tls, anybody))
                    .hasMessageContaining("another login service");
            assertThat(reply).startsWith("server=a:1,b:2\nca=").endsWith("refresh=60\n");
            assertThat(token(reply).account()).isEqualTo("user" + Files.getAttribute(directory, "unix:uid"));
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(path)))
                    .isEqualTo("rw-rw-rw-");
        }
    }

    @Test
    void aNewGroupShowsWithinAMinute() throws GeneralSecurityException {
        LoginReplies replies = replies();
        long alice = 2_001;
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
        long greedy = 2_001;
        List<CompletableFuture<String>> flood =
                Stream.generate(() -> replies.of(greedy)).limit(600).toList();

        assertThat(flood.stream().filter(reply -> !reply.isDone())).hasSize(512);
        assertThat(flood.get(599).join()).startsWith("error=more than 512");
        lookups.remove();
        CompletableFuture<String> other = replies.of(2_002);
        lookups.remove().run();
        assertThat(token(other.join()).account()).isEqualTo("user2002");
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 1, 65_534, 999})
    void nobodyVouchesForASystemAccount(long uid) {
        assertThatThrownBy(() -> UnixAccount.of(uid)).hasMessageContaining("system account");
    }

    @Test
    void aUidWithoutAnAccountIsRefused() throws IOException {
        assumeTrue(!Files.readString(Path.of("/etc/passwd")).contains("1987654"));

        assertThatThrownBy(() -> UnixAccount.of(1_987_654)).hasMessageContaining("account 1987654: not found");
    }

    /** Returns the reply that a name service of these two programs leads to. */
    private String replyWith(String getent, String id, Duration limit) throws IOException {
        for (Map.Entry<String, String> program :
                Map.of("getent", getent, "id", id).entrySet()) {
            Files.setPosixFilePermissions(
                    Files.writeString(directory.resolve(program.getKey()), "#!/bin/sh\n" + program.getValue()),
                    PosixFilePermissions.fromString("rwx------"));
        }
        Program.Bounds bounds = new Program.Bounds(directory + ":/usr/bin:/bin", limit, 1_024);
        return new LoginReplies(() -> List.of("a:1"), tls, uid -> UnixAccount.of(uid, bounds), () -> now, Runnable::run)
                .of(2_001)
                .join();
    }

    @Test
    void aLookupThatTimesOutOrFailsIsNoUnknownAccount() throws IOException {
        assertThat(replyWith("echo alice:x", "exec tail -f /dev/null", Duration.ofMillis(100)))
                .contains("timed out", "\ntemporary=true\n");
        assertThat(replyWith("echo alice:x", "echo broken >&2; exit 1", Duration.ofMinutes(1)))
                .contains("failed: broken");
    }

    @Test
    void aNameThatMeansAnotherUidIsRefused() throws IOException {
        assertThat(replyWith("echo alice:x", "printf 2002", Duration.ofMinutes(1)))
                .contains("its name alice means another account");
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
