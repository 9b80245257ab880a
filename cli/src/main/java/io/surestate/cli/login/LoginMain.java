package io.surestate.cli.login;

import io.surestate.api.Names;
import io.surestate.api.Roles;
import io.surestate.api.v1.GetMembersRequest;
import io.surestate.api.v1.Role;
import io.surestate.client.ClusterClient;
import io.surestate.client.Credentials;
import io.surestate.client.discovery.KnownServers;
import io.surestate.client.discovery.ServerDiscovery;
import io.surestate.command.ExitCode;
import io.surestate.daemon.ServiceManager;
import io.surestate.daemon.login.LoginSocket;
import io.surestate.manifest.config.ConfigException;
import io.surestate.manifest.config.ConfigFile;
import io.surestate.tls.CertificateReloader;
import io.surestate.tls.Certificates;
import io.surestate.tls.TlsException;
import io.surestate.tls.TlsStore;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.random.RandomGenerator;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code surestate-login}: serves the login socket, reloads its certificate and follows the servers, until a signal ends it. */
@Command(
        name = "surestate-login",
        description = "Give the accounts of this host short-lived tokens for a Surestate cluster.",
        footer = {
            "",
            "Exit code 2 means that the configuration was refused.",
            "",
            "Example:",
            "  surestate-login --config /etc/surestate-login/surestate-login.yaml"
        })
public final class LoginMain implements Callable<Integer> {
    @Option(names = "--config", required = true, paramLabel = "FILE", description = "Configuration file (YAML).")
    private Path configFile = Path.of("");

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Show this help and exit.")
    @SuppressWarnings("UnusedVariable") // picocli reads it.
    private boolean help;

    private final PrintWriter log;

    LoginMain(PrintWriter log) {
        this.log = log;
    }

    public static void main(String[] args) {
        PrintWriter log = new PrintWriter(System.err, true, StandardCharsets.UTF_8);
        System.exit(new CommandLine(new LoginMain(log)).execute(args));
    }

    @Override
    @SuppressWarnings("try") // The socket serves on threads of its own.
    public Integer call() throws InterruptedException {
        try {
            LoginConfig config = ConfigFile.read(configFile, LoginConfig.class);
            TlsStore tls = TlsStore.ofAgent(config.tls().relativeTo(configFile));
            requireLoginRole(tls.certificate().orElseThrow());
            KnownServers servers = new KnownServers(
                    config.servers(),
                    config.dataDir().resolve("servers"),
                    line -> log.println("surestate-login: " + line));
            try (LoginSocket socket = LoginSocket.open(config.socket(), servers::addresses, tls);
                    ServiceManager systemd = ServiceManager.ofThisProcess()) {
                log.println("surestate-login: listening at " + config.socket() + " with " + tls);
                systemd.ready("listening");
                return followForever(tls, servers);
            } catch (IOException unusable) {
                throw new ConfigException("socket: " + config.socket() + ": " + unusable.getMessage()
                        + " (expected: a path that this account can create)");
            }
        } catch (ConfigException | TlsException refused) {
            log.println("surestate-login: " + refused.getMessage());
            return ExitCode.USAGE;
        }
    }

    private static void requireLoginRole(X509Certificate certificate) {
        if (!Certificates.attribute(certificate, "O").equals(Optional.of(Roles.name(Role.ROLE_LOGIN)))) {
            throw new ConfigException("tls.cert: " + Certificates.describe(certificate)
                    + " (expected: one from ssctl cluster enrol HOST --role login)");
        }
    }

    private int followForever(TlsStore tls, KnownServers servers) throws InterruptedException {
        CertificateReloader reloader = CertificateReloader.ofHost(
                tls,
                Roles.name(Role.ROLE_LOGIN),
                name -> Names.subdomainProblem("CN", name).isEmpty(),
                servers::sockets);
        RandomGenerator random = new SecureRandom();
        ClusterClient client = servers.newClient(random, Credentials.tls(tls));
        ServerDiscovery discovery = new ServerDiscovery(servers, random, Credentials.tls(tls));
        String reported = "now using " + tls;
        while (true) {
            Optional<String> problem = tls.reloadProblem()
                    .map(reason -> "TLS reload failed, keeping the previous certificates: " + reason)
                    .or(() -> Certificates.validityProblem(tls.certificate().orElseThrow(), Instant.now()));
            String status = problem.orElse("now using " + tls);
            if (!status.equals(reported)) {
                log.println("surestate-login: " + status);
                reported = status;
            }
            discovery.fetch(
                    client,
                    GetMembersRequest.newBuilder()
                            .setTlsReloadFailed(tls.reloadProblem().isPresent())
                            .build());
            discovery.poll();
            Thread.sleep(TlsStore.RELOAD_MILLIS);
            reloader.poll();
        }
    }
}
