package io.surestate.server.access.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.surestate.api.v1.Identity;
import io.surestate.api.v1.Role;
import io.surestate.server.error.Refused;
import org.junit.jupiter.api.Test;

class PrincipalLimitsTest {
    private static final Identity ALICE =
            Identity.newBuilder().setPrincipal("alice").setRole(Role.ROLE_USER).build();
    private static final Identity BOB = ALICE.toBuilder().setPrincipal("bob").build();
    private long nanos = Long.MAX_VALUE - 5;
    private final PrincipalLimits limits = new PrincipalLimits(10, 2, () -> nanos);

    private int admitted(Identity caller, boolean stream) {
        int count = 0;
        try {
            for (; count < 10_000; count++) {
                limits.admit(caller, stream);
            }
        } catch (Refused refused) {
            assertThat(refused).hasMessageContaining(caller.getPrincipal());
        }
        return count;
    }

    @Test
    void allowsABurstOfOneSecondAndThenTheRate() {
        assertThat(admitted(ALICE, false)).isEqualTo(10);
        assertThat(admitted(BOB, false)).isEqualTo(10);
        nanos += 300_000_000;
        assertThat(admitted(ALICE, false)).isEqualTo(3);
        nanos += 60_000_000_000L;
        assertThat(admitted(ALICE, false)).isEqualTo(10);
    }

    @Test
    void aPortalGainsNoRequestsByNamingPeople() {
        assertThat(admitted(ALICE, false)).isEqualTo(10);
        assertThatThrownBy(() -> limits.admit(
                        ALICE.toBuilder().setPrincipal("portal:alice:bob").build(), false))
                .hasMessageContaining("request rate of alice");
    }

    @Test
    void countsStreamsUntilTheyEnd() {
        Runnable first = limits.admit(ALICE, true);
        assertThat(admitted(ALICE, true)).isEqualTo(1);
        nanos += 60_000_000_000L;
        limits.forgetIdle();
        assertThat(admitted(ALICE, true)).isZero();
        assertThat(admitted(BOB, true)).isEqualTo(2);
        first.run();
        assertThat(admitted(ALICE, true)).isEqualTo(1);
    }

    @Test
    void limitsAdminsOnlyInFlight() {
        assertThat(admitted(ALICE.toBuilder().setRole(Role.ROLE_ADMIN).build(), false))
                .isEqualTo(PrincipalLimits.UNARY_CALLS_MAX);
    }
}
