package io.surestate.testkit.cluster;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;

/** Finds what {@code .ci/frameworks} installed; skips the test where it is missing. */
public final class Frameworks {
    private Frameworks() {}

    /** The program directory of an installation such as {@code python} or {@code openmpi}. */
    public static Path bin(String name) {
        String root = System.getenv().getOrDefault("SURESTATE_FRAMEWORKS", "");
        assumeTrue(
                !root.isEmpty() && Files.exists(Path.of(root, name, ".installed")),
                name + " is missing: run .ci/frameworks DIR and set SURESTATE_FRAMEWORKS=DIR");
        return Path.of(root, name, "bin");
    }
}
