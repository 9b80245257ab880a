package io.surestate.agent.attestation;

import com.google.protobuf.ByteString;
import io.surestate.api.ReportData;
import java.security.PublicKey;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** The TLS keys that this process has had, since a connection keeps its key when the certificate is replaced. Thread-safe. */
public final class OwnKeys {
    private static final int KEYS_MAX = 64;

    private final Supplier<Optional<PublicKey>> current;
    /** The least recently used first. */
    private final Set<ByteString> known = new LinkedHashSet<>();

    public OwnKeys(Supplier<Optional<PublicKey>> current) {
        this.current = current;
    }

    /** To be called whenever the key may have changed. */
    public synchronized void refresh() {
        current.get().map(ReportData::keySha256).ifPresent(known::add);
        if (known.size() > KEYS_MAX) {
            known.remove(known.iterator().next());
        }
    }

    synchronized boolean has(ByteString keySha256) {
        refresh();
        return known.remove(keySha256) && known.add(keySha256);
    }
}
