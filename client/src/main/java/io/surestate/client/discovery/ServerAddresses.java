package io.surestate.client.discovery;

import io.surestate.client.Endpoint;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Holds the addresses that a host has for its servers, as its file stores them.
 *
 * @param configured are those of the configuration file
 * @param present are those to use
 * @param former were in use earlier, the latest first
 */
public record ServerAddresses(List<Endpoint> configured, List<Endpoint> present, List<Endpoint> former) {
    /** In a task, this variable names the file of its node. */
    public static final String FILE_VARIABLE = "SURESTATE_SERVERS_FILE";

    public static final int FILE_BYTES_MAX = 64 << 10;
    static final int FORMER_MAX = 64;
    private static final Pattern FORMAT = Pattern.compile("configured=([!-~]+)\npresent=([!-~]+)\nformer=([!-~]*)\n");

    /** Throws {@link IllegalArgumentException} if the file is damaged. A later version may append lines. */
    public static ServerAddresses parse(byte[] file) {
        Matcher lines = FORMAT.matcher(new String(file, StandardCharsets.UTF_8));
        if (!lines.lookingAt()) {
            throw new IllegalArgumentException("damaged (expected: the lines configured, present and former)");
        }
        return new ServerAddresses(
                Endpoint.parseList(lines.group(1)),
                Endpoint.parseList(lines.group(2)),
                lines.group(3).isEmpty() ? List.of() : Endpoint.parseList(lines.group(3)));
    }

    String text() {
        return "configured=" + joined(configured) + "\npresent=" + joined(present) + "\nformer=" + joined(former)
                + "\n";
    }

    private static String joined(List<Endpoint> servers) {
        return servers.stream().map(Endpoint::toString).collect(Collectors.joining(","));
    }

    ServerAddresses withPresent(List<Endpoint> servers) {
        return new ServerAddresses(
                configured,
                servers,
                Stream.concat(present.stream(), former.stream())
                        .filter(server -> !servers.contains(server))
                        .limit(FORMER_MAX)
                        .toList());
    }

    /** An edited configuration overrides what was learned. */
    ServerAddresses withConfigured(List<Endpoint> servers) {
        return servers.equals(configured) ? this : new ServerAddresses(servers, present, former).withPresent(servers);
    }

    /** Returns the configured addresses that are out of use. A restore may bring the cluster back there. */
    List<Endpoint> fallbacks() {
        return configured.stream().filter(server -> !present.contains(server)).toList();
    }

    /** Returns the present servers in place of an outdated list of this cluster, and any other list as it is. */
    public List<Endpoint> update(List<Endpoint> given) {
        boolean ofThisCluster = given.stream().allMatch(server -> present.contains(server) || former.contains(server));
        return ofThisCluster && !present.containsAll(given) ? present : given;
    }
}
