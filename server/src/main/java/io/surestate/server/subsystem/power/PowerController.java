package io.surestate.server.subsystem.power;

import io.surestate.api.limits.BudgetLimits;
import io.surestate.api.v1.Allocation;
import io.surestate.log.v1.AdjustPower;
import io.surestate.log.v1.Envelope;
import io.surestate.scheduler.power.PowerPlanner;
import io.surestate.server.controller.Controller;
import io.surestate.server.controller.ControllerContext;
import io.surestate.server.controller.Planner;
import io.surestate.statemachine.resource.ResourceKinds;
import io.surestate.statemachine.state.ClusterState;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the {@link PowerPlanner} twice a second while there is a budget, and proposes what it decides. Leader loop only. */
public final class PowerController implements Controller {
    private static final Logger LOG = LoggerFactory.getLogger(PowerController.class);
    private static final long POLL_MILLIS = 500;

    private final ControllerContext context;
    private final PowerPlanner.Readings readings;
    private final Planner planner;

    private volatile Optional<PowerPlanner> caps = Optional.empty();
    private long nextPollMillis;

    /** Whether the caps of a deleted budget may be left. */
    private boolean unsettled;

    /** Plans are made on the worker, since each looks at every allocation. */
    public PowerController(ControllerContext context, PowerPlanner.Readings readings, Executor worker) {
        this.context = context;
        this.readings = readings;
        this.planner = new Planner(name(), context, worker);
    }

    /** By service: how many of its ready replicas a budget waits for. Any thread. */
    public Map<String, Integer> blockedMoves() {
        return caps.map(PowerPlanner::blockedMoves).orElse(Map.of());
    }

    @Override
    public Optional<Planner> planner() {
        return Optional.of(planner);
    }

    @Override
    public void begin(long term) {
        nextPollMillis = 0;
        unsettled = context.views().newest().state().nodes().stream()
                .flatMap(node -> node.allocations().stream())
                .anyMatch(Allocation::hasPowerCap);
    }

    @Override
    public void end() {
        caps = Optional.empty();
    }

    @Override
    public void poll() {
        long now = context.clock().millis();
        if (now < nextPollMillis || !planner.isReady()) {
            return;
        }
        ClusterState state = context.views().newest().state();
        boolean budgets = !ResourceKinds.BUDGET.in(state).isEmpty();
        if (!budgets && !unsettled) {
            return;
        }
        PowerPlanner own = caps.orElseGet(PowerPlanner::new);
        caps = Optional.of(own);
        planner.plan(() -> own.plan(state, readings, now), plan -> {
            unsettled = budgets || plan.getSerializedSize() > 0;
            propose(plan);
        });
    }

    private void propose(AdjustPower plan) {
        if (plan.getSerializedSize() == 0) {
            nextPollMillis = context.clock().millis() + POLL_MILLIS;
            return;
        }
        plan.getEvictionsList()
                .forEach(eviction -> LOG.warn(
                        "Budget {} is exceeded at the lowest caps; moving job {}",
                        eviction.getBudget(),
                        eviction.getJobUid()));
        nextPollMillis = Long.MAX_VALUE;
        long pause = plan.getCapsCount() == BudgetLimits.CAPS_PER_COMMAND_MAX ? 0 : POLL_MILLIS;
        context.proposals()
                .propose(
                        Envelope.newBuilder().setAdjustPower(plan),
                        (outcome, failure) -> nextPollMillis = context.clock().millis() + pause);
    }
}
