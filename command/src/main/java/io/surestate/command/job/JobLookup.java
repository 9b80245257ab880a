package io.surestate.command.job;

import io.surestate.api.JobNumbers;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.ExplainJobRequest;
import io.surestate.api.v1.GetJobRequest;
import io.surestate.api.v1.GetJobResponse;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobEvent;
import io.surestate.api.v1.JobFilter;
import io.surestate.api.v1.JobsGrpc;
import io.surestate.api.v1.LedgerGrpc;
import io.surestate.api.v1.ListHistoryRequest;
import io.surestate.api.v1.ListHistoryResponse;
import io.surestate.api.v1.ListJobEventsRequest;
import io.surestate.api.v1.ListJobEventsResponse;
import io.surestate.api.v1.ListJobsRequest;
import io.surestate.api.v1.ListJobsResponse;
import io.surestate.api.v1.SchedulingGrpc;
import io.surestate.api.v1.WaitReason;
import io.surestate.client.SurestateException;
import io.surestate.command.connect.Session;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** Finds jobs by their ids, and reads their events and allocations. Not thread-safe. */
public final class JobLookup {
    private static final int SEARCHED_JOBS_MAX = 20_000;

    private final Session session;

    /** This maps uids to tenants. It is filled when an id is not found in the caller's own tenant. */
    private final Map<String, String> tenants = new HashMap<>();

    /** This has the reasons of the jobs that were read so far, by uid. */
    private final Map<String, WaitReason> waitReasons = new HashMap<>();

    private boolean listsWaitReasons;

    public JobLookup(Session session) {
        this.session = session;
    }

    /** Makes its lists ask why jobs wait. Only the leader can answer those. */
    public void includeWaitReasons() {
        listsWaitReasons = true;
    }

    /** Returns what a job waited for when it was last read, or nothing if the server did not say. */
    public Optional<WaitReason> waitReason(Job job) {
        return Optional.ofNullable(waitReasons.get(job.getUid()));
    }

    /** Finds a job by number, name or uid. As in lists, a number may mean a job of any tenant that the caller reads. */
    public Optional<GetJobResponse> find(String id) {
        String uid = JobNumbers.toUid(id);
        return find(session.tenant(), uid).or(() -> tenantOf(uid).flatMap(tenant -> find(tenant, uid)));
    }

    private Optional<String> tenantOf(String uid) {
        if (!session.tenant().isEmpty()) {
            return Optional.empty();
        }
        if (tenants.isEmpty()) {
            list("", true).limit(SEARCHED_JOBS_MAX).forEach(job -> tenants.put(job.getUid(), job.getTenant()));
        }
        return Optional.ofNullable(tenants.get(uid.replaceFirst("_[0-9]+$", "")));
    }

    public Optional<GetJobResponse> find(String tenant, String uid) {
        try {
            GetJobResponse reply = session.call(
                    JobsGrpc.getGetJobMethod(),
                    GetJobRequest.newBuilder().setTenant(tenant).setJob(uid).build());
            if (reply.hasWaitReason()) {
                waitReasons.put(reply.getJob().getUid(), reply.getWaitReason());
            }
            return Optional.of(reply);
        } catch (SurestateException refused) {
            if (refused.code() == ErrorCode.ERROR_CODE_NOT_FOUND) {
                return Optional.empty();
            }
            throw refused;
        }
    }

    /** Returns the live jobs, then finished ones, newest first. Pages are fetched as the stream is consumed. */
    public Stream<Job> list(String namePrefix, boolean finishedToo) {
        ListJobsRequest.Builder request = ListJobsRequest.newBuilder()
                .setFilter(JobFilter.newBuilder().setTenant(session.tenant()).setNamePrefix(namePrefix))
                .setIncludeFinished(finishedToo)
                .setIncludeWaitReasons(listsWaitReasons);
        return StreamSupport.stream(
                        session.pages(
                                        JobsGrpc.getListJobsMethod(),
                                        page -> request.setPage(page).build(),
                                        ListJobsResponse::getPage)
                                .spliterator(),
                        false)
                .flatMap(this::jobsOf);
    }

    private Stream<Job> jobsOf(ListJobsResponse page) {
        for (int i = 0; i < page.getWaitReasonsCount(); i++) {
            waitReasons.put(page.getJobs(i).getUid(), page.getWaitReasons(i));
        }
        return page.getJobsList().stream();
    }

    /** Returns the constraint that keeps a pending job from starting. It is empty if the leader cannot say now. */
    public String bindingConstraint(Job job) {
        try {
            return session.call(
                            SchedulingGrpc.getExplainJobMethod(),
                            ExplainJobRequest.newBuilder()
                                    .setTenant(job.getTenant())
                                    .setJob(job.getUid())
                                    .build())
                    .getExplanation()
                    .getBindingConstraint();
        } catch (SurestateException unknown) {
            return "";
        }
    }

    public List<JobEvent> events(Job job) {
        List<JobEvent> events = new ArrayList<>();
        ListJobEventsRequest.Builder request =
                ListJobEventsRequest.newBuilder().setTenant(job.getTenant()).setJob(job.getUid());
        session.pages(
                        JobsGrpc.getListJobEventsMethod(),
                        page -> request.setPage(page).build(),
                        ListJobEventsResponse::getPage)
                .forEach(page -> events.addAll(page.getEventsList()));
        return events;
    }

    /** Returns the allocations of all attempts, each once. */
    public List<Allocation> allocations(Job job) {
        Map<String, Allocation> byId = new LinkedHashMap<>();
        ListHistoryRequest.Builder request = ListHistoryRequest.newBuilder().setJobUid(job.getUid());
        session.pages(
                        LedgerGrpc.getListHistoryMethod(),
                        page -> request.setPage(page).build(),
                        ListHistoryResponse::getPage)
                .forEach(page -> page.getChangesList().forEach(change -> byId.put(change.getId(), change)));
        return List.copyOf(byId.values());
    }
}
