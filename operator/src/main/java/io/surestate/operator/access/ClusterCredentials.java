package io.surestate.operator.access;

import io.fabric8.kubernetes.api.model.Secret;
import io.surestate.api.Tokens;
import io.surestate.operator.crd.Problem;
import io.surestate.operator.crd.SurestateCluster;
import io.surestate.operator.kube.Metadata;
import io.surestate.operator.spec.ClusterNames;
import io.surestate.operator.spec.ClusterSpec;
import io.surestate.tls.CertificateAuthority;
import io.surestate.tls.CertificateAuthority.Validity;
import io.surestate.tls.Certificates;
import io.surestate.tls.CertifiedKey;
import io.surestate.tls.Pem;
import io.surestate.tls.TlsException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The Secrets of one cluster. Those of the authority and the admin have no owner, so that they outlast the resource as
 * the volumes do. All others can be issued again from them.
 */
public record ClusterCredentials(SecretStore secrets, ClusterNames names, Instant now) {
    private static final String CERTIFICATE = "tls.crt";
    private static final String KEY = "tls.key";
    private static final String ENCRYPTION_KEYS = "secrets.key";
    private static final String TOKEN = "admin.token";
    private static final Duration AUTHORITY_LIFETIME = Duration.ofDays(3650);
    private static final Duration AUTHORITY_WARNING = Duration.ofDays(90);
    private static final int RANDOM_BYTES = 32;
    private static final SecureRandom RANDOM = new SecureRandom();

    /**
     * Creates what is missing and renews what is due.
     *
     * @param exists whether the cluster has data, and so must keep its authority
     * @return the SHA-256 of the admin token
     */
    public String reconcile(SurestateCluster owner, ClusterSpec spec, boolean exists) {
        Map<String, String> root = authorityFiles(exists);
        CertificateAuthority authority = parse(root);
        secrets.write(names.cluster(), names.authority(), root, Optional.empty());
        Duration lifetime = spec.certificateLifetime();

        Keyring servers = new Keyring(secrets.cached(names.servers()), authority, lifetime, now);
        for (int ordinal = 0; ordinal < ClusterSpec.SERVERS_MAX; ordinal++) {
            String id = names.server(ordinal);
            List<String> hosts = new ArrayList<>(List.of(names.host(id), "localhost", "127.0.0.1"));
            hosts.addAll(names.serviceHosts());
            hosts.addAll(spec.altNames());
            servers.certify(id, id, "server", hosts);
        }
        servers.files().put(ENCRYPTION_KEYS, root.get(ENCRYPTION_KEYS));
        secrets.write(names.cluster(), names.servers(), servers.files(), Optional.of(owner));

        Keyring operator = new Keyring(secrets.cached(names.operator()), authority, lifetime, now)
                .certify(Keyring.CLIENT, Metadata.OPERATOR, "admin", List.of());
        secrets.write(names.cluster(), names.operator(), operator.files(), Optional.of(owner));

        // Not from the cache: one that is behind would replace the token.
        Map<String, String> admin =
                new Keyring(SecretStore.files(secrets.fetch(names.admin())), authority, lifetime, now).files();
        String token = admin.computeIfAbsent(TOKEN, absent -> Tokens.generate());
        admin.put(
                "ssctl.yaml",
                "server: " + String.join(",", names.endpoints()) + "\nca: ca.pem\ntokenFile: " + TOKEN + "\n");
        secrets.write(names.cluster(), names.admin(), admin, Optional.empty());
        return Tokens.sha256Hex(token.strip());
    }

    /** The authority as last written; empty if its Secret is absent or not usable. */
    public Optional<CertificateAuthority> authority() {
        try {
            return Optional.of(parse(secrets.cached(names.authority())));
        } catch (Problem reportedWithTheServers) {
            return Optional.empty();
        }
    }

    /** A warning if the authority, which is not renewed, expires soon. */
    public Optional<Problem> expiryWarning() {
        return authority()
                .map(authority -> Certificates.expiry(authority.signer().certificate()))
                .filter(expiry -> expiry.isBefore(now.plus(AUTHORITY_WARNING)))
                .map(expiry -> new Problem(
                        "AuthorityExpiring",
                        "The certificate authority expires at " + expiry + ". Remove " + CERTIFICATE + " and " + KEY
                                + " from the Secret " + names.authority() + " to get a new one."));
    }

    private Map<String, String> authorityFiles(boolean exists) {
        Optional<Secret> stored = secrets.fetch(names.authority());
        if (stored.isEmpty() && exists) {
            throw new Problem(
                    "SecretMissing",
                    "The Secret " + names.authority() + " is missing, so nothing is changed and no certificate is"
                            + " renewed. Restore it, or get a new authority, which all clients must then trust, with:"
                            + " kubectl -n " + names.namespace() + " create secret generic " + names.authority());
        }
        Map<String, String> files = SecretStore.files(stored);
        if (!files.containsKey(CERTIFICATE) && !files.containsKey(KEY)) {
            CertifiedKey created = CertificateAuthority.create(Validity.from(now, AUTHORITY_LIFETIME))
                    .signer();
            files.put(CERTIFICATE, Pem.encode(created.chain()));
            files.put(KEY, Pem.encode(created.key()));
        }
        // The servers' copy still decrypts the secrets of tenants.
        files.computeIfAbsent(
                ENCRYPTION_KEYS,
                absent -> SecretStore.files(secrets.fetch(names.servers()))
                        .getOrDefault(ENCRYPTION_KEYS, Base64.getEncoder().encodeToString(random()) + "\n"));
        return files;
    }

    private CertificateAuthority parse(Map<String, String> files) {
        try {
            return new CertificateAuthority(CertifiedKey.parse(
                    "Secret " + names.authority(), files.getOrDefault(CERTIFICATE, ""), files.getOrDefault(KEY, "")));
        } catch (TlsException unusable) {
            throw new Problem(
                    "SecretInvalid",
                    unusable.getMessage() + ". Correct " + CERTIFICATE + " and " + KEY
                            + ", or remove both to get a new authority.");
        }
    }

    private static byte[] random() {
        byte[] bytes = new byte[RANDOM_BYTES];
        RANDOM.nextBytes(bytes);
        return bytes;
    }
}
