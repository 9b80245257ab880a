package io.surestate.bench.faults.testbed;

import io.surestate.testkit.cluster.TestHosts;
import io.surestate.testkit.cluster.TestHosts.Host;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Drops packets between hosts, and counts them. The receiver drops them, because a sender's TCP would learn of a local
 * drop. Not thread-safe.
 */
public final class Firewall {
    /** The host of the clients and of the simulated nodes. */
    public static final String CLIENTS = "clients";

    private static final Pattern COUNTER = Pattern.compile("counter packets (\\d+)");

    private final Map<String, Host> hosts;
    private final String table;
    private final Set<String> filtering = new TreeSet<>();

    Firewall(Map<String, Host> hosts, String table) {
        this.table = "ip " + table;
        this.hosts = Map.copyOf(hosts);
    }

    /** All hosts but this one. */
    public List<String> others(String host) {
        return Stream.concat(hosts.keySet().stream(), Stream.of(CLIENTS))
                .filter(other -> !other.equals(host))
                .sorted()
                .toList();
    }

    /** Drops the packets that fit an nftables expression; all of them if it is empty. */
    public void drop(List<String> senders, List<String> receivers, String match) {
        String addresses = senders.stream().map(this::address).collect(Collectors.joining(", "));
        for (String receiver : receivers) {
            filtering.add(receiver);
            nft(
                    receiver,
                    "add table " + table + "; add chain " + table + " drops { type filter hook input priority 0; }; "
                            + "add rule " + table + " drops ip saddr { " + addresses + " } " + match + " counter drop");
        }
    }

    /** As {@link #drop}, in both directions. */
    public void dropBetween(String host, List<String> others, String match) {
        drop(others, List.of(host), match);
        drop(List.of(host), others, match);
    }

    /** Removes its rules, and returns how many packets they dropped. */
    public long clear() {
        long dropped = 0;
        for (String host : filtering) {
            dropped += COUNTER.matcher(nft(host, "list table " + table))
                    .results()
                    .mapToLong(counter -> Long.parseLong(counter.group(1)))
                    .sum();
            nft(host, "delete table " + table);
        }
        filtering.clear();
        return dropped;
    }

    private String address(String host) {
        return Optional.ofNullable(hosts.get(host)).map(Host::address).orElse(TestHosts.HERE);
    }

    private String nft(String host, String commands) {
        List<String> command = new ArrayList<>();
        Optional.ofNullable(hosts.get(host)).ifPresent(other -> command.addAll(other.within()));
        command.addAll(List.of("nft", commands));
        return Shell.run(command);
    }
}
