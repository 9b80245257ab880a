package io.surestate.testkit.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.surestate.api.Tokens;
import io.surestate.api.v1.ApplyResourcesRequest;
import io.surestate.api.v1.AttestationPolicy;
import io.surestate.api.v1.ConfigResource;
import io.surestate.api.v1.ConfigurationGrpc;
import io.surestate.api.v1.RequestHeader;
import io.surestate.api.v1.SnpTcb;
import io.surestate.api.v1.Tee;
import io.surestate.server.access.auth.AuthConfig;
import io.surestate.testkit.attestation.TestAuthority;
import io.surestate.testkit.cluster.Api;
import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.CommandOutput;
import io.surestate.testkit.cluster.ProcessCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster that was created by 0.3.0, whose servers would ignore the rules of a policy for a guest's launch. */
@Tag("upgrades")
class PolicyLevelTest {
    private static final Duration SOON = Duration.ofMinutes(2);

    @TempDir
    private Path directory;

    private ClusterLayout layout;

    @Test
    void launchRulesAreRefusedUntilTheLevelIsRaised() throws Exception {
        layout = ClusterLayout.of(directory, 1).secured(AuthConfig.withBootstrapToken(Tokens.generate()));
        AttestationPolicy plain =
                new TestAuthority(Tee.TEE_SEV_SNP, Instant.now()).policy().build();
        List<AttestationPolicy.Builder> stricter = List.of(
                plain.toBuilder().setMinLaunchTcb(SnpTcb.newBuilder().setSnp(1)),
                plain.toBuilder().setRequireAliasCheck(true),
                plain.toBuilder().addLaunchMitigations(0),
                plain.toBuilder().addCurrentMitigations(0));
        try (ProcessCluster cluster = ProcessCluster.start(layout, Release.V0_3_0.classPath());
                Api api = Api.of(layout)) {
            await().atMost(SOON).ignoreExceptions().until(() -> api.status().getRevision() > 0);
            cluster.stopServer(0);
            cluster.useOwnClassPath("s1");
            cluster.restartServer(0);
            await().atMost(SOON).ignoreExceptions().until(() -> api.status().getRevision() > 0);
            apply(api, plain);
            for (AttestationPolicy.Builder policy : stricter) {
                assertThatThrownBy(() -> apply(api, policy.build())).hasMessageContaining("level");
            }

            ssctl("cluster", "level", "--raise");
            Path file = Files.writeString(directory.resolve("policy.yaml"), """
                    attestation:
                      name: strict
                      tee: SEV_SNP
                      measurements: ["%s"]
                      minTcb: {}
                      minLaunchTcb: {snp: 24}
                      requireAliasCheck: true
                      launchMitigations: [0]
                      currentMitigations: [0, 63]
                      roots: |
                    %s""".formatted(
                            plain.getMeasurements(0), plain.getRoots().indent(4)));
            ssctl("apply", "-f", file.toString());
            assertThat(ssctl("get", "attestation", "strict", "-o", "json").replaceAll("[\\s\"]", ""))
                    .contains("snp:24", "requireAliasCheck:true", "launchMitigations:[0]", "currentMitigations:[0,63]");
        }
    }

    private static void apply(Api api, AttestationPolicy policy) {
        var unused = api.client()
                .call(
                        ConfigurationGrpc.getApplyResourcesMethod(),
                        ApplyResourcesRequest.newBuilder()
                                .setHeader(RequestHeader.newBuilder()
                                        .setRequestId(UUID.randomUUID().toString()))
                                .addResources(ConfigResource.newBuilder().setAttestation(policy))
                                .build(),
                        SOON);
    }

    private String ssctl(String... arguments) {
        CommandOutput done = CommandOutput.of(ReleasedData.adminEnvironment(layout), arguments);
        assertThat(done.code()).as(done.err()).isZero();
        return done.out();
    }
}
