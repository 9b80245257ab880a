package io.surestate.sim.external;

import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.Job;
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
import java.util.List;

/**
 * One run of a user's scheduler on a virtual cluster. It receives the changes as from a watch, and the ledger checks its plans. A
 * method throws {@link SchedulerFailure} if the run cannot go on. Not thread-safe.
 */
public final class ExternalScheduler implements AutoCloseable {
    private final VirtualCluster cluster;
    private final SchedulerProcess process;
    private final String name;
    private final BuiltinPlacer placer = new BuiltinPlacer();
    private final WatchResponse.Builder changes = WatchResponse.newBuilder();
    private long wakeMillis;

    /** Starts the command. The jobs that the cluster has by now stay as they are, and the scheduler sees only their allocations. */
    public ExternalScheduler(String command, VirtualCluster cluster) {
        this.cluster = cluster;
        this.process = SchedulerProcess.start(command);
        try {
            this.name = process.read(SchedulerMessage.MessageCase.NAME).getName();
        } catch (SchedulerFailure failed) {
            process.close();
            throw failed;
        }
        for (NodeEntry entry : cluster.state().nodes()) {
            changes.addEventsBuilder().setNode(entry.node());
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
        }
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
        process.write(SimulatorMessage.newBuilder().setRound(changes));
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

    /** Returns the time by which it wants its next round, or 0. */
    public long wakeMillis() {
        return wakeMillis;
    }

    /** Commits a gang of its last round. */
    public void commit(GangPlacement gang) {
        try {
            cluster.commit(Plan.newBuilder().setScheduler(name).addGangs(gang).build());
        } catch (ClusterRefusal refused) {
            throw new SchedulerFailure("made a plan that the ledger refuses: " + refused.getMessage());
        }
    }

    @Override
    public void close() {
        process.close();
    }
}
