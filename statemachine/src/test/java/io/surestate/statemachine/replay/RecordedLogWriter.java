package io.surestate.statemachine.replay;

import io.surestate.statemachine.CommittedEntry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Records logs for {@link RecordedLogsTest}. Run it at a release, or for a new transition, with {@code -Dtest=RecordedLogWriter
 * -Dlogs.release=0.4.0 -Dlogs.level=9 -Dlogs.seeds=scripted,1,2}. It never replaces a log, since what a release computed
 * does not change.
 */
@EnabledIfSystemProperty(named = "logs.release", matches = ".+")
class RecordedLogWriter {
    static final int ENTRIES = 400;

    @Test
    void write(@TempDir Path scratch) throws IOException {
        Path directory = Files.createDirectories(RecordedLogsTest.LOGS.resolve(System.getProperty("logs.release")));
        int level = Integer.getInteger("logs.level");
        for (String seed : System.getProperty("logs.seeds").split(",", -1)) {
            boolean scripted = seed.equals("scripted");
            List<CommittedEntry> entries =
                    scripted ? ScriptedLog.of(level) : RandomLog.of(level, Long.parseLong(seed), ENTRIES);
            String name = "level-" + level + (scripted ? "-" : "-seed-") + seed + ".gz";
            RecordedLog.of(entries, scratch).write(Files.createFile(directory.resolve(name)));
        }
    }
}
