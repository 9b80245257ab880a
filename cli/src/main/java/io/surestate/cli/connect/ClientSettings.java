package io.surestate.cli.connect;

import io.surestate.cli.oidc.LoginStore;
import io.surestate.client.Endpoint;
import io.surestate.tls.CertifiedKey;
import io.surestate.tls.TlsStore;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;

/**
 * All that a client is made from, so that commands with equal settings may use the same one. Certificates count as they
 * were loaded; a token file counts by its name, because it is read for each call.
 */
record ClientSettings(
        List<Endpoint> servers,
        CredentialSetting.Source source,
        Optional<LoginStore.Login> login,
        Optional<List<X509Certificate>> authorities,
        Optional<CertifiedKey> key) {
    ClientSettings(
            List<Endpoint> servers,
            CredentialSetting.Source source,
            Optional<LoginStore.Login> login,
            Optional<TlsStore> tls) {
        this(servers, source, login, tls.map(TlsStore::authorities), tls.flatMap(TlsStore::key));
    }

    /** Leaves out the secrets. */
    @Override
    public String toString() {
        return "ClientSettings" + servers;
    }
}
