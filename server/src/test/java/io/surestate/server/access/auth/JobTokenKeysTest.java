package io.surestate.server.access.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.Context;
import io.surestate.api.JobTokens;
import io.surestate.api.v1.AttestationState;
import io.surestate.api.v1.AttestationVerdict;
import io.surestate.api.v1.AuthMethod;
import io.surestate.api.v1.Hello;
import io.surestate.api.v1.Identity;
import io.surestate.api.v1.Role;
import io.surestate.log.v1.AttestNode;
import io.surestate.log.v1.Envelope;
import io.surestate.server.api.Callers;
import io.surestate.server.api.LeaderCalls;
import io.surestate.server.fixture.BatchCluster;
import org.junit.jupiter.api.Test;

class JobTokenKeysTest {
    /** The node's verdict names a TLS key, and only the connection with that key may supply the key of its job tokens. */
    @Test
    void onlyTheAttestedAgentSignsTokensOfATrustedJob() {
        BatchCluster cluster = new BatchCluster().node("a", 2);
        JobTokenKeys keys = new JobTokenKeys(cluster.server::state, new LeaderCalls(cluster.server.log(), "s1", null));
        byte[] secret = new byte[JobTokens.KEY_BYTES];
        Hello hello = Hello.newBuilder()
                .setNodeName("a")
                .setJobTokenKey(ByteString.copyFrom(secret))
                .build();
        Callers.with(
                        Context.ROOT,
                        Identity.newBuilder().setRole(Role.ROLE_AGENT).build())
                .run(() -> keys.take(hello));
        attest(cluster, "");
        String trusted = JobTokens.issue(
                secret,
                "a",
                cluster.submit("trusted", spec -> spec.setTrusted(true)).getUid());
        String plain =
                JobTokens.issue(secret, "a", cluster.submit("plain", spec -> {}).getUid());
        cluster.advanceSeconds(1);
        assertThat(keys.identify(trusted).getMethod()).isEqualTo(AuthMethod.AUTH_METHOD_JOB);

        attest(cluster, "0123");

        assertThatThrownBy(() -> keys.identify(trusted)).hasMessageContaining("not attested");
        assertThat(keys.identify(plain).getMethod()).isEqualTo(AuthMethod.AUTH_METHOD_JOB);
    }

    private static void attest(BatchCluster cluster, String keySha256) {
        cluster.run(Envelope.newBuilder()
                .setAttestNode(AttestNode.newBuilder()
                        .setNode("a")
                        .setEpoch(cluster.server.node("a").getStatus().getEpoch())
                        .setVerdict(AttestationVerdict.newBuilder()
                                .setState(AttestationState.ATTESTATION_STATE_ATTESTED)
                                .setKeySha256(keySha256)
                                .setExpiresMillis(Long.MAX_VALUE))));
    }
}
