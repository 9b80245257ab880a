package io.surestate.server.subsystem.job;

import io.surestate.api.LabelSelector;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobEvent;
import io.surestate.api.v1.JobFilter;
import io.surestate.api.v1.ListJobEventsResponse;
import io.surestate.api.v1.ListJobsResponse;
import io.surestate.api.v1.NodeState;
import io.surestate.api.v1.PageInfo;
import io.surestate.server.api.PageFill;
import io.surestate.server.api.Pages;
import io.surestate.server.api.Problems;
import io.surestate.server.api.Visibility;
import io.surestate.server.subsystem.job.batch.JobScope;
import io.surestate.statemachine.state.HeapSize;
import io.surestate.statemachine.state.JobEntry;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Pages of jobs and of their history. Keys of job pages are {@code L<uid>} while live jobs are shown, oldest first, then {@code F<uid>}
 * for finished ones, newest first.
 */
final class JobLists {
    private static final String LIVE = "L";
    private static final String FINISHED = "F";
    /** History rows looked at for one page; a filter that lets little through gets short pages instead of long waits. */
    private static final int HISTORY_ROWS_MAX = 20_000;

    private static final long HISTORY_BYTES_MAX = 64 << 20;

    private final Pages pages;

    JobLists(Pages pages) {
        this.pages = pages;
    }

    ListJobsResponse jobs(JobFilter requested, Visibility visibility, boolean includeFinished, Pages.Start start) {
        LabelSelector labels = LabelSelector.of(requested.getLabelSelectorList());
        Predicate<Job> filter = job -> passes(requested, job) && visibility.shows(job) && labels.matches(job);
        ListJobsResponse.Builder reply =
                ListJobsResponse.newBuilder().setRevision(start.view().revision());
        PageFill fill = new PageFill(start);
        if (!start.afterKey().startsWith(FINISHED) && !addLive(reply, fill, filter, start)) {
            return reply.build();
        }
        if (includeFinished) {
            addFinished(reply, fill, filter, start);
        }
        return reply.build();
    }

    /** False = the page is full. */
    private boolean addLive(ListJobsResponse.Builder reply, PageFill fill, Predicate<Job> filter, Pages.Start start) {
        String after = start.afterKey().isEmpty() ? "" : start.afterKey().substring(LIVE.length());
        String last = after;
        Map<String, NodeState> silent = UnresponsiveNodes.byJob(start.view().state());
        for (JobEntry entry : start.view().state().jobsAfter(after)) {
            if (!filter.test(entry.job())) {
                continue;
            }
            if (fill.fullFor(entry.job())) {
                reply.setPage(PageInfo.newBuilder().setNextPageToken(pages.next(start, LIVE + last)));
                return false;
            }
            reply.addJobs(entry.job());
            reply.addNodeStates(silent.getOrDefault(entry.job().getUid(), NodeState.NODE_STATE_UNSPECIFIED));
            fill.add(entry.job());
            last = entry.job().getUid();
        }
        return true;
    }

    private void addFinished(ListJobsResponse.Builder reply, PageFill fill, Predicate<Job> filter, Pages.Start start) {
        String before = start.afterKey().startsWith(FINISHED) ? start.afterKey().substring(FINISHED.length()) : "";
        int looked = 0;
        long bytes = 0;
        while (looked < HISTORY_ROWS_MAX && bytes < HISTORY_BYTES_MAX) {
            List<Job> older = start.view().history().jobsBefore(before, start.size() + 1);
            if (older.isEmpty()) {
                return;
            }
            for (Job job : older) {
                if (filter.test(job)) {
                    if (fill.fullFor(job)) {
                        reply.setPage(PageInfo.newBuilder().setNextPageToken(pages.next(start, FINISHED + before)));
                        return;
                    }
                    reply.addJobs(job).addNodeStates(NodeState.NODE_STATE_UNSPECIFIED);
                    // Read from disk, so it takes heap of its own.
                    fill.add(HeapSize.of(job));
                }
                before = job.getUid();
                bytes += job.getSerializedSize();
            }
            looked += older.size();
        }
        reply.setPage(PageInfo.newBuilder().setNextPageToken(pages.next(start, FINISHED + before)));
    }

    ListJobEventsResponse events(JobScope scope, String nameOrUid, Pages.Start start) {
        // The first page turns a name into a uid; later pages stay with that job even if the name was given away.
        boolean first = start.afterKey().isEmpty();
        String[] key = start.afterKey().split(":", 2);
        if (!first && (key.length != 2 || !key[1].matches("[0-9]{1,9}"))) {
            throw Problems.invalid("page.token: of another list (expected: one of this list of events)");
        }
        // The caller can edit a page token, so its uid is looked up within the tenant too.
        Job job = scope.require(start.view(), first ? nameOrUid : key[0]);
        String uid = job.getUid();
        boolean whole = scope.visibility().hasAccessTo(job.getPrincipal());
        int from = first ? 0 : Integer.parseInt(key[1]);
        List<JobEvent> events = start.view().history().events(uid, from, start.size() + 1);
        ListJobEventsResponse.Builder reply =
                ListJobEventsResponse.newBuilder().setRevision(start.view().revision());
        PageFill fill = new PageFill(start);
        for (JobEvent event : events) {
            if (fill.full()) {
                String next = pages.next(start, uid + ":" + (from + reply.getEventsCount()));
                reply.setPage(PageInfo.newBuilder().setNextPageToken(next));
                break;
            }
            reply.addEvents(whole ? event : event.toBuilder().clearMessage().build());
            fill.add(event);
        }
        return reply.build();
    }

    private static boolean passes(JobFilter filter, Job job) {
        return (filter.getTenant().isEmpty() || filter.getTenant().equals(job.getTenant()))
                && job.getName().startsWith(filter.getNamePrefix())
                && (filter.getPhasesCount() == 0
                        || filter.getPhasesList().contains(job.getStatus().getPhase()));
    }
}
