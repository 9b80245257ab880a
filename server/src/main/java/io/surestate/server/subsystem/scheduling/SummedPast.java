package io.surestate.server.subsystem.scheduling;

import io.surestate.api.Quotas;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.UsageKey;
import io.surestate.scheduler.tenant.DecayedUsage;
import io.surestate.scheduler.tenant.QuotaAccounts;
import io.surestate.server.subsystem.sums.AllocationUsages;
import io.surestate.server.subsystem.sums.ReleasedUsage;
import io.surestate.statemachine.StateView;
import java.util.HashMap;
import java.util.Map;

/** Derives the past usage of fair share from the sums, which have cores and devices but no memory. It reads the store. */
final class SummedPast {
    /** Less than a thousandth is left of older usage. */
    private static final int HALF_LIVES = 10;

    private static final double MILLI = 1_000;

    private SummedPast() {}

    static DecayedUsage read(StateView view, long halfLifeMillis, long nowMillis) {
        Map<String, DeviceKind> kinds = new HashMap<>();
        view.state().nodes().stream()
                .flatMap(entry -> entry.node().getSpec().getDevicesList().stream())
                .forEach(device -> kinds.put(AllocationUsages.modelOf(device), device.getKind()));
        DecayedUsage usage = new DecayedUsage(halfLifeMillis);
        ReleasedUsage.visit(view, nowMillis - HALF_LIVES * halfLifeMillis, nowMillis, part -> {
            UsageKey key = part.key();
            double scale = MILLI / (part.toMillis() - part.fromMillis());
            Map<String, Double> mean = Map.of(
                    Quotas.CPU,
                    scale * part.amounts().getCpuMillisHeld(),
                    Quotas.name(kinds.getOrDefault(key.getModel(), DeviceKind.DEVICE_KIND_GPU)),
                    scale * part.amounts().getDeviceMillisHeld());
            usage.charge(key.getTenant(), mean, part.fromMillis(), part.toMillis(), nowMillis);
            if (view.state().meta().getQueueSettings().getUserFairShare()) {
                usage.charge(
                        QuotaAccounts.share(key.getTenant(), key.getUser()),
                        mean,
                        part.fromMillis(),
                        part.toMillis(),
                        nowMillis);
            }
        });
        return usage;
    }
}
