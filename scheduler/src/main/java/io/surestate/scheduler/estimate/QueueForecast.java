package io.surestate.scheduler.estimate;

import com.google.common.base.Suppliers;
import io.surestate.api.JobGates;
import io.surestate.api.limits.SchedulingLimits;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobExplanation;
import io.surestate.scheduler.cluster.ClusterQueue;
import io.surestate.scheduler.cluster.QueueSnapshot;
import io.surestate.scheduler.cluster.QueueSnapshot.Position;
import io.surestate.scheduler.cluster.job.JobFacts;
import io.surestate.scheduler.virtual.VirtualCluster;
import io.surestate.statemachine.state.Change;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The order and the expected starts of a whole queue at one moment, which any number of readers share. It also explains
 * jobs, including those that were submitted or changed after that moment. Thread-safe: one thread calls {@link
 * #simulate}, and readers meanwhile get the starts that it has found so far.
 */
public final class QueueForecast {
    private final QueueSnapshot snapshot;
    private final Supplier<Map<String, Position>> byUid;
    private final Supplier<Map<String, List<Position>>> byTenant;
    private final Supplier<ExpectedStarts> extrapolated;
    private volatile Optional<ExpectedStarts> simulated = Optional.empty();

    /** Successive forecasts share this. Its lock also guards {@link #front}. */
    private final ExplainerCache cache;

    /** Holds the first jobs, among which new ones are sorted in. */
    private final Supplier<ClusterQueue> front;

    /** @param snapshot comes from {@link #snapshot(ClusterQueue)} */
    public QueueForecast(QueueSnapshot snapshot) {
        this(snapshot, new ExplainerCache());
    }

    private QueueForecast(QueueSnapshot snapshot, ExplainerCache cache) {
        this.cache = cache;
        this.snapshot = snapshot;
        this.byUid = Suppliers.memoize(() -> {
            Map<String, Position> all = new LinkedHashMap<>();
            snapshot.selected().forEach(position -> all.put(position.job().getUid(), position));
            return all;
        });
        this.byTenant = Suppliers.memoize(() -> {
            Map<String, List<Position>> all = new LinkedHashMap<>();
            snapshot.selected()
                    .forEach(position -> all.computeIfAbsent(position.job().getTenant(), first -> new ArrayList<>())
                            .add(position));
            return all;
        });
        this.extrapolated = Suppliers.memoize(() -> ExpectedStarts.extrapolated(snapshot));
        this.front = Suppliers.memoize(() -> StartEstimates.withFirstJobs(snapshot));
    }

    /** Returns the forecast for a later snapshot, whose explanations need to look only at the nodes that have changed. */
    public QueueForecast next(QueueSnapshot later) {
        return new QueueForecast(later, cache);
    }

    /** Takes the snapshot that a forecast needs, which lists every queued job. */
    public static QueueSnapshot snapshot(ClusterQueue queue) {
        return queue.snapshot(job -> true, Integer.MAX_VALUE);
    }

    public QueueSnapshot snapshot() {
        return snapshot;
    }

    /** Runs the first jobs of the queue forward, up to a bounded number of steps, while {@code goOn} holds. */
    public void simulate(BooleanSupplier goOn) {
        if (!snapshot.first().isEmpty()) {
            Set<String> uids = snapshot.first().stream()
                    .map(position -> position.job().getUid())
                    .collect(Collectors.toCollection(TreeSet::new));
            new StartEstimates(snapshot, extrapolated.get()).run(uids, goOn, found -> simulated = Optional.of(found));
        }
    }

    public ExpectedStarts starts() {
        return simulated.orElseGet(extrapolated);
    }

    /** Returns the queued jobs of a tenant in order, or all if the tenant is empty. */
    public List<Position> queued(String tenant) {
        return tenant.isEmpty() ? snapshot.selected() : byTenant.get().getOrDefault(tenant, List.of());
    }

    /**
     * Explains a job. One that is newer than the forecast is tried on the forecast's nodes.
     *
     * @param present a state that is no older than the forecast, with this version of the job
     */
    public JobExplanation explain(ClusterState present, Job job) {
        return withCache(() -> explainLocked(present, job));
    }

    private JobExplanation explainLocked(ClusterState present, Job job) {
        boolean known = snapshot.state()
                .job(job.getUid())
                .map(JobEntry::job)
                .filter(job::equals)
                .isPresent();
        QueueSnapshot own =
                known || (!JobGates.isSchedulable(job) && !job.getSpec().getHeld())
                        ? snapshot
                        : snapshot.withState(snapshot.state().apply(new Change.JobPut(job)));
        Optional<Position> position = Optional.ofNullable(byUid.get().get(job.getUid()))
                .or(() -> isQueued(present, job) ? Optional.of(positionOfNew(job)) : Optional.empty());
        return new Explainer(own.withSelected(position.stream().toList()), present, job, cache, uids -> starts())
                .explain();
    }

    private static boolean isQueued(ClusterState state, Job job) {
        return JobFacts.isQueued(job)
                && JobGates.isSchedulable(job)
                && job.getStatus().getNotBeforeMillis() <= state.meta().getTimeMillis();
    }

    /** Returns the snapshot in which only a job that has not been submitted is selected, at the position that it would get. */
    public QueueSnapshot with(Job draft) {
        return snapshot.withSelected(List.of(withCache(() -> positionOfNew(draft))));
    }

    /**
     * Explains a job as if it were submitted now.
     *
     * @param withDraft comes from {@link #with}
     * @param simulates whether to simulate the queue again with this job; otherwise its start is extrapolated
     * @throws io.surestate.scheduler.virtual.ClusterRefusal if the cluster would not take the job
     */
    public JobExplanation explainDraft(QueueSnapshot withDraft, Job draft, boolean simulates) {
        VirtualCluster cluster = VirtualCluster.of(snapshot.state());
        cluster.advance(snapshot.clusterMillis());
        Job submitted = cluster.submit(draft);
        QueueSnapshot own = withDraft.withState(cluster.state());
        Function<Set<String>, ExpectedStarts> starts =
                simulates ? uids -> StartEstimates.until(own, uids) : uids -> starts();
        return withCache(new Explainer(own, own.state(), submitted, cache, starts)::explain);
    }

    /** Work that throws may leave the cache half changed, so the next then starts anew. */
    private <R> R withCache(Supplier<R> work) {
        synchronized (cache) {
            try {
                return work.get();
            } catch (RuntimeException | Error defect) {
                cache.clear();
                throw defect;
            }
        }
    }

    /** Sorts a job in among the first ones. If it belongs further back, it follows all jobs of its priority. */
    private Position positionOfNew(Job job) {
        QueueSnapshot sorted = front.get().snapshotWith(job);
        Position own = sorted.selected().get(0);
        Optional<Position> next = sorted.first().stream()
                .filter(other -> other.position() > own.position())
                .flatMap(
                        other -> Optional.ofNullable(byUid.get().get(other.job().getUid())).stream())
                .findFirst();
        List<Position> all = snapshot.selected();
        int position = next.map(Position::position).orElse(all.size() + 1);
        double workAhead = own.workAhead();
        if (next.isEmpty() && snapshot.first().size() == SchedulingLimits.ESTIMATED_JOBS_MAX) {
            Position last = all.stream()
                    .filter(other -> other.position() <= own.position()
                            || other.job().getSpec().getPriority()
                                    >= job.getSpec().getPriority())
                    .reduce(all.get(0), (earlier, later) -> later);
            position = last.position() + 1;
            workAhead = Math.max(workAhead, last.workAhead());
        }
        return new Position(
                job,
                position,
                cache.effects(snapshot.state()).fitsEmptyCluster(job) ? workAhead : Double.POSITIVE_INFINITY,
                own.excluded());
    }
}
