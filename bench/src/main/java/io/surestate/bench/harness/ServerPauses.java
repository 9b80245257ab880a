package io.surestate.bench.harness;

import io.surestate.testkit.cluster.ProcessCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * Stop-the-world pauses of all servers since they first started, from the safepoint lines in their logs.
 *
 * @param overLimit how many were longer than 100 ms
 */
public record ServerPauses(long count, long overLimit, long longestMillis) {
    /** Makes a JVM print them. */
    public static final String JVM_FLAG = "-Xlog:safepoint";

    private static final long LIMIT_MILLIS = 100;
    private static final Pattern PAUSE = Pattern.compile("Safepoint \".*Total: (\\d+) ns");

    public static ServerPauses of(ProcessCluster cluster) throws IOException {
        List<Long> millis = new ArrayList<>();
        for (int server = 1; server <= cluster.layout().size(); server++) {
            PAUSE.matcher(Files.readString(cluster.log("s" + server)))
                    .results()
                    .forEach(pause -> millis.add(TimeUnit.NANOSECONDS.toMillis(Long.parseLong(pause.group(1)))));
        }
        return new ServerPauses(
                millis.size(),
                millis.stream().filter(pause -> pause > LIMIT_MILLIS).count(),
                millis.stream().reduce(0L, Math::max));
    }

    @Override
    public String toString() {
        return String.format(
                Locale.ROOT, "longest pause %d ms, %d of %d over %d ms", longestMillis, overLimit, count, LIMIT_MILLIS);
    }
}
