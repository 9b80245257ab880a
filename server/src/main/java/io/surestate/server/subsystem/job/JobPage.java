package io.surestate.server.subsystem.job;

import com.google.common.base.Suppliers;
import io.surestate.api.BriefJobs;
import io.surestate.api.JobFilters;
import io.surestate.api.JobGates;
import io.surestate.api.Names;
import io.surestate.api.WaitReasons;
import io.surestate.api.limits.ApiLimits;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobTasks;
import io.surestate.api.v1.ListJobsRequest;
import io.surestate.api.v1.ListJobsResponse;
import io.surestate.api.v1.NodeState;
import io.surestate.server.api.JobSummary;
import io.surestate.server.api.Pages;
import io.surestate.server.api.Problems;
import io.surestate.server.api.Visibility;
import io.surestate.server.subsystem.secret.JobSeals;
import io.surestate.statemachine.history.Order;
import io.surestate.statemachine.search.JobSearch;
import io.surestate.statemachine.search.JobSearch.Scope;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.value.HeapSize;
import io.surestate.statemachine.state.value.JobTerm;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads one page of jobs. Its key is {@code L<uid>} among live jobs, {@code F<uid>@<revision>} among the jobs that had finished at that
 * revision, and {@code A<uid>} where both come in one order. Single use.
 */
final class JobPage {
    private static final Pattern KEY = Pattern.compile("([LFA]?)([^@]*)(?:@([0-9]{1,18}))?");

    /** A filter that no index serves gets short pages after this much of history, instead of long waits. */
    private static final int HISTORY_STEPS_MAX = 20_000;

    private static final long HISTORY_BYTES_MAX = 64 << 20;

    private final ListJobsRequest request;
    private final Visibility visibility;
    private final Pages pages;
    private final Pages.Start start;
    private final JobWaits waits;
    private final UnaryOperator<Job> shown;
    private final Supplier<Map<String, NodeState>> silent;
    private final ListJobsResponse.Builder reply = ListJobsResponse.newBuilder().setIndexed(true);
    private long bytes;

    JobPage(
            ListJobsRequest request,
            Visibility visibility,
            Pages pages,
            Pages.Start start,
            JobSeals seals,
            JobWaits waits) {
        this.waits = waits;
        this.request = request;
        this.visibility = visibility;
        this.pages = pages;
        this.start = start;
        JobSummary summary = new JobSummary(Set.copyOf(request.getVariablesList()));
        if (!request.getSummary()) {
            this.shown = UnaryOperator.identity();
        } else if (request.getBrief()) {
            this.shown = BriefJobs::of;
        } else if (JobFilters.PUBLIC_VARIABLES.containsAll(summary.variables())) {
            this.shown = summary;
        } else {
            // The transport removes the variables again from the jobs of others.
            this.shown = job -> summary.apply(
                    job.toBuilder().setSpec(seals.open(job.getSpec())).build());
        }
        this.silent =
                Suppliers.memoize(() -> UnresponsiveNodes.byJob(start.view().state()));
    }

    ListJobsResponse read() {
        Matcher key = KEY.matcher(start.afterKey());
        boolean oneOrder = request.getIncludeFinished() && request.getOldestFirst();
        if (!key.matches()
                || !JobSearch.isPosition(key.group(2))
                || (!start.afterKey().isEmpty() && oneOrder != key.group(1).equals("A"))) {
            throw Problems.invalid(
                    Names.message("page.token", request.getPage().getToken(), "one of this list of jobs"));
        }
        Optional<String> next =
                oneOrder ? fill(Scope.ALL, key.group(2), Long.MAX_VALUE).map("A"::concat) : liveThenFinished(key);
        next.ifPresent(last -> reply.setPage(pages.endingAt(start, last)));
        if (next.isEmpty() && start.last().getContinued()) {
            reply.setPage(start.last());
        }
        return reply.setRevision(start.revision()).build();
    }

