package io.surestate.cli.watch;

import io.surestate.api.ConfigResources;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.ConfigResource;
import io.surestate.api.v1.Hold;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobEvent;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodeStatus;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.WatchEvent;
import io.surestate.cli.resource.ResourceFields;
import io.surestate.command.output.AllocationText;
import io.surestate.manifest.dialect.EnumNames;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.StringJoiner;

/** Formats watch events. Caches recent job names, because task events carry only the job's uid. Not thread-safe. */
final class EventText {
    private static final int NAMES_MAX = 10_000;
    private static final Description UNKNOWN = new Description("?", "", "event type unknown to this ssctl");

    private final Map<String, String> jobNames = new LinkedHashMap<>() {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<String, String> eldest) {
            return size() > NAMES_MAX;
        }
    };

    /**
     * A formatted event.
     *
     * @param kind job, task, event, node, alloc, hold, or a resource kind
     * @param name the changed resource
     * @param what its new state
     */
    record Description(String kind, String name, String what) {}

    Description of(WatchEvent event) {
        return switch (event.getChangeCase()) {
            case JOB -> job(event.getJob());
            case TASK -> task(event.getTask());
            case JOB_EVENT -> jobEvent(event.getJobEvent());
            case NODE -> node(event.getNode());
            case ALLOCATION -> allocation(event.getAllocation());
            case ALLOCATION_RELEASED ->
                new Description(
                        "alloc", event.getAllocationReleased().getId(), released(event.getAllocationReleased()));
            case HOLD -> hold(event.getHold());
            case JOB_REMOVED -> new Description("job", jobName(event.getJobRemoved()), "moved to history");
            case NODE_REMOVED -> new Description("node", event.getNodeRemoved(), "removed");
            case RESOURCE -> resource(event.getResource(), ResourceFields.line(event.getResource()));
            case RESOURCE_DELETED -> resource(event.getResourceDeleted(), "deleted");
            case CHANGE_NOT_SET -> UNKNOWN;
        };
    }

    private static Description resource(ConfigResource resource, String what) {
        String kind = ConfigResources.kind(resource);
        return kind.isEmpty() ? UNKNOWN : new Description(kind, ConfigResources.name(resource), what);
    }

    private Description job(Job job) {
        jobNames.put(job.getUid(), job.getName());
        return new Description(
                "job",
                job.getName(),
                description(
                        EnumNames.shortName(job.getStatus().getPhase().getValueDescriptor()),
                        "attempt " + job.getStatus().getAttempt(),
                        job.getStatus().getReason()));
    }

    private Description task(Task task) {
        return new Description(
                "task",
                jobName(task.getJobUid()) + "/" + task.getGroup() + "/" + task.getIndex(),
                description(
                        EnumNames.shortName(task.getState().getValueDescriptor()),
                        "attempt " + task.getAttempt(),
                        task.getNode().isEmpty() ? "" : "on " + task.getNode(),
                        task.getReason()));
    }

    private Description jobEvent(JobEvent event) {
        return new Description(
                "event",
                jobName(event.getJobUid()),
                description(
                        EnumNames.shortName(event.getKind().getValueDescriptor()),
                        event.getTask(),
                        event.getMessage()));
    }

    private static Description node(Node node) {
        NodeStatus status = node.getStatus();
        return new Description(
                "node",
                node.getName(),
                description(
                        EnumNames.shortName(status.getState().getValueDescriptor()),
                        status.hasCordon() ? status.getCordon().getDrain() ? "DRAINING" : "CORDONED" : "",
                        status.getOversubscribedCount() == 0 ? "" : "OVERSUBSCRIBED",
                        status.getQuarantinedCount() == 0 ? "" : status.getQuarantinedCount() + " QUARANTINED",
                        status.getReason()));
    }

    private Description allocation(Allocation allocation) {
        return new Description(
                "alloc",
                allocation.getId(),
                description(AllocationText.state(allocation), place(allocation), allocation.getReason()));
    }

    private String released(Allocation allocation) {
        return description("RELEASED", place(allocation), allocation.getReason());
    }

    private String place(Allocation allocation) {
        return "on " + allocation.getNode() + " of "
                + AllocationText.owner(
                        allocation, jobNames.getOrDefault(allocation.getTask().getJobUid(), ""));
    }

    private static Description hold(Hold hold) {
        return new Description(
                "hold",
                hold.getId(),
                description(
                        EnumNames.shortName(hold.getState().getValueDescriptor()),
                        hold.getAllocations() + " allocations",
                        "by " + hold.getScheduler()));
    }

    private String jobName(String uid) {
        return jobNames.getOrDefault(uid, uid);
    }

    private static String description(String... parts) {
        StringJoiner joined = new StringJoiner(", ");
        for (String part : parts) {
            if (!part.isEmpty()) {
                joined.add(part);
            }
        }
        return joined.toString();
    }
}
