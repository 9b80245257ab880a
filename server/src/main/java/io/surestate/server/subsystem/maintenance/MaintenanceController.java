package io.surestate.server.subsystem.maintenance;

import io.surestate.api.maintenance.Maintenances;
import io.surestate.api.v1.MaintenanceBatch;
import io.surestate.api.v1.MaintenanceStatus;
import io.surestate.log.v1.AdvanceMaintenance;
import io.surestate.log.v1.ChangedBatch;
import io.surestate.log.v1.Envelope;
import io.surestate.scheduler.maintenance.MaintenancePlanner;
import io.surestate.server.controller.Controller;
import io.surestate.server.controller.ControllerContext;
import io.surestate.server.controller.Planner;
import io.surestate.statemachine.resource.ResourceKinds;
import io.surestate.statemachine.state.ClusterState;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the {@link MaintenancePlanner} twice a second while a maintenance is unfinished, and proposes its steps. Leader loop only. */
public final class MaintenanceController implements Controller {
    private static final Logger LOG = LoggerFactory.getLogger(MaintenanceController.class);
    private static final long POLL_MILLIS = 500;

    private final ControllerContext context;
    private final Planner planner;
    private long nextPollMillis;
    private int inFlight;

    /** Plans are made on the worker, since they read every allocation of the nodes that have yet to be repaired. */
    public MaintenanceController(ControllerContext context, Executor worker) {
        this.context = context;
        this.planner = new Planner(name(), context, worker);
    }

    @Override
    public Optional<Planner> planner() {
        return Optional.of(planner);
    }

    @Override
    public void begin(long term) {
        end();
    }

    @Override
    public void end() {
        nextPollMillis = 0;
        inFlight = 0;
    }

    @Override
    public void poll() {
        long now = context.clock().millis();
        if (inFlight > 0 || !planner.isReady() || now < nextPollMillis) {
            return;
        }
        nextPollMillis = now + POLL_MILLIS;
        ClusterState state = context.views().newest().state();
        if (!ResourceKinds.MAINTENANCE.in(state).values().stream().allMatch(Maintenances::isFinished)) {
            planner.plan(() -> MaintenancePlanner.plan(state, now), commands -> {
                inFlight = commands.size();
                commands.forEach(command -> propose(state, command));
            });
        }
    }

    private void propose(ClusterState before, AdvanceMaintenance command) {
        context.proposals().propose(Envelope.newBuilder().setAdvanceMaintenance(command), (done, failure) -> {
            inFlight--;
            if (done != null && !done.outcome().hasRejected()) {
                log(before, command);
            }
        });
    }

    private static void log(ClusterState before, AdvanceMaintenance command) {
        MaintenanceStatus old = Objects.requireNonNull(
                        ResourceKinds.MAINTENANCE.in(before).get(command.getName()))
                .getStatus();
        for (ChangedBatch changed : command.getBatchesList()) {
            MaintenanceBatch batch = changed.getBatch();
            if (batch.getPhase() != old.getBatches(changed.getIndex()).getPhase()) {
                LOG.info(
                        "Maintenance {}: batch={} phase={} message=\"{}\"",
                        command.getName(),
                        Maintenances.name(batch, before.shortNames()),
                        Maintenances.word(batch.getPhase()),
                        batch.getMessage());
            }
        }
    }
}
