package io.surestate.cli.setup;

import io.surestate.api.HostPort;
import io.surestate.api.Names;
import io.surestate.command.CliException;
import java.util.stream.Stream;

/**
 * A host as given on the command line: {@code [NAME=]HOST[:PORT]}.
 *
 * @param name the server id and node name
 * @param host a host name, or an IP address without brackets
 * @param port the client port; Raft and HTTP use the next two
 */
public record HostSpec(String name, String host, int port) {
    static final String SYNTAX = "[NAME=]HOST[:PORT]";
    static final int PORTS = 3;

    private static final int PORT_DEFAULT = 7300;
    private static final int PORT_MAX = 65_536 - PORTS;

    public static HostSpec parse(String text) {
        int equals = text.indexOf('=');
        String address = text.substring(equals + 1);
        HostPort parsed = Stream.of(address, address + ":" + PORT_DEFAULT, "[" + address + "]:" + PORT_DEFAULT)
                .flatMap(form -> HostPort.parse(form).stream())
                .findFirst()
                .filter(HostSpec::isUsable)
                .orElseThrow(() -> CliException.usage(Names.message(
                        "host", text, SYNTAX + ", with a host name or IP address that the other hosts can reach")));
        String name = equals < 0 ? parsed.host().replace(':', '-') : text.substring(0, equals);
        Names.subdomainProblem("name", name).ifPresent(problem -> {
            throw CliException.usage(problem);
        });
        return new HostSpec(name, parsed.host(), parsed.port());
    }

    private static boolean isUsable(HostPort address) {
        boolean wellFormed = address.host().contains(":")
                || Names.subdomainProblem("host", address.host()).isEmpty();
        return wellFormed && !address.isWildcard() && address.port() > 0 && address.port() <= PORT_MAX;
    }

    String client() {
        return address(port);
    }

    String peer() {
        return address(port + 1);
    }

    String http() {
        return address(port + 2);
    }

    boolean loopback() {
        return new HostPort(host, port).isLoopback();
    }

    boolean collidesWith(HostSpec other) {
        return name.equals(other.name) || (host.equals(other.host) && Math.abs(port - other.port) < PORTS);
    }

    private String address(int number) {
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + number;
    }

    @Override
    public String toString() {
        return name + "=" + client();
    }
}
