package io.surestate.cli.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.surestate.cli.CommandRun;
import io.surestate.cli.FakeCluster;
import io.surestate.cli.Ssctl;
import io.surestate.cli.TlsEcho;
import io.surestate.command.Account;
import io.surestate.command.Caller;
import io.surestate.command.CliContext;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.LoginClient;
import io.surestate.command.connect.LoginToken;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests where a command without credentials gets its identity, and what it says of tokens. */
class LoginIdentityTest {
    @TempDir
    private Path home;

    private final Map<String, String> environment = new HashMap<>();
    private final AtomicReference<Instant> now = new AtomicReference<>(Instant.EPOCH);
    private Optional<MockLoginSocket> service = Optional.empty();
    private CliContext.Pause pause = length -> {};
    private long uid = 2001;
    private TlsEcho cluster;
    private Path socket;

    @BeforeEach
    void start() throws IOException {
        cluster = new TlsEcho(home.resolve("cluster"));
        socket = home.resolve("socket");
        environment.put("SSCTL_LOGIN_SOCKET", socket.toString());
        vouch("alice");
    }

    @AfterEach
    void stop() throws IOException {
        stopService();
        cluster.close();
    }

    private void vouch(String token) throws IOException {
        answer(MockLoginSocket.answer(cluster.address(), cluster.ca(), token));
    }

    private void answer(String text) throws IOException {
        stopService();
        service = Optional.of(new MockLoginSocket(socket, text));
    }

    private void stopService() throws IOException {
        if (service.isPresent()) {
            service.get().close();
        }
    }

    private CommandRun run(String... words) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        Caller caller = new Caller() {
            @Override
            public Account account() {
                return new Account(uid, "alice", home);
            }
        };
        int code = new Ssctl(new CliContext(
                        InputStream.nullInputStream(),
                        new PrintStream(out, true, StandardCharsets.UTF_8),
                        new PrintStream(err, true, StandardCharsets.UTF_8),
                        environment,
                        home,
                        now::get,
                        length -> pause.sleep(length),
                        Thread::new,
                        false,
                        () -> false,
                        new Random(1),
                        caller))
                .run(Stream.concat(Stream.of(words), Stream.of("--timeout=2m")).toArray(String[]::new));
        return new CommandRun(code, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
    }

    @Test
    void theSocketSuppliesServersAuthorityAndToken() {
        assertThat(run("whoami").out()).contains("alice");
        assertThat(run("whoami", "--server", cluster.address()).out()).contains("alice");
        assertThat(run("whoami", "--ca", cluster.ca().toString()).out()).contains("alice");
    }

    @Test
    void anyOtherIdentityComesFirst() {
        environment.putAll(Map.of(
                "SSCTL_SERVER", cluster.address(), "SSCTL_CA", cluster.ca().toString(), "SSCTL_TOKEN", "bob"));

        assertThat(run("whoami").out()).contains("bob");
    }

    @Test
    void aServerOfAnotherAuthorityNeverGetsTheToken() throws IOException {
        try (TlsEcho other = new TlsEcho(home.resolve("other"))) {
            Path both = Files.writeString(
                    home.resolve("both.pem"), Files.readString(cluster.ca()) + Files.readString(other.ca()));

            assertThat(run(
                                    "whoami",
                                    "--server",
                                    other.address(),
                                    "--ca",
                                    other.ca().toString())
                            .out())
                    .contains("anonymous");
            assertThat(run("whoami", "--server", other.address(), "--ca", both.toString())
                            .err())
                    .contains("TLS handshake");
            answer(MockLoginSocket.answer(other.address(), cluster.ca(), "alice"));
            assertThat(run("whoami").err()).contains("TLS handshake");
            assertThat(other.tokens).containsOnly("anonymous");
        }
    }

    @Test
    void aLocalPlainClusterWorksWhetherTheServiceRunsOrNot() throws IOException {
        try (FakeCluster dev = new FakeCluster()) {
            assertThat(run("job", "list", "--server", dev.address()).code()).isZero();
            assertThat(run("job", "list", "--server", dev.address(), "--plaintext")
                            .code())
                    .isZero();
            stopService();
            assertThat(run("job", "list", "--server", dev.address()).code()).isZero();
        }
    }

    @Test
    void aServiceThatIsDownOrRefusesIsNamed() throws IOException {
        answer("error=alice is in no tenant\n");
        CommandRun refused = run("whoami");
        answer("server=a:1\ntoken=secret\n");
        CommandRun malformed = run("whoami");
        stopService();
        CommandRun down = run("whoami");

        assertThat(refused.code()).isEqualTo(ExitCode.REFUSED);
        assertThat(refused.err()).contains("login service", "alice is in no tenant");
        assertThat(malformed.err()).contains("without ca").doesNotContain("secret");
        assertThat(down.code()).isEqualTo(ExitCode.UNAVAILABLE);
        assertThat(down.err()).contains(socket + " does not answer").doesNotContain("majority");
    }

