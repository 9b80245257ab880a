package io.surestate.agent.segment;

import io.surestate.api.Checksums;
import io.surestate.api.Destination;
import io.surestate.api.limits.SegmentLimits;
import io.surestate.api.v1.Segment;
import io.surestate.api.v1.SegmentPeer;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Writes a node's nftables table. Pure.
 *
 * <p>A receiver cannot see the sender's cgroup. So each connection of an isolated job gets the job's conntrack mark, which
 * identifies it on this node, and a source port from the job's range, which identifies it to other nodes. Connections of
 * everybody else are moved out of those ranges.
 */
final class Ruleset {
    private static final String TCP_OR_UDP = "meta l4proto { tcp, udp }";

    /** Most packets take only this rule. A UDP flow is checked each time, since another socket can take over its port. */
    private static final String ESTABLISHED = "meta l4proto tcp ct state established ct mark @marks accept";

    /**
     * An isolated job with tasks on this node.
     *
     * @param cgroups of those tasks, relative to {@code /sys/fs/cgroup}
     * @param allowed with an IP address as their host
     */
    record IsolatedJob(Segment segment, List<String> cgroups, List<Destination> allowed) {
        /** Never 0, and the same after a restart. */
        String mark() {
            byte[] hash = Checksums.sha256().digest(segment.getJobUid().getBytes(StandardCharsets.UTF_8));
            return "0x%08x".formatted(ByteBuffer.wrap(hash).getInt() | Integer.MIN_VALUE);
        }
    }

    private enum Family {
        IPV4("ip", "ipv4_addr"),
        IPV6("ip6", "ipv6_addr");

        final String header;
        final String type;

        Family(String header, String type) {
            this.header = header;
            this.type = type;
        }

        static Family of(String address) {
            return address.contains(":") ? IPV6 : IPV4;
        }
    }

    private final StringBuilder text = new StringBuilder();

    private Ruleset() {}

    /** Deletes the table, whether it exists or not. */
    static String removal(String table) {
        return "table inet %1$s\ndelete table inet %1$s\n".formatted(table);
    }

    /**
     * Replaces the table in one transaction.
     *
     * @param level the depth of the tasks' cgroups in their hierarchy
     */
    static String of(String table, int level, List<IsolatedJob> jobs) {
        Ruleset rules = new Ruleset();
        rules.set("marks", "type mark", jobs.stream().map(IsolatedJob::mark).toList());
        rules.chain("refuse", List.of("meta l4proto tcp reject with tcp reset", "reject"));
        jobs.forEach(rules::job);
        rules.output(level, jobs);
        rules.input(level, jobs);
        rules.sourcePorts(jobs);
        return removal(table) + "table inet " + table + " {\n" + rules.text + "}\n";
    }

    private void output(int level, List<IsolatedJob> jobs) {
        List<String> rules = new ArrayList<>(List.of("type filter hook output priority -150", ESTABLISHED));
        rules.addAll(byCgroup(level, jobs, "from"));
        rules.add("meta l4proto udp ct direction original ct mark @marks goto refuse");
        rules.add("meta l4proto tcp ct state new ct mark @marks goto refuse");
        chain("output", rules);
    }

    private void input(int level, List<IsolatedJob> jobs) {
        List<String> rules = new ArrayList<>(List.of("type filter hook input priority 0", ESTABLISHED));
        rules.addAll(byCgroup(level, jobs, "to"));
        // Handshakes and closed connections have no socket with a cgroup.
        rules.add("meta l4proto tcp ct state != new accept");
        for (IsolatedJob job : jobs) {
            String leaving = " goto " + name("leaving", job);
            rules.add(TCP_OR_UDP + " ct mark " + job.mark() + leaving);
            fromPeer(job).forEach(match -> rules.add(match + leaving));
        }
        chain("input", rules);
    }

    private static List<String> byCgroup(int level, List<IsolatedJob> jobs, String chain) {
        String entries = jobs.stream()
                .flatMap(job -> job.cgroups().stream().map(cgroup -> "\"" + cgroup + "\" : goto " + name(chain, job)))
                .collect(Collectors.joining(", "));
        return entries.isEmpty() ? List.of() : List.of("socket cgroupv2 level " + level + " vmap { " + entries + " }");
    }

