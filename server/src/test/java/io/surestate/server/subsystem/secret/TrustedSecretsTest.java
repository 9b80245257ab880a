package io.surestate.server.subsystem.secret;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.AttestationState;
import io.surestate.api.v1.AttestationVerdict;
import io.surestate.api.v1.Job;
import io.surestate.log.v1.AttestNode;
import io.surestate.log.v1.Envelope;
import io.surestate.server.fixture.BatchCluster;
import org.junit.jupiter.api.Test;

class TrustedSecretsTest {
    @Test
    void aTrustedJobsSecretsGoOnlyToANodeWithAVerdictForItsRegistration() {
        BatchCluster cluster = new BatchCluster().node("a", 1);
        Job plain = cluster.submit("plain", spec -> {});
        Job trusted = cluster.submit("trusted", spec -> spec.setTrusted(true));
        assertThat(SecretDelivery.withheld(cluster.server.state(), plain, "a")).isEmpty();
        assertThat(SecretDelivery.withheld(cluster.server.state(), trusted, "a"))
                .isPresent();

        cluster.run(Envelope.newBuilder()
                .setAttestNode(AttestNode.newBuilder()
                        .setNode("a")
                        .setEpoch(cluster.server.node("a").getStatus().getEpoch())
                        .setVerdict(AttestationVerdict.newBuilder()
                                .setState(AttestationState.ATTESTATION_STATE_ATTESTED)
                                .setExpiresMillis(Long.MAX_VALUE))));
        assertThat(SecretDelivery.withheld(cluster.server.state(), trusted, "a"))
                .isEmpty();

        cluster.node("a", 1);
        assertThat(SecretDelivery.withheld(cluster.server.state(), trusted, "a"))
                .isPresent();
    }
}
