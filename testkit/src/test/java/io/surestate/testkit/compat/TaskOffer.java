package io.surestate.testkit.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.surestate.api.v1.CheckpointPolicy;
import io.surestate.api.v1.Job;
import io.surestate.testkit.cluster.Api;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Lists the variables that a task finds, by running one that writes their names. */
final class TaskOffer {
    private static final Duration SOON = Duration.ofMinutes(2);
    /** This script is formatted with the file to write. */
    private static final String TELL = "f=%s; tr '\\0' '\\n' </proc/$$/environ | cut -d= -f1 >$f.new && mv $f.new $f;"
            + " while :; do sleep 1; done";

    /** The agent sets these for its own programs, and the manual does not promise them. */
    private static final List<String> INTERNAL = List.of("PERL_BADLANG", "SURESTATE_SCRIPTS");

    private TaskOffer() {}

    /** Leaves the task running. */
    static Offer of(Api api, Path directory) {
        Path names = directory.resolve("variables");
        Job.Builder telling = Api.shellJob("telling", 1, TELL.formatted(names)).toBuilder();
        telling.getSpecBuilder().setCheckpoint(CheckpointPolicy.newBuilder().setIntervalMillis(60_000));
        telling.getSpecBuilder().addPorts("http");
        api.submit(telling.build());
        return read(names);
    }

    /** Lists the variables of a batch script that is an element of an array. Leaves it running. */
    static Offer ofBatchScript(String server, Path directory) {
        Path names = directory.resolve("batch-variables");
        String options = "slurm sbatch --export=NONE --array=1-1 --time=5 --ntasks=1 --cpus-per-task=1 --gres=gpu:1"
                + " --output=/dev/null --chdir=/ --mem=256M --wrap";
        List<String> words = new ArrayList<>(List.of(options.split(" ", -1)));
        words.add(TELL.formatted(names));
        CommandOutput submitted = CommandOutput.of(server, words.toArray(String[]::new));
        assertThat(submitted.code()).as(submitted.err()).isZero();
        return read(names);
    }

    private static Offer read(Path names) {
        await().atMost(SOON).until(() -> Files.exists(names));
        Offer offer = new Offer();
        try {
            Files.readAllLines(names).forEach(name -> offer.add(name, INTERNAL.contains(name)));
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
        return offer;
    }
}
