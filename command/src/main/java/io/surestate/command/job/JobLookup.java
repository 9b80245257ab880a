package io.surestate.command.job;

import com.google.common.collect.Iterators;
import io.surestate.api.JobGates;
import io.surestate.api.JobNumbers;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.ErrorCode;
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
import io.surestate.api.v1.Task;
import io.surestate.api.v1.WaitReason;
import io.surestate.client.SurestateException;
import io.surestate.command.connect.Session;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Finds and lists jobs, and reads their tasks, events and allocations. Lists have summaries. Not thread-safe. */
public final class JobLookup {
    private static final int TASK_LISTS_PER_REQUEST = 200;

    private final Session session;

    /** This has the reasons of the jobs that were read so far, by uid. */
    private final Map<String, WaitReason> waitReasons = new HashMap<>();

    /** This has the tasks that were read so far, by the uid of their job. */
    private final Map<String, List<Task>> tasks = new HashMap<>();

    /** These listed jobs have started, and their tasks have not been read. */
    private final Set<String> withUnreadTasks = new LinkedHashSet<>();

    private final Set<String> vanished = new LinkedHashSet<>();
    private final ListJobsRequest.Builder lists = ListJobsRequest.newBuilder().setSummary(true);

    public JobLookup(Session session) {
        this.session = session;
    }

    /** Makes its lists ask why jobs wait. Only the leader can answer those. */
    public void includeWaitReasons() {
        lists.setIncludeWaitReasons(true);
    }

    /** Makes its lists leave out of each spec what no line of a queue shows. */
    public void listBriefJobs() {
        lists.setBrief(true);
    }

    /** Makes its lists keep these variables of each job. */
    public void includeVariables(List<String> names) {
        lists.addAllVariables(names);
    }

    /** Returns what a job waited for when it was last read, or nothing if the server did not say. */
    public Optional<WaitReason> waitReason(Job job) {
        return Optional.ofNullable(waitReasons.get(job.getUid()));
    }

    /** Records that an element without a job of its own waits for what its array waits for. */
    void shareWaitReason(Job array, Job element) {
        waitReason(array).ifPresent(reason -> waitReasons.put(element.getUid(), reason));
    }

    /** Drops what it knows of the jobs that were read so far, so that a long list holds little memory. */
    public void forget() {
        waitReasons.clear();
        tasks.clear();
        withUnreadTasks.clear();
        session.forgetReplies();
    }

    /** Finds a job by number, name or uid. As in lists, a number may mean a job of any tenant that the caller reads. */
    public Optional<GetJobResponse> find(String id) {
        String uid = JobNumbers.toUid(id);
        return find(session.tenant(), uid).or(() -> tenantOf(uid).flatMap(tenant -> find(tenant, uid)));
    }

    private Optional<String> tenantOf(String id) {
        if (!session.tenant().isEmpty()) {
            return Optional.empty();
        }
        ListJobsRequest request = ListJobsRequest.newBuilder()
                .setFilter(JobFilter.newBuilder().addUids(id.replaceFirst("_[0-9]+$", "")))
                .setIncludeFinished(true)
                .setSummary(true)
                .build();
        return new JobPages(session, request)
                .iterator().next().getJobsList().stream().findFirst().map(Job::getTenant);
    }

    public Optional<GetJobResponse> find(String tenant, String uid) {
        try {
            GetJobResponse reply = session.call(
                    JobsGrpc.getGetJobMethod(),
                    GetJobRequest.newBuilder().setTenant(tenant).setJob(uid).build());
            if (reply.hasWaitReason()) {
                waitReasons.put(reply.getJob().getUid(), reply.getWaitReason());
            }
            tasks.put(reply.getJob().getUid(), reply.getTasksList());
            return Optional.of(reply);
        } catch (SurestateException refused) {
            if (refused.code() == ErrorCode.ERROR_CODE_NOT_FOUND) {
                return Optional.empty();
            }
            throw refused;
        }
    }

