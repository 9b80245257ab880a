package io.surestate.command.job;

import com.google.common.collect.Lists;
import io.surestate.api.ElementName;
import io.surestate.api.IndexSet;
import io.surestate.api.Names;
import io.surestate.api.limits.ApiLimits;
import io.surestate.api.v1.CancelJobsRequest;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.ErrorDetail;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobChangeResult;
import io.surestate.api.v1.JobsGrpc;
import io.surestate.api.v1.UpdateJobRequest;
import io.surestate.api.v1.UpdateJobResponse;
import io.surestate.api.v1.UpdateJobsRequest;
import io.surestate.client.SurestateException;
import io.surestate.command.CliContext;
import io.surestate.command.connect.Session;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.function.BiConsumer;

/** Cancels or updates many jobs with one request for each batch of them. */
public record JobBatches(Session session) {
    /** Returns whether these many jobs are better changed in batches. */
    public boolean suits(int jobs) {
        return jobs > 1;
    }

    /** Cancels jobs in their order, but all elements of an array with the first. It skips those that have finished, and throws the first other refusal at the end. */
    public void cancel(List<Job> jobs, String reason) {
        Map<String, List<Integer>> indices = new LinkedHashMap<>();
        for (Job job : jobs) {
            Optional<ElementName> element = job.hasElement()
                    ? Optional.of(new ElementName(
                            job.getElement().getArrayUid(), job.getElement().getIndex()))
                    : ElementName.parse(job.getUid());
            String key = element.map(name -> name.array() + "_").orElse(job.getUid());
            List<Integer> ofArray = indices.computeIfAbsent(key, first -> new ArrayList<>());
            element.ifPresent(name -> ofArray.add(name.index()));
        }
        List<String> ids = new ArrayList<>();
        indices.forEach((key, named) -> ids.add(
                named.isEmpty() ? key : key + "[" + IndexSet.of(named.stream().mapToInt(Integer::intValue)) + "]"));
        cancel(ids, reason, false);
    }

    /** Cancels jobs and ranges of elements by their ids, as {@link #cancel(List, String)} does. */
    public void cancel(List<String> ids, String reason, boolean force) {
        Optional<SurestateException> failure = Optional.empty();
        for (List<String> batch : batches(ids)) {
            List<JobChangeResult> results = session.call(
                            JobsGrpc.getCancelJobsMethod(),
                            CancelJobsRequest.newBuilder()
                                    .setHeader(session.header(""))
                                    .addAllJobs(batch)
                                    .setReason(reason)
                                    .setForce(force)
                                    .build())
                    .getResultsList();
            for (int i = 0; i < results.size() && failure.isEmpty(); i++) {
                // Only a job that has finished is in a state in which it cannot be cancelled.
                failure = refusal(batch.get(i), results.get(i))
                        .filter(refused -> refused.code() != ErrorCode.ERROR_CODE_ILLEGAL_STATE);
            }
        }
        if (failure.isPresent()) {
            throw failure.get();
        }
    }

    private static List<List<String>> batches(List<String> ids) {
        List<List<String>> batches = new ArrayList<>();
        List<String> batch = new ArrayList<>();
        int ranges = 0;
        for (String id : ids) {
            batch.add(id);
            ranges += id.endsWith("]") ? 1 : 0;
            if (batch.size() == ApiLimits.JOBS_PER_REQUEST_MAX || ranges == ApiLimits.RANGES_PER_REQUEST_MAX) {
                batches.add(batch);
                batch = new ArrayList<>();
                ranges = 0;
            }
        }
        if (!batch.isEmpty()) {
            batches.add(batch);
        }
        return batches;
    }

    /**
     * Updates jobs, and reports refusals as {@link JobChangeLoop} does.
     *
     * @param updates have no headers
     * @param changed gets the id and the result of each job that was changed
     */
    public void update(
            CliContext context, List<UpdateJobRequest> updates, BiConsumer<String, JobChangeResult> changed) {
        Queue<JobChangeResult> results = new ArrayDeque<>();
        for (List<UpdateJobRequest> batch : Lists.partition(updates, ApiLimits.JOBS_PER_REQUEST_MAX)) {
            UpdateJobsRequest request = UpdateJobsRequest.newBuilder()
                    .setHeader(session.header(""))
                    .addAllUpdates(batch)
                    .build();
            results.addAll(session.call(JobsGrpc.getUpdateJobsMethod(), request).getResultsList());
        }
        JobChangeLoop.run(context, updates, update -> {
            JobChangeResult result = results.remove();
            refusal(update.getJob(), result).ifPresent(refused -> {
                throw refused;
            });
            changed.accept(update.getJob(), result);
            return UpdateJobResponse.newBuilder()
                    .addAllWarnings(result.getWarningsList())
                    .build();
        });
    }

    private static Optional<SurestateException> refusal(String id, JobChangeResult result) {
        if (!result.hasError()) {
            return Optional.empty();
        }
        ErrorDetail.Builder error = result.getError().toBuilder();
        if (error.getMessage().isEmpty()) {
            error.setMessage("job: " + Names.shown(id) + " was refused too");
        }
        return Optional.of(new SurestateException(error.build(), "", new IllegalStateException(id)));
    }
}
