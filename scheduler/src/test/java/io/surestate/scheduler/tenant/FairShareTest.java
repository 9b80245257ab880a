package io.surestate.scheduler.tenant;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.Quotas;
import io.surestate.api.quota.Quantities;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class FairShareTest {
    private static final long DAY = 86_400_000;

    @Test
    void cpuSecondsHalveWithEachHalfLife() {
        DecayedUsage past = new DecayedUsage(DAY);
        past.use("lab", Quantities.of(Map.of(Quotas.CPU, 4_000L)), 0);
        past.use("lab", Quantities.ZERO, 60_000);
        TenantUsage usage = new TenantUsage(new TenantTree(List.of()));

        assertThat(new FairShare(usage, past, Quantities.ZERO, 60_000).decayedCpuSeconds("lab"))
                .isEqualTo(240);
        assertThat(new FairShare(usage, past, Quantities.ZERO, 60_000 + DAY).decayedCpuSeconds("lab"))
                .isEqualTo(120);
        assertThat(new FairShare(usage, past, Quantities.ZERO, 60_000).decayedCpuSeconds("other"))
                .isZero();
    }
}
