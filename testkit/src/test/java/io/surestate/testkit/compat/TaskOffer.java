package io.surestate.testkit.compat;

import static org.awaitility.Awaitility.await;

import io.surestate.api.v1.CheckpointPolicy;
import io.surestate.api.v1.Job;
import io.surestate.testkit.cluster.Api;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** The variables that a task finds, from one that runs and tells their names. */
final class TaskOffer {
    private static final Duration SOON = Duration.ofMinutes(2);
    /** Takes a file. */
    private static final String TELL = "f=%s; tr '\\0' '\\n' </proc/$$/environ | cut -d= -f1 >$f.new && mv $f.new $f;"
            + " while :; do sleep 1; done";

    private TaskOffer() {}

    /** Leaves the task running. */
    static Offer of(Api api, Path directory) {
        Path names = directory.resolve("variables");
        Job.Builder telling = Api.shellJob("telling", 1, TELL.formatted(names)).toBuilder();
        telling.getSpecBuilder().setCheckpoint(CheckpointPolicy.newBuilder().setIntervalMillis(60_000));
        telling.getSpecBuilder().addPorts("http");
        api.submit(telling.build());
        await().atMost(SOON).until(() -> Files.exists(names));
        Offer offer = new Offer();
        try {
            Files.readAllLines(names).forEach(offer::add);
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
        return offer;
    }
}
