package io.surestate.testkit.sim;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Which seeds are run, and where the trace of a failing one goes.
 *
 * <ul>
 *   <li>{@code -Dseed=17}: this one
 *   <li>{@code -Dseeds=500}: that many, from 1
 *   <li>{@code -Dseeds=1001-2000}: these
 *   <li>neither: a few in every build, the others up to 100 in the long one
 * </ul>
 */
final class Seeds {
    private static final long FEW = 4;
    private static final long ALL = 100;
    private static final Path TRACES = Path.of("target", "sim");

    private Seeds() {}

    /** What the command line asks for, else a few. */
    static LongStream requested() {
        String one = System.getProperty("seed", "");
        return one.isEmpty()
                ? parse(System.getProperty("seeds", Long.toString(FEW)))
                : LongStream.of(Long.parseLong(one));
    }

    /** None if the command line names seeds. */
    static LongStream others() {
        boolean named = Stream.of("seed", "seeds").anyMatch(name -> System.getProperty(name) != null);
        return named ? LongStream.empty() : LongStream.rangeClosed(FEW + 1, ALL);
    }

    static LongStream parse(String text) {
        String[] range = text.split("-", 2);
        long first = Long.parseLong(range[0]);
        return range.length == 2
                ? LongStream.rangeClosed(first, Long.parseLong(range[1]))
                : LongStream.rangeClosed(1, first);
    }

    /** Those that failed once. */
    static LongStream regressions() {
        try (InputStream lines = Objects.requireNonNull(Seeds.class.getResourceAsStream("/regression-seeds.txt"))) {
            return LongStream.of(new String(lines.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .map(line -> line.replaceFirst("#.*", "").strip())
                    .filter(line -> !line.isEmpty())
                    .mapToLong(Long::parseLong)
                    .toArray());
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** Runs one in a directory of its own, and leaves a trace if it fails. */
    static Simulation.Report run(long seed, Path directory) {
        return run(SimSettings.of(seed), directory);
    }

    static Simulation.Report run(SimSettings settings, Path directory) {
        try {
            return Simulation.run(settings, Files.createTempDirectory(directory, "seed"));
        } catch (SimulationFailure failed) {
            write(
                    settings.seed(),
                    failed.getMessage() + "\n  all that is kept:\n    " + String.join("\n    ", failed.trace()));
            throw failed;
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private static void write(long seed, String trace) {
        try {
            Files.createDirectories(TRACES);
            Path file = TRACES.resolve("seed-" + seed + ".txt");
            Files.writeString(file, trace);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
