package io.surestate.cli.job;

import io.surestate.api.Dependency;
import io.surestate.api.IndexSet;
import io.surestate.api.v1.ArrayStatus;
import io.surestate.api.v1.GetJobResponse;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobArray;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.JobStatus;
import io.surestate.command.output.Ages;
import io.surestate.command.output.Table;
import java.util.stream.Collectors;

/** Formats a job's priority, times, dependencies, array progress and annotations for {@code ssctl job get}. */
final class SchedulingView {
    private SchedulingView() {}

    static void addTo(Table table, GetJobResponse reply, Ages ages) {
        Job job = reply.getJob();
        JobSpec spec = job.getSpec();
        String expires = ages.until(job.getStatus().getExpiresMillis());
        table.pair("Class:", spec.getJobClass())
                .pair("QOS:", spec.getQos())
                .pair("Priority:", spec.getPriority() == 0 ? "" : Integer.toString(spec.getPriority()))
                .pair(
                        "Time limit:",
                        spec.getTimeLimitMillis() == 0
                                ? ""
                                : Ages.length(spec.getTimeLimitMillis())
                                        + (expires.isEmpty() ? "" : " (" + expires + ")"))
                .pair(
                        "Minimum limit:",
                        spec.getMinTimeLimitMillis() == 0 ? "" : Ages.length(spec.getMinTimeLimitMillis()))
                .pair("Run time:", runTime(job, ages))
                .pair("Domain wait:", spec.hasDomainWaitMillis() ? Ages.length(spec.getDomainWaitMillis()) : "")
                .pair("Max domains:", spec.getMaxDomains() == 0 ? "" : Integer.toString(spec.getMaxDomains()))
                .pair("Resize time:", spec.hasResizeTimeMillis() ? Ages.length(spec.getResizeTimeMillis()) : "")
                .pair("Not before:", moment(spec.getNotBeforeMillis()))
                .pair("Deadline:", moment(spec.getDeadlineMillis()))
                .pair(
                        "Depends on:",
                        Dependency.listOf(spec.getDependencies()).stream()
                                .map(Dependency::toString)
                                .collect(Collectors.joining(
                                        spec.getDependencies().getAny() ? " or " : ", ")));
        if (job.getStatus().hasArray()) {
            addArray(table, spec.getArray(), job.getStatus().getArray());
        }
        spec.getAnnotationsList().forEach(note -> table.row("Annotation:", note.getKey() + "=" + note.getValue()));
    }

    /** The actual time is that of the last attempt, from its allocation on. */
    private static String runTime(Job job, Ages ages) {
        JobStatus status = job.getStatus();
        long requested = job.getSpec().getTimeLimitMillis();
        if (status.hasArray() || (requested == 0 && status.getPredictedRunMillis() == 0)) {
            return "";
        }
        boolean waits =
                status.getPhase() == JobPhase.JOB_PHASE_PENDING || status.getPhase() == JobPhase.JOB_PHASE_NOMINATED;
        String actual = waits ? "" : ages.between(status.getAllocatedMillis(), status.getFinishedMillis());
        return "requested " + (requested == 0 ? "no limit" : Ages.length(requested))
                + ", predicted "
                + (status.getPredictedRunMillis() == 0 ? "unknown" : Ages.length(status.getPredictedRunMillis()))
                + (actual.isEmpty() ? "" : ", actual " + actual + (status.getFinishedMillis() == 0 ? " so far" : ""));
    }

    private static void addArray(Table table, JobArray array, ArrayStatus counts) {
        boolean more = counts.getFailed() + counts.getCancelled()
                > IndexSet.parse(counts.getUnsuccessful()).size();
        table.row(
                        "Array:",
                        array.getIndices()
                                + (array.getMaxRunning() == 0 ? "" : ", at most " + array.getMaxRunning() + " at once"))
                .row(
                        "Elements:",
                        IndexSet.parse(counts.getQueued()).size() + " queued, " + counts.getActive() + " active, "
                                + counts.getSucceeded() + " succeeded, " + counts.getFailed() + " failed, "
                                + counts.getCancelled() + " cancelled")
                .pair("Unsuccessful:", counts.getUnsuccessful() + (more ? " and more" : ""));
    }

    /** Finished and all elements of an array: {@code 12/100}. */
    static String progress(Job array) {
        ArrayStatus counts = array.getStatus().getArray();
        return (counts.getSucceeded() + counts.getFailed() + counts.getCancelled()) + "/"
                + IndexSet.parse(array.getSpec().getArray().getIndices()).size();
    }

    private static String moment(long millis) {
        return millis == 0 ? "" : Ages.moment(millis);
    }
}
