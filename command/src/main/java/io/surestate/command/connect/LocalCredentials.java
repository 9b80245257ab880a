package io.surestate.command.connect;

import io.surestate.client.Endpoint;
import io.surestate.command.Caller;
import io.surestate.command.CliContext;
import io.surestate.command.oidc.LoginStore;
import io.surestate.manifest.oidc.HttpsProxy;
import io.surestate.tls.TlsFiles;
import io.surestate.tls.TlsStore;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Loads the credentials that open their files themselves, to follow or to write changes. Only a process of their owner loads them. */
final class LocalCredentials {
    private LocalCredentials() {}

    static TlsStore trusting(Caller caller, Path ca) {
        caller.requireLocal(ca);
        return TlsStore.trusting(ca);
    }

    static TlsStore withKey(Caller caller, TlsFiles files) {
        Stream.of(files.ca(), files.cert(), files.key()).forEach(caller::requireLocal);
        return TlsStore.ofClient(files);
    }

    static LoginStore logins(CliContext context, Path directory, Path ca, List<Endpoint> servers) {
        Stream.of(directory, ca).forEach(context.caller()::requireLocal);
        return new LoginStore(directory, ca, servers, HttpsProxy.of(context.environment()));
    }
}
