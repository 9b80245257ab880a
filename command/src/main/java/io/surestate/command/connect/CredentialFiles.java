package io.surestate.command.connect;

import io.surestate.client.Credentials;
import io.surestate.command.Caller;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.FileStatus;
import io.surestate.manifest.Text;
import io.surestate.tls.Pem;
import io.surestate.tls.TlsException;
import io.surestate.tls.TlsFiles;
import io.surestate.tls.TlsStore;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/** Reads the certificates, keys and tokens that settings name. */
record CredentialFiles(CliContext context) {
    private static final int TOKEN_BYTES_MAX = 64 << 10;
    private static final int CA_BYTES_MAX = 1 << 20;

    Credentials load(CredentialSetting.Source settings) {
        return load(settings, certificates(settings));
    }

    /** Loads the credentials, given the result of {@link #certificates}. */
    Credentials load(CredentialSetting.Source settings, Optional<TlsStore> certificates) {
        Credentials tls = certificates.map(Credentials::tls).orElseGet(Credentials::plaintext);
        if (!settings.token().isEmpty()) {
            return tls.withToken(settings::token);
        }
        return settings.tokenFile().isEmpty() ? tls : tls.withToken(tokenFrom(Path.of(settings.tokenFile())));
    }

    /** Reads the certificates and the key. The result is empty if TLS is not used. */
    Optional<TlsStore> certificates(CredentialSetting.Source settings) {
        if (settings.ca().isEmpty()) {
            if (settings.hasIdentity()) {
                throw CliException.usage(
                        "--ca: absent (expected: the cluster's CA certificate in --ca, SSCTL_CA or the configuration file; tokens and certificates need TLS)");
            }
            return Optional.empty();
        }
        if (settings.cert().isEmpty() != settings.key().isEmpty()) {
            throw CliException.usage("--cert, --key: only one given (expected: both, from the same source)");
        }
        try {
            Path ca = Path.of(settings.ca());
            return Optional.of(
                    settings.cert().isEmpty()
                            ? trusting(ca)
                            : withKey(new TlsFiles(ca, Path.of(settings.cert()), Path.of(settings.key()))));
        } catch (TlsException unusable) {
            throw CliException.usage(String.valueOf(unusable.getMessage()));
        }
    }

    private TlsStore trusting(Path ca) {
        Caller caller = context.caller();
        if (!caller.isLocal(ca)) {
            try {
                byte[] text = caller.read(ca, CA_BYTES_MAX);
                return TlsStore.trusting(
                        Pem.certificates(ca.toString(), new String(text, StandardCharsets.ISO_8859_1)));
            } catch (IOException unreadable) {
                // A process that opens the file itself says why, and does not quote a key that was given as its name.
            }
        }
        return LocalCredentials.trusting(caller, ca);
    }

    private TlsStore withKey(TlsFiles files) {
        return LocalCredentials.withKey(context.caller(), files);
    }

    /** A file is read for each call, so that it can be replaced; a pipe can be read only once. */
    private Supplier<String> tokenFrom(Path file) {
        Optional<FileStatus> status = context.caller().status(file);
        // The name of a missing file is left out: it may be a token that was given by mistake.
        AtomicReference<String> last = new AtomicReference<>(readToken(file)
                .orElseThrow(() -> CliException.usage(
                        "token file: " + (status.isPresent() ? file + " cannot be read" : "no such file")
                                + " (expected: a readable file in --token-file, SSCTL_TOKEN_FILE or tokenFile)")));
        if (status.filter(FileStatus::isRegularFile).isEmpty()) {
            return last::get;
        }
        warnIfExposed(file, status);
        return () -> {
            readToken(file).ifPresent(last::set);
            return last.get();
        };
    }

    private Optional<String> readToken(Path file) {
        try {
            return Optional.of(
                    Text.decode(context.caller().read(file, TOKEN_BYTES_MAX)).strip());
        } catch (IOException unreadable) {
            return Optional.empty();
        }
    }

    /** Takes a file that holds a token. */
    void warnIfExposed(Path file, Optional<FileStatus> status) {
        if (status.filter(found -> found.isRegularFile() && found.isReadableByOthers())
                .isPresent()) {
            context.err().println("ssctl: warning: everybody may read the token in " + file + "; run chmod 600 on it");
        }
    }
}