    /** A service that stops leaves the file of its socket. */
    private void interruptService() throws IOException {
        stopService();
        service = Optional.empty();
        ServerSocketChannel.open(StandardProtocolFamily.UNIX)
                .bind(UnixDomainSocketAddress.of(socket))
                .close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCommandWaitsForAServiceThatRestarts(boolean inJob) throws IOException {
        if (inJob) {
            environment.putAll(Map.of(
                    "SURESTATE_JOB_UID", "j1", "SSCTL_CA", cluster.ca().toString(), "SSCTL_SERVER", cluster.address()));
        }
        interruptService();
        pause = length -> {
            pass(length);
            try {
                if (service.isEmpty() && now.get().getEpochSecond() == 100) {
                    Files.delete(socket);
                    vouch("alice");
                }
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            }
        };

        CommandRun waited = run("whoami");

        assertThat(waited.out()).contains("alice");
        assertThat(waited.err()).containsOnlyOnce("waiting up to 2m for the login service");
    }

    @Test
    void theWaitEndsWithTheTimeoutAndNeverBeginsWithoutAServiceOrForASystemAccount() throws IOException {
        pause = this::pass;
        stopService();
        assertThat(run("whoami").code()).isEqualTo(ExitCode.UNAVAILABLE);
        interruptService();
        uid = 0;
        assertThat(run(
                                "whoami",
                                "--server",
                                cluster.address(),
                                "--ca",
                                cluster.ca().toString())
                        .out())
                .contains("anonymous");
        assertThat(now).hasValue(Instant.EPOCH);

        uid = 2001;
        CommandRun down = run("whoami");

        assertThat(down.code()).isEqualTo(ExitCode.UNAVAILABLE);
        assertThat(down.err()).contains(socket + " does not answer");
        assertThat(now).hasValue(Instant.ofEpochSecond(120));
    }

    @Test
    void aSlowNameServiceIsUnavailableAndNoRefusal() throws IOException {
        answer("error=timed out\ntemporary=true\n");

        assertThat(run("whoami").code()).isEqualTo(ExitCode.UNAVAILABLE);
    }

    @Test
    void aSystemAccountGoesOnWithoutAToken() throws IOException {
        answer("error=root is a system account\n");
        try (FakeCluster plain = new FakeCluster()) {
            // This address reaches this machine, but is no loopback address.
            String server = plain.address().replace("127.0.0.1", "0.0.0.0");
            assertThat(run("job", "list", "--server", server).code()).isEqualTo(ExitCode.REFUSED);

            uid = 0;

            assertThat(run("job", "list", "--server", server).code()).isZero();
            assertThat(run("whoami", "--server", cluster.address()).err()).contains("root is a system account");
        }
    }

    @Test
    void theNextSocketAnswersAndTheFailureOfTheFirstIsKept() throws IOException {
        StringBuilder failure = new StringBuilder();
        LoginClient login = new LoginClient(Caller.SELF, List.of(home.resolve("down"), socket));

        assertThat(login.ask(failure::append).token()).isEqualTo("alice");
        assertThat(failure).contains("down does not answer");
    }

    private LoginToken token(CliContext.Pause pause) throws IOException {
        LoginClient login = new LoginClient(Caller.SELF, List.of(socket));
        return new LoginToken(login, login.ask(), now::get, pause);
    }

    private void pass(Duration length) {
        now.updateAndGet(before -> before.plus(length));
    }

    @Test
    void aLongCommandRefreshesItsTokenAndRidesOutARestart() throws IOException {
        LoginToken token = token(length -> {
            try {
                vouch("third");
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            }
        });
        vouch("second");
        pass(Duration.ofSeconds(199));
        assertThat(token.get()).isEqualTo("alice");
        pass(Duration.ofSeconds(1));
        assertThat(token.get()).isEqualTo("second");

        stopService();
        pass(Duration.ofSeconds(200));
        assertThat(token.get()).isEqualTo("second");
        pass(LoginToken.GRACE);
        assertThat(token.get()).isEqualTo("third");
    }

    @Test
    void aServiceThatStaysDownEndsTheWait() throws IOException {
        LoginToken token = token(this::pass);
        stopService();
        pass(Duration.ofHours(1));

        assertThatThrownBy(token::get).hasMessageContaining("does not answer");
    }

    @Test
    void anExposedTokenAndOneThatEndsSoonGetWarnings() throws IOException {
        Path file = Files.writeString(home.resolve("token"), "bob");
        environment.putAll(Map.of(
                "SSCTL_SERVER",
                cluster.address(),
                "SSCTL_CA",
                cluster.ca().toString(),
                "SSCTL_TOKEN_FILE",
                file.toString()));
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-----"));
        cluster.expiresMillis = Duration.ofDays(15).toMillis();
        assertThat(run("whoami").err()).doesNotContain("warning");

        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
        pass(Duration.ofDays(2));

        assertThat(run("whoami").err()).contains("everybody may read the token in " + file, "this token expires");
    }
}
