package io.surestate.command.connect;

import io.surestate.api.Names;
import io.surestate.api.v1.ConfigurationGrpc;
import io.surestate.api.v1.GetResourceRequest;
import io.surestate.api.v1.Region;
import io.surestate.client.Credentials;
import io.surestate.client.Endpoint;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Connects to the region that {@code --region} names. The credentials of the usual cluster are never sent to another. */
record RegionConnection(CliContext context, Connection connection, UserFiles files, String name) {
    /**
     * Opens a session with the region's servers.
     *
     * @param options the credentials of the command line
     */
    Session open(CredentialSetting.Source options, Duration timeout) {
        Names.labelProblem("--region", name).ifPresent(problem -> {
            throw CliException.usage(problem);
        });
        Path file = files.directory().resolve("regions/" + name + ".yaml");
        if (Files.exists(file)) {
            UserFiles only = files.only(file);
            if (only.config().serverOrEmpty().isEmpty()) {
                throw CliException.usage(file + ": server: absent (expected: the servers of region " + name + ")");
            }
            List<Endpoint> servers = new ServerSetting(only).servers("");
            return connection.open(
                    servers,
                    timeout,
                    new CredentialFiles(context).load(new CredentialSetting(only).resolve(options, servers)));
        }
        Region region;
        try (Session home = connection.openHome()) {
            region = home.call(
                            ConfigurationGrpc.getGetResourceMethod(),
                            GetResourceRequest.newBuilder()
                                    .setKind("region")
                                    .setName(name)
                                    .build())
                    .getResource()
                    .getRegion();
        }
        if (region.getLocal()) {
            return connection.openHome();
        }
        if (!region.getAuthority().isEmpty() && !options.hasIdentity()) {
            throw CliException.usage("--region " + name
                    + ": no credentials for it (expected: --token-file, --cert and --key, or " + file + ")");
        }
        List<Endpoint> servers =
                region.getAddressesList().stream().map(Endpoint::parse).toList();
        return connection.open(
                servers,
                timeout,
                region.getAuthority().isEmpty() ? Credentials.plaintext() : credentials(region, options));
    }

    private Credentials credentials(Region region, CredentialSetting.Source options) {
        try {
            Path ca = Files.writeString(Files.createTempFile("ssctl-region", ".pem"), region.getAuthority());
            // It is read again when it changes, so it has to stay.
            ca.toFile().deleteOnExit();
            return new CredentialFiles(context)
                    .load(new CredentialSetting.Source(
                            ca.toString(), options.cert(), options.key(), "", options.tokenFile()));
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
