package io.surestate.command.job;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobsGrpc;
import io.surestate.api.v1.ListJobsRequest;
import io.surestate.api.v1.ListJobsResponse;
import io.surestate.api.v1.PageRequest;
import io.surestate.command.connect.Session;
import java.util.Iterator;
import java.util.function.Function;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** Fetches the pages of a list of jobs on demand. Those of summaries are small, so it reads one ahead. */
public record JobPages(Session session, ListJobsRequest request) implements Iterable<ListJobsResponse> {
    @Override
    public Iterator<ListJobsResponse> iterator() {
        Function<PageRequest, ListJobsRequest> ofPage =
                page -> request.toBuilder().setPage(page).build();
        return (request.getSummary()
                        ? session.pagesAhead(JobsGrpc.getListJobsMethod(), ofPage, ListJobsResponse::getPage)
                        : session.pages(JobsGrpc.getListJobsMethod(), ofPage, ListJobsResponse::getPage))
                .iterator();
    }

    /** Returns the jobs of all pages. */
    public Stream<Job> jobs() {
        return StreamSupport.stream(spliterator(), false).flatMap(page -> page.getJobsList().stream());
    }
}
