package io.surestate.server.subsystem.watch;

import com.google.protobuf.Message;
import io.surestate.api.LabelSelector;
import io.surestate.api.Names;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.ConfigResource;
import io.surestate.api.v1.ConfigResource.KindCase;
import io.surestate.api.v1.Hold;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobEvent;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.WatchFilter;
import io.surestate.server.api.BriefObjects;
import io.surestate.server.api.JobSummary;
import io.surestate.server.api.Problems;
import io.surestate.server.api.VisibleResources;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.value.Ids;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Evaluates a watch filter; all set fields must match. Tasks and events do not name their tenant, so it is looked up by
 * their job. Immutable.
 */
final class WatchScope {
    private static final JobSummary SUMMARY = new JobSummary(Set.of());

    private final WatchFilter filter;
    private final JobsByUid jobsByUid;
    private final String tenant;
    private final LabelSelector labels;
    private final boolean everyKind;
    private final VisibleResources resources;
    private final Supplier<ClusterState> newest;

    private WatchScope(
            WatchFilter filter,
            JobsByUid jobsByUid,
            String tenant,
            VisibleResources resources,
            Supplier<ClusterState> newest) {
        this.resources = resources;
        this.newest = newest;
        this.tenant = tenant;
        this.filter = filter;
        this.labels = LabelSelector.of(filter.getLabelSelectorList());
        this.jobsByUid = jobsByUid;
        this.everyKind = !filter.getJobs()
                && !filter.getNodes()
                && !filter.getAllocations()
                && !filter.getHolds()
                && filter.getResourceKindsCount() == 0;
    }

    /** Refuses a filter that can never match: an invalid name, or contradictory fields. */
    static WatchScope of(WatchFilter filter, JobsByUid jobsByUid) {
        if (!filter.getTenant().isEmpty()) {
            Problems.require(Names.subdomainProblem("filter.tenant", filter.getTenant()));
        }
        if (!filter.getNode().isEmpty()) {
            Problems.require(Names.subdomainProblem("filter.node", filter.getNode()));
        }
        Problems.require(LabelSelector.problem("filter.labelSelector", filter.getLabelSelectorList()));
        String job = filter.getJobUid();
        if (!job.isEmpty() && !Ids.madeUpTo(job, Long.MAX_VALUE)) {
            throw Problems.invalid(Names.message("filter.jobUid", job, "uid of a job, not its name"));
        }
        WatchScope scope =
                new WatchScope(filter, jobsByUid, filter.getTenant(), VisibleResources.NONE, ClusterState::empty);
        scope.requireSomething();
        return scope;
    }

    /** Unlike the tenant of the filter, this one does not exclude nodes. */
    WatchScope within(String visibleTenant, VisibleResources visible, Supplier<ClusterState> state) {
        return new WatchScope(filter, jobsByUid, visibleTenant, visible, state);
    }

    private void requireSomething() {
        if (jobs() || allocations() || nodes() || holds() || filter.getResourceKindsCount() > 0) {
            return;
        }
        String kind = filter.getNodes() ? "nodes" : "holds";
        String with = !filter.getJobUid().isEmpty() ? "jobUid" : filter.getNodes() ? "tenant" : "node";
        String why =
                filter.getNodes() ? "nodes are of no tenant and no job" : "holds are on no one node and of no one job";
        throw Problems.invalid("filter." + kind + ": beside filter." + (labels.isEmpty() ? with : "labelSelector")
                + " (expected: one of the two, or another kind as well, because " + why + ")");
    }

    /** Whether jobs, tasks or events may pass at all. */
    boolean jobs() {
        return everyKind || filter.getJobs();
    }

    /** Whether nodes may pass at all. */
    boolean nodes() {
        return (everyKind || filter.getNodes())
                && labels.isEmpty()
                && filter.getJobUid().isEmpty()
                && filter.getTenant().isEmpty();
    }

    /** Whether holds may pass at all: one is on no one node and of no one job. */
    private boolean holds() {
        return (everyKind || filter.getHolds())
                && labels.isEmpty()
                && filter.getJobUid().isEmpty()
                && filter.getNode().isEmpty();
    }

    /** Whether allocations may pass at all. */
    boolean allocations() {
        return everyKind || filter.getAllocations();
    }

    /** A job is on no node. */
    boolean passes(Job job) {
        return jobs()
                && filter.getNode().isEmpty()
                && ofJob(job.getUid())
                && (tenant.isEmpty() || tenant.equals(job.getTenant()))
                && resources.visibility().shows(job)
                && labels.matches(job);
    }

    boolean passes(Task task) {
        return jobs()
                && !filter.getBrief()
                && onNode(task.getNode())
                && ofJob(task.getJobUid())
                && passesJobOf(task.getJobUid());
    }

    boolean passes(JobEvent event) {
        return jobs()
                && !filter.getBrief()
                && onNode(event.getNode())
                && ofJob(event.getJobUid())
                && passesJobOf(event.getJobUid());
    }

    boolean passes(Node node) {
        return passesNode(node.getName());
    }

    boolean passesNode(String name) {
        return nodes() && onNode(name);
    }

    boolean passes(Allocation allocation) {
        return allocations()
                && onNode(allocation.getNode())
                && ofJob(allocation.getTask().getJobUid())
                && ofTenant(allocation.getTenant())
                && (labels.isEmpty() || passesJobOf(allocation.getTask().getJobUid()));
    }

    boolean passes(Hold hold) {
        return holds() && ofTenant(hold.getTenant());
    }

    /** Returns as much of a job as the watcher wants. */
    Job shown(Job job) {
        return filter.getJobSummaries() ? SUMMARY.apply(job) : job;
    }

    Node shown(Node node) {
        return filter.getBrief() ? BriefObjects.of(node) : node;
    }

    Allocation shown(Allocation allocation) {
        return filter.getBrief() ? BriefObjects.of(allocation) : allocation;
    }

    /** The object as the watcher may see it; empty = it does not pass. */
    Optional<ConfigResource> shown(KindCase kind, Message object) {
        return resources.shown(newest.get(), kind, object);
    }

    VisibleResources resources() {
        return resources;
    }

    /** A node that may pass; empty = any. */
    String node() {
        return filter.getNode();
    }

    /** Uid of a job that may pass; empty = any. */
    String jobUid() {
        return filter.getJobUid();
    }

    private boolean ofTenant(String owner) {
        return (tenant.isEmpty() || tenant.equals(owner))
                && resources.visibility().showsTenant(owner);
    }

    /** The tasks and events of a job have messages that only its owner may read. */
    private boolean passesJobOf(String jobUid) {
        return (tenant.isEmpty() && labels.isEmpty() && !resources.visibility().isMember())
                || jobsByUid
                        .of(jobUid)
                        .filter(job -> (tenant.isEmpty() || tenant.equals(job.getTenant())) && labels.matches(job))
                        .filter(job -> resources.visibility().shows(job)
                                && resources.visibility().hasAccessTo(job.getPrincipal()))
                        .isPresent();
    }

    private boolean ofJob(String uid) {
        return filter.getJobUid().isEmpty() || filter.getJobUid().equals(uid);
    }

    private boolean onNode(String name) {
        return filter.getNode().isEmpty() || filter.getNode().equals(name);
    }
}
