package io.surestate.command.job;

import io.surestate.api.JobFilters;
import io.surestate.api.JobGates;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobsGrpc;
import io.surestate.api.v1.ListJobsRequest;
import io.surestate.api.v1.ListJobsResponse;
import io.surestate.command.connect.Session;
import java.util.Iterator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * Fetches the pages of a list of jobs on demand. A server before 0.6.0 ignores most of a filter, so its pages are filtered here. Its
 * jobs are whole and in the usual order, whatever the request says.
 */
public record JobPages(Session session, ListJobsRequest request) implements Iterable<ListJobsResponse> {
    @Override
    public Iterator<ListJobsResponse> iterator() {
        Iterator<ListJobsResponse> pages = unfiltered().iterator();
        return new Iterator<>() {
            @Override
            public boolean hasNext() {
                return pages.hasNext();
            }

            @Override
            public ListJobsResponse next() {
                ListJobsResponse page = pages.next();
                return page.getIndexed() ? page : filtered(page);
            }
        };
    }

    /** Returns the jobs of all pages. */
    public Stream<Job> jobs() {
        return StreamSupport.stream(spliterator(), false).flatMap(page -> page.getJobsList().stream());
    }

    /** Returns the pages as the server sends them. */
    Iterable<ListJobsResponse> unfiltered() {
        return session.pages(
                JobsGrpc.getListJobsMethod(),
                page -> request.toBuilder().setPage(page).build(),
                ListJobsResponse::getPage);
    }

    private ListJobsResponse filtered(ListJobsResponse page) {
        Predicate<Job> passes = JobFilters.of(request.getFilter()).and(this::wasOnNodes);
        ListJobsResponse.Builder kept =
                page.toBuilder().clearJobs().clearNodeStates().clearWaitReasons();
        for (int i = 0; i < page.getJobsCount(); i++) {
            if (passes.test(page.getJobs(i))) {
                kept.addJobs(page.getJobs(i));
                if (i < page.getNodeStatesCount()) {
                    kept.addNodeStates(page.getNodeStates(i));
                }
                if (i < page.getWaitReasonsCount()) {
                    kept.addWaitReasons(page.getWaitReasons(i));
                }
            }
        }
        return kept.build();
    }

    private boolean wasOnNodes(Job job) {
        List<String> nodes = request.getFilter().getNodesList();
        if (nodes.isEmpty() || JobGates.hasNeverStarted(job)) {
            return nodes.isEmpty();
        }
        JobLookup jobs = new JobLookup(session);
        return jobs.tasks(job).stream().anyMatch(task -> nodes.contains(task.getNode()))
                || (job.getStatus().getAttempt() > 1
                        && jobs.allocations(job).stream().anyMatch(held -> nodes.contains(held.getNode())));
    }
}
