package io.surestate.server;

import io.surestate.api.HostPort;
import io.surestate.api.Names;
import io.surestate.server.log.Voter;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** Finds addresses with which the servers of a new cluster cannot reach each other. Host names are not resolved. */
final class BootstrapAddresses {
    private BootstrapAddresses() {}

    static Optional<String> problem(List<Voter> servers) {
        Set<HostPort> used = new LinkedHashSet<>();
        return check("servers.peer", servers, Voter::peerAddress, used)
                .or(() -> check("servers.client", servers, Voter::clientAddress, used));
    }

    private static Optional<String> check(
            String field, List<Voter> servers, Function<Voter, String> addressOf, Set<HostPort> used) {
        Optional<Voter> remote = servers.stream()
                .filter(server -> !parse(addressOf.apply(server)).isLoopback())
                .findFirst();
        for (Voter server : servers) {
            String name = field + " of " + server.id();
            String text = addressOf.apply(server);
            HostPort address = parse(text);
            if (address.isLoopback() && remote.isPresent()) {
                String other = remote.get().id() + " at " + addressOf.apply(remote.get());
                return Optional.of(Names.message(
                        name,
                        text,
                        "an address that " + other + " can reach; use loopback for all servers or for none"));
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

    private static HostPort parse(String validated) {
        return HostPort.parse(validated).orElseThrow();
    }
}
