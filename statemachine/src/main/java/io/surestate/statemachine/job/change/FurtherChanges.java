package io.surestate.statemachine.job.change;

import io.surestate.api.Dependency;
import io.surestate.api.JobClasses;
import io.surestate.api.JobGates;
import io.surestate.api.Ranges;
import io.surestate.api.SlurmAnnotations;
import io.surestate.api.v1.Dependencies;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobEventKind;
import io.surestate.api.v1.JobPatch;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobSpec;
import io.surestate.log.v1.Outcome;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.Outcomes;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.job.ArrayThrottle;
import io.surestate.statemachine.job.JobEdit;
import io.surestate.statemachine.job.JobTimers;
import io.surestate.statemachine.job.LiveJobs;
import io.surestate.statemachine.job.QueuedElements;
import io.surestate.statemachine.job.limits.ClassBounds;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.query.JobClassLookup;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/** Applies the changes of a job beyond its hold, time limit and priority. The leader has validated them. */
record FurtherChanges(StateTransaction txn, JobPatch changes) {
    /** Why the job cannot take them. */
    Optional<Outcome> refusal(Job job) {
        if (changes.hasMaxRunning() && !job.getStatus().hasArray()) {
            return Optional.of(LiveJobs.illegal(job, "an array, for maxRunning"));
        }
        if (!needPendingJob()) {
            return Optional.empty();
        }
        if (!job.getStatus().hasArray() && !isPending(job)) {
            return Optional.of(LiveJobs.illegal(job, "a pending job, for this change"));
        }
        return LiveJobs.members(txn, job).stream()
                .filter(member -> JobGates.isRemote(member) && isPending(member))
                .findFirst()
                .map(member -> LiveJobs.illegal(member, "a job that is not in another region, for this change"));
    }

    private boolean needPendingJob() {
        return changes.hasNotBeforeMillis()
                || changes.hasDeadlineMillis()
                || changes.hasMinTimeLimitMillis()
                || changes.hasDependencies()
                || changes.hasJobClass();
    }

    private static boolean isPending(Job job) {
        return job.getStatus().getPhase() == JobPhase.JOB_PHASE_PENDING;
    }

    /** Changes the job, or the array and its elements, and returns it. */
    Job applyTo(Job job) {
        txn.state().elements(job).stream()
                .map(JobEntry::job)
                .filter(element -> !JobTimers.isEnding(element))
                .forEach(this::change);
        change(LiveJobs.entry(txn, job).job());
        if (changes.hasMaxRunning()) {
            ArrayThrottle.enforce(txn, LiveJobs.entry(txn, job).job());
        }
        return LiveJobs.entry(txn, job).job();
    }

    /** Why the job must not stay as the whole command has left it. */
    Optional<Outcome> refusalOfResult(Job job) {
        return Stream.concat(Stream.of(job), txn.state().elements(job).stream().map(JobEntry::job))
                .filter(one -> needPendingJob() && JobTimers.hasYetToStart(one))
                .flatMap(one -> timeRefusal(one).or(() -> classRefusal(one)).stream())
                .findFirst();
    }

    private Optional<Outcome> timeRefusal(Job job) {
        JobSpec spec = job.getSpec();
        if (spec.getTimeLimitMillis() != 0 && changes.getMinTimeLimitMillis() > spec.getTimeLimitMillis()) {
            return invalid("minTimeLimit", Ranges.describe(changes.getMinTimeLimitMillis()), "at most the timeLimit");
        }
        long start = Math.max(txn.timeMillis(), spec.getNotBeforeMillis() - txn.wallOffsetMillis());
        return JobTimers.of(job, txn.state().meta()).deadline() <= start
                ? invalid("job", job.getName(), "a deadline that is later than the earliest start plus timeLimit")
                : Optional.empty();
    }

    private Optional<Outcome> classRefusal(Job job) {
        return changes.hasJobClass()
                ? ClassBounds.timeLimitRefusal(txn.state(), job, job.getSpec().getTimeLimitMillis())
                        .or(() -> ClassBounds.countRefusal(txn.state(), job, 0))
                : Optional.empty();
    }

    private static Optional<Outcome> invalid(String field, String value, String expected) {
        return Optional.of(Outcomes.rejected(ErrorCode.ERROR_CODE_INVALID_ARGUMENT, field, value, expected));
    }

