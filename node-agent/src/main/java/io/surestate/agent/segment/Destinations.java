package io.surestate.agent.segment;

import io.surestate.api.Destination;
import io.surestate.api.Names;
import io.surestate.api.v1.NetworkPolicy;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Resolves what isolated jobs may reach besides themselves. A name whose lookup fails keeps its last addresses. Not thread-safe; blocks. */
final class Destinations {
    private static final Pattern NAME_SERVER = Pattern.compile("(?m)^\\s*nameserver\\s+([0-9a-fA-F:.]+)");

    private final Path resolvConf;
    private final Supplier<List<String>> servers;
    private final Map<String, List<String>> addresses = new HashMap<>();

    /** @param servers of the cluster, through which MPI and srun start processes on other nodes */
    Destinations(Path resolvConf, Supplier<List<String>> servers) {
        this.resolvConf = resolvConf;
        this.servers = servers;
    }

    /** @throws IOException if an entry is malformed or its name unknown */
    void check(NetworkPolicy policy) throws IOException {
        for (String entry : policy.getAllowList()) {
            if (resolve(entry).isEmpty()) {
                throw new IOException(Names.message("network.allow", entry, "a host that this node can resolve"));
            }
        }
    }

    /** Each with an IP address as its host. */
    List<Destination> of(NetworkPolicy policy) throws IOException {
        List<String> entries = new ArrayList<>(policy.getAllowList());
        entries.addAll(servers.get());
        if (Files.exists(resolvConf)) {
            NAME_SERVER
                    .matcher(Files.readString(resolvConf, StandardCharsets.ISO_8859_1))
                    .results()
                    .forEach(server -> entries.add("[" + server.group(1) + "]:53"));
        }
        return entries.stream().flatMap(entry -> resolve(entry).stream()).toList();
    }

    /** Forgets the names of jobs that have left. */
    void retain(Collection<NetworkPolicy> policies) {
        Set<String> used = new HashSet<>(servers.get());
        policies.forEach(policy -> used.addAll(policy.getAllowList()));
        addresses.keySet().removeIf(entry -> !used.contains(entry));
    }

    private List<Destination> resolve(String entry) {
        return Destination.parse(entry).stream()
                .flatMap(named -> lookUp(entry, named.host()).stream()
                        .map(address -> new Destination(address, named.prefix(), named.ports())))
                .toList();
    }

    private List<String> lookUp(String entry, String host) {
        try {
            List<String> found = Stream.of(InetAddress.getAllByName(host))
                    .map(NodeAddresses::text)
                    .sorted()
                    .toList();
            addresses.put(entry, found);
            return found;
        } catch (UnknownHostException unknown) {
            return addresses.getOrDefault(entry, List.of());
        }
    }
}
