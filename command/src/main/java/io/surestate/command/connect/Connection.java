package io.surestate.command.connect;

import io.surestate.api.JobTokens;
import io.surestate.api.Roles;
import io.surestate.api.Tokens;
import io.surestate.client.ClusterClient;
import io.surestate.client.Credentials;
import io.surestate.client.Endpoint;
import io.surestate.client.discovery.ServerAddresses;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.input.Durations;
import io.surestate.command.oidc.LoginStore;
import io.surestate.manifest.Quantity;
import io.surestate.manifest.config.ConfigException;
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
    private static final String TIMEOUT_DEFAULT = "15s";

    private final CliContext context;
    private final UserFiles files;
    private Optional<String> loginFailure = Optional.empty();
    private boolean silent;

    @Option(
            names = "--server",
            paramLabel = "HOST:PORT[,...]",
            scope = ScopeType.INHERIT,
            order = 1_000,
            description =
                    "Server addresses, in any order. Default: SSCTL_SERVER, else server: in "
                            + "the configuration file (SSCTL_CONFIG or ~/.config/surestate/config.yaml), else those of the login service, else 127.0.0.1:7300.")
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
    private Optional<String> timeout = Optional.empty();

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
            names = "--on-behalf-of",
            paramLabel = "PERSON",
            scope = ScopeType.INHERIT,
            order = 1_006,
            description = "The person for whom a portal acts.")
    private Optional<String> person = Optional.empty();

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
        this.files = new UserFiles(context);
    }

    /** Opens a session; no connection is made before the first call. */
    public Session open() {
        if (!region.isEmpty()) {
            context.caller().requireOwnProcess();
            return new RegionConnection(context, this, files, region).open(options(), timeout());
        }
        return openWith(options());
    }

    Session open(Credentials credentials) {
        return open(servers(), timeout(), credentials);
    }

    /** Opens a session with the usual servers. It leaves out the credentials of the command line, which are for another region. */
    Session openHome() {
        return openWith(options().withoutIdentity());
    }

    private List<Endpoint> servers() {
        return new ServerSetting(files).servers(server);
    }

    private CredentialSetting setting() {
        return new CredentialSetting(files);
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
        return LocalCredentials.logins(context, loginDirectory(), Path.of(requiredCa()), servers());
    }

    private Path loginDirectory() {
        return files.directory().resolve("logins");
    }

    /** An OIDC login ranks below options and variables, and above the configuration file. */
    private Optional<LoginStore.Login> oidcLogin(String caFile, List<Endpoint> servers) {
        return caFile.isEmpty()
                        || hasExplicitIdentity()
                        || context.caller().status(loginDirectory()).isEmpty()
                ? Optional.empty()
                : LocalCredentials.logins(context, loginDirectory(), Path.of(caFile), servers)
                        .login();
    }

    private Session sessionOf(JobIdentity job, List<Endpoint> servers, Duration limit) {
        CredentialFiles reader = new CredentialFiles(context);
        return session(servers, limit, reader.load(job.source(), reader.certificates(job.source())), () -> {});
    }

    private Session openWith(CredentialSetting.Source options) {
        Optional<List<Endpoint>> given = new ServerSetting(files).given(server);
        List<Endpoint> servers = given.orElse(ServerSetting.DEFAULT);
        Duration limit = timeout();
        if (plaintext && !options.equals(CredentialSetting.Source.NONE)) {
            throw CliException.usage(
                    "--plaintext: given with credentials (expected: no --ca, --cert, --key or --token-file)");
        }
        // With the account's own credentials, the jobs that a parent submits would not end with it.
        boolean isParent = context.environment().containsKey(JobTokens.CHILDREN_VARIABLE)
                && !plaintext
                && server.isEmpty()
                && options.equals(CredentialSetting.Source.NONE)
                && !hasExplicitIdentity();
        Optional<JobIdentity> parent =
                isParent ? JobIdentity.of(context.caller(), context.environment()) : Optional.empty();
        if (parent.isPresent()) {
            return sessionOf(parent.get(), servers, limit);
        }
        CredentialSetting.Source source = plaintext ? options : setting().resolve(options, servers);
        Optional<LoginStore.Login> oidc = oidcLogin(source.ca(), servers);
        CredentialSetting.Source used = oidc.isPresent() ? source.withoutIdentity() : source;
        CredentialFiles reader = new CredentialFiles(context);
        Optional<TlsStore> certificates = reader.certificates(used);
        Optional<HostLogin> host = plaintext || oidc.isPresent() || used.hasIdentity()
                ? Optional.empty()
                : HostLogin.find(
                        context,
                        given,
                        certificates,
                        limit,
                        this::announceWait,
                        why -> loginFailure = Optional.of(why));
        if (host.isPresent()) {
            HostLogin login = host.get();
            return session(
                    login.servers(), limit, Credentials.tls(login.trusted()).withToken(login.token()), () -> {});
        }
        Optional<JobIdentity> ofJob = plaintext || !used.equals(CredentialSetting.Source.NONE) || !server.isEmpty()
                ? Optional.empty()
                : JobIdentity.of(context.caller(), context.environment())
                        .filter(_ -> NodeServers.include(
                                servers, files.variable(ServerAddresses.FILE_VARIABLE), context.caller()));
        if (ofJob.isPresent()) {
            return sessionOf(ofJob.get(), servers, limit);
        }
        if (!used.token().isEmpty() && !hasExplicitIdentity()) {
            reader.warnIfExposed(files.file(), context.caller().status(files.file()));
        }
        Credentials loaded = reader.load(used, certificates);
        boolean unconfigured = given.isEmpty() && certificates.isEmpty() && timeout.isEmpty();
        return session(
                servers,
                limit,
                oidc.map(found -> loaded.withToken(found.token(context.time()))).orElse(loaded),
                unconfigured ? () -> checkDefault(servers.get(0)) : () -> {});
    }

    private void checkDefault(Endpoint local) {
        DefaultServer.check(local, context.caller(), advice -> {
            announceWait(TIMEOUT_DEFAULT + ", because " + advice);
        });
    }

    /** Leaves out the line that tells of a long wait. */
    public void waitSilently() {
        silent = true;
    }

    private void announceWait(String limitAndCause) {
        if (!silent) {
            context.err().println("ssctl: waiting up to " + limitAndCause);
        }
    }

    /** Returns why the login service gave no token to a command that went on without one. */
    public Optional<String> loginFailure() {
        return loginFailure;
    }

    /** Returns the command with which this user reaches a local server without TLS, given the environment and configuration. */
    public String commandFor(Endpoint local) {
        List<Endpoint> servers = List.of(local);
        try {
            boolean isDefault = new ServerSetting(files)
                    .given("")
                    .orElseGet(() -> LoginClient.of(context).exists() ? List.of() : ServerSetting.DEFAULT)
                    .equals(servers);
            boolean plain =
                    setting().resolve(CredentialSetting.Source.NONE, servers).equals(CredentialSetting.Source.NONE);
            return "ssctl" + (isDefault ? "" : " --server " + local) + (plain ? "" : " --plaintext");
        } catch (ConfigException | CliException malformed) {
            return "ssctl --server " + local + " --plaintext";
        }
    }

    /** Opens a session with these servers, timeout and credentials, ignoring the options. */
    public Session open(List<Endpoint> servers, Duration limit, Credentials credentials) {
        return session(servers, limit, credentials, () -> {});
    }

    private Session session(
            List<Endpoint> servers, Duration limit, Credentials credentials, Runnable beforeConnecting) {
        Runnable onSlowCall = () -> announceWait(Quantity.formatDuration(limit.toMillis()) + " for an answer from "
                + servers.stream().map(Endpoint::toString).collect(Collectors.joining(", ")));
        person.flatMap(name -> Roles.accountProblem("--on-behalf-of", name)).ifPresent(problem -> {
            throw CliException.usage(Tokens.redact(problem));
        });
        ClusterClient client = context.caller()
                .client(
                        servers,
                        context.random(),
                        person.map(credentials::onBehalfOf).orElse(credentials));
        return new Session(
                client,
                limit,
                tenant,
                context.random(),
                new Session.Hooks(context.caller(), client.isConnected() ? () -> {} : beforeConnecting, onSlowCall));
    }

    /** Returns the options with which another {@code ssctl} process reaches the same servers as the same principal. */
    public List<String> arguments() {
        List<String> words = new ArrayList<>(plaintext ? List.of("--plaintext") : List.of());
        Stream.of(
                        "--server=" + server,
                        "--region=" + region,
                        "--ca=" + ca,
                        "--cert=" + cert,
                        "--key=" + key,
                        "--token-file=" + tokenFile,
                        "--on-behalf-of=" + person.orElse(""))
                .filter(option -> option.indexOf('=') < option.length() - 1)
                .forEach(words::add);
        return words;
    }

    private Duration timeout() {
        return Durations.of("--timeout", timeout.orElse(TIMEOUT_DEFAULT));
    }

    /** Returns the tenant, or an empty string if none was given. */
    public String tenant() {
        return tenant;
    }

    boolean helpRequested() {
        return help;
    }
}
