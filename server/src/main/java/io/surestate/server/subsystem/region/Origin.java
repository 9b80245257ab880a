package io.surestate.server.subsystem.region;

import io.surestate.api.JobGates;
import io.surestate.api.v1.EstimateJobRequest;
import io.surestate.api.v1.EstimateJobResponse;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobOrigin;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.Region;
import io.surestate.api.v1.RegionPair;
import io.surestate.api.v1.RegionStatus;
import io.surestate.api.v1.SyncJobsRequest;
import io.surestate.api.v1.SyncJobsResponse;
import io.surestate.api.v1.TaskGroup;
import io.surestate.log.v1.Envelope;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.query.RegionTable;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * The side of a region that sends jobs, for one term of its leader. It has no threads or I/O of its own, so that a
 * simulation runs it unchanged. Leader loop only.
 */
public final class Origin {
    /** All futures complete on the leader loop, or never once the term is over. */
    public interface Environment {
        ClusterState state();

        /** Monotonic. */
        long nowMillis();

        /** Completes after the command was applied here or has failed, with whether it took effect. */
        CompletableFuture<Boolean> propose(Envelope.Builder command);

        CompletableFuture<SyncJobsResponse> sync(SyncJobsRequest request);

        /** Asks the destination of the request, which may be the local region. */
        CompletableFuture<EstimateJobResponse> estimate(EstimateJobRequest request);
    }

    private final Environment at;

    /** The live jobs that name regions. A job is in it before it can be sent anywhere. */
    private final SortedSet<String> jobs = new TreeSet<>();

    private final Map<String, PeerSync> peers = new TreeMap<>();
    private final Router router;

    public Origin(Environment at) {
        this.at = at;
        router = new Router(at, peers);
        at.state().jobs().forEach(entry -> changed(entry.job()));
    }

    public void changed(Job job) {
        if (JobGates.isRouted(job) && job.getStatus().getFinishedMillis() == 0) {
            jobs.add(job.getUid());
            router.changed(job);
            if (job.getStatus().getPhase() == JobPhase.JOB_PHASE_CANCELLING || PeerSync.isHeldInQueue(job)) {
                Optional.ofNullable(peers.get(job.getStatus().getRouting().getRegion()))
                        .ifPresent(PeerSync::syncSoon);
            }
        } else {
            jobs.remove(job.getUid());
            router.forget(job.getUid());
        }
    }

    private Stream<Job> jobs(ClusterState state) {
        return jobs.stream().flatMap(uid -> state.job(uid).stream()).map(JobEntry::job);
    }

    public void poll() {
        ClusterState state = at.state();
        peers.keySet().removeIf(name -> RegionTable.peer(state, name).isEmpty());
        for (Region region : RegionTable.all(state).values()) {
            if (!region.getLocal()) {
                peers.computeIfAbsent(region.getName(), name -> new PeerSync(at, name, this::jobs))
                        .poll();
            }
        }
        router.poll();
    }

    /** @param wallMillis now */
    RegionStatus.Builder status(String peer, long wallMillis) {
        return Optional.ofNullable(peers.get(peer))
                .orElseGet(() -> new PeerSync(at, peer, this::jobs))
                .status(wallMillis);
    }

    /** The names of both ends of a call to a region. */
    static RegionPair pair(ClusterState state, String destination) {
        return RegionPair.newBuilder()
                .setOrigin(RegionTable.local(state).map(Region::getName).orElse(""))
                .setDestination(destination)
                .build();
    }

    /** The job as a peer gets it: without what the origin has seen to, and without regions, so that it is never passed on. */
    static Job copy(Job job) {
        Job.Builder copy = Job.newBuilder()
                .setName(job.getName())
                .setTenant(job.getTenant())
                .setPrincipal(job.getPrincipal())
                .setSpec(job.getSpec().toBuilder()
                        .clearRegions()
                        .clearJobClass()
                        .clearQos()
                        .clearData()
                        .clearDependencies()
                        .clearNotBeforeMillis()
                        .clearNotify());
        copy.getSpecBuilder().getGroupsBuilderList().forEach(TaskGroup.Builder::clearJobClass);
        JobOrigin.Builder origin = copy.getOriginBuilder().setJobUid(job.getUid());
        if (job.hasElement()) {
            origin.setElement(job.getElement());
        }
        return copy.build();
    }
}
