package io.surestate.sim.site;

import io.surestate.api.Dependency;
import io.surestate.api.DependencyKind;
import io.surestate.api.ElementName;
import io.surestate.api.v1.Dependencies;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.JobStatus;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Finds what each job of a history was made to wait for, and when that wait ended in the record. Not thread-safe. */
final class RecordedConditions {
    private record Times(long start, long end) {}

    /** Holds what one job or array states. */
    private record Own(
            long release,
            boolean releasedLater,
            Dependencies on,
            String array,
            int index,
            int maxRunning,
            long deadline) {}

    /** Holds a job's conditions, and when they were met in the record. */
    record Resolved(Conditions conditions, long metMillis) {}

    private final Map<String, Times> times = new HashMap<>();
    private final Map<String, Own> byUid = new HashMap<>();
    private final Set<String> awaitedNames = new HashSet<>();

    void add(Job job, long start) {
        JobStatus status = job.getStatus();
        JobSpec spec = job.getSpec();
        Own own = new Own(
                Math.max(released(job, start), spec.getNotBeforeMillis()),
                status.getReleasedMillis() > job.getCreatedMillis() || hasUnknownRelease(job),
                spec.getDependencies(),
                job.getElement().getArrayUid(),
                job.getElement().getIndex(),
                spec.getArray().getMaxRunning(),
                spec.getDeadlineMillis());
        byUid.put(job.getUid(), own);
        Times ran = new Times(start, status.getFinishedMillis());
        names(job.getUid(), own).filter(name -> !name.equals(own.array())).forEach(name -> times.put(name, ran));
        dependencies(own).forEach(one -> awaitedNames.add(one.job()));
    }

    private static long released(Job job, long start) {
        return Math.max(
                job.getCreatedMillis(),
                hasUnknownRelease(job) ? start : job.getStatus().getReleasedMillis());
    }

    /** Without a record of its release, a job that was changed may have been held until its start. A cancellation counts as a generation too. */
    private static boolean hasUnknownRelease(Job job) {
        JobStatus status = job.getStatus();
        return status.getReleasedMillis() == 0
                && (status.getRequeues() > 0
                        || job.getGeneration() > (status.getPhase() == JobPhase.JOB_PHASE_CANCELLED ? 2 : 1));
    }

    /** Each element has its own dependency on the corresponding one. */
    private static Stream<Dependency> dependencies(Own own) {
        return own.on().getSerializedSize() == 0
                ? Stream.empty()
                : Dependency.listOf(own.on()).stream().filter(one -> one.kind() != DependencyKind.AFTER_CORRESPONDING);
    }

    private static Stream<String> names(String uid, Own own) {
        return own.array().isEmpty()
                ? Stream.of(uid)
                : Stream.of(uid, own.array(), new ElementName(own.array(), own.index()).toString());
    }

    /** Returns the names under which others wait for this job. */
    List<String> awaitedAs(String uid) {
        return names(uid, Objects.requireNonNull(byUid.get(uid)))
                .filter(awaitedNames::contains)
                .toList();
    }

    /**
     * Resolves the conditions of a job. An element has those of its array too, and waits from the array's submission, however late it became a job.
     *
     * @param latestMillis is a time by which they were certainly met
     * @param replayed are the names of the jobs that the replay runs; for any other, the recorded times apply
     */
    Resolved of(String uid, long fromMillis, long latestMillis, Set<String> replayed) {
        Own own = Objects.requireNonNull(byUid.get(uid));
        Own whole = byUid.getOrDefault(own.array(), own);
        boolean any = whole.on().getAny();
        List<Conditions.Awaited> awaited = new ArrayList<>();
        LongSummaryStatistics all = new LongSummaryStatistics();
        LongSummaryStatistics fixed = new LongSummaryStatistics();
        Stream.concat(dependencies(whole), dependencies(own)).distinct().forEach(one -> {
            Times other = times.getOrDefault(one.job(), new Times(0, 0));
            boolean start = one.kind() == DependencyKind.AFTER && other.start() != 0;
            long event = start ? other.start() : other.end();
            long delay = start ? one.delayMinutes() * 60_000L : 0;
            if (event == 0) {
                return;
            }
            all.accept(event + delay);
            if (event > fromMillis && event <= latestMillis && replayed.contains(one.job())) {
                awaited.add(new Conditions.Awaited(one.job(), start, one.kind() == DependencyKind.AFTER_OK, delay));
            } else {
                fixed.accept(event + delay);
            }
        });
        long release = own.releasedLater() ? own.release() : Math.min(own.release(), whole.release());
        long met = Math.max(release, any && all.getCount() > 0 ? all.getMin() : all.getMax());
        if (any && fixed.getMin() <= met) {
            awaited.clear();
        }
        long arrival = awaited.isEmpty() ? met : Math.max(release, any ? 0 : fixed.getMax());
        return new Resolved(
                new Conditions(
                        Math.min(latestMillis, arrival),
                        awaitedAs(uid),
                        List.copyOf(awaited),
                        any,
                        own.array(),
                        whole.maxRunning(),
                        own.deadline()),
                Math.min(latestMillis, met));
    }

    /** Returns the jobs with each element eligible only from when its array's {@code maxRunning} had a place for it. */
    static List<RecordedJob> throttled(List<RecordedJob> jobs) {
        List<RecordedJob> result = new ArrayList<>(jobs);
        Map<String, PriorityQueue<Long>> ends = new HashMap<>();
        IntStream.range(0, jobs.size())
                .filter(at ->
                        jobs.get(at).started() && jobs.get(at).conditions().maxRunning() > 0)
                .boxed()
                .sorted(Comparator.comparingLong(at -> jobs.get(at).start()))
                .forEachOrdered(at -> {
                    RecordedJob job = jobs.get(at);
                    PriorityQueue<Long> running =
                            ends.computeIfAbsent(job.conditions().array(), first -> new PriorityQueue<>());
                    if (running.size() == job.conditions().maxRunning()) {
                        result.set(
                                at, job.eligibleAt(Math.min(job.start(), Math.max(job.eligible(), running.remove()))));
                    }
                    running.add(job.start() + job.run() + job.preemptedMillis());
                });
        return result;
    }
}