    /** A job that finishes after the live ones were listed was among them, so a list that goes on in a newer view skips it. */
    private Optional<String> liveThenFinished(Matcher key) {
        boolean pastLive = key.group(1).equals("F");
        Optional<String> next = pastLive
                ? Optional.empty()
                : fill(Scope.LIVE, key.group(2), Long.MAX_VALUE).map("L"::concat);
        if (next.isPresent() || !request.getIncludeFinished()) {
            return next;
        }
        long revision = key.group(3) == null ? start.view().revision() : Long.parseLong(key.group(3));
        return fill(Scope.FINISHED, pastLive ? key.group(2) : "", revision).map(last -> "F" + last + "@" + revision);
    }

    /** Adds jobs whose last change is no later than a revision. Returns where the next page goes on, if there may be more. */
    private Optional<String> fill(Scope scope, String after, long revision) {
        Order order = scope == Scope.FINISHED ? Order.NEWEST_FIRST : Order.OLDEST_FIRST;
        JobSearch search = new JobSearch(start.view(), request.getFilter(), visibleTerms(), scope, order, after);
        while (!search.hasEnded()) {
            if (search.hasRead(HISTORY_STEPS_MAX, HISTORY_BYTES_MAX)) {
                return Optional.of(search.reached());
            }
            Optional<Job> found = search.step().filter(job -> job.getRevision() <= revision && visibility.shows(job));
            if (found.isPresent() && !add(found.get())) {
                return Optional.of(order.previous(found.get().getUid()));
            }
        }
        return Optional.empty();
    }

    /** Returns terms of which each job that the caller may see has one, or none if it may see all. */
    private List<JobTerm> visibleTerms() {
        List<JobTerm> terms = new ArrayList<>();
        if (!visibility.showsAllOwners() && !visibility.isWholePortal()) {
            terms.add(new JobTerm(JobTerm.Field.OWNER, visibility.caller().getPrincipal()));
        } else if (!visibility.showsAllTenants()) {
            terms.add(new JobTerm(JobTerm.Field.OWNER, visibility.caller().getPrincipal()));
            visibility.tenants().forEach(tenant -> terms.add(new JobTerm(JobTerm.Field.TENANT, tenant)));
        }
        return terms;
    }

    /** Returns false if the job must wait for the next page. A page takes at least one. */
    private boolean add(Job whole) {
        if (reply.getJobsCount() >= start.size()) {
            return false;
        }
        Job job = shown.apply(whole);
        Supplier<Optional<JobEntry>> live = () -> start.view().state().job(job.getUid());
        JobTasks tasks = request.getIncludeTasks() ? tasks(whole, live.get()) : JobTasks.getDefaultInstance();
        // A whole job that was read from disk takes heap of its own.
        bytes += (request.getSummary() || live.get().isPresent() ? job.getSerializedSize() : HeapSize.of(job))
                + tasks.getSerializedSize();
        if (reply.getJobsCount() > 0
                && bytes > (request.getSummary() ? ApiLimits.SUMMARY_PAGE_BYTES_MAX : ApiLimits.PAGE_BYTES_MAX)) {
            return false;
        }
        NodeState node = !JobGates.hasNeverStarted(job) && live.get().isPresent()
                ? silent.get().getOrDefault(job.getUid(), NodeState.NODE_STATE_UNSPECIFIED)
                : NodeState.NODE_STATE_UNSPECIFIED;
        reply.addJobs(job).addNodeStates(node);
        if (request.getIncludeWaitReasons()) {
            reply.addWaitReasons(waits.of(start.view().state(), whole, node != NodeState.NODE_STATE_UNSPECIFIED)
                    .orElse(WaitReasons.NONE));
        }
        if (request.getIncludeTasks()) {
            reply.addTasks(tasks);
        }
        return true;
    }

    private JobTasks tasks(Job job, Optional<JobEntry> live) {
        return JobTasks.newBuilder()
                .addAllTasks(live.map(JobEntry::tasks).orElseGet(() -> JobLookup.lastTasks(start.view(), job)))
                .build();
    }
}
