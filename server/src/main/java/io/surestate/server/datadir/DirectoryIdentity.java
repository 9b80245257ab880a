package io.surestate.server.datadir;

import io.surestate.server.replication.disk.Directories;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;

/**
 * The {@code identity} file of a data directory: its owner on the first line, then one flag per line.
 *
 * @param owner cluster/server
 * @param joins started with --join
 * @param used the server has run here, so a log must exist
 * @param voted the joining server became a voter
 */
record DirectoryIdentity(String owner, boolean joins, boolean used, boolean voted) {
    private static final String JOINS = "joins";
    private static final String USED = "used";
    private static final String VOTED = "voted";

    /** Empty for a directory that nobody owns yet. */
    static Optional<DirectoryIdentity> read(Path directory) throws IOException {
        Path file = directory.resolve("identity");
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        List<String> lines = Files.readAllLines(file, StandardCharsets.UTF_8);
        return Optional.of(new DirectoryIdentity(
                lines.isEmpty() ? "" : lines.get(0).strip(),
                lines.contains(JOINS),
                lines.contains(USED),
                lines.contains(VOTED)));
    }

    private static String word(boolean said, String word) {
        return said ? word + "\n" : "";
    }

    /** Writes atomically and durably. */
    void write(Path directory) throws IOException {
        Path written = directory.resolve("identity.tmp");
        Files.writeString(
                written,
                owner + "\n" + word(joins, JOINS) + word(used, USED) + word(voted, VOTED),
                StandardCharsets.UTF_8);
        try (FileChannel channel = FileChannel.open(written, StandardOpenOption.WRITE)) {
            channel.force(true);
        }
        Files.move(written, directory.resolve("identity"), StandardCopyOption.ATOMIC_MOVE);
        Directories.sync(directory);
    }
}