    private void change(Job job) {
        boolean waits = JobTimers.hasYetToStart(job);
        JobEdit edit = new JobEdit(
                txn,
                waits && changes.hasJobClass()
                        ? JobClasses.assign(
                                job, changes.getJobClass(), changes.getQos(), JobClassLookup.all(txn.state()))
                        : job);
        JobSpec.Builder spec = edit.job().getSpecBuilder();
        if (waits && changes.hasJobClass() && txn.hasLevel(FeatureLevels.CLASS_CHOICES)) {
            spec.clearClassChoices().addAllClassChoices(changes.getClassChoicesList());
        }
        if (changes.hasMaxRunning() && job.getStatus().hasArray()) {
            spec.getArrayBuilder().setMaxRunning(changes.getMaxRunning());
        }
        if (changes.hasSlurmName()) {
            annotate(spec, SlurmAnnotations.JOB_NAME, changes.getSlurmName());
        }
        if (changes.hasComment()) {
            annotate(spec, SlurmAnnotations.COMMENT, changes.getComment());
        }
        if (waits) {
            setTimes(edit);
        }
        if (waits && changes.hasDependencies()) {
            setDependencies(edit);
        }
        List<String> fields = differences(job.getSpec(), spec.build());
        if (fields.isEmpty()
                && edit.status().getWaitingFor().equals(job.getStatus().getWaitingFor())) {
            return;
        }
        edit.job().setGeneration(job.getGeneration() + 1);
        edit.event(JobEventKind.JOB_EVENT_KIND_UPDATED, fields.isEmpty() ? "dependencies" : String.join(", ", fields));
        Job changed = edit.commit();
        if (JobGates.hasOwnGate(changed)) {
            ArrayThrottle.takePlace(txn, changed);
        }
    }

    private void setTimes(JobEdit edit) {
        JobSpec.Builder spec = edit.job().getSpecBuilder();
        if (changes.hasNotBeforeMillis()) {
            spec.setNotBeforeMillis(changes.getNotBeforeMillis());
            edit.status().setDeferred(changes.getNotBeforeMillis() > txn.timestampMillis());
        }
        if (changes.hasDeadlineMillis()) {
            spec.setDeadlineMillis(changes.getDeadlineMillis());
        }
        if (changes.hasMinTimeLimitMillis()) {
            spec.setMinTimeLimitMillis(changes.getMinTimeLimitMillis());
        }
    }

    private void setDependencies(JobEdit edit) {
        Dependencies own = edit.job().hasElement()
                ? QueuedElements.forElement(
                        changes.getDependencies(), edit.job().getElement().getIndex())
                : changes.getDependencies();
        List<Dependency> open = LiveJobs.pin(txn.state(), edit.job().getTenant(), own);
        if (open.isEmpty()) {
            edit.job().getSpecBuilder().clearDependencies();
        } else {
            edit.job().getSpecBuilder().setDependencies(own);
        }
        edit.waitFor(open);
        edit.status().clearNeverSatisfied();
    }

    /** @param value empty removes it */
    private static void annotate(JobSpec.Builder spec, String key, String value) {
        Map<String, String> notes = new TreeMap<>();
        spec.getAnnotationsList().forEach(note -> notes.put(note.getKey(), note.getValue()));
        notes.compute(key, (same, before) -> value.isEmpty() ? null : value);
        spec.clearAnnotations();
        notes.forEach((name, text) -> spec.addAnnotationsBuilder().setKey(name).setValue(text));
    }

    /** The names of the fields that differ. */
    private static List<String> differences(JobSpec before, JobSpec after) {
        Map<String, Function<JobSpec, Object>> fields = new TreeMap<>();
        fields.put("annotations", JobSpec::getAnnotationsList);
        fields.put("class", spec -> List.of(spec.getJobClass(), spec.getClassChoicesList()));
        fields.put("deadline", JobSpec::getDeadlineMillis);
        fields.put("dependencies", JobSpec::getDependencies);
        fields.put("maxRunning", JobSpec::getArray);
        fields.put("minTimeLimit", JobSpec::getMinTimeLimitMillis);
        fields.put("notBefore", JobSpec::getNotBeforeMillis);
        fields.put("qos", JobSpec::getQos);
        fields.values().removeIf(value -> value.apply(before).equals(value.apply(after)));
        return List.copyOf(fields.keySet());
    }
}
