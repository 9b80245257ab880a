package io.surestate.agent.power;

import io.surestate.agent.host.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The limits as they are without any cap, and which of them are lowered. It is on disk before one is lowered, so an agent
 * that crashed restores them, and does not mistake its own cap for the hardware's limit. Not thread-safe.
 */
final class LimitJournal {
    private static final Pattern LINE = Pattern.compile("(\\S+) ([0-9]{1,15}) ([0-9]{1,15})( lowered)?");

    private final Path file;
    private final String bootId;
    private final SortedMap<String, Limit> originals = new TreeMap<>();
    private final Set<String> lowered = new TreeSet<>();
    private String saved = "";

    /** A reboot resets every limit, so nothing is lowered after one. */
    LimitJournal(Path file, String bootId) throws IOException {
        this.file = file;
        this.bootId = bootId;
        if (Files.exists(file)) {
            saved = new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
        }
        saved.lines().map(LINE::matcher).filter(Matcher::matches).forEach(line -> {
            originals.put(line.group(1), new Limit(Long.parseLong(line.group(2)), Long.parseLong(line.group(3))));
            if (line.group(4) != null && saved.startsWith(bootId + "\n")) {
                lowered.add(line.group(1));
            }
        });
    }

    /** A limit that this agent has not lowered is as the operator wants it. */
    void observe(Map<String, Limit> current) {
        current.forEach((id, limit) -> {
            if (!lowered.contains(id)) {
                originals.put(id, limit);
            }
        });
    }

    /** By id. */
    SortedMap<String, Limit> originals() {
        return Collections.unmodifiableSortedMap(originals);
    }

    /** Changes take effect with {@link #save}. */
    Set<String> lowered() {
        return lowered;
    }

    void save() throws IOException {
        StringBuilder text = new StringBuilder(bootId + "\n");
        originals.forEach((id, limit) -> text.append(
                id + " " + limit.lowest() + " " + limit.value() + (lowered.contains(id) ? " lowered\n" : "\n")));
        if (!saved.contentEquals(text)) {
            DurableFiles.replace(file, text.toString().getBytes(StandardCharsets.UTF_8));
            saved = text.toString();
        }
    }
}
