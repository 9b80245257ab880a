package io.surestate.testkit.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.Tokens;
import io.surestate.testkit.access.SecuredCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

@Tag("operations")
class OperatorCommandsTest {
    @Test
    @Tag("smoke")
    void limitsApplyToSubmissionsAndAnOperatorCancelsAnyJob(@TempDir Path directory) {
        try (SecuredCluster cluster = new SecuredCluster(directory)) {
            String operator = cluster.token("ops --role operator");
            String user = cluster.token("ann --role user --tenant ml");
            cluster.ssctl(operator, "tenant create ml --max-pending-jobs 1 --max-priority 0 --default-time 4h");

            assertThat(cluster.ssctl(user, "job run --allow-future --name a --priority 1 -- true")
                            .err())
                    .contains("maxPriority");
            assertThat(cluster.ssctl(user, "job run --allow-future --name a -- true")
                            .exitCode())
                    .isZero();
            assertThat(cluster.ssctl(user, "job get a -o yaml").out()).containsPattern("timeLimit: .?4h");
            assertThat(cluster.ssctl(user, "job run --allow-future --name b -- true")
                            .err())
                    .contains("maxPendingJobs");
            assertThat(cluster.ssctl(user, "tenant get ml").out()).containsPattern("Max pending jobs: +1");

            assertThat(cluster.ssctl(operator, "tenant set ml --max-time 0s").err())
                    .contains("unlimited");
            assertThat(cluster.ssctl(operator, "job cancel a").exitCode()).isZero();
            assertThat(cluster.ssctl(user, "job run --allow-future --name b -- true")
                            .exitCode())
                    .isZero();
        }
    }

    @Test
    void theBundleHasEveryServerAndNoSecretsAndDoctorNeedsNoQuorum(@TempDir Path directory) throws IOException {
        try (SecuredCluster cluster = new SecuredCluster(directory)) {
            String operator = cluster.token("ops --role operator");
            assertThat(cluster.ssctl(cluster.bootstrapToken, "job run --allow-future -e PLAIN=of-a-job -- true")
                            .exitCode())
                    .isZero();
            LoggerFactory.getLogger(getClass()).error("Pasted {}", operator);
            Path file = directory.resolve("support.zip");

            assertThat(cluster.ssctl(operator, "doctor --bundle " + file).out())
                    .contains("3 of 3 servers answer; 1 may fail")
                    .containsOnlyOnce("  scheduler  ");

            assertThat(cluster.ssctl(operator, "doctor --bundle " + file).err()).contains("a new file");
            try (ZipFile zip = new ZipFile(file.toFile())) {
                Map<String, String> texts = new HashMap<>();
                for (ZipEntry entry : zip.stream().toList()) {
                    texts.put(
                            entry.getName(),
                            new String(zip.getInputStream(entry).readAllBytes(), StandardCharsets.UTF_8));
                }
                for (String server : List.of("s1", "s2", "s3")) {
                    assertThat(texts.get("servers/" + server + "/log.txt")).contains("Pasted [secret]");
                    assertThat(texts.get("servers/" + server + "/threads.txt")).contains("surestate-leader");
                    assertThat(texts.get("servers/" + server + "/config.yaml")).contains("electionTimeout");
                }
                assertThat(String.join("", texts.values()))
                        .doesNotContain(operator, Tokens.sha256Hex(cluster.bootstrapToken), "of-a-job");
            }

            int survivor = cluster.leader();
            cluster.servers.stop((survivor + 1) % 3);
            cluster.servers.stop((survivor + 2) % 3);
            assertThat(cluster.ssctl(operator, "--server " + cluster.layout.endpoint(survivor) + " doctor")
                            .out())
                    .contains("1 of 3 servers answer: the cluster accepts no changes");
        }
    }
}
