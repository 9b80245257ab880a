package io.surestate.command.input;

import io.surestate.command.Caller;
import io.surestate.command.CliContext;
import java.nio.file.Path;
import java.time.ZonedDateTime;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Describes the circumstances of a submission.
 *
 * @param directory the absolute working directory
 * @param caller has the submitting process's files
 * @param now is in the zone of local times
 * @param warnings takes one line per warning
 */
public record Submitter(
        Map<String, String> environment, Path directory, Caller caller, ZonedDateTime now, Consumer<String> warnings) {
    /** Describes a submission by this process. */
    public Submitter(Map<String, String> environment, Path directory, ZonedDateTime now, Consumer<String> warnings) {
        this(environment, directory, Caller.SELF, now, warnings);
    }

    /** Warnings go to standard error under the program's name. */
    public static Submitter of(CliContext context, String program) {
        return new Submitter(
                context.environment(),
                context.caller().directory(),
                context.caller(),
                context.time().instant().atZone(context.caller().zone()),
                warning -> context.err().println(program + ": warning: " + warning));
    }

    /** Describes the same submission for a second translation, whose warnings have been printed already. */
    public Submitter withoutWarnings() {
        return new Submitter(environment, directory, caller, now, _ -> {});
    }

    public void warn(String warning) {
        warnings.accept(warning);
    }

    /** Returns the path without dots. It keeps symbolic links, which may differ on the nodes, unless {@code ..} follows one. */
    public String absolute(String path) {
        Path result = path.startsWith("/") ? Path.of("/") : directory;
        for (Path part : Path.of(path)) {
            boolean leavesNamedPart = part.toString().equals("..") && !directory.startsWith(result);
            result = (leavesNamedPart ? caller.followLink(result) : result)
                    .resolve(part)
                    .normalize();
        }
        return result.toString();
    }

    /** Asks the kernel, since a lookup in DNS can take seconds. */
    public String host() {
        return proc("sys/kernel/hostname").map(String::strip).orElse("localhost");
    }

    /** Returns a file below {@code /proc}, such as {@code self/status}, as the submitting process sees it. */
    public Optional<String> proc(String name) {
        return ProcFiles.read(caller, name);
    }
}
