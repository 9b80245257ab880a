package io.surestate.server.subsystem.queue;

import com.google.common.base.Suppliers;
import com.google.common.cache.CacheBuilder;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobExplanation;
import io.surestate.api.v1.TenantStatus;
import io.surestate.scheduler.estimate.ExpectedStarts;
import io.surestate.scheduler.estimate.QueueForecast;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;

/** A forecast with what its readers have derived from it, so that the next reader gets that for nothing. Thread-safe. */
final class CachedForecast {
    private static final int EXPLANATIONS_MAX = 1_000;

    private final QueueForecast forecast;
    private final Supplier<List<TenantStatus>> idleTenants;
    private final Supplier<List<Job>> regionJobs;
    private final Map<String, String> reasons = new ConcurrentHashMap<>();
    private final Map<Explained, JobExplanation> explanations = CacheBuilder.newBuilder()
            .maximumSize(EXPLANATIONS_MAX)
            .<Explained, JobExplanation>build()
            .asMap();

    /** An explanation holds for one version of a job, until the simulation gets further. */
    private record Explained(String uid, long revision, ExpectedStarts starts) {}

    CachedForecast(QueueForecast forecast) {
        this.forecast = forecast;
        this.idleTenants = Suppliers.memoize(forecast.snapshot()::idleTenants);
        this.regionJobs =
                Suppliers.memoize(() -> RegionWaits.in(forecast.snapshot().state()));
    }

    QueueForecast forecast() {
        return forecast;
    }

    List<TenantStatus> idleTenants() {
        return idleTenants.get();
    }

    List<Job> regionJobs() {
        return regionJobs.get();
    }

    /** Returns the text of a queued job's reason, which is written only once. It is empty until the writer has one. */
    String reason(String uid, Function<String, Optional<String>> writer) {
        String text = reasons.computeIfAbsent(uid, absent -> writer.apply(uid).orElse(null));
        return text == null ? "" : text;
    }

    /** Explains a job that waits in a reader's state, in its newer version if the forecast has one. */
    JobExplanation explain(ClusterState seen, Job job) {
        ClusterState own = forecast.snapshot().state();
        ClusterState present = own.revision() > seen.revision() ? own : seen;
        Job latest = present.job(job.getUid()).map(JobEntry::job).orElse(job);
        return explanations.computeIfAbsent(
                new Explained(latest.getUid(), latest.getRevision(), forecast.starts()),
                absent -> forecast.explain(present, latest));
    }
}
