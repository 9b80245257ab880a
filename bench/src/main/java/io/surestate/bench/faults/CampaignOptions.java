package io.surestate.bench.faults;

import io.surestate.bench.faults.inject.FaultKind;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * What a campaign does.
 *
 * @param directory an absolute path, for the history and the logs
 * @param faults how many must take effect, or with {@code overlap} how many rounds
 * @param distribution has the programs of the servers and agents; empty means this build
 * @param timeLimit no fault begins after it
 */
public record CampaignOptions(
        Path directory,
        long seed,
        int faults,
        boolean overlap,
        Optional<Path> distribution,
        List<FaultKind> kinds,
        int simulatedNodes,
        Duration timeLimit) {
    public Path history() {
        return directory.resolve("history.jsonl");
    }

    /** Configuration files, logs and mount points. */
    public Path cluster() {
        return directory.resolve("cluster");
    }

    /** Deleted at the end. */
    public Path scratch() {
        return directory.resolve("scratch");
    }
}
