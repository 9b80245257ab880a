package io.surestate.command.connect;

import io.surestate.api.HostPort;
import io.surestate.client.Endpoint;
import io.surestate.client.discovery.ServerAddresses;
import io.surestate.command.CliException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Resolves the server addresses from the option, the environment or the configuration file, in that order. */
record ServerSetting(UserFiles files) {
    static final String VARIABLE = "SSCTL_SERVER";
    static final List<Endpoint> DEFAULT = Endpoint.parseList("127.0.0.1:7300");

    /**
     * Returns nothing if none of them has any.
     *
     * @param option is empty if it was not given
     */
    Optional<List<Endpoint>> given(String option) {
        if (!option.isEmpty()) {
            return Optional.of(parse("--server", option));
        }
        String variable = files.variable(VARIABLE);
        if (!variable.isEmpty()) {
            return Optional.of(NodeServers.update(
                    parse(VARIABLE, variable), files.variable(ServerAddresses.FILE_VARIABLE), files.caller()));
        }
        String configured = files.config().serverOrEmpty();
        return configured.isEmpty() ? Optional.empty() : Optional.of(parse(files.file() + ": server", configured));
    }

    /** Returns the {@link #given} servers, or else the one on this machine. */
    List<Endpoint> servers(String option) {
        return given(option).orElse(DEFAULT);
    }

    /** Returns whether all are loopback addresses that a cluster does not list, as those of {@code ssctl dev} are. */
    static boolean isOtherLocalCluster(List<Endpoint> servers, String cluster) {
        List<HostPort> listed = Stream.of(cluster.split(",", -1))
                .flatMap(address -> HostPort.parse(address.strip()).stream())
                .toList();
        return servers.stream()
                .allMatch(server -> HostPort.parse(server.toString())
                        .filter(address -> address.isLoopback() && !listed.contains(address))
                        .isPresent());
    }

    private static List<Endpoint> parse(String from, String text) {
        try {
            return Endpoint.parseList(text);
        } catch (IllegalArgumentException bad) {
            throw CliException.usage(from + ": " + bad.getMessage());
        }
    }
}
