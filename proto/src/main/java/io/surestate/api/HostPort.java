package io.surestate.api;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A server's address, parsed without a DNS lookup. Immutable.
 *
 * @param host a name in lower case, or an IP address without brackets; all spellings of an IPv6 address give the same text
 */
public record HostPort(String host, int port) {
    private static final Pattern FORM =
            Pattern.compile("([A-Za-z0-9.-]{1,253}|\\[[0-9A-Fa-f]{0,4}:[0-9A-Fa-f:.]{1,44}\\]):([0-9]{1,5})");
    private static final Pattern LOOPBACK = Pattern.compile("localhost\\.?|127(\\.[0-9]+){1,3}|0:0:0:0:0:0:0:1");
    private static final int PORT_MAX = 65_535;

    /** Of {@code host:port} or {@code [IPv6 address]:port}; empty for any other text. */
    public static Optional<HostPort> parse(String text) {
        Matcher form = FORM.matcher(text);
        if (!form.matches()) {
            return Optional.empty();
        }
        int port = Integer.parseInt(form.group(2));
        return port > PORT_MAX ? Optional.empty() : canonical(form.group(1)).map(host -> new HostPort(host, port));
    }

    private static Optional<String> canonical(String host) {
        if (!host.startsWith("[")) {
            return Optional.of(host.toLowerCase(Locale.ROOT));
        }
        try {
            return Optional.of(InetAddress.getAllByName(host)[0].getHostAddress());
        } catch (UnknownHostException malformed) {
            return Optional.empty();
        }
    }

    /** Whether only the same machine reaches it. */
    public boolean isLoopback() {
        return LOOPBACK.matcher(host).matches();
    }

    /** Whether it means all interfaces: one can listen on it, but not advertise it. */
    public boolean isWildcard() {
        return host.equals("0.0.0.0") || host.equals("0:0:0:0:0:0:0:0");
    }
}
