package io.surestate.sim.external;

import io.surestate.api.Names;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodeReading;
import io.surestate.api.v1.NodeState;
import io.surestate.api.v1.Plan;
import io.surestate.api.v1.SchedulerMessage;
import io.surestate.api.v1.SimulatorMessage;
import io.surestate.api.v1.WatchResponse;
import io.surestate.log.v1.CancelJob;
import io.surestate.log.v1.Envelope;
import io.surestate.scheduler.virtual.BuiltinPlacer;
import io.surestate.scheduler.virtual.ClusterRefusal;
import io.surestate.scheduler.virtual.VirtualCluster;
import io.surestate.statemachine.state.Change;
import io.surestate.statemachine.state.NodeEntry;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * One run of a user's scheduler on a virtual cluster. It receives the changes as from a watch, and the ledger checks its plans. A
 * method throws {@link SchedulerFailure} if the run cannot go on. Not thread-safe.
 */
public final class ExternalScheduler implements AutoCloseable {
    private static final int ROUNDS_AT_ONCE_MAX = 1_000;

    private final VirtualCluster cluster;
    private final SchedulerProcess process;
    private final String name;
    private final BuiltinPlacer placer = new BuiltinPlacer();
    private final WatchResponse.Builder changes = WatchResponse.newBuilder();
    private final Map<String, NodeState> nodeStates = new HashMap<>();
    private final boolean wantsTelemetry;
    private List<TelemetryTrace.Timed> unsent = List.of();
    private long wakeMillis;

    /** Starts the command. The jobs that the cluster has by now stay as they are, and the scheduler sees only their allocations. */
    public ExternalScheduler(String command, VirtualCluster cluster) {
        this.cluster = cluster;
        this.process = SchedulerProcess.start(command);
        try {
            SchedulerMessage first = process.read(SchedulerMessage.MessageCase.NAME);
            this.name = first.getName();
            this.wantsTelemetry = first.getTelemetry();
        } catch (SchedulerFailure failed) {
            process.close();
            throw failed;
        }
        for (NodeEntry entry : cluster.state().nodes()) {
            noteNode(entry.node());
            entry.allocations().forEach(held -> changes.addEventsBuilder().setAllocation(held));
        }
        cluster.onChange(this::note);
    }

    private void note(Change change) {
        if (change instanceof Change.JobPut put) {
            changes.addEventsBuilder().setJob(put.job());
        } else if (change instanceof Change.JobFinished finished) {
            changes.addEventsBuilder().setJobRemoved(finished.job().getUid());
        } else if (change instanceof Change.AllocationPut put) {
            changes.addEventsBuilder().setAllocation(put.allocation());
        } else if (change instanceof Change.AllocationRemoved removed) {
            changes.addEventsBuilder().setAllocationReleased(removed.allocation());
        } else if (change instanceof Change.NodePut put) {
            noteNode(put.node());
        }
    }

    /** Each report of tasks writes its node too, but only a failure or a return matters to the scheduler. */
    private void noteNode(Node node) {
        NodeState state = node.getStatus().getState();
        if (nodeStates.put(node.getName(), state) != state) {
            changes.addEventsBuilder().setNode(node);
        }
    }

    /** Gives it these readings as their times come, if it has asked for telemetry. */
    public void supply(TelemetryTrace trace) {
        for (TelemetryTrace.Timed timed : trace.readings()) {
            String node = timed.reading().getNode();
            if (!nodeStates.containsKey(node)) {
                throw new SchedulerFailure(Names.message(
                        "node of --telemetry",
                        node,
                        "one of the replay's, such as " + Collections.min(nodeStates.keySet())));
            }
        }
        unsent = wantsTelemetry ? trace.readings() : List.of();
    }

    /** Takes the readings up to now, and returns the last of each node. */
    private Collection<NodeReading> dueReadings() {
        Map<String, NodeReading> latest = new TreeMap<>();
        int due = 0;
        for (; due < unsent.size() && unsent.get(due).millis() <= cluster.timeMillis(); due++) {
            TelemetryTrace.Timed timed = unsent.get(due);
            latest.put(
                    timed.reading().getNode(),
                    timed.reading().toBuilder()
                            .setAgeMillis(cluster.timeMillis() - timed.millis())
                            .build());
        }
        unsent = unsent.subList(due, unsent.size());
        return latest.values();
    }

    /** The name that it has given itself. */
    public String name() {
        return name;
    }

    /** Submits a job to this scheduler, and returns its uid. */
    public String submit(Job job) {
        Job.Builder own = job.toBuilder();
        own.getSpecBuilder().setScheduler(name);
        return cluster.submit(own.build()).getUid();
    }

    /** Cancels a job that waits. */
    public void cancel(String tenant, String uid) {
        cluster.apply(Envelope.newBuilder()
                .setCancelJob(CancelJob.newBuilder().setTenant(tenant).setJob(uid)));
    }

    /** Has it decide once. Returns its evictions and the gangs that it has placed, which are yet to be committed. */
    public List<GangPlacement> round() {
        changes.setRevision(cluster.revision()).setTimeMillis(cluster.timeMillis());
        process.write(SimulatorMessage.newBuilder().setRound(changes).addAllReadings(dueReadings()));
        changes.clear();
        while (true) {
            SchedulerMessage message =
                    process.read(SchedulerMessage.MessageCase.PLAN, SchedulerMessage.MessageCase.PLACE_GANG);
            if (message.hasPlan()) {
                wakeMillis = message.getWakeMillis();
                return message.getPlan().getGangsList();
            }
            process.write(SimulatorMessage.newBuilder()
                    .setPlaceGang(placer.place(cluster.state(), cluster.timeMillis(), message.getPlaceGang())));
        }
    }

    /** Returns the time by which it wants its next round, or the next reading comes. It is 0 if there is neither. */
    public long wakeMillis() {
        long reading = unsent.isEmpty() ? 0 : unsent.get(0).millis();
        return wakeMillis == 0 || reading == 0 ? Math.max(wakeMillis, reading) : Math.min(wakeMillis, reading);
    }

    /** Commits a gang of its last round. */
    public void commit(GangPlacement gang) {
        try {
            cluster.commit(Plan.newBuilder().setScheduler(name).addGangs(gang).build());
        } catch (ClusterRefusal refused) {
            throw new SchedulerFailure("made a plan that the ledger refuses: " + refused.getMessage());
        }
    }

    /** Commits rounds until one preempts nothing. Tasks start and stop at once. The listener sees each plan before its commit. */
    public void settle(Consumer<Plan> committing) {
        for (int rounds = 0; rounds < ROUNDS_AT_ONCE_MAX; rounds++) {
            List<GangPlacement> gangs = round();
            for (GangPlacement gang : gangs) {
                Set<String> victims = cluster.victims(List.of(gang));
                committing.accept(Plan.newBuilder().addGangs(gang).build());
                commit(gang);
                victims.forEach(cluster::stop);
                if (gang.getPlacementsCount() > 0) {
                    cluster.start(gang.getJobUid());
                }
            }
            if (gangs.stream().allMatch(gang -> gang.getEvictionsCount() == 0)) {
                return;
            }
        }
        throw new SchedulerFailure("preempts in round after round (expected: it lets the jobs that it places run)");
    }

    @Override
    public void close() {
        process.close();
    }
}
