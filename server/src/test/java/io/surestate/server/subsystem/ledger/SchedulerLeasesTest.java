package io.surestate.server.subsystem.ledger;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.surestate.api.limits.LedgerLimits;
import io.surestate.api.v1.Identity;
import io.surestate.api.v1.RenewLeaseRequest;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class SchedulerLeasesTest {
    private static final long LEASE = LedgerLimits.SCHEDULER_LEASE_MILLIS;
    private static final Identity STRANGER =
            Identity.newBuilder().setPrincipal("stranger").build();
    private static final RenewLeaseRequest ACTIVE_COPY_A = RenewLeaseRequest.newBuilder()
            .setScheduler("mine")
            .setHolder("a")
            .setActive(true)
            .build();

    private long millis;
    private final SchedulerLeases leases = new SchedulerLeases(() -> TimeUnit.MILLISECONDS.toNanos(millis));

    private boolean renew(String tenant, String scheduler, String holder, boolean active) {
        return leases.renew(
                        Identity.newBuilder()
                                .setPrincipal("of-" + tenant)
                                .setTenant(tenant)
                                .build(),
                        RenewLeaseRequest.newBuilder()
                                .setScheduler(scheduler)
                                .setHolder(holder)
                                .setActive(active)
                                .build())
                .getGranted();
    }

    private boolean renew(String holder, boolean active) {
        return renew("", "mine", holder, active);
    }

    @Test
    void aLeaseGoesToAnotherCopyOnlyWhenItHasExpired() {
        leases.begin(1);
        millis += LEASE;
        assertThat(renew("a", false)).isTrue();
        millis += LEASE - 1;
        assertThat(renew("b", true)).isFalse();
        assertThat(renew("a", true)).isTrue();
        millis += LEASE - 1;
        assertThat(renew("b", false)).isFalse();
        millis++;
        assertThat(renew("b", false)).isTrue();
        assertThat(renew("a", true)).isFalse();
    }

    @Test
    void claimsLastUntilAnotherCopyHasHadTimeToTakeOver() {
        leases.begin(1);
        assertThat(leases.serves("mine", "physics", "of-physics"))
                .as("under a new leader")
                .isTrue();
        millis += 2 * LEASE;
        assertThat(renew("physics", "mine", "a", false)).isTrue();
        assertThat(leases.serves("mine", "biology", "of-physics")).isFalse();

        millis += LEASE + 1_000;
        renew("", "other", "b", false);
        assertThat(leases.serves("mine", "physics", "of-physics")).isTrue();
        millis += 1_000;
        assertThat(leases.serves("mine", "physics", "of-physics")).isFalse();
    }

    @Test
    void anotherPrincipalCannotPassForTheCopyThatHasTheLease() {
        leases.begin(1);
        assertThat(renew("a", true)).isTrue();

        assertThat(leases.renew(STRANGER, ACTIVE_COPY_A).getGranted()).isFalse();
        assertThat(leases.refusal(STRANGER, "mine", "a")).isPresent();
    }

    @Test
    void claimsEndWhenTheCopyOfAnotherPrincipalTakesOver() {
        leases.begin(1);
        millis += 2 * LEASE;
        renew("b", true);
        millis += LEASE;
        assertThat(leases.serves("mine", "physics", "of-")).isTrue();

        leases.renew(STRANGER, ACTIVE_COPY_A);

        assertThat(leases.serves("mine", "physics", "of-")).isFalse();
        assertThat(leases.serves("mine", "physics", "stranger")).isTrue();
    }

    @Test
    void aNewLeaderWaitsForTheActiveCopy() {
        leases.begin(1);
        assertThat(renew("b", true)).isTrue();
        leases.end();
        assertThatThrownBy(() -> renew("b", true)).hasMessageContaining("not ready");
        leases.begin(3);
        millis += LEASE - 1;
        assertThat(renew("b", false)).isFalse();
        assertThat(renew("a", true)).isTrue();
    }

    @Test
    void tenantsHaveLeasesAndLimitsOfTheirOwn() {
        leases.begin(1);
        for (int i = 0; i < LedgerLimits.SCHEDULER_LEASES_PER_PRINCIPAL_MAX; i++) {
            assertThat(renew("physics", "s" + i, "a", true)).isTrue();
        }
        assertThatThrownBy(() -> renew("physics", "more", "a", true)).hasMessageContaining("are active");
        assertThat(renew("physics", "s0", "a", true)).isTrue();
        assertThat(renew("biology", "s0", "b", true)).isTrue();
    }
}
