package io.surestate.server.subsystem.region;

import io.surestate.api.JobGates;
import io.surestate.api.field.NeededLevel;
import io.surestate.api.v1.EstimateJobRequest;
import io.surestate.api.v1.EstimateJobResponse;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobRouting;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.Region;
import io.surestate.api.v1.RegionOffer;
import io.surestate.api.v1.TaskGroup;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.RouteJob;
import io.surestate.scheduler.region.RegionScores;
import io.surestate.server.error.Refused;
import io.surestate.statemachine.region.RouteJobHandler;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.query.RegionTable;
import io.surestate.statemachine.state.value.PendingJob;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Chooses the regions of jobs, one job at a time so that each estimate sees the jobs before it. Between new jobs, it
 * looks for better offers for those that wait. Leader loop only.
 */
final class Router {
    private static final long RETRY_MILLIS = 5_000;
    private static final long REVIEW_MILLIS = 15_000;

    /** Each comparison costs every region an estimate. */
    private static final long REVIEW_GAP_MILLIS = 500;

    private final Origin.Environment at;
    private final Map<String, PeerSync> peers;

    /** Jobs without a region that were not compared since they changed: by priority, then by age. */
    private final SortedSet<PendingJob> fresh = new TreeSet<>();

    /** When the other jobs that wait are compared again, the earliest first. */
    private final Map<String, Long> reviews = new LinkedHashMap<>();

    /** Jobs that were asked back or held, which are compared as soon as they can be routed. */
    private final Set<String> withdrawn = new TreeSet<>();

    private boolean deciding;
    private long nextReviewMillis = Long.MIN_VALUE;

    Router(Origin.Environment at, Map<String, PeerSync> peers) {
        this.at = at;
        this.peers = peers;
    }

    /** A job that a region has refused waits for its review, or it would be offered there without a pause. */
    void changed(Job job) {
        if (job.getSpec().getHeld()) {
            withdrawn.add(job.getUid());
        }
        if (!RouteJobHandler.isRoutable(job)
                || !job.getStatus().getRouting().getRegion().isEmpty()) {
            reviews.putIfAbsent(job.getUid(), at.nowMillis() + REVIEW_MILLIS);
        } else if (withdrawn.remove(job.getUid())
                || job.getStatus().getRouting().getOffersCount() == 0) {
            fresh.add(new PendingJob(job.getSpec().getPriority(), job.getUid()));
        } else {
            reviews.putIfAbsent(job.getUid(), at.nowMillis() + RETRY_MILLIS);
        }
    }

    void forget(String uid) {
        reviews.remove(uid);
        withdrawn.remove(uid);
    }

    void poll() {
        while (!deciding && peers.values().stream().noneMatch(PeerSync::isBehind)) {
            Optional<String> uid = next();
            if (uid.isEmpty()) {
                return;
            }
            ClusterState state = at.state();
            state.job(uid.get())
                    .map(JobEntry::job)
                    .filter(job -> JobGates.hasNeverStarted(job) && !JobGates.isWaiting(job))
                    .ifPresent(job -> {
                        deciding = true;
                        compare(state, job).whenComplete((done, failure) -> {
                            deciding = false;
                            nextReviewMillis = at.nowMillis() + REVIEW_GAP_MILLIS;
                            reviews.remove(job.getUid());
                            reviews.put(
                                    job.getUid(),
                                    at.nowMillis() + (Boolean.TRUE.equals(done) ? REVIEW_MILLIS : RETRY_MILLIS));
                        });
                    });
        }
    }

    private Optional<String> next() {
        if (!fresh.isEmpty()) {
            PendingJob first = fresh.first();
            fresh.remove(first);
            return Optional.of(first.uid());
        }
        long now = at.nowMillis();
        Optional<String> due = now < nextReviewMillis
                ? Optional.empty()
                : reviews.entrySet().stream()
                        .filter(review -> review.getValue() <= now)
                        .map(Map.Entry::getKey)
                        .findFirst();
        if (due.isEmpty() && now >= nextReviewMillis) {
            nextReviewMillis = now + REVIEW_GAP_MILLIS;
        }
        due.ifPresent(reviews::remove);
        return due;
    }

