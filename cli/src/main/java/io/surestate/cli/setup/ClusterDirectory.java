package io.surestate.cli.setup;

import io.surestate.api.Roles;
import io.surestate.api.Tokens;
import io.surestate.api.v1.Role;
import io.surestate.client.Credentials;
import io.surestate.command.CliException;
import io.surestate.manifest.config.ConfigFile;
import io.surestate.tls.CertificateAuthority;
import io.surestate.tls.TlsFiles;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** The operator's directory with the authority, the admin token and a directory for each host and client. Not thread-safe. */
public final class ClusterDirectory {
    public static final Duration HOST_VALIDITY = Duration.ofDays(3 * 365);
    static final Duration CLIENT_VALIDITY = Duration.ofDays(365);

    private static final String SERVER = "server";
    private static final String AGENT = "agent";
    private static final String LOGIN = "login";

    private final Path root;
    private final Issuer issuer;

    private ClusterDirectory(Path root, InstantSource time) {
        this.root = root;
        this.issuer = new Issuer(root, time);
    }

    /** Creates the authority and the admin token in a new or empty directory. No host is enrolled yet. */
    public static ClusterDirectory create(Path root, String clusterId, List<HostSpec> servers, InstantSource time) {
        if (Files.isRegularFile(root) || !PrivateFiles.list(root).isEmpty()) {
            throw CliException.refused(
                    "ALREADY_EXISTS: " + root + " (expected: a new or empty directory in --dir; nothing was changed)");
        }
        ClusterDirectory directory = new ClusterDirectory(root, time);
        directory.issuer.create();
        SecretKeyFile.create(root.resolve(SecretKeyFile.NAME));
        String token = Tokens.generate();
        ClusterSpec spec = new ClusterSpec(
                clusterId,
                Tokens.sha256Hex(token),
                servers.stream().map(HostSpec::toString).toList());
        PrivateFiles.write(directory.adminToken(), token + "\n");
        PrivateFiles.write(directory.adminConfig(), spec.clientConfig("tokenFile: admin.token\n"));
        PrivateFiles.write(directory.specFile(), ConfigFile.write(spec));
        return directory;
    }

    static ClusterDirectory open(Path root, InstantSource time) {
        ClusterDirectory directory = new ClusterDirectory(root, time);
        if (!Files.exists(directory.specFile())) {
            throw CliException.usage("--dir: " + root
                    + " has no readable cluster.yaml (expected: the directory that \"ssctl cluster init\" wrote)");
        }
        return directory;
    }

    /** Writes a server's certificate and configuration; one that {@code joins} is added to the list of servers. */
    public void enrolServer(HostSpec host, boolean joins, List<String> altNames, Duration validity) {
        ClusterSpec spec = spec();
        TlsFiles files = serverFiles(host.name());
        Path secretKeys = root.resolve(SecretKeyFile.NAME);
        // A new key would differ from that of the running servers.
        boolean hasKeys = Files.exists(secretKeys);
        writeConfig(
                files,
                hostDirectory(host.name()).resolve("surestated.yaml"),
                spec.serverConfig(host, joins) + (hasKeys ? "secretKeyFile: " + SecretKeyFile.NAME + "\n" : ""));
        if (hasKeys) {
            SecretKeyFile.copy(secretKeys, hostDirectory(host.name()).resolve(SecretKeyFile.NAME));
        }
        writeInstaller(host);
        List<String> names = Stream.concat(Stream.of(host.host(), "localhost", "127.0.0.1"), altNames.stream())
                .toList();
        issuer.issue(files, CertificateAuthority.subject(host.name(), SERVER, ""), names, validity);
        if (joins) {
            PrivateFiles.write(specFile(), ConfigFile.write(spec.with(host)));
        }
    }

    public void enrolAgent(HostSpec host, Duration validity) {
        TlsFiles files = agentFiles(host.name());
        writeConfig(files, hostDirectory(host.name()).resolve("surestate-agent.yaml"), spec().agentConfig(host));
        writeInstaller(host);
        issuer.issue(files, CertificateAuthority.subject(host.name(), AGENT, ""), List.of(), validity);
    }

