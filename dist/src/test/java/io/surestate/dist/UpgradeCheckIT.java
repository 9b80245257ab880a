package io.surestate.dist;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.surestate.cli.local.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("operations")
class UpgradeCheckIT {
    private static final long SECONDS_MAX = 300;

    @TempDir
    private Path directory;

    @Test
    void passesOnLiveDataFailsOnADamagedBackupAndLeavesNothingBehind() throws Exception {
        List<Integer> ports = FreePorts.take(3);
        Files.writeString(directory.resolve("s.yaml"), """
                clusterId: c
                serverId: s
                servers: [{id: s, client: "127.0.0.1:%d", peer: "127.0.0.1:%d"}]
                http: "127.0.0.1:%d"
                dataDir: data
                """.formatted(ports.get(0), ports.get(1), ports.get(2)));
        Path work = Files.createDirectory(directory.resolve("work"));
        Shell shell = new Shell(
                directory,
                Map.of(
                        "PATH",
                                Shell.source()
                                                .resolve("dist/target/surestate/bin")
                                                .toAbsolutePath() + ":" + System.getenv("PATH"),
                        "SURESTATED_OPTS", "-XX:TieredStopAtLevel=1",
                        "SSCTL_SERVER", "127.0.0.1:" + ports.get(0)));
        Shell.Running server = shell.start("surestated --config s.yaml --bootstrap");
        try {
            await().atMost(Duration.ofSeconds(SECONDS_MAX))
                    .until(() ->
                            shell.run("ssctl job run --request-id only --name only --allow-future -- true", SECONDS_MAX)
                                            .exit()
                                    == 0);

            Shell.Result live = shell.run("ssctl upgrade check --work-dir work --server-config s.yaml", SECONDS_MAX);
            assertThat(shell.run("ssctl backup b", SECONDS_MAX).exit()).isZero();
            assertThat(shell.run(
                                    "ssctl backup - | cat >piped && ssctl upgrade check --work-dir work --backup piped",
                                    SECONDS_MAX)
                            .exit())
                    .isZero();
            assertThat(shell.run("ssctl backup - >/dev/full", SECONDS_MAX).exit())
                    .isNotZero();
            assertThat(shell.run("truncate -s 1000 b", SECONDS_MAX).exit()).isZero();
            Shell.Result damaged = shell.run("ssctl upgrade check --work-dir work --backup b", SECONDS_MAX);

            assertThat(live.output()).contains("1 job with the history, 1 in the queue", "with the same state");
            assertThat(live.exit()).isZero();
            assertThat(damaged.output()).contains("failed at the step \"restore\"");
            assertThat(damaged.exit()).isEqualTo(1);
            assertThat(work).isEmptyDirectory();
        } finally {
            server.process().destroyForcibly().waitFor();
        }
    }
}