    /** Completes with whether the job has a region now. */
    private CompletableFuture<Boolean> compare(ClusterState state, Job job) {
        List<String> named = job.getSpec().getRegionsList();
        List<CompletableFuture<RegionScores.Estimate>> asked = RegionTable.all(state).values().stream()
                .filter(region -> named.contains(RegionTable.ANY) || named.contains(region.getName()))
                .map(region -> estimate(state, job, region))
                .toList();
        return CompletableFuture.allOf(asked.toArray(CompletableFuture<?>[]::new))
                .thenCompose(all -> decide(
                        state, job, asked.stream().map(CompletableFuture::join).toList()));
    }

    private CompletableFuture<RegionScores.Estimate> estimate(ClusterState state, Job job, Region region) {
        JobRouting routing = job.getStatus().getRouting();
        Optional<PeerSync> peer = Optional.ofNullable(peers.get(region.getName()));
        EstimateJobRequest.Builder request =
                EstimateJobRequest.newBuilder().setRegions(Origin.pair(state, region.getName()));
        if (routing.getRegion().equals(region.getName())) {
            request.setJobUid(region.getLocal() ? job.getUid() : routing.getJobUid());
        } else {
            request.setJob(Origin.copy(job));
        }
        String obstacle = peer.map(sync -> sync.obstacle(state)).orElse("");
        return (obstacle.isEmpty()
                        ? at.estimate(request.build())
                        : CompletableFuture.completedFuture(refusal(obstacle)))
                .exceptionally(failure -> refusal(message(region.getName(), failure)))
                .thenApply(answer -> checkLevel(job.getSpec(), answer))
                .thenApply(answer -> new RegionScores.Estimate(
                        region, answer, peer.map(PeerSync::latencyMillis).orElse(0L)));
    }

    private CompletableFuture<Boolean> decide(ClusterState state, Job job, List<RegionScores.Estimate> estimates) {
        List<RegionOffer> offers = RegionScores.compare(job.getSpec(), estimates, RegionTable.all(state));
        JobRouting present = job.getStatus().getRouting();
        Optional<RegionOffer> best =
                offers.stream().findFirst().filter(offer -> offer.getRefusal().isEmpty());
        boolean stays = !present.getRegion().isEmpty()
                && offers.stream()
                        .noneMatch(offer -> offer.getRegion().equals(present.getRegion())
                                && best.filter(other -> RegionScores.isWorthMoving(offer, other))
                                        .isPresent());
        if (stays || (best.isEmpty() && offers.equals(present.getOffersList()))) {
            return CompletableFuture.completedFuture(stays);
        }
        if (JobGates.isRemote(job)) {
            withdrawn.add(job.getUid());
            Optional.ofNullable(peers.get(present.getRegion()))
                    .ifPresent(peer -> peer.withdraw(present.getDispatchId()));
            return CompletableFuture.completedFuture(true);
        }
        JobRouting.Builder routing = JobRouting.newBuilder().addAllOffers(offers);
        estimates.stream()
                .filter(each -> best.filter(
                                offer -> offer.getRegion().equals(each.region().getName()))
                        .isPresent())
                .forEach(chosen -> routing.setRegion(chosen.region().getName())
                        .setHistoryId(chosen.answer().getHistoryId()));
        return at.propose(Envelope.newBuilder()
                        .setRouteJob(RouteJob.newBuilder()
                                .setJobUid(job.getUid())
                                .setGeneration(job.getGeneration())
                                .setRouting(routing)))
                .thenApply(routed -> {
                    Optional.ofNullable(peers.get(routing.getRegion())).ifPresent(PeerSync::syncSoon);
                    return routed && best.isPresent();
                });
    }

    /** A region drops the fields of a job that it does not know. */
    private static EstimateJobResponse checkLevel(JobSpec job, EstimateJobResponse answer) {
        JobSpec.Builder sent = job.toBuilder();
        sent.getGroupsBuilderList().forEach(TaskGroup.Builder::clearSealed);
        int needed = NeededLevel.of(sent.build()).level();
        return answer.getRefusal().isEmpty() && needed > answer.getFeatureLevel()
                ? refusal("is below feature level " + needed + ", which the job needs")
                : answer;
    }

    private static EstimateJobResponse refusal(String why) {
        return EstimateJobResponse.newBuilder().setRefusal(why).build();
    }

    /** For a place that names the region already. */
    static String message(String region, Throwable failure) {
        return message(failure).replace("region " + region + ": ", "");
    }

    static String message(Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        return cause instanceof Refused refused ? refused.detail().getMessage() : cause.toString();
    }
}
