package io.surestate.slurm.job;

import io.surestate.command.Caller;
import io.surestate.manifest.Text;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Collectors;

/** Reads the names of this machine's Unix groups. It does not ask a directory service. */
public final class GroupNames {
    private static final Path FILE = Path.of("/etc/group");
    private static final int BYTES_MAX = 16 << 20;

    private GroupNames() {}

    /** Returns the names by their numbers, or none if the file cannot be read. */
    public static Map<String, String> read(Caller caller) {
        try {
            return Text.decode(caller.read(FILE, BYTES_MAX))
                    .lines()
                    .map(line -> line.split(":", -1))
                    .filter(fields -> fields.length > 2)
                    .collect(Collectors.toMap(fields -> fields[2], fields -> fields[0], (first, later) -> first));
        } catch (IOException unreadable) {
            return Map.of();
        }
    }
}