    private void sourcePorts(List<IsolatedJob> jobs) {
        List<String> rules = new ArrayList<>(
                List.of("type nat hook postrouting priority 90", "oiftype loopback accept", "meta iif != 0 accept"));
        for (IsolatedJob job : jobs) {
            toPeer(job)
                    .forEach(match -> rules.add("ct mark " + job.mark() + " " + match + " snat to :"
                            + range(job.segment().getPort())));
        }
        rules.add("%s th sport %d-%d snat to :32768-60999"
                .formatted(TCP_OR_UDP, SegmentLimits.FIRST_PORT, SegmentLimits.LAST_PORT));
        chain("source_ports", rules);
    }

    private void job(IsolatedJob job) {
        Stream.of(Family.values()).forEach(family -> peers(job, family));
        List<String> known = List.of("ct state invalid drop", "ct mark " + job.mark() + " accept");
        List<String> allowed =
                job.allowed().stream().map(Ruleset::accept).distinct().toList();

        List<String> from = new ArrayList<>(known);
        from.addAll(List.of(
                "ct state != new goto refuse",
                // Another sender's flow is new until it is answered, and keeps the source port that it got for that
                // sender.
                "ct status confirmed goto refuse",
                "ct mark set " + job.mark(),
                "oiftype loopback " + TCP_OR_UDP + " accept"));
        toPeer(job).forEach(match -> from.add(match + " accept"));
        from.addAll(allowed);
        from.add("goto refuse");
        chain(name("from", job), from);

        List<String> to = new ArrayList<>(known);
        fromPeer(job).forEach(match -> to.add(match + " ct mark set " + job.mark() + " accept"));
        to.add("goto refuse");
        chain(name("to", job), to);

        // What the job sent to this node, to a socket that is not its own.
        List<String> leaving = new ArrayList<>(List.of("ct direction reply drop"));
        leaving.addAll(allowed);
        leaving.add("goto refuse");
        chain(name("leaving", job), leaving);
    }

    private void peers(IsolatedJob job, Family family) {
        Set<String> addresses = new TreeSet<>();
        Set<String> sources = new TreeSet<>();
        for (SegmentPeer peer : job.segment().getPeersList()) {
            peer.getAddressesList().stream()
                    .flatMap(address -> Destination.address(address).stream())
                    .map(InetAddress::getHostAddress)
                    .filter(address -> Family.of(address) == family)
                    .forEach(address -> {
                        addresses.add(address);
                        sources.add(address + " . " + range(peer.getPort()));
                    });
        }
        set(name("nodes_" + family.header, job), "type " + family.type, addresses);
        set(name("sources_" + family.header, job), "type " + family.type + " . inet_service; flags interval", sources);
    }

    private static Stream<String> toPeer(IsolatedJob job) {
        return Stream.of(Family.values())
                .filter(family -> job.segment().getPort() != 0)
                .map(family ->
                        "%s %s daddr @%s".formatted(TCP_OR_UDP, family.header, name("nodes_" + family.header, job)));
    }

    private static Stream<String> fromPeer(IsolatedJob job) {
        return Stream.of(Family.values())
                .map(family -> "ct state new iiftype != loopback %s %s saddr . th sport @%s"
                        .formatted(TCP_OR_UDP, family.header, name("sources_" + family.header, job)));
    }

    private static String accept(Destination to) {
        return Family.of(to.host()).header + " daddr " + to.host()
                + to.prefix().map(length -> "/" + length).orElse("")
                + to.ports()
                        .map(ports -> " " + TCP_OR_UDP + " th dport " + ports.first()
                                + (ports.last() == ports.first() ? "" : "-" + ports.last()))
                        .orElse("")
                + " accept";
    }

    private static String range(int firstPort) {
        return firstPort + "-" + (firstPort + SegmentLimits.PORTS_PER_RANGE - 1);
    }

    private static String name(String purpose, IsolatedJob job) {
        return purpose + "_" + identifier(job.segment().getJobUid());
    }

    static String identifier(String id) {
        return id.replaceAll("[^A-Za-z0-9]", "_");
    }

    private void set(String name, String type, Collection<String> elements) {
        String listed = elements.isEmpty() ? "" : " elements = { " + String.join(", ", elements) + " };";
        text.append("  set %s { %s;%s }\n".formatted(name, type, listed));
    }

    private void chain(String name, List<String> rules) {
        text.append("  chain %s {\n    %s;\n  }\n".formatted(name, String.join(";\n    ", rules)));
    }
}
