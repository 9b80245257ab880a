package io.surestate.api;

import io.surestate.api.limits.SegmentLimits;
import io.surestate.api.v1.NetworkPolicy;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One entry of {@code network.allow}.
 *
 * @param host a name, or an IP address without brackets
 * @param prefix length of the subnet; empty = one address
 * @param ports of TCP and UDP; empty = all traffic
 */
public record Destination(String host, Optional<Integer> prefix, Optional<PortRange> ports) {
    private static final Pattern IPV4 = Pattern.compile("((25[0-5]|2[0-4]\\d|1\\d\\d|[1-9]?\\d)(\\.(?!$)|$)){4}");
    private static final Pattern IPV6 = Pattern.compile("(?=.*:)[0-9a-fA-F:.]{2,45}");
    private static final String HOST = "(?<host>%s{1,253})(?:/(?<prefix>\\d{1,3}))?";
    private static final String PORTS = "(?::(?<first>\\d{1,5})(?:-(?<last>\\d{1,5}))?)?";
    private static final Pattern PLAIN = Pattern.compile(HOST.formatted("[a-z0-9.-]") + PORTS);
    private static final Pattern BRACKETED = Pattern.compile("\\[" + HOST.formatted("[0-9a-f:.]") + "]" + PORTS);

    public static Optional<Destination> parse(String text) {
        String lower = text.toLowerCase(Locale.ROOT);
        boolean bareIpv6 = !lower.startsWith("[") && lower.indexOf(':') != lower.lastIndexOf(':');
        String written = bareIpv6 ? "[" + lower + "]" : lower;
        Matcher match = (written.startsWith("[") ? BRACKETED : PLAIN).matcher(written);
        if (!match.matches()) {
            return Optional.empty();
        }
        String host = match.group("host");
        Optional<Integer> prefix = Optional.ofNullable(match.group("prefix")).map(Integer::valueOf);
        boolean valid = address(host)
                .map(address -> prefix.orElse(0) <= address.getAddress().length * Byte.SIZE)
                .orElseGet(() -> prefix.isEmpty() && isName(host));
        if (!valid || match.group("first") == null) {
            return valid ? Optional.of(new Destination(host, prefix, Optional.empty())) : Optional.empty();
        }
        int first = Integer.parseInt(match.group("first"));
        int last = match.group("last") == null ? first : Integer.parseInt(match.group("last"));
        return first < 1 || first > last || last > SegmentLimits.LAST_PORT
                ? Optional.empty()
                : Optional.of(new Destination(host, prefix, Optional.of(new PortRange(first, last))));
    }

    private static boolean isName(String host) {
        return Names.subdomainProblem("host", host).isEmpty() && !host.matches("(.*\\.)?\\d+");
    }

    /** Reads an IP address, and never asks a name service. */
    public static Optional<InetAddress> address(String text) {
        try {
            if (IPV4.matcher(text).matches()) {
                return Optional.of(InetAddress.getByName(text));
            }
            return IPV6.matcher(text).matches()
                    ? Optional.of(InetAddress.getByName("[" + text + "]"))
                    : Optional.empty();
        } catch (UnknownHostException malformed) {
            return Optional.empty();
        }
    }

    /** Validates the policy of a job or tenant. */
    public static Optional<String> problem(NetworkPolicy policy) {
        if (policy.getAllowCount() > 0 && !policy.getIsolate()) {
            return Optional.of("network.allow: set (expected: with network.isolate)");
        }
        return Ranges.problem("network.allow entries", policy.getAllowCount(), 0, SegmentLimits.DESTINATIONS_MAX)
                .or(
                        () -> policy.getAllowList().stream()
                                .filter(entry -> parse(entry).isEmpty())
                                .findFirst()
                                .map(
                                        entry -> Names.message(
                                                "network.allow",
                                                entry,
                                                "a host, address or subnet with optional ports, such as s3.example.org:443, 10.2.0.0/16 or [fd00::/64]:9000-9100")));
    }
}
