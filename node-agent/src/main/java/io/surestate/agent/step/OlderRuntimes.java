package io.surestate.agent.step;

import io.surestate.agent.batch.RuntimePath;
import io.surestate.agent.host.DurableFiles;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Deletes each version of the step runtime that another agent has installed, once no task uses it. Thread-safe; blocks. */
public final class OlderRuntimes {
    /** This stands for the runtime of a task whose journal names none, which lies directly in the directory of scripts. */
    public static final String UNVERSIONED = "";

    private static final Logger LOG = LoggerFactory.getLogger(OlderRuntimes.class);

    private final Path current;
    private final Map<String, String> used;

    /** @param used has the name of the version's directory for each recovered task */
    public OlderRuntimes(Path current, Map<String, String> used) {
        this.current = current;
        this.used = new HashMap<>(used);
    }

    /** Takes any task that has ended. */
    public synchronized void release(String task) {
        String version = used.remove(task);
        if (version != null && !used.containsValue(version)) {
            sweep();
        }
    }

    public synchronized void sweep() {
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(Objects.requireNonNull(current.getParent()))) {
            for (Path entry : entries) {
                if (!entry.equals(current) && isUnused(String.valueOf(entry.getFileName()))) {
                    DurableFiles.removeTree(entry);
                }
            }
        } catch (IOException e) {
            LOG.warn("Older step runtime not deleted: {}", e.toString());
        }
    }

    private boolean isUnused(String name) {
        if (StepModules.PROGRAMS.contains(name)
                || name.matches("slurm|step(-.*)?|surestate-park|(?!launcher\\.).*\\.pl")) {
            return !used.containsValue(UNVERSIONED);
        }
        return name.startsWith(RuntimePath.PREFIX) && !used.containsValue(name);
    }
}
