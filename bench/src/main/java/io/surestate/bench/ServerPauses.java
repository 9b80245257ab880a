package io.surestate.bench;

import io.surestate.testkit.cluster.ProcessCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/** Stop-the-world pauses of the servers, from the safepoint lines in their logs. */
final class ServerPauses {
    /** Makes a JVM print them. */
    static final String JVM_FLAG = "-Xlog:safepoint";

    private static final Pattern PAUSE = Pattern.compile("Safepoint \".*Total: (\\d+) ns");

    private ServerPauses() {}

    /** Of any server since it first started. */
    static long longestMillis(ProcessCluster cluster) throws IOException {
        long nanos = 0;
        for (int server = 1; server <= cluster.layout().size(); server++) {
            nanos = PAUSE.matcher(Files.readString(cluster.log("s" + server)))
                    .results()
                    .mapToLong(pause -> Long.parseLong(pause.group(1)))
                    .reduce(nanos, Math::max);
        }
        return TimeUnit.NANOSECONDS.toMillis(nanos);
    }
}
