package io.surestate.agent.traffic;

import io.surestate.agent.discovery.SysfsFiles;
import java.nio.file.Path;
import java.util.OptionalLong;

/** Reads the counters of sysfs, which are unsigned and have up to 64 bits. Stateless. */
final class CounterFiles {
    private static final long MAX_OF_32_BITS = 0xFFFF_FFFFL;
    private static final long MAX_OF_64_BITS = -1L;

    private CounterFiles() {}

    /** Returns nothing if the file is missing, reads {@code N/A (no PMA)}, or has stopped at its maximum, as InfiniBand's do. */
    static OptionalLong read(Path file) {
        try {
            long count = Long.parseUnsignedLong(SysfsFiles.text(file));
            return count == MAX_OF_32_BITS || count == MAX_OF_64_BITS ? OptionalLong.empty() : OptionalLong.of(count);
        } catch (NumberFormatException unknown) {
            return OptionalLong.empty();
        }
    }
}
