package io.surestate.agent.host;

import io.surestate.daemon.Program;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Cleans up mounts that tasks left in their directories. Stateless. */
public final class MountCleanup {
    private static final Path TABLE = Path.of("/proc/self/mountinfo");
    private static final int POINT_FIELD = 4;
    private static final int OCTAL = 8;
    private static final Pattern ESCAPED = Pattern.compile("\\\\([0-7]{3})");
    private static final Duration LIMIT = Duration.ofSeconds(30);

    private MountCleanup() {}

    /**
     * Unmounts whatever is mounted on or below a directory that nobody uses any more: who removes the directory would remove what belongs to others.
     *
     * @throws IOException if something stays mounted; the directory must stay then
     */
    public static void release(Path directory) throws IOException {
        Path real = directory.toRealPath();
        List<Path> points = Files.readAllLines(TABLE, StandardCharsets.ISO_8859_1).stream()
                .map(line -> Path.of(plain(line.split(" ", -1)[POINT_FIELD])))
                .filter(point -> point.startsWith(real))
                .sorted(Comparator.reverseOrder())
                .toList();
        for (Path point : points) {
            new Program("umount", Program.Bounds.ofSystem(LIMIT)).execute(List.of(point.toString()));
        }
    }

    /** Blanks and the like are written as their octal numbers. */
    public static String plain(String point) {
        String bytes = ESCAPED.matcher(point).replaceAll(MountCleanup::character);
        return new String(bytes.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
    }

    private static String character(MatchResult escaped) {
        char plain = (char) Integer.parseInt(escaped.group(1), OCTAL);
        return plain == '\\' ? "\\\\" : String.valueOf(plain);
    }
}
