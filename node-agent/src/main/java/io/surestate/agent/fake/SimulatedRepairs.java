package io.surestate.agent.fake;

import io.surestate.agent.core.NodeHealthService;
import io.surestate.api.v1.HealthReport;
import io.surestate.api.v1.RepairOrder;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;

/** Stands in for the repair hook of a simulated node. A repair takes two seconds. Only the agent thread uses it. */
public final class SimulatedRepairs implements NodeHealthService {
    private static final long REPAIR_MILLIS = 2_000;

    private final BooleanSupplier fails;
    private Optional<RepairOrder> order = Optional.empty();
    private OptionalLong endMillis = OptionalLong.empty();
    private HealthReport last =
            HealthReport.newBuilder().setRepairsMax(1).setChecked(true).build();

    /** @param fails is asked at the end of each repair */
    public SimulatedRepairs(BooleanSupplier fails) {
        this.fails = fails;
    }

    @Override
    public void order(Optional<RepairOrder> repair) {
        order = repair.filter(ordered -> ordered.getId() != last.getRepairedId());
        endMillis = order.isEmpty() ? OptionalLong.empty() : endMillis;
    }

    @Override
    public void poll(long nowMillis, BooleanSupplier idle) {
        if (order.isPresent() && endMillis.isEmpty() && idle.getAsBoolean()) {
            endMillis = OptionalLong.of(nowMillis + REPAIR_MILLIS);
        } else if (endMillis.isPresent() && nowMillis >= endMillis.getAsLong()) {
            last = last.toBuilder()
                    .setRepairedId(order.orElseThrow().getId())
                    .setRepairError(fails.getAsBoolean() ? "simulated failure" : "")
                    .build();
            order(Optional.empty());
        }
    }

    @Override
    public Optional<HealthReport> report() {
        return Optional.of(last);
    }
}
