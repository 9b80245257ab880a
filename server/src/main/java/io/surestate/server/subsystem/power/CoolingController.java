package io.surestate.server.subsystem.power;

import io.surestate.api.v1.PowerBudget;
import io.surestate.log.v1.AdjustPower;
import io.surestate.log.v1.CoolingChange;
import io.surestate.log.v1.Envelope;
import io.surestate.server.controller.Controller;
import io.surestate.server.controller.ControllerContext;
import io.surestate.server.redfish.CoolingReading;
import io.surestate.statemachine.resource.ResourceKinds;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the cooling units that budgets name, and stores their state in those budgets. Leader loop only. */
final class CoolingController implements Controller {
    private static final Logger LOG = LoggerFactory.getLogger(CoolingController.class);
    private static final long READ_MILLIS = 2_000;
    private static final long POLL_MILLIS = 250;
    private static final int REASON_CHARS_MAX = 200;

    /** Reads a unit by its name; blocks. */
    interface Reader {
        CoolingReading read(String unit) throws IOException;
    }

    private final ControllerContext context;
    private final Reader reader;
    private final Executor workers;
    private final Map<String, CoolingCondition> conditions = new HashMap<>();

    /** When each unit is read next; never while a read is under way. */
    private final Map<String, Long> dueMillis = new HashMap<>();

    private long nextPollMillis;

    CoolingController(ControllerContext context, Reader reader, Executor workers) {
        this.context = context;
        this.reader = reader;
        this.workers = workers;
    }

    @Override
    public void begin(long term) {
        end();
    }

    @Override
    public void end() {
        conditions.clear();
        dueMillis.clear();
        nextPollMillis = 0;
    }

    @Override
    public void poll() {
        long now = context.clock().millis();
        if (now < nextPollMillis) {
            return;
        }
        nextPollMillis = now + POLL_MILLIS;
        Set<String> named = new HashSet<>(Set.of(""));
        List<CoolingChange> changes = new ArrayList<>();
        for (PowerBudget budget :
                ResourceKinds.BUDGET.in(context.views().newest().state()).values()) {
            String unit = budget.getCoolingUnit();
            if (!unit.isEmpty()) {
                CoolingCondition condition = conditions.computeIfAbsent(unit, first -> new CoolingCondition(now));
                if (named.add(unit) && now >= dueMillis.getOrDefault(unit, now)) {
                    read(unit, condition);
                }
                condition
                        .change(budget.getStatus(), now)
                        .ifPresent(change ->
                                changes.add(change.setBudget(budget.getName()).build()));
            }
        }
        conditions.keySet().retainAll(named);
        if (!changes.isEmpty()) {
            propose(changes);
        }
    }

    private void read(String unit, CoolingCondition condition) {
        long term = context.proposals().term();
        dueMillis.put(unit, Long.MAX_VALUE);
        workers.execute(() -> {
            Runnable result = result(unit, condition);
            context.proposals().onLoop(term, () -> {
                result.run();
                dueMillis.put(unit, context.clock().millis() + READ_MILLIS);
            });
        });
    }

    private Runnable result(String unit, CoolingCondition condition) {
        try {
            CoolingReading reading = reader.read(unit);
            return () -> condition.read(reading, context.clock().millis());
        } catch (IOException | RuntimeException unreadable) {
            String reason = String.valueOf(unreadable.getMessage()).replaceAll("\\p{Cntrl}", " ");
            return () -> condition.failed(reason.substring(0, Math.min(reason.length(), REASON_CHARS_MAX)));
        }
    }

    private void propose(List<CoolingChange> changes) {
        changes.forEach(change -> LOG.warn(
                "Cooling of budget {}: {}",
                change.getBudget(),
                change.getReason().isEmpty() ? "healthy again" : change.getReason()));
        nextPollMillis = Long.MAX_VALUE;
        context.proposals()
                .propose(
                        Envelope.newBuilder()
                                .setAdjustPower(AdjustPower.newBuilder().addAllCooling(changes)),
                        (outcome, failure) -> nextPollMillis = context.clock().millis() + POLL_MILLIS);
    }
}
