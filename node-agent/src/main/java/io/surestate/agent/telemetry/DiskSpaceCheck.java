package io.surestate.agent.telemetry;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Checks free disk space where the agent and its tasks write. Immutable; may block with the file system.
 *
 * @param bytesMin that must be free
 */
public record DiskSpaceCheck(Path directory, long bytesMin) {
    /** A stable description of the problem; empty if none. */
    public String shortage() {
        try {
            return Files.getFileStore(directory).getUsableSpace() >= bytesMin
                    ? ""
                    : directory + ": less than " + bytesMin
                            + " bytes are free (expected: more; on a full disk no task can start)";
        } catch (IOException e) {
            return directory + ": cannot be used: " + e;
        }
    }
}
