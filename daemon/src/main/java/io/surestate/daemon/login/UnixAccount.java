package io.surestate.daemon.login;

import io.surestate.daemon.Program;
import io.surestate.tls.LoginToken;
import java.io.IOException;
import java.io.InterruptedIOException;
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
    /** Commands of all releases wait 30 s for the reply. */
    private static final Program.Bounds BOUNDS = new Program.Bounds("/usr/bin:/bin", Duration.ofSeconds(25), 512 << 10);
    /**
     * This prints the name of a uid, the uid of that name, and its groups, each before a NUL. It is a process of its own, because
     * a lookup in this one could not be given up, and some modules of the name service make one at a time in a process.
     */
    private static final String LOOKUP = """
            entry=$(getent passwd "$1") || exit
            name=${entry%%:*}
            uid=$(id -u -- "$name") || exit
            printf '%s\\0' "$name" "$uid"
            exec id -Gnz -- "$name"
            """;

    private static final String NOT_FOUND = ": exit code 2";

    public UnixAccount {
        groups = List.copyOf(groups);
    }

    /**
     * Looks up the peer of a socket. May block.
     *
     * @throws IOException with a message for that peer; an {@link InterruptedIOException} if the name service took too long
     */
    public static UnixAccount of(long uid) throws IOException {
        return of(uid, BOUNDS);
    }

    /** Looks up an account likewise, with the programs and the time limit of these bounds. */
    public static UnixAccount of(long uid, Program.Bounds bounds) throws IOException {
        if (!OrdinaryUids.include(uid)) {
            throw notOrdinary("uid " + uid);
        }
        List<String> fields = lookUp(uid, bounds);
        String name = fields.get(0);
        if (!fields.get(1).equals(Long.toString(uid))) {
            throw new IOException(
                    "uid " + uid + ": its name " + name + " means another account (expected: unique names)");
        }
        List<String> groups = fields.stream().skip(2).distinct().toList();
        if (groups.contains("root")) {
            throw notOrdinary("account " + name);
        }
        if (groups.size() > LoginToken.GROUPS_MAX) {
            throw new IOException("account " + name + ": " + groups.size() + " groups (expected: at most "
                    + LoginToken.GROUPS_MAX + ")");
        }
        return new UnixAccount(name, groups);
    }

    /** Returns the fields of {@link #LOOKUP}, with at least one group. */
    private static List<String> lookUp(long uid, Program.Bounds bounds) throws IOException {
        Program.Result result = new Program("/bin/sh", bounds).run(List.of("-c", LOOKUP, "sh", Long.toString(uid)));
        if (result instanceof Program.Failed failed && failed.timedOut()) {
            throw new InterruptedIOException("uid " + uid + ": the lookup of its account and groups timed out after "
                    + bounds.timeLimit().toSeconds()
                    + " s (expected: a name service that answers in time; try again, or tell an operator)");
        }
        // id fails for a group without a name, but prints the whole list.
        Program.Output printed = result instanceof Program.Failed failed
                ? failed.printed()
                : result instanceof Program.Output output ? output : new Program.Output("");
        List<String> fields = Stream.of(printed.text().split("\0", -1))
                .filter(field -> !field.isEmpty())
                .toList();
        if (fields.size() > 2) {
            return fields;
        }
        if (result instanceof Program.Failed failed && failed.reason().endsWith(NOT_FOUND)) {
            throw new IOException(
                    "account " + uid + ": not found (expected: an account that the name service of this host knows)");
        }
        throw new IOException("uid " + uid + ": the lookup of its account and groups failed"
                + (printed.errors().isBlank() ? "" : ": " + printed.errors().strip())
                + " (expected: a working name service)");
    }

    private static IOException notOrdinary(String who) {
        return new IOException(
                who
                        + ": root, in root's group, or a system account (expected: an ordinary account, or a token or certificate in SSCTL_CONFIG)");
    }
}
