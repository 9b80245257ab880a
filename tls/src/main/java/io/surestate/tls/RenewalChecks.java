package io.surestate.tls;

import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Finds why peers would refuse new certificates.
 *
 * @param role is the {@code O} that the subject needs
 * @param name tests the subject's {@code CN}
 */
record RenewalChecks(String role, Predicate<String> name, TlsPeers peers) {
    static final String SERVER = "server";

    /** Returns what is wrong with the files whatever the peers trust. */
    Optional<String> ownProblem(TlsMaterial current, TlsMaterial next) {
        Instant now = Instant.now();
        return regression(current, next, this::identityProblem)
                // The JDK ignores the dates of an authority, but other clients do not.
                .or(() -> regression(
                        current,
                        next,
                        material -> material.anchor().flatMap(ca -> Certificates.validityProblem(ca, now))))
                // The store passes an invalid certificate only if the present one is invalid too, as under a wrong
                // clock.
                .or(() -> next.validityProblem(now).isPresent() ? Optional.empty() : usageProblem(next))
                .or(() -> peers.ownHosts().stream()
                        .flatMap(host -> hostProblem(current, next, host).stream())
                        .findFirst());
    }

    private Optional<String> identityProblem(TlsMaterial material) {
        X509Certificate own = material.certificate();
        return Certificates.attribute(own, "O").equals(Optional.of(role))
                        && Certificates.attribute(own, "CN").filter(name).isPresent()
                ? Optional.empty()
                : Optional.of(Certificates.describe(own) + " is not this host's (expected: its name as CN, and O="
                        + role + ")");
    }

    /** A single server is nobody's client. */
    private Optional<String> usageProblem(TlsMaterial next) {
        Optional<String> asServer =
                role.equals(SERVER) ? TrialHandshakes.asServer(next, next.authorities(), "") : Optional.empty();
        return asServer.isPresent() || peers.servers().isEmpty()
                ? asServer
                : TrialHandshakes.asClient(next.own().orElseThrow().chain(), next.authorities());
    }

    private static Optional<String> hostProblem(TlsMaterial current, TlsMaterial next, String host) {
        return regression(current, next, material -> TrialHandshakes.asServer(material, material.authorities(), host));
    }

    /** Returns a problem if the change would cut this host off from servers, or from most agents. */
    Optional<String> peerProblem(TlsMaterial current, TlsMaterial next) {
        return serverProblem(current, next).or(() -> agentProblem(current, next));
    }

    /** A server that is down fails both trials, and so has no say. */
    private Optional<String> serverProblem(TlsMaterial current, TlsMaterial next) {
        Map<InetSocketAddress, Optional<String>> trials = new LinkedHashMap<>();
        peers.servers().forEach(server -> trials.put(server, TrialHandshakes.withServer(next, server)));
        long accepting = trials.values().stream().filter(Optional::isEmpty).count();
        if (accepting == trials.size()) {
            return Optional.empty();
        }
        trials.keySet()
                .removeIf(server -> TrialHandshakes.withServer(current, server).isPresent());
        return accepting >= trials.size()
                ? Optional.empty()
                : trials.entrySet().stream()
                        .flatMap(trial -> trial
                                .getValue()
                                .map(problem -> "the connection to server "
                                        + trial.getKey().getHostString() + ":"
                                        + trial.getKey().getPort() + " would fail: " + problem)
                                .stream())
                        .findFirst();
    }

    /** A few agents have no veto, because replacing the authority is the way to shut out a host. */
    private Optional<String> agentProblem(TlsMaterial current, TlsMaterial next) {
        List<TlsPeers.Agent> agents = peers.agents();
        Map<List<X509Certificate>, Optional<String>> byTrust = new HashMap<>();
        Map<String, Optional<String>> byHost = new HashMap<>();
        List<String> problems = agents.stream()
                .flatMap(agent -> regression(
                        current, next, own -> TrialHandshakes.asClient(agent.chain(), own.authorities()))
                        .or(() -> byTrust.computeIfAbsent(
                                agent.authorities(),
                                trusted ->
                                        regression(current, next, own -> TrialHandshakes.asServer(own, trusted, ""))))
                        .or(() -> byHost.computeIfAbsent(agent.host(), host -> hostProblem(current, next, host)))
                        .stream())
                .toList();
        return 2 * problems.size() > agents.size()
                ? Optional.of("the connections of most agents would fail: " + problems.get(0))
                : Optional.empty();
    }

    /** Returns the problem of the new files, unless the present ones fail the same check. */
    private static Optional<String> regression(
            TlsMaterial current, TlsMaterial next, Function<TlsMaterial, Optional<String>> check) {
        return check.apply(next).filter(problem -> check.apply(current).isEmpty());
    }
}
