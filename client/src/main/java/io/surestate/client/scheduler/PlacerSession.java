package io.surestate.client.scheduler;

import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.PlaceGangRequest;
import io.surestate.api.v1.PlaceGangResponse;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;

/** The calls of the built-in placer in one round. The first sends all that is not committed, and the others only what has changed. Not thread-safe. */
final class PlacerSession {
    private final String name;
    private final Function<PlaceGangRequest, PlaceGangResponse> placer;
    private final Supplier<List<GangPlacement>> everything;
    private final Function<PendingJob, Optional<GangPlacement>> gangOf;
    private final Set<PendingJob> changed = new LinkedHashSet<>();
    private final List<GangPlacement> evictions = new ArrayList<>();
    private int step;

    PlacerSession(
            String name,
            Function<PlaceGangRequest, PlaceGangResponse> placer,
            Supplier<List<GangPlacement>> everything,
            Function<PendingJob, Optional<GangPlacement>> gangOf) {
        this.name = name;
        this.placer = placer;
        this.everything = everything;
        this.gangOf = gangOf;
    }

    /** Notes that a job's placements are no longer those that the placer knows. */
    void changed(PendingJob job) {
        changed.add(job);
    }

    void evicted(GangPlacement victim) {
        evictions.add(victim);
    }

    /** Takes an eviction back, which needs a new session if the placer knows it. */
    void reprieved(GangPlacement victim) {
        if (!evictions.remove(victim)) {
            step = 0;
        }
    }

    PlaceGangResponse place(PendingJob job, List<String> nodes) {
        PlaceGangResponse response = placer.apply(request(job, nodes));
        if (response.getSessionLost()) {
            step = 0;
            response = placer.apply(request(job, nodes));
        }
        step = response.getNextStep();
        changed.clear();
        evictions.clear();
        return response;
    }

    private PlaceGangRequest request(PendingJob job, List<String> nodes) {
        PlaceGangRequest.Builder request = PlaceGangRequest.newBuilder()
                .setTenant(job.tenant())
                .setJobUid(job.uid())
                .addAllNodes(nodes)
                .setSession(name)
                .setStep(step);
        if (step == 0) {
            return request.addAllAssumed(everything.get()).build();
        }
        request.addAllAssumed(evictions);
        changed.forEach(other ->
                gangOf.apply(other).ifPresentOrElse(request::addAssumed, () -> request.addWithdrawn(other.uid())));
        return request.build();
    }
}