    /** Returns the live jobs that pass a filter, oldest first, and on request then the finished ones, newest first. */
    public List<Job> list(JobFilter.Builder filter, boolean finishedToo) {
        List<Job> jobs = new ArrayList<>();
        pages(filter, finishedToo, false).forEachRemaining(jobs::addAll);
        return jobs;
    }

    /**
     * Returns the jobs of {@link #list} a page at a time.
     *
     * @param oldestFirst asks for one order of live and finished jobs
     */
    public Iterator<List<Job>> pages(JobFilter.Builder filter, boolean finishedToo, boolean oldestFirst) {
        ListJobsRequest request =
                request(filter, finishedToo).setOldestFirst(oldestFirst).build();
        return Iterators.transform(new JobPages(session, request).iterator(), this::jobsOf);
    }

    /** Returns the elements of an array that are jobs. */
    public List<Job> elements(Job array, boolean finishedToo) {
        return list(JobFilter.newBuilder().addArrayUids(array.getUid()).setNamePrefix(array.getName()), finishedToo);
    }

    /** Returns the jobs with these uids. */
    List<Job> withUids(List<String> uids, boolean includeTasks) {
        ListJobsRequest request = request(JobFilter.newBuilder().addAllUids(uids), true)
                .setOldestFirst(true)
                .setIncludeTasks(includeTasks)
                .setIncludeWaitReasons(lists.getIncludeWaitReasons() && !includeTasks)
                .build();
        List<Job> jobs = new ArrayList<>();
        new JobPages(session, request).forEach(page -> jobs.addAll(jobsOf(page)));
        return jobs;
    }

    private ListJobsRequest.Builder request(JobFilter.Builder filter, boolean finishedToo) {
        return lists.clone()
                .setFilter(filter.clone().setTenant(session.tenant()))
                .setIncludeFinished(finishedToo);
    }

    private List<Job> jobsOf(ListJobsResponse page) {
        for (int i = 0; i < page.getJobsCount(); i++) {
            Job job = page.getJobs(i);
            if (i < page.getWaitReasonsCount()) {
                waitReasons.put(job.getUid(), page.getWaitReasons(i));
            }
            if (i < page.getTasksCount()) {
                tasks.put(job.getUid(), page.getTasks(i).getTasksList());
            } else if (!JobGates.hasNeverStarted(job)) {
                tasks.remove(job.getUid());
                withUnreadTasks.add(job.getUid());
            }
        }
        return page.getJobsList();
    }

    /** Returns the last attempt of each of the job's tasks. One request also fetches those of other jobs that were listed. */
    public List<Task> tasks(Job job) {
        String uid = job.getUid();
        if (!tasks.containsKey(uid) && withUnreadTasks.remove(uid)) {
            List<String> batch = Stream.concat(Stream.of(uid), withUnreadTasks.stream())
                    .limit(TASK_LISTS_PER_REQUEST)
                    .toList();
            batch.forEach(withUnreadTasks::remove);
            withUids(batch, true);
        }
        return Optional.ofNullable(tasks.get(uid))
                .or(() -> find(job.getTenant(), uid).map(GetJobResponse::getTasksList))
                .orElseGet(() -> purged(job));
    }

    private <T> List<T> purged(Job job) {
        vanished.add(JobNumbers.of(job.getUid()));
        return List.of();
    }

    /** Returns the numbers of the jobs that were purged before their tasks or events were read. */
    public List<String> vanished() {
        return List.copyOf(vanished);
    }

    /** Returns none if the job has been purged since it was read. */
    public List<JobEvent> events(Job job) {
        try {
            return readEvents(job);
        } catch (SurestateException refused) {
            if (refused.code() == ErrorCode.ERROR_CODE_NOT_FOUND) {
                return purged(job);
            }
            throw refused;
        }
    }

    private List<JobEvent> readEvents(Job job) {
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
