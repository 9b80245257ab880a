package io.surestate.operator.kube;

import io.surestate.operator.crd.StatusUpdate;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/**
 * Remembers the last outage of the API server, which can be reported only after it has ended. The start is a file's
 * time, because the operator exits when it cannot renew its lease. Thread-safe.
 */
public final class ApiServerOutages {
    private final Path marker;
    private String last = "";

    /** Keeps its file in a directory that outlasts a restart of the container. */
    public ApiServerOutages(Path directory) {
        marker = directory.resolve("api-server-unreachable");
    }

    /** Records that a request has failed. */
    public synchronized void failed(Instant now) {
        try {
            if (!Files.exists(marker)) {
                Files.setLastModifiedTime(Files.createFile(marker), FileTime.from(now));
            }
        } catch (IOException unwritable) {
            throw new UncheckedIOException(unwritable);
        }
    }

    /** Sets the condition {@code ApiServerReachable}, after requests have succeeded. */
    public synchronized void report(StatusUpdate<?> status, Instant now) {
        try {
            if (Files.exists(marker)) {
                last = "The Kubernetes API server did not answer from "
                        + Files.getLastModifiedTime(marker).toInstant().truncatedTo(ChronoUnit.SECONDS) + " to "
                        + now.truncatedTo(ChronoUnit.SECONDS)
                        + ". Servers and jobs do not depend on it. If this recurs, check the control plane.";
                Files.delete(marker);
            }
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
        status.condition("ApiServerReachable", true, last.isEmpty() ? "Reachable" : "Recovered", last);
    }
}
