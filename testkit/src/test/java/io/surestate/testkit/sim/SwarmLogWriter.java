package io.surestate.testkit.sim;

import com.google.protobuf.Int64Value;
import io.surestate.log.v1.LogEntry;
import io.surestate.statemachine.CommittedEntry;
import io.surestate.testkit.example.Repository;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Exports the committed logs of swarm seeds, which {@code RecordedLogWriter} of the module {@code statemachine} then records. Run it
 * with {@code .ci/test SwarmLogWriter -DswarmSeeds=17,33}.
 */
@EnabledIfSystemProperty(named = "swarmSeeds", matches = ".+")
class SwarmLogWriter {
    /** Each entry follows its term, and both are delimited messages. An entry of the log itself is empty. */
    @Test
    void write(@TempDir Path scratch) throws IOException {
        Path directory = Files.createDirectories(Repository.file("statemachine/target"));
        for (String seed : System.getProperty("swarmSeeds").split(",", -1)) {
            SimSettings settings = SimSettings.swarm(Long.parseLong(seed));
            try (OutputStream out = Files.newOutputStream(directory.resolve("swarm-" + seed + ".log"))) {
                for (CommittedEntry entry :
                        Simulation.committedLog(settings, Files.createDirectory(scratch.resolve(seed)))) {
                    Int64Value.of(entry.term()).writeDelimitedTo(out);
                    entry.entry().orElse(LogEntry.getDefaultInstance()).writeDelimitedTo(out);
                }
            }
        }
    }
}
