package io.surestate.server.transport.grpc;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class ByteBudgetTest {
    private final ByteBudget budget = new ByteBudget("requests", 10, 1_000);

    private ByteBudget.Lease take(String principal, long bytes) {
        CallOwner owner = new CallOwner();
        owner.admitted(principal);
        ByteBudget.Lease lease = budget.lease(owner);
        lease.resize(bytes);
        return lease;
    }

    @Test
    void aCallThatExceedsTheBudgetLeavesTheReserveToOthers() {
        ByteBudget.Lease large = take("loop", 5_000);

        assertThatThrownBy(() -> take("loop", 11)).hasMessageContaining("server memory");
        take("loop", 10);
        ByteBudget.Lease other = take("ada", 100);
        other.resize(200);
        assertThatThrownBy(() -> other.resize(251)).hasMessageContaining("server memory");
        assertThatThrownBy(() -> take("bob", 51)).hasMessageContaining("server memory");

        other.resize(0);
        take("bob", 250);
        large.resize(0);
        take("loop", 999);
        take("loop", 999);
    }
}
