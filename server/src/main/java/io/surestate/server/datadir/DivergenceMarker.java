package io.surestate.server.datadir;

import io.surestate.server.replication.disk.Directories;
import io.surestate.server.replication.divergence.DivergedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The file that keeps a diverged server from starting: its snapshots may hold the wrong state too. */
public final class DivergenceMarker {
    static final String NAME = "diverged";

    private static final Logger LOG = LoggerFactory.getLogger(DivergenceMarker.class);

    private DivergenceMarker() {}

    /** The server must stop even if this fails; after a restart it is then compared again. */
    public static void write(Path dataDir, DivergedException finding) {
        try {
            Directories.sync(Files.writeString(dataDir.resolve(NAME), finding.getMessage() + "\n"));
            Directories.sync(dataDir);
        } catch (IOException failed) {
            LOG.error("Divergence not recorded in {}: {}", dataDir, failed.toString());
        }
    }

    /** Throws {@link DivergedException} if the server has diverged and was not repaired. */
    public static void requireAbsent(Path dataDir) {
        Path file = dataDir.resolve(NAME);
        if (Files.exists(file)) {
            throw new DivergedException("the file " + file + " has the details");
        }
    }

    static void delete(Path dataDir) throws IOException {
        Files.deleteIfExists(dataDir.resolve(NAME));
        Directories.sync(dataDir);
    }
}
