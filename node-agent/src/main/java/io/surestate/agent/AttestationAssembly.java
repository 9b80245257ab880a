package io.surestate.agent;

import static io.surestate.agent.AgentConfig.set;

import io.surestate.agent.attestation.AttestingLink;
import io.surestate.agent.attestation.ConfigfsTsm;
import io.surestate.agent.attestation.EvidenceProgram;
import io.surestate.agent.attestation.EvidenceSource;
import io.surestate.agent.attestation.OwnKeys;
import io.surestate.agent.core.AgentLink;
import io.surestate.api.limits.AttestationLimits;
import io.surestate.daemon.Hook;
import io.surestate.tls.TlsStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Optional;

/** Wires attestation. Without TLS, or without a source of evidence, the link is left as it is. */
final class AttestationAssembly {
    private AttestationAssembly() {}

    static AgentLink around(
            AgentLink link, AgentConfig config, Optional<TlsStore> tls, DataDir dataDir, AgentThreads threads)
            throws IOException {
        Optional<EvidenceSource> source = source(config, dataDir);
        if (source.isEmpty() || tls.isEmpty()) {
            return link;
        }
        OwnKeys keys = new OwnKeys(() -> tls.get().certificate().map(X509Certificate::getPublicKey));
        threads.repeat("tls-keys", keys::refresh, TlsStore.RELOAD_MILLIS);
        return new AttestingLink(link, source.get(), keys, AgentThreads.hooks("attestation", 1), threads.agent());
    }

    private static Optional<EvidenceSource> source(AgentConfig config, DataDir dataDir) throws IOException {
        HooksConfig.Attestation hook = set(config.hooks()).attestation();
        if (hook == null) {
            return ConfigfsTsm.find(Path.of(set(config.sysfsRoot())));
        }
        if (config.tls() == null) {
            throw new IllegalStateException(
                    "hooks.attestation: set (expected: only with tls, to whose key the evidence is bound)");
        }
        return Optional.of(new EvidenceProgram(
                new Hook(Path.of(set(hook.program())), Duration.ofMillis(AttestationLimits.PROGRAM_MILLIS_MAX)),
                set(config.nodeName()),
                Files.createDirectories(dataDir.path().resolve("attestation"))));
    }
}
