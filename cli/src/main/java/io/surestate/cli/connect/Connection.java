package io.surestate.cli.connect;

import io.surestate.cli.BorrowedClient;
import io.surestate.cli.CliContext;
import io.surestate.cli.CliException;
import io.surestate.cli.input.Durations;
import io.surestate.cli.oidc.LoginStore;
import io.surestate.client.ClusterClient;
import io.surestate.client.Credentials;
import io.surestate.client.Endpoint;
import io.surestate.manifest.Quantity;
import io.surestate.manifest.config.ConfigException;
import io.surestate.manifest.oidc.HttpsProxy;
import io.surestate.tls.TlsStore;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** Holds the global options (servers, credentials, tenant, timeout) and opens sessions with them. Not thread-safe. */
public final class Connection {
    private final CliContext context;

    @Option(
            names = "--server",
            paramLabel = "HOST:PORT[,...]",
            scope = ScopeType.INHERIT,
            order = 1_000,
            description = "Server addresses, in any order. Default: SSCTL_SERVER, else server: in "
                    + "the configuration file (SSCTL_CONFIG or ~/.config/surestate/config.yaml), else 127.0.0.1:7300.")
    private String server = "";

    @Option(
            names = "--tenant",
            paramLabel = "TENANT",
            scope = ScopeType.INHERIT,
            order = 1_001,
            description =
                    "Tenant to act on. Default: your own; without one, default, and all tenants in lists and for ids.")
    private String tenant = "";

    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            scope = ScopeType.INHERIT,
            order = 1_002,
            description = "Timeout of each request, such as 500ms or 1m. Default: 15s.")
    private String timeout = "15s";

    @Option(
            names = "--ca",
            paramLabel = "FILE",
            scope = ScopeType.INHERIT,
            order = 1_003,
            description =
                    "CA certificate of the cluster; turns on TLS. Default: SSCTL_CA, else ca: in the configuration file.")
    private String ca = "";

    @Option(
            names = "--cert",
            paramLabel = "FILE",
            scope = ScopeType.INHERIT,
            order = 1_004,
            description = "Client certificate. Default: SSCTL_CERT, else cert:.")
    private String cert = "";

    @Option(
            names = "--key",
            paramLabel = "FILE",
            scope = ScopeType.INHERIT,
            order = 1_005,
            description = "Its private key. Default: SSCTL_KEY, else key:.")
    private String key = "";

    @Option(
            names = "--token-file",
            paramLabel = "FILE",
            scope = ScopeType.INHERIT,
            order = 1_006,
            description =
                    "File with a bearer token. Default: the token in SSCTL_TOKEN, else SSCTL_TOKEN_FILE, else token: or tokenFile:.")
    private String tokenFile = "";

    @Option(
            names = "--plaintext",
            scope = ScopeType.INHERIT,
            order = 1_007,
            description = "Connect without TLS and credentials, whatever is configured.")
    private boolean plaintext;

    @Option(
            names = "--region",
            paramLabel = "NAME",
            scope = ScopeType.INHERIT,
            order = 1_007,
            description =
                    "Call the servers of this region, with --token-file or --cert, or as ~/.config/surestate/regions/NAME.yaml says.")
    private String region = "";

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            scope = ScopeType.INHERIT,
            order = 1_008,
            description = "Show this help and exit.")
    private boolean help;

    public Connection(CliContext context) {
        this.context = context;
    }

    /** Opens a session; no connection is made before the first call. */
    public Session open() {
        if (!region.isEmpty()) {
            context.caller().requireOwnProcess();
            return new RegionConnection(context, this, region).open(options(), timeout());
        }
        checkFiles(Stream.of(
                        UserConfig.file(context.environment(), context.home()),
                        UserConfig.directory(context.environment(), context.home())
                                .resolve("config.yaml"))
                .map(Path::toString));
        return openWith(options(), servers());
    }

    Session open(Credentials credentials) {
        return open(servers(), timeout(), credentials);
    }

    /** To the usual servers, without the credentials of the command line, which are for another region. */
    Session openHome() {
        return openWith(options().withoutIdentity(), servers());
    }

    /** Settings are read at the paths given, which must therefore mean here what they mean to the caller. */
    private void checkFiles(Stream<String> names) {
        if (names.filter(name -> !name.isEmpty())
                .anyMatch(name -> !context.caller().file(name).equals(Path.of(name)))) {
            context.caller().requireOwnProcess();
        }
    }

    private List<Endpoint> servers() {
        return new ServerSetting(context.environment(), context.home()).servers(server);
    }

    private CredentialSetting setting() {
        return new CredentialSetting(context.environment(), context.home());
    }

    private CredentialSetting.Source options() {
        return new CredentialSetting.Source(ca, cert, key, "", tokenFile);
    }

    boolean hasExplicitIdentity() {
        return options().hasIdentity() || setting().variables().hasIdentity();
    }

    String requiredCa() {
        String file = plaintext ? "" : setting().resolve(options(), servers()).ca();
        if (file.isEmpty()) {
            throw CliException.usage("--ca: absent (expected: the cluster's CA certificate; a login needs TLS)");
        }
        return file;
    }

    LoginStore logins() {
        return logins(requiredCa(), servers());
    }

    private LoginStore logins(String caFile, List<Endpoint> servers) {
        return new LoginStore(
                UserConfig.directory(context.environment(), context.home()).resolve("logins"),
                Path.of(caFile),
                servers,
                HttpsProxy.of(context.environment()));
    }

    /** A login ranks below options and variables, and above the configuration file. */
    private Optional<LoginStore.Login> login(String caFile, List<Endpoint> servers) {
        return caFile.isEmpty() || hasExplicitIdentity()
                ? Optional.empty()
                : logins(caFile, servers).login();
    }

    private Session openWith(CredentialSetting.Source options, List<Endpoint> servers) {
        Duration limit = timeout();
        if (plaintext && !options.equals(CredentialSetting.Source.NONE)) {
            throw CliException.usage(
                    "--plaintext: given with credentials (expected: no --ca, --cert, --key or --token-file)");
        }
        CredentialSetting.Source source = plaintext ? options : setting().resolve(options, servers);
        checkFiles(Stream.of(source.ca(), source.cert(), source.key(), source.tokenFile()));
        Optional<LoginStore.Login> login = login(source.ca(), servers);
        CredentialSetting.Source used = login.isPresent() ? source.withoutIdentity() : source;
        Optional<TlsStore> certificates = CredentialSetting.certificates(used);
        Credentials loaded = CredentialSetting.load(used, certificates);
        Credentials credentials = login.map(found -> loaded.withToken(found.token(context.time())))
                .orElse(loaded);
        ClientSettings settings = new ClientSettings(servers, used, login, certificates);
        context.caller().commit();
        return session(
                context.caller().client(settings, () -> new ClusterClient(servers, context.random(), credentials)),
                servers,
                limit);
    }

    /** The command with which this user reaches a local server without TLS, given the environment and configuration. */
    public String commandFor(Endpoint local) {
        List<Endpoint> servers = List.of(local);
        try {
            boolean isDefault = new ServerSetting(context.environment(), context.home())
                    .servers("")
                    .equals(servers);
            boolean plain = new CredentialSetting(context.environment(), context.home())
                    .resolve(CredentialSetting.Source.NONE, servers)
                    .equals(CredentialSetting.Source.NONE);
            return "ssctl" + (isDefault ? "" : " --server " + local) + (plain ? "" : " --plaintext");
        } catch (ConfigException | CliException malformed) {
            return "ssctl --server " + local + " --plaintext";
        }
    }

    /** Opens a session with these servers, timeout and credentials, ignoring the options. */
    public Session open(List<Endpoint> servers, Duration limit, Credentials credentials) {
        context.caller().commit();
        return session(BorrowedClient.once(new ClusterClient(servers, context.random(), credentials)), servers, limit);
    }

    private Session session(BorrowedClient client, List<Endpoint> servers, Duration limit) {
        return new Session(
                client,
                limit,
                tenant,
                context.random(),
                () -> context.err()
                        .println("ssctl: waiting up to " + Quantity.formatDuration(limit.toMillis())
                                + " for an answer from "
                                + servers.stream().map(Endpoint::toString).collect(Collectors.joining(", "))));
    }

    /** The options with which another {@code ssctl} process reaches the same servers as the same principal. */
    public List<String> arguments() {
        List<String> words = new ArrayList<>(plaintext ? List.of("--plaintext") : List.of());
        Stream.of(
                        "--server=" + server,
                        "--region=" + region,
                        "--ca=" + ca,
                        "--cert=" + cert,
                        "--key=" + key,
                        "--token-file=" + tokenFile)
                .filter(option -> option.indexOf('=') < option.length() - 1)
                .forEach(words::add);
        return words;
    }

    private Duration timeout() {
        return Durations.of("--timeout", timeout);
    }

    /** Empty = not given. */
    public String tenant() {
        return tenant;
    }

    boolean helpRequested() {
        return help;
    }
}
