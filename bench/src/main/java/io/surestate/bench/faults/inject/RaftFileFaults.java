package io.surestate.bench.faults.inject;

import io.surestate.bench.faults.testbed.Disk;
import io.surestate.bench.faults.testbed.LogTail;
import io.surestate.bench.faults.testbed.Testbed;
import io.surestate.bench.faults.testbed.TextFiles;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.Random;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Faults of a server's log and snapshots. A server reads them at its start, so it is killed before a byte is flipped. */
final class RaftFileFaults {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Duration PURGE_MAX = Duration.ofMinutes(4);
    private static final Pattern SEGMENT = Pattern.compile("log_\\D*(\\d+)(-\\d+)?");

    private RaftFileFaults() {}

    /** The server must refuse to start, and the operator repairs it. */
    static Injection flipLogByte(Scene scene) {
        scene.supervisor().kill(scene.target());
        Path segment = segments(scene.disk())
                .max(Comparator.comparingInt(file -> used(bytes(file))))
                .orElseThrow();
        // Damage to the last entry can look like a torn write.
        String flipped = flip(segment, used(bytes(segment)) / 2, scene.random());
        LogTail log = scene.testbed().tail(scene.target());
        scene.restart();
        return Injection.until(() -> log.find("is damaged").map(found -> flipped + " was found"), () -> {
            scene.supervisor().kill(scene.target());
            int server = Testbed.SERVERS.indexOf(scene.target());
            scene.testbed().await(PATIENCE, () -> scene.testbed().cluster().runSubcommand(server, "repair") == 0);
            scene.restart();
        });
    }

    /** The server must recover by itself. */
    static Injection flipSnapshotByte(Scene scene) {
        scene.supervisor().kill(scene.target());
        List<Path> tables = TextFiles.below(scene.disk().directory().resolve("raft/snapshots")).stream()
                .filter(file -> file.toString().endsWith(".sst"))
                .toList();
        Path table = scene.pick(tables);
        String flipped = flip(table, (int) table.toFile().length(), scene.random());
        LogTail log = scene.testbed().tail(scene.target());
        scene.restart();
        return Injection.until(
                () -> log.find("Corrupt snapshot ignored|is damaged").map(found -> flipped + " was found"), () -> {});
    }

    /** Keeps a follower down until the others have dropped the entries that it needs. */
    static Injection forceSnapshotInstall(Scene scene) {
        List<String> others = Testbed.serversExcept(scene.target());
        Injection away = ProcessFaults.kill(scene);
        List<LogTail> logs = others.stream().map(scene.testbed()::tail).toList();
        // Its log ends in the segment that the others are writing.
        long writing = others.stream()
                .mapToLong(other -> starts(scene, other).getMax())
                .max()
                .orElseThrow();
        Supplier<Optional<String>> sent = () -> logs.stream()
                .flatMap(log -> log.find("Snapshot of revision \\d+ sent to server " + scene.target()).stream())
                .findFirst();
        scene.testbed()
                .await(
                        PURGE_MAX,
                        () -> others.stream()
                                .allMatch(other -> starts(scene, other).getMin() > writing));
        return () -> {
            away.heal();
            scene.testbed().await(PATIENCE, () -> sent.get().isPresent());
            return sent.get();
        };
    }

    /** Of the first indexes of a server's log segments. */
    private static LongSummaryStatistics starts(Scene scene, String server) {
        return segments(scene.testbed().disk(server))
                .mapToLong(file -> Long.parseLong(
                        SEGMENT.matcher(file.getFileName().toString()).replaceAll("$1")))
                .summaryStatistics();
    }

    private static Stream<Path> segments(Disk disk) {
        return TextFiles.below(disk.directory().resolve("raft/log")).stream()
                .filter(file -> SEGMENT.matcher(file.getFileName().toString()).matches());
    }

    /** Without the zeros that are allocated ahead. */
    private static int used(byte[] segment) {
        int length = segment.length;
        while (length > 0 && segment[length - 1] == 0) {
            length--;
        }
        return length;
    }

    private static String flip(Path file, int within, Random random) {
        int position = random.nextInt(within);
        try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rwd")) {
            open.seek(position);
            int old = open.read();
            open.seek(position);
            open.write(old ^ (1 << random.nextInt(Byte.SIZE)));
        } catch (IOException cannotWrite) {
            throw new UncheckedIOException(cannotWrite);
        }
        return "byte " + position + " of " + file.getFileName();
    }

    private static byte[] bytes(Path file) {
        try {
            return Files.readAllBytes(file);
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }
}
