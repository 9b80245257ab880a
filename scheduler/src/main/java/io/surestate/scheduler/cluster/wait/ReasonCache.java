package io.surestate.scheduler.cluster.wait;

import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.WaitReason;
import io.surestate.scheduler.cluster.job.ClusterTime;
import io.surestate.scheduler.cluster.memory.Memory;
import io.surestate.scheduler.cluster.pending.PendingJobs;
import io.surestate.scheduler.cluster.pending.RequestClass;
import io.surestate.scheduler.cluster.pending.SearchFailure;
import io.surestate.scheduler.filter.FileSystemFilter;
import io.surestate.scheduler.filter.NamedChannelFilter;
import io.surestate.statemachine.state.JobEntry;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the code and the text of each failed request, so that all jobs of one request, and all readers, share one search. Thread-safe.
 */
public final class ReasonCache {
    private static final int REQUESTS_MAX = 16_384;

    /** A reason costs time in proportion to the nodes, so it is kept for {@link #KEPT_MILLIS_STEP} for each so many of them. */
    private static final int NODES_STEP = 100;

    private static final long KEPT_MILLIS_STEP = 100;

    private final Map<Request, Answer<WaitReason>> codes = new ConcurrentHashMap<>();
    private final Map<Request, Answer<String>> texts = new ConcurrentHashMap<>();
    private final Map<Request, Answer<List<String>>> heads = new ConcurrentHashMap<>();
    private final Map<String, Answer<String>> growth = new ConcurrentHashMap<>();

    /** A fair lock lets a reader of one job in between the searches of a reader of thousands. */
    private final Lock searching = new ReentrantLock(true);

    private final Supplier<Memory> memories;
    private @Nullable PlacementFailures failures;

    /** Tenants with equal requests share a reason, since their quotas have no part in it. */
    private record Request(
            JobSpec needs,
            FileSystemFilter.Needs files,
            String exclusiveFor,
            SearchFailure failure,
            NamedChannelFilter channel) {
        static Request of(PendingJobs.Entry entry, SearchFailure failure) {
            RequestClass.Traits key = entry.requests().traits;
            return new Request(
                    key.needs(),
                    key.files(),
                    entry.requests().exclusive ? key.tenant() + " " + key.qos() : "",
                    failure,
                    key.channel());
        }
    }

    /** An answer holds for the records of one {@link WaitRecords#version}, and for others until it expires. */
    private record Answer<T>(T value, WaitRecords.Version asOf, ClusterTime expires) {}

    /** @param memories gives the readers a memory of their own */
    public ReasonCache(Supplier<Memory> memories) {
        this.memories = memories;
    }

    /** Returns the exact code for a job that found no room. */
    WaitReason code(WaitRecords records, PendingJobs.Entry entry, SearchFailure failure) {
        return answer(codes, records, Request.of(entry, failure), search -> Optional.of(search.code(entry, failure)))
                .orElseThrow();
    }

    /** Returns why the job did not fit. If it fits by now, that is its previous text, or empty. */
    Optional<String> text(WaitRecords records, PendingJobs.Entry entry, SearchFailure failure) {
        return answer(texts, records, Request.of(entry, failure), search -> search.text(entry, failure));
    }

    /** Returns the uids of the jobs whose backfill reservations are in the job's way. */
    List<String> ahead(WaitRecords records, PendingJobs.Entry entry, SearchFailure failure) {
        return answer(heads, records, Request.of(entry, failure), search -> Optional.of(search.ahead(entry, failure)))
                .orElseThrow();
    }

    /** Returns what keeps a running gang from reclaiming, if that is known. */
    Optional<String> growthObstacle(WaitRecords records, JobEntry entry) {
        long now = records.now().timestamp(records.state());
        return answer(growth, records, entry.job().getUid(), search -> Optional.of(search.growthObstacle(entry, now)))
                .filter(text -> !text.isEmpty());
    }

    private <K, T> Optional<T> answer(
            Map<K, Answer<T>> answers, WaitRecords records, K request, Function<PlacementFailures, Optional<T>> find) {
        Optional<T> known = current(answers.get(request), records);
        if (known.isPresent()) {
            return known;
        }
        searching.lock();
        try {
            Answer<T> previous = answers.get(request);
            return current(previous, records).or(() -> {
                Optional<T> found = search(records, find)
                        .or(() -> Optional.ofNullable(previous).map(Answer::value));
                if (answers.size() >= REQUESTS_MAX) {
                    answers.clear();
                }
                long kept = records.state().nodes().size() / NODES_STEP * KEPT_MILLIS_STEP;
                found.ifPresent(value -> answers.put(
                        request,
                        new Answer<>(value, records.version(), records.now().plus(kept))));
                return found;
            });
        } finally {
            searching.unlock();
        }
    }

    private static <T> Optional<T> current(@Nullable Answer<T> answer, WaitRecords records) {
        return Optional.ofNullable(answer)
                .filter(known -> known.asOf().equals(records.version())
                        || known.expires().isAfter(records.now()))
                .map(Answer::value);
    }

    /** A search that throws may leave its nodes half changed, so the next one then starts anew. */
    private <T> Optional<T> search(WaitRecords records, Function<PlacementFailures, Optional<T>> find) {
        PlacementFailures own = failures == null ? new PlacementFailures(memories.get()) : failures;
        failures = null;
        own.follow(records);
        Optional<T> found = find.apply(own);
        failures = own;
        return found;
    }
}
