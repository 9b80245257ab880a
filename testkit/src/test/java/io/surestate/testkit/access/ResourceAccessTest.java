package io.surestate.testkit.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.surestate.api.Tokens;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands for all resource kinds give nobody more than the commands of each kind. */
@Tag("safety")
class ResourceAccessTest {
    @TempDir
    private Path directory;

    private String file(String text) throws IOException {
        return " -f " + Files.writeString(Files.createTempFile(directory, "objects", ".yaml"), text);
    }

    private static String tokenFile(String token) {
        return "token: {name: ci, role: ADMIN, expires: '%s', sha256: '%s'}"
                .formatted(Instant.now().plusSeconds(3_600).truncatedTo(ChronoUnit.SECONDS), Tokens.sha256Hex(token));
    }

    @Test
    void rolesAndTenantsLimitWhatIsSeenAndChanged() throws IOException {
        try (SecuredCluster cluster = new SecuredCluster(directory)) {
            String admin = cluster.bootstrapToken;
            String operator = cluster.token("op --role operator");
            String user = cluster.token("ada --role user --tenant vision");
            String tenants = file("resources: [{tenant: {name: vision}}, {tenant: {name: speech}}]");
            String secret = Tokens.generate();
            String token = file(tokenFile(secret));

            assertThat(cluster.ssctl(operator, "apply" + tenants).exitCode()).isZero();
            assertThat(cluster.ssctl(user, "get -o name").out())
                    .contains("tenant/vision")
                    .doesNotContain("speech", "token");
            assertThat(cluster.ssctl(user, "get tenant speech").err()).contains("NOT_FOUND");
            assertThat(cluster.ssctl(operator, "get -o name").out())
                    .contains("speech")
                    .doesNotContain("token");
            for (String line : List.of("apply" + tenants, "diff" + tenants, "delete tenant vision")) {
                assertThat(cluster.ssctl(user, line).err()).as(line).contains("PERMISSION_DENIED");
            }
            for (String line :
                    List.of("apply" + token, "diff" + token, "delete" + token, "get tokens", "watch --kind token")) {
                assertThat(cluster.ssctl(operator, line).err()).as(line).contains("PERMISSION_DENIED");
            }

            String licenses = file("consumable: {name: licenses/ansys, total: 20}");
            assertThat(cluster.ssctl(operator, "apply" + licenses).out()).contains("created");
            assertThat(cluster.ssctl(user, "get consumables").out()).contains("total=20");
            for (String line : List.of("apply" + licenses, "delete" + licenses)) {
                assertThat(cluster.ssctl(user, line).err()).as(line).contains("PERMISSION_DENIED");
            }

            assertThat(cluster.ssctl(admin, "apply" + file(tokenFile(admin))).err())
                    .contains("configuration file");
            assertThat(cluster.ssctl(admin, "apply" + token).out()).contains("created");
            assertThat(cluster.ssctl(secret, "get -o yaml").out())
                    .contains("name: ci")
                    .doesNotContain(Tokens.sha256Hex(secret));
            assertThat(cluster.ssctl(
                            admin,
                            "diff" + file(cluster.ssctl(admin, "get -o yaml").out())))
                    .isEqualTo(new SecuredCluster.Result(0, "", ""));
            assertThat(cluster.ssctl(admin, "delete" + token).out()).contains("revoked");
            await().atMost(SecuredCluster.PATIENCE)
                    .until(() -> cluster.ssctl(secret, "whoami").err().contains("UNAUTHENTICATED"));
            await().atMost(SecuredCluster.PATIENCE)
                    .until(() -> cluster.ssctl(admin, "audit").out().contains("tenant/vision tenant/speech"));
            await().atMost(SecuredCluster.PATIENCE)
                    .until(() -> cluster.ssctl(admin, "audit").out().contains("consumable/licenses/ansys"));
        }
    }
}
