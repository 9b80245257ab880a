package io.surestate.manifest.hardware;

import java.util.Optional;

/** Opens the files that a hardware file includes, so that readers do no I/O themselves. */
@FunctionalInterface
public interface IncludeResolver {
    /** For a text that may include nothing. */
    IncludeResolver NONE = path -> Optional.empty();

    /**
     * The included file; empty if it cannot be read.
     *
     * @param path absolute, or relative to the including file
     */
    Optional<HardwareSource> open(String path);
}
