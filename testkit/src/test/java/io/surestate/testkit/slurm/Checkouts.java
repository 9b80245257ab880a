package io.surestate.testkit.slurm;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;

/** Finds the sources of other projects' programs, which tests run unmodified. */
final class Checkouts {

    private Checkouts() {}

    /** Skips the test unless the checkout and the needed file exist. */
    static Path of(String name, String needed) {
        Path directory = Path.of(System.getenv().getOrDefault("SURESTATE_PORTALS", ""), name);
        assumeTrue(
                Files.isDirectory(directory) && Files.exists(Path.of(needed)),
                "needs " + needed + ", and a checkout of " + name + " in the directory that SURESTATE_PORTALS names");
        return directory;
    }
}
