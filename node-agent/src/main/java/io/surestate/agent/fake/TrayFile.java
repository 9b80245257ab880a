package io.surestate.agent.fake;

import io.surestate.api.Names;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses the file that sets the state of a simulated tray. Each line changes all GPUs, or one after the words {@code gpu N}. */
final class TrayFile {
    private static final Pattern LINE =
            Pattern.compile("(?:gpu\\s*(\\d{1,4})\\s*:?\\s*)?([a-z-]+)(?:\\s+(\\d{1,10}))?");
    private static final String SLOW_PORT = "slow-port";
    private static final long CLIQUE_MAX = 0xFFFF_FFFFL;
    private static final String EXPECTED =
            "booting, slow-port, or after an optional gpu N one of registering, healthy, degraded,"
                    + " no-partition, failed, clique ID, links 0-" + SimulatedGpu.LINKS + ", memory-left and fault";

    private TrayFile() {}

    /**
     * Returns the GPUs as the text leaves them, or none if the tray is booting.
     *
     * @throws IllegalArgumentException with a message that names the first bad line
     */
    static List<SimulatedGpu> parse(String text, int count, SimulatedGpu healthy) {
        List<SimulatedGpu> gpus = new ArrayList<>(Collections.nCopies(count, healthy));
        List<String> lines =
                text.replace("\uFEFF", "").lines().map(String::strip).toList();
        boolean booting = false;
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i).toLowerCase(Locale.ROOT);
            booting |= line.equals("booting");
            if (!line.isEmpty()
                    && !line.startsWith("#")
                    && !line.equals("booting")
                    && !line.equals(SLOW_PORT)
                    && !apply(line, gpus)) {
                throw new IllegalArgumentException(Names.message(
                        "line " + (i + 1),
                        lines.get(i).replaceAll("[^ -~]", "?").replaceFirst("(?<=^.{40}).+", "..."),
                        EXPECTED));
            }
        }
        return booting ? List.of() : gpus;
    }

    /** Returns whether the text slows one of the tray's RDMA ports down. */
    static boolean hasSlowPort(String text) {
        return text.replace("\uFEFF", "").lines().anyMatch(line -> line.strip().equalsIgnoreCase(SLOW_PORT));
    }

    private static boolean apply(String line, List<SimulatedGpu> gpus) {
        Matcher form = LINE.matcher(line);
        if (!form.matches()) {
            return false;
        }
        int chosen = form.group(1) == null ? -1 : Integer.parseInt(form.group(1));
        long number = form.group(3) == null ? -1 : Long.parseLong(form.group(3));
        String word = form.group(2);
        boolean valid = switch (word) {
            case "clique" -> number >= 0 && number <= CLIQUE_MAX;
            case "links" -> number >= 0 && number <= SimulatedGpu.LINKS;
            case "registering", "healthy", "degraded", "no-partition", "failed", "memory-left", "fault" -> number < 0;
            default -> false;
        };
        for (int gpu = 0; valid && gpu < gpus.size(); gpu++) {
            if (chosen < 0 || chosen == gpu) {
                gpus.set(gpu, gpus.get(gpu).with(word, number));
            }
        }
        return valid && chosen < gpus.size();
    }
}
