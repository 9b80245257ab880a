package io.surestate.cli.local;

import io.surestate.api.Names;
import io.surestate.command.CliException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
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
        if (home.toString().isEmpty() || !Files.isDirectory(home.resolve("bin"))) {
            throw CliException.usage(
                    VARIABLE + ": \"" + home
                            + "\" (expected: a directory with bin/surestated and bin/surestate-agent; the launcher bin/ssctl sets it)");
        }
        List<String> missing = new ArrayList<>();
        if (!Files.isExecutable(found.server())) {
            missing.add("surestate-server");
        }
        if (!Files.isExecutable(found.agent())) {
            missing.add("surestate-agent");
        }
        if (!missing.isEmpty()) {
            throw CliException.usage("this command runs a server and an agent, but " + home
                    + " does not have both: install " + (missing.size() == 1 ? "the package " : "the packages ")
                    + String.join(" and ", missing));
        }
        return found;
    }

    /** An installation that need have only the server. */
    public static Installation ofServer(String option, Path home) {
        Installation found = new Installation(home.toAbsolutePath());
        if (!Files.isExecutable(found.server())) {
            throw CliException.usage(
                    Names.message(
                            option,
                            home.toString(),
                            "a directory with bin/surestated, such as an unpacked archive, or /usr/lib/surestate with the package surestate-server"));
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
