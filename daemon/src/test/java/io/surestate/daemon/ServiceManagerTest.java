package io.surestate.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ServiceManagerTest {
    private static final Map<String, String> WATCHED = Map.of("NOTIFY_SOCKET", "/s", "WATCHDOG_USEC", "30000000");

    private final AtomicLong nanos = new AtomicLong();

    @TempDir
    Path directory;

    private Path said;

    @BeforeEach
    void nothingSaid() throws IOException {
        said = Files.createFile(directory.resolve("said"));
    }

    private ServiceManager manager(Map<String, String> environment) {
        return new ServiceManager(
                words -> Files.writeString(said, String.join(" ", words) + "\n", StandardOpenOption.APPEND),
                environment,
                nanos::get);
    }

    @Test
    void tellsReadinessAndEachStatusOnce() throws IOException {
        try (ServiceManager manager = manager(WATCHED)) {
            manager.ready("no leader");
            manager.status("no leader");
            manager.status("follows s2");
            manager.status("follows s2");
            manager.stopping();
        }
        assertThat(Files.readAllLines(said))
                .containsExactly("READY=1 STATUS=no leader", "STATUS=follows s2", "STOPPING=1");
    }

    @Test
    void beatsThreeTimesInSystemdsPatienceHoweverOftenTheLoopComesRound() throws IOException {
        try (ServiceManager manager = manager(WATCHED)) {
            for (int second = 0; second < 30; second++) {
                manager.beat();
                manager.beat();
                nanos.addAndGet(TimeUnit.SECONDS.toNanos(1));
            }
        }
        assertThat(Files.readAllLines(said)).containsExactly("WATCHDOG=1", "WATCHDOG=1", "WATCHDOG=1");
    }

    @Test
    void saysNothingWhereNobodyListensAndNoBeatWhereNobodyWaits() throws IOException {
        try (ServiceManager manager = manager(Map.of())) {
            manager.ready("x");
            manager.beat();
        }
        try (ServiceManager manager = manager(Map.of("NOTIFY_SOCKET", "/s", "WATCHDOG_USEC", "soon"))) {
            manager.beat();
        }
        assertThat(said).isEmptyFile();
    }

    @Test
    void onlyABeatTouchesTheHeartbeatFile() throws IOException {
        Path file = Files.createFile(directory.resolve("heartbeat"));
        FileTime longAgo = FileTime.fromMillis(0);
        Files.setLastModifiedTime(file, longAgo);
        Map<String, String> probed = Map.of("SURESTATE_HEARTBEAT_FILE", file.toString());

        try (ServiceManager manager = manager(probed)) {
            manager.ready("x");
        }
        assertThat(Files.getLastModifiedTime(file)).isEqualTo(longAgo);

        try (ServiceManager manager = manager(probed)) {
            manager.beat();
        }
        assertThat(Files.getLastModifiedTime(file)).isGreaterThan(longAgo);
        assertThat(said).isEmptyFile();
    }

    @Test
    void aDirectoryIsTakenOnce() throws IOException {
        Path own = directory.resolve("own");
        try (DirectoryLock first = DirectoryLock.take(own, "lock").orElseThrow()) {
            assertThat(first).isNotNull();
            assertThat(DirectoryLock.take(own, "lock")).isEmpty();
            assertThat(DirectoryLock.take(own, "another")).isPresent();
        }
        assertThat(DirectoryLock.take(own, "lock")).isPresent();
    }
}
