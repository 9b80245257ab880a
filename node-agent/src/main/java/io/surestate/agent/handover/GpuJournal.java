package io.surestate.agent.handover;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps for the next agent process which GPUs have yet to be found clean. It does not wait for the disk, since a crash of the machine
 * frees all GPU memory. Only the agent thread uses it.
 */
final class GpuJournal {
    private static final Logger LOG = LoggerFactory.getLogger(GpuJournal.class);
    private static final Pattern LINE = Pattern.compile("(\\d{1,4}) (-1|\\d{1,18}) (\\S*)");

    /** Describes a GPU with the job that last had it, and with the memory for which it is withheld, if it is. */
    record Entry(int ordinal, long leftBytes, String jobUid) {}

    private final Path file;
    private List<Entry> written = List.of();

    GpuJournal(Path file) {
        this.file = file;
    }

    /** A damaged file must not keep the agent from starting. */
    List<Entry> read() {
        List<Entry> entries = new ArrayList<>();
        try {
            for (String text : Files.readAllLines(file, StandardCharsets.ISO_8859_1)) {
                Matcher line = LINE.matcher(text);
                if (line.matches()) {
                    entries.add(
                            new Entry(Integer.parseInt(line.group(1)), Long.parseLong(line.group(2)), line.group(3)));
                } else {
                    LOG.warn("Skipping a damaged line of {}, so a GPU may be handed on unchecked", file);
                }
            }
        } catch (NoSuchFileException first) {
            return written;
        } catch (IOException e) {
            LOG.warn("Cannot read {}, so GPUs may be handed on unchecked: {}", file, e.toString());
        }
        written = List.copyOf(entries);
        return written;
    }

    /** A full disk must not keep tasks from starting or ending. */
    void write(List<Entry> entries) {
        if (entries.equals(written)) {
            return;
        }
        written = entries;
        try {
            Path fresh = Files.writeString(
                    file.resolveSibling(file.getFileName() + ".new"),
                    entries.stream()
                            .map(entry -> entry.ordinal() + " " + entry.leftBytes() + " " + entry.jobUid() + "\n")
                            .collect(Collectors.joining()));
            Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            LOG.warn("Cannot write {}: {}", file, e.toString());
        }
    }
}
