package io.surestate.agent.host;

import io.surestate.api.Names;
import io.surestate.api.SubmitterIds;
import io.surestate.api.v1.TaskGroup;
import io.surestate.daemon.Program;
import io.surestate.daemon.login.OrdinaryUids;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** An account of this machine, from its name service. Lookups may block. */
public record Account(String name, long uid, long gid, List<Long> groups, String home) {
    private static final Program.Bounds BOUNDS = Program.Bounds.ofSystem(Duration.ofSeconds(30));
    /**
     * This prints nothing for an unknown name, and fails with an error that getpwnam(3) does not list for one. getent would take a
     * name of digits for a uid; id prefers an account of that name.
     */
    private static final String LOOKUP = """
            $! = 0;
            @entry = getpwnam $ARGV[0] or grep({ $! == $_ } 0, 1, 2, 3, 9) ? exit : (warn("$!\\n"), exit 1);
            print join(':', @entry[0, 2, 3, 7]), $/;
            exec qw(id -G --), $entry[0] or exit 1;
            """;
    /** This takes the numbers of {@link #ids} and a command. setpriv would ask the name service, even for numbers. */
    private static final String RUN_AS = """
            my ($uid, $gid, @groups) = split ' ', shift;
            $) = "$gid $gid @groups";
            POSIX::setgid($gid) && POSIX::setuid($uid) && $) == $gid && exec { $ARGV[0] } @ARGV;
            exit 1;
            """;

    public static Optional<Account> find(String name) throws IOException {
        if (Names.accountProblem("account", name).isPresent()) {
            return Optional.empty();
        }
        Program.Result result = new Program("perl", BOUNDS).run(List.of("-e", LOOKUP, name));
        if (!(result instanceof Program.Output output)) {
            throw new IOException(
                    "account " + name + ": lookup " + failure(result) + " (expected: a working name service)");
        }
        List<String> lines = output.text().lines().toList();
        if (lines.isEmpty()) {
            return Optional.empty();
        }
        String[] entry = lines.get(0).split(":", 4);
        List<Long> groups =
                Stream.of(lines.get(1).split(" ", -1)).map(Long::valueOf).toList();
        return Optional.of(new Account(entry[0], Long.parseLong(entry[1]), Long.parseLong(entry[2]), groups, entry[3]));
    }

    private static String failure(Program.Result result) {
        if (!(result instanceof Program.Failed failed)) {
            return "failed";
        }
        String errors = failed.printed().errors().strip();
        return failed.timedOut()
                ? "timed out after " + BOUNDS.timeLimit().toSeconds() + " s"
                : "failed" + (errors.isEmpty() ? "" : ": " + errors);
    }

    /** Returns the name of a group, or its number if the name service gives none in time. */
    public static String groupName(long gid) {
        String number = Long.toString(gid);
        Program.Result result = new Program("perl", BOUNDS).run(List.of("-e", "print scalar getgrgid shift", number));
        return result instanceof Program.Output name && !name.text().isEmpty() ? name.text() : number;
    }

    /** Neither root, nor in its group, nor a system account. */
    boolean isOrdinary() throws IOException {
        return OrdinaryUids.include(uid) && !groups.contains(0L);
    }

    /** The group that the submitter was in, if the submitter has this uid; the numbers of other accounts mean nothing here. */
    public Optional<Long> requestedGroup(TaskGroup task) {
        return SubmitterIds.of(task).filter(ids -> ids.uid() == uid).map(SubmitterIds::gid);
    }

    /** With the {@link #requestedGroup} as its primary group, if it is a member. */
    public Account withRequestedGroup(TaskGroup task) {
        return requestedGroup(task)
                .filter(groups::contains)
                .map(chosen -> new Account(name, uid, chosen, groups, home))
                .orElse(this);
    }

    /** {@code UID GID GROUP...}, for the launcher. */
    public String ids() {
        return Stream.concat(Stream.of(uid, gid), groups.stream())
                .map(Object::toString)
                .collect(Collectors.joining(" "));
    }

    /** Makes it and its primary group the owners of a file. Needs root. */
    public void own(Path file) throws IOException {
        Files.setAttribute(file, "unix:gid", (int) gid);
        Files.setAttribute(file, "unix:uid", (int) uid);
    }

    /** Whether it can read everything in a directory, following links. Needs root. */
    public boolean canReadTree(Path directory) {
        return run("find", "-L", directory.toString(), "!", "-readable", "-print", "-quit")
                        instanceof Program.Output unreadable
                && unreadable.text().isEmpty();
    }

    /** Needs root. */
    public boolean canWrite(Path file) {
        return run("test", "-w", file.toString()) instanceof Program.Output;
    }

    private Program.Result run(String... command) {
        List<String> arguments = new ArrayList<>(List.of("-MPOSIX", "-e", RUN_AS, ids()));
        arguments.addAll(List.of(command));
        return new Program("perl", BOUNDS).run(arguments);
    }
}