    public void enrolLoginHost(HostSpec host, Duration validity) {
        TlsFiles files = loginFiles(host.name());
        writeConfig(files, hostDirectory(host.name()).resolve("surestate-login.yaml"), spec().loginConfig());
        writeInstaller(host);
        issuer.issue(files, CertificateAuthority.subject(host.name(), LOGIN, ""), List.of(), validity);
    }

    void enrolClient(String name, Role role, String tenant, Duration validity) {
        TlsFiles files = clientFiles(name);
        writeConfig(
                files,
                clientDirectory(name).resolve("ssctl.yaml"),
                spec().clientConfig("cert: client.pem\nkey: client.key\n"));
        issuer.issue(files, CertificateAuthority.subject(name, Roles.name(role), tenant), List.of(), validity);
    }

    /** The certificate is written last, so an interrupted enrolment can be repeated. */
    private static void writeConfig(TlsFiles files, Path config, String text) {
        if (Files.exists(files.cert())) {
            throw CliException.refused("ALREADY_EXISTS: " + files.cert()
                    + " (expected: a new name; \"ssctl cluster renew\" replaces certificates)");
        }
        if (!Files.exists(config)) {
            PrivateFiles.write(config, text);
        }
    }

    private void writeInstaller(HostSpec host) {
        try (InputStream script = Objects.requireNonNull(ClusterDirectory.class.getResourceAsStream("install.sh"))) {
            PrivateFiles.write(
                    hostDirectory(host.name()).resolve("install.sh"),
                    new String(script.readAllBytes(), StandardCharsets.UTF_8));
        } catch (IOException damagedJar) {
            throw new UncheckedIOException(damagedJar);
        }
    }

    /** The certificates of every host and client that has a directory. */
    List<TlsFiles> issued() {
        return Stream.of("hosts", "clients")
                .flatMap(kind -> PrivateFiles.list(root.resolve(kind)).stream())
                .map(directory -> directory.getFileName().toString())
                .distinct()
                .flatMap(name -> issued(name).stream())
                .toList();
    }

    List<TlsFiles> issued(String name) {
        return Stream.of(serverFiles(name), agentFiles(name), loginFiles(name), clientFiles(name))
                .filter(files -> Files.exists(files.cert()))
                .toList();
    }

    Issuer issuer() {
        return issuer;
    }

    public String bootstrapTokenSha256() {
        return spec().bootstrapTokenSha256();
    }

    public Credentials adminCredentials() {
        try {
            String token = Files.readString(adminToken());
            return Credentials.tls(issuer.bundle()).withToken(() -> token);
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    public Path adminConfig() {
        return root.resolve("ssctl.yaml");
    }

    Path adminToken() {
        return root.resolve("admin.token");
    }

    Path hostDirectory(String name) {
        return root.resolve("hosts").resolve(name);
    }

    Path clientDirectory(String name) {
        return root.resolve("clients").resolve(name);
    }

    public TlsFiles serverFiles(String name) {
        return files(hostDirectory(name).resolve("tls"), SERVER);
    }

    public TlsFiles agentFiles(String name) {
        return files(hostDirectory(name).resolve("tls"), AGENT);
    }

    public TlsFiles loginFiles(String name) {
        return files(hostDirectory(name).resolve("tls"), LOGIN);
    }

    private TlsFiles clientFiles(String name) {
        return files(clientDirectory(name), "client");
    }

    private static TlsFiles files(Path directory, String kind) {
        return new TlsFiles(
                directory.resolve("ca.pem"), directory.resolve(kind + ".pem"), directory.resolve(kind + ".key"));
    }

    private ClusterSpec spec() {
        return ConfigFile.read(specFile(), ClusterSpec.class);
    }

    private Path specFile() {
        return root.resolve("cluster.yaml");
    }
}
