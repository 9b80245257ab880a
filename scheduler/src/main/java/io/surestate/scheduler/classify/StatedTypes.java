package io.surestate.scheduler.classify;

import io.surestate.api.limits.SchedulingLimits;
import io.surestate.api.v1.Classification;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobType;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TypeSource;
import io.surestate.scheduler.learning.JobKind;
import io.surestate.scheduler.learning.JobModel;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Learns the types that users stated for each kind of job. It never learns from recognized types. Thread-safe.
 *
 * <p>It remembers the statements of as many finished jobs as a new leader reads. That bounds its memory, and makes its
 * answers the same on every leader.
 */
public final class StatedTypes implements JobModel<StatedTypes.Observation> {
    private static final Observation NOTHING_STATED = new Observation(new JobKind("", 0), JobType.JOB_TYPE_UNSPECIFIED);

    private final int window;
    /** The kind that was stated least recently comes first. */
    private final Map<JobKind, Statement> byKind = new LinkedHashMap<>();

    private long jobs;

    /** One finished job; its type is unspecified if it stated none. */
    public record Observation(JobKind kind, JobType type) {}

    /**
     * The last statement for a kind.
     *
     * @param job the number of the job that made it
     * @param contradicted the number of the job that made the previous statement if that differed, or else 0
     */
    private record Statement(JobType type, long job, long contradicted) {}

    public StatedTypes() {
        this(SchedulingLimits.PREDICTION_JOBS_MAX);
    }

    /** @param window how many finished jobs count */
    StatedTypes(int window) {
        this.window = window;
    }

    @Override
    public Optional<Observation> observe(Job finished, List<Task> tasks) {
        Classification classification = finished.getSpec().getClassification();
        return Optional.of(
                classification.getSource() == TypeSource.TYPE_SOURCE_STATED
                        ? new Observation(JobKind.of(finished), classification.getType())
                        : NOTHING_STATED);
    }

    @Override
    public synchronized void learn(Observation seen) {
        jobs++;
        if (seen.type() != JobType.JOB_TYPE_UNSPECIFIED) {
            Statement before = byKind.remove(seen.kind());
            long contradicted = before != null && before.type() != seen.type() ? before.job() : 0;
            byKind.put(seen.kind(), new Statement(seen.type(), jobs, contradicted));
        }
        Iterator<Statement> oldest = byKind.values().iterator();
        if (oldest.hasNext() && !counts(oldest.next().job())) {
            oldest.remove();
        }
    }

    /** Returns the number of kinds that it remembers. */
    public synchronized int size() {
        return byKind.size();
    }

    /**
     * Returns the type that was last stated for the job's kind, unless the previous statement differs. It never returns
     * BATCH, which every job in the history of early releases states.
     */
    Optional<JobType> of(Job job) {
        return size() == 0 ? Optional.empty() : of(JobKind.of(job));
    }

    private synchronized Optional<JobType> of(JobKind kind) {
        return Optional.ofNullable(byKind.get(kind))
                .filter(last -> !counts(last.contradicted()))
                .map(Statement::type)
                .filter(type -> type != JobType.JOB_TYPE_BATCH && type != JobType.UNRECOGNIZED);
    }

    private boolean counts(long job) {
        return job > 0 && job > jobs - window;
    }
}
