package io.surestate.operator.spec;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.surestate.api.v1.ConfigResource;
import org.junit.jupiter.api.Test;

class ReleaseTest {
    @Test
    void aPolicyIsNotAppliedWhereItsRulesWouldBeDropped() {
        ConfigResource.Builder policy = ConfigResource.newBuilder();
        policy.getAttestationBuilder().setName("snp");
        Release.requireKnownFields(policy.build(), () -> 8);

        policy.getAttestationBuilder().setRequireAliasCheck(true);
        Release.requireKnownFields(policy.build(), () -> 9);
        assertThatThrownBy(() -> Release.requireKnownFields(policy.build(), () -> 8))
                .hasMessageContaining("need feature level 9");
    }
}
