package io.surestate.daemon.login;

import io.surestate.daemon.Program;
import io.surestate.tls.LoginToken;
import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.attribute.UserPrincipal;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * An ordinary account, as the name service knows it now. The groups of the caller's process do not count, since they are as
 * old as its session.
 *
 * @param groups their names, with the primary group first
 */
public record UnixAccount(String name, List<String> groups) {
    private static final Program.Bounds BOUNDS = new Program.Bounds("/usr/bin:/bin", Duration.ofSeconds(10), 512 << 10);

    public UnixAccount {
        groups = List.copyOf(groups);
    }

    /**
     * Looks up the peer of a socket. May block.
     *
     * @throws IOException with a message for that peer
     */
    public static UnixAccount of(UserPrincipal peer) throws IOException {
        String name = peer.getName();
        // The JDK has no other way to read the uid. It names a uid without an account by its number.
        long uid = Integer.toUnsignedLong(peer.hashCode());
        if (!OrdinaryUids.include(uid)) {
            throw notOrdinary(name);
        }
        if (!FileSystems.getDefault()
                .getUserPrincipalLookupService()
                .lookupPrincipalByName(name)
                .equals(peer)) {
            throw new IOException(
                    "uid " + uid + ": its name " + name + " means another account (expected: unique names)");
        }
        List<String> groups = groupsOf(name);
        if (groups.contains("root")) {
            throw notOrdinary(name);
        }
        if (groups.size() > LoginToken.GROUPS_MAX) {
            throw new IOException("account " + name + ": " + groups.size() + " groups (expected: at most "
                    + LoginToken.GROUPS_MAX + ")");
        }
        return new UnixAccount(name, groups);
    }

    private static List<String> groupsOf(String name) throws IOException {
        Program.Result result = new Program("id", BOUNDS).run(List.of("-Gnz", "--", name));
        // id fails for a group without a name, but prints the whole list.
        String printed = result instanceof Program.Failed failed
                ? failed.printed().text()
                : result instanceof Program.Output output ? output.text() : "";
        if (printed.isEmpty()) {
            throw new IOException(
                    "account " + name + ": not found (expected: an account that the name service of this host knows)");
        }
        return Stream.of(printed.split("\0", -1))
                .filter(group -> !group.isEmpty())
                .distinct()
                .toList();
    }

    private static IOException notOrdinary(String name) {
        return new IOException(
                "account " + name
                        + ": root, in root's group, or a system account (expected: an ordinary account, or a token or certificate in SSCTL_CONFIG)");
    }
}
