package io.surestate.tls;

import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Reloads the files of a server, an agent or a login host as far as its peers accept them. It first trusts the added
 * authorities, then presents the new certificate, and then drops the removed authorities. In that order, hosts that all get
 * the files of a new authority at once do not wait for each other for ever. Not thread-safe.
 */
public final class CertificateReloader {
    private static final int SERVER_PAUSE_POLLS_MAX = 2;
    /** Thousands of agents may have been given the same wrong files, and each trial costs the servers handshakes. */
    private static final int HOST_PAUSE_POLLS_MAX = 60;

    private final TlsStore store;
    private final RenewalChecks checks;
    private final int pausePollsMax;
    private Optional<Refusal> last = Optional.empty();
    private int pausedPolls;

    private record Refusal(TlsMaterial material, TlsException reason, int pausePolls) {}

    private CertificateReloader(TlsStore store, RenewalChecks checks, int pausePollsMax) {
        this.store = store;
        this.checks = checks;
        this.pausePollsMax = pausePollsMax;
        store.leaveToReloader();
    }

    /** Takes a store from {@link TlsStore#ofServer}, which checks the server's name. */
    public static CertificateReloader ofServer(TlsStore store, TlsPeers peers) {
        return new CertificateReloader(
                store, new RenewalChecks(RenewalChecks.SERVER, name -> true, peers), SERVER_PAUSE_POLLS_MAX);
    }

    /** Takes the store of an agent or a login host, whose certificate needs this role and such a name. */
    public static CertificateReloader ofHost(TlsStore store, String role, Predicate<String> name, TlsPeers peers) {
        return new CertificateReloader(store, new RenewalChecks(role, name, peers), HOST_PAUSE_POLLS_MAX);
    }

    /** Is called every {@link TlsStore#RELOAD_MILLIS}. After a change of the files it waits for the peers. */
    public void poll() {
        store.reload(this::adoptWithBackoff);
    }

    /** A failed connection ends the pause, since it may mean that the peers have moved on. */
    private void adoptWithBackoff(TlsMaterial next) {
        Optional<Refusal> same = last.filter(refusal -> refusal.material().equals(next));
        if (!store.takeConnectionFailure()
                && same.isPresent()
                && pausedPolls++ < same.get().pausePolls()) {
            throw same.get().reason();
        }
        try {
            adopt(next);
            last = Optional.empty();
        } catch (TlsException refused) {
            int pause = same.map(refusal -> Math.min(2 * refusal.pausePolls() + 1, pausePollsMax))
                    .orElse(0);
            last = Optional.of(new Refusal(next, refused, pause));
            pausedPolls = 0;
            throw refused;
        }
    }

    private void adopt(TlsMaterial next) {
        TlsMaterial before = store.current();
        require(checks.ownProblem(before, next));
        List<X509Certificate> both = Stream.concat(before.authorities().stream(), next.authorities().stream())
                .distinct()
                .toList();
        store.use(new TlsMaterial(both, before.own()));
        if (!next.own().equals(before.own())) {
            TlsMaterial renewed = new TlsMaterial(both, next.own());
            String trusted =
                    "; meanwhile all authorities of the new CA file are trusted too, so restore that file if it is wrong";
            require(checks.peerProblem(store.current(), renewed)
                    .map(problem -> both.size() > 1 ? problem + trusted : problem));
            store.use(renewed);
        }
        if (!next.authorities().containsAll(both)) {
            require(checks.peerProblem(store.current(), next));
        }
        store.use(next);
    }

    private static void require(Optional<String> problem) {
        if (problem.isPresent()) {
            throw new TlsException(problem.get());
        }
    }
}
