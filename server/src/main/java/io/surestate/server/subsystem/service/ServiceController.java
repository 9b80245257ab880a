package io.surestate.server.subsystem.service;

import io.surestate.api.limits.ServiceLimits;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.ProbeResult;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.ReconcileService;
import io.surestate.scheduler.cluster.PublishedQueue;
import io.surestate.scheduler.cluster.claim.BackfillReservations;
import io.surestate.scheduler.service.ServicePlanner;
import io.surestate.scheduler.service.ServiceSignals;
import io.surestate.scheduler.service.ServiceStep;
import io.surestate.server.controller.Controller;
import io.surestate.server.controller.ControllerContext;
import io.surestate.server.controller.Planner;
import io.surestate.server.error.Refused;
import io.surestate.server.subsystem.node.telemetry.ProbeResults;
import io.surestate.statemachine.StateView;
import io.surestate.statemachine.state.query.ReadyReplicas;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the {@link ServicePlanner} five times a second while there is a service, and proposes its steps. Leader loop only. */
public final class ServiceController implements Controller {
    private static final Logger LOG = LoggerFactory.getLogger(ServiceController.class);
    private static final long POLL_MILLIS = 200;

    private final ControllerContext context;
    private final Sources sources;
    private final Planner planner;
    private ServicePlanner services = new ServicePlanner();
    private long nextPollMillis;
    private boolean hasPlanned;
    private int inFlight;

    /**
     * What the controller asks, on the worker.
     *
     * @param blockedStops of preemptions and of power budgets; see {@link ServiceSignals#blockedStops}
     * @param admission completes the job of a replica as for any submission, or throws {@link Refused}
     */
    public record Sources(
            ProbeResults probes,
            List<Supplier<Map<String, Integer>>> blockedStops,
            Supplier<Optional<PublishedQueue>> queue,
            BiFunction<StateView, Job, Job> admission) {}

    /** Plans are made on the worker, since they may read history. */
    public ServiceController(ControllerContext context, Sources sources, Executor worker) {
        this.context = context;
        this.sources = sources;
        this.planner = new Planner(name(), context, worker);
    }

    @Override
    public Optional<Planner> planner() {
        return Optional.of(planner);
    }

    @Override
    public void begin(long term) {
        services = new ServicePlanner();
        nextPollMillis = 0;
        inFlight = 0;
    }

    @Override
    public void end() {
        // Answers of an earlier term are dropped.
    }

    @Override
    public void poll() {
        long now = context.clock().millis();
        StateView view = context.views().newest();
        if (inFlight > 0 || !planner.isReady() || now < nextPollMillis) {
            return;
        }
        if (ReadyReplicas.services(view.state()).isEmpty()) {
            // A planner that has run may hold an old state.
            services = hasPlanned ? new ServicePlanner() : services;
            hasPlanned = false;
            return;
        }
        hasPlanned = true;
        ServicePlanner own = services;
        planner.plan(() -> commands(own, view, now), commands -> {
            inFlight = commands.size();
            nextPollMillis = now + POLL_MILLIS;
            commands.forEach(this::propose);
        });
    }

    private List<ReconcileService> commands(ServicePlanner own, StateView view, long now) {
        List<ReconcileService> commands = new ArrayList<>();
        int submitting = 0;
        for (ServiceStep step : own.plan(view.state(), new Signals(view, sources), now)) {
            if (step.command().getSubmissions() == 0 || ++submitting > ServiceLimits.SUBMISSIONS_MAX) {
                commands.add(step.command().toBuilder().clearSubmissions().build());
                continue;
            }
            try {
                commands.add(step.submitting(sources.admission().apply(view, step.request())));
            } catch (Refused refused) {
                commands.add(step.refused(refused.detail().getMessage(), now));
            }
        }
        return commands;
    }

    private void propose(ReconcileService command) {
        context.proposals().propose(Envelope.newBuilder().setReconcileService(command), (done, failure) -> {
            inFlight--;
            if (done != null && !done.outcome().hasRejected()) {
                command.getStopsList()
                        .forEach(stop -> LOG.info(
                                "Stopping replica of service {}: job={} reason=\"{}\"",
                                command.getService(),
                                stop.getJobUid(),
                                stop.getReason()));
            }
        });
    }

    private record Signals(StateView view, Sources sources) implements ServiceSignals {
        @Override
        public Optional<ProbeResult> probe(String node, String allocationId) {
            return sources.probes().of(node, allocationId);
        }

        @Override
        public Optional<Job> finished(String uid) {
            return view.history().job(uid);
        }

        @Override
        public BackfillReservations backfill() {
            return sources.queue().get().map(PublishedQueue::reservations).orElse(BackfillReservations.NONE);
        }

        @Override
        public Map<String, Integer> blockedStops() {
            Map<String, Integer> most = new HashMap<>();
            sources.blockedStops()
                    .forEach(source -> source.get().forEach((key, count) -> most.merge(key, count, Math::max)));
            return most;
        }
    }
}
