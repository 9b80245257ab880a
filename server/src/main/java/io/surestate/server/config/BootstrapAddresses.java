package io.surestate.server.config;

import io.surestate.api.HostPort;
import io.surestate.api.Names;
import io.surestate.server.replication.log.Voter;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/** Finds addresses with which the servers of a new cluster cannot reach each other.  */
final class BootstrapAddresses {
    private BootstrapAddresses() {}

    static Optional<String> problem(List<Voter> servers) {
        return problem(servers, BootstrapAddresses::resolvesToLoopback);
    }

    static Optional<String> problem(List<Voter> servers, Predicate<HostPort> loopback) {
        Set<HostPort> used = new LinkedHashSet<>();
        return check("servers.peer", servers, Voter::peerAddress, used, loopback)
                .or(() -> check("servers.client", servers, Voter::clientAddress, used, loopback));
    }

    private static Optional<String> check(
            String field,
            List<Voter> servers,
            Function<Voter, String> addressOf,
            Set<HostPort> used,
            Predicate<HostPort> loopback) {
        Optional<Voter> remote = servers.stream()
                .filter(server -> !loopback.test(parse(addressOf.apply(server))))
                .findFirst();
        for (Voter server : servers) {
            String name = field + " of " + server.id();
            String text = addressOf.apply(server);
            HostPort address = parse(text);
            if (remote.isPresent() && loopback.test(address)) {
                String other = remote.get().id() + " at " + addressOf.apply(remote.get());
                return Optional.of(Names.message(
                        name,
                        text,
                        "an address that " + other
                                + " can reach; use loopback for all servers or for none, and check /etc/hosts"));
            }
            if (address.port() == 0 && servers.size() > 1) {
                return Optional.of(Names.message(name, text, "a fixed port that the other servers can connect to"));
            }
            if (address.port() != 0 && !used.add(address)) {
                return Optional.of(Names.message(name, text, "each address once"));
            }
        }
        return Optional.empty();
    }

    /** Debian maps a machine's own name to 127.0.1.1. A name that does not resolve yet counts as remote. */
    private static boolean resolvesToLoopback(HostPort address) {
        try {
            return address.isLoopback() || InetAddress.getAllByName(address.host())[0].isLoopbackAddress();
        } catch (UnknownHostException unresolved) {
            return false;
        }
    }

    private static HostPort parse(String validated) {
        return HostPort.parse(validated).orElseThrow();
    }
}
