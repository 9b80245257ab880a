package io.surestate.statemachine.replay;

import com.google.protobuf.Int64Value;
import io.surestate.log.v1.LogEntry;
import io.surestate.statemachine.CommittedEntry;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Records logs for {@link RecordedLogsTest}. Run it at a release, or for a new transition, with {@code .ci/test RecordedLogWriter
 * -Dlogs.release=0.5.0 -Dlogs.level=10 -Dlogs.seeds=scripted,1,2,swarm-17}. The testkit's {@code SwarmLogWriter} must have exported
 * the swarm seeds. It never replaces a log, since what a release computed does not change.
 */
@EnabledIfSystemProperty(named = "logs.release", matches = ".+")
class RecordedLogWriter {
    static final int ENTRIES = 400;

    @Test
    void write(@TempDir Path scratch) throws IOException {
        Path directory = Files.createDirectories(RecordedLogsTest.LOGS.resolve(System.getProperty("logs.release")));
        int level = Integer.getInteger("logs.level");
        for (String seed : System.getProperty("logs.seeds").split(",", -1)) {
            List<CommittedEntry> entries;
            String name;
            if (seed.equals("scripted")) {
                entries = ScriptedLog.of(level);
                name = "level-" + level + "-scripted";
            } else if (seed.startsWith("swarm-")) {
                entries = exported(Path.of("target", seed + ".log"));
                name = seed.replace("-", "-seed-");
            } else {
                entries = RandomLog.of(level, Long.parseLong(seed), ENTRIES);
                name = "level-" + level + "-seed-" + seed;
            }
            RecordedLog.of(entries, scratch).write(Files.createFile(directory.resolve(name + ".gz")));
        }
    }

    private static List<CommittedEntry> exported(Path file) throws IOException {
        List<CommittedEntry> entries = new ArrayList<>();
        InputStream in = new ByteArrayInputStream(Files.readAllBytes(file));
        while (in.available() > 0) {
            long term = Int64Value.parseDelimitedFrom(in).getValue();
            Optional<LogEntry> entry =
                    Optional.of(LogEntry.parseDelimitedFrom(in)).filter(content -> content.getSerializedSize() > 0);
            entries.add(new CommittedEntry(term, entries.size() + 1L, entry));
        }
        return entries;
    }
}
