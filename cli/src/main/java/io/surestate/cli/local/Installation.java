package io.surestate.cli.local;

import io.surestate.api.Names;
import io.surestate.cli.CliException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/**
 * Locates the programs of this installation.
 *
 * @param home has {@code bin} and {@code lib}
 */
public record Installation(Path home) {
    private static final String VARIABLE = "SURESTATE_HOME";

    /** Set by the launcher. */
    public static Installation find(Map<String, String> environment) {
        Path home = Path.of(environment.getOrDefault(VARIABLE, ""));
        Installation found = new Installation(home);
        if (home.toString().isEmpty() || !Files.isExecutable(found.server()) || !Files.isExecutable(found.agent())) {
            throw CliException.usage(
                    VARIABLE + ": \"" + home
                            + "\" (expected: a directory with bin/surestated and bin/surestate-agent; the launcher bin/ssctl sets it)");
        }
        return found;
    }

    /** An installation that need have only the server. */
    public static Installation ofServer(String option, Path home) {
        Installation found = new Installation(home.toAbsolutePath());
        if (!Files.isExecutable(found.server())) {
            throw CliException.usage(Names.message(
                    option, home.toString(), "a directory with bin/surestated, such as an unpacked archive"));
        }
        return found;
    }

    Path server() {
        return home.resolve("bin").resolve("surestated");
    }

    Path agent() {
        return home.resolve("bin").resolve("surestate-agent");
    }
}
