package io.surestate.command.connect;

import io.surestate.api.Roles;
import io.surestate.api.v1.AccessGrpc;
import io.surestate.api.v1.Identity;
import io.surestate.api.v1.WhoAmIRequest;
import io.surestate.client.Credentials;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.ExitCode;
import io.surestate.command.oidc.OidcClient;
import io.surestate.command.oidc.OidcTokens;
import io.surestate.manifest.oidc.HttpsProxy;
import io.surestate.manifest.oidc.OidcProvider;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Signs in with OpenID Connect ({@code ssctl login}). */
@Command(
        description = "Sign in through your organization's OpenID Connect provider.",
        footer = {"", "Example:", "  ssctl login --issuer https://sso.example.com --client-id surestate"})
public final class Login implements Callable<Integer> {
    private static final String SCOPE_DEFAULT = "openid profile email offline_access";

    private final CliContext context;
    private final Connection connection;

    @Option(
            names = "--issuer",
            paramLabel = "URL",
            description = "The provider's URL. Default: oidc.issuer in the configuration file.")
    private String issuer = "";

    @Option(
            names = "--client-id",
            paramLabel = "ID",
            description = "Client id of this cluster at the provider. Default: oidc.clientId.")
    private String clientId = "";

    @Option(
            names = "--issuer-ca",
            paramLabel = "FILE",
            description = "CA certificate of the provider. Default: oidc.ca, else those that Java trusts.")
    private String issuerCa = "";

    @Option(
            names = "--scope",
            paramLabel = "SCOPES",
            description = "Space-separated scopes. Default: oidc.scope, else " + SCOPE_DEFAULT + ".")
    private String scope = "";

    public Login(CliContext context, Connection connection) {
        this.context = context;
        this.connection = connection;
    }

    @Override
    public Integer call() {
        UserConfig.Oidc configured =
                Objects.requireNonNullElse(new UserFiles(context).config().oidc(), UserConfig.Oidc.EMPTY);
        OidcClient client = client(configured);
        Credentials tls = new CredentialFiles(context)
                .load(new CredentialSetting.Source(connection.requiredCa(), "", "", "", ""));
        OidcTokens tokens;
        try {
            tokens = client.authorize(or(or(scope, configured.scope()), SCOPE_DEFAULT), context);
        } catch (IOException e) {
            throw new CliException(
                    ExitCode.UNAVAILABLE,
                    "UNAVAILABLE: OIDC issuer " + client.provider().issuer() + ": " + e.getMessage());
        }
        try (Session session = connection.open(tls.withToken(tokens::idToken))) {
            Identity identity = session.call(AccessGrpc.getWhoAmIMethod(), WhoAmIRequest.getDefaultInstance())
                    .getIdentity();
            connection.logins().save(client, tokens);
            context.out()
                    .println("logged in as " + identity.getPrincipal() + ", role " + Roles.name(identity.getRole())
                            + (identity.getTenant().isEmpty() ? "" : ", tenant " + identity.getTenant()));
        } catch (IOException e) {
            throw CliException.usage("the login cannot be stored: " + e);
        }
        if (connection.hasExplicitIdentity()) {
            context.err().println("ssctl: credentials in options or SSCTL_ variables take precedence over this login");
        }
        return ExitCode.DONE;
    }

    private OidcClient client(UserConfig.Oidc configured) {
        String url = or(issuer, configured.issuer());
        String id = or(clientId, configured.clientId());
        if (url.isEmpty() || id.isEmpty()) {
            throw CliException.usage(
                    "--issuer, --client-id: absent (expected: both, or oidc.issuer and oidc.clientId in the configuration file)");
        }
        OidcProvider.urlProblem("--issuer", url).ifPresent(problem -> {
            throw CliException.usage(problem);
        });
        String ca = or(issuerCa, new CredentialSetting(new UserFiles(context)).path(configured.ca()));
        return new OidcClient(
                new OidcProvider(
                        url,
                        ca.isEmpty() ? "" : Path.of(ca).toAbsolutePath().toString(),
                        HttpsProxy.of(context.environment())),
                id);
    }

    private static String or(String given, @Nullable String fallback) {
        return given.isEmpty() && fallback != null ? fallback : given;
    }
}
