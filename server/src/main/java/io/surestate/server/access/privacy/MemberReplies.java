package io.surestate.server.access.privacy;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.GetJobResponse;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobUsage;
import io.surestate.api.v1.ListJobsResponse;
import io.surestate.api.v1.LiveJobUsage;
import io.surestate.api.v1.LossShare;
import io.surestate.api.v1.Preallocation;
import io.surestate.api.v1.QueueEntry;
import io.surestate.api.v1.RemoteJob;
import io.surestate.api.v1.Service;
import io.surestate.api.v1.TenantStatus;
import io.surestate.api.v1.UserShare;
import io.surestate.server.api.Visibility;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * Prepares any reply for a member: wherever it has a job or service of somebody else, only the {@link PublicFields} remain, and
 * lists lose the entries that the member may not see. So a new RPC cannot give away a command by oversight. Thread-safe.
 *
 * @param owners gives the principal of a live job by its uid, and otherwise the empty string
 */
public record MemberReplies(Visibility visibility, UnaryOperator<String> owners) {
    private static final NestedFields GUARDED = new NestedFields(
            Job.getDescriptor(),
            Service.getDescriptor(),
            Allocation.getDescriptor(),
            QueueEntry.getDescriptor(),
            Preallocation.getDescriptor(),
            TenantStatus.getDescriptor(),
            UserShare.getDescriptor(),
            LiveJobUsage.getDescriptor(),
            JobUsage.getDescriptor(),
            RemoteJob.getDescriptor(),
            LossShare.getDescriptor());

    public Message of(Message message) {
        if (message instanceof Job job) {
            return visibility.hasAccessTo(job.getPrincipal()) ? job : PublicFields.of(job);
        }
        if (message instanceof Service service) {
            return visibility.hasAccessTo(service.getPrincipal()) ? service : PublicFields.of(service);
        }
        if (message instanceof Allocation allocation) {
            // It repeats why the task ended.
            boolean whole = !allocation.hasTask()
                    || visibility.hasAccessTo(owners.apply(allocation.getTask().getJobUid()));
            return whole ? allocation : allocation.toBuilder().clearReason().build();
        }
        List<FieldDescriptor> paths = GUARDED.in(message);
        if (paths.isEmpty()) {
            return message;
        }
        Message.Builder shown = message.toBuilder();
        for (FieldDescriptor field : paths) {
            if (field.isRepeated()) {
                shown.setField(
                        field,
                        ((List<?>) message.getField(field))
                                .stream()
                                        .map(Message.class::cast)
                                        .filter(this::isListed)
                                        .map(this::of)
                                        .toList());
            } else if (message.hasField(field)) {
                shown.setField(field, of((Message) message.getField(field)));
            }
        }
        if (shown instanceof GetJobResponse.Builder reply && reply.getJob().getRedacted()) {
            reply.getTasksBuilderList().forEach(task -> task.clearReason());
        }
        if (shown instanceof ListJobsResponse.Builder list) {
            for (int i = 0; i < list.getTasksCount(); i++) {
                if (list.getJobs(i).getRedacted()) {
                    list.getTasksBuilder(i).getTasksBuilderList().forEach(task -> task.clearReason());
                }
            }
        }
        return shown.build();
    }

    /** Jobs are not dropped here, because their lists have others in parallel. */
    private boolean isListed(Message entry) {
        if (entry instanceof Allocation allocation) {
            return visibility.showsTenant(allocation.getTenant());
        }
        if (entry instanceof TenantStatus status) {
            return visibility.showsTenant(status.getTenant().getName());
        }
        if (entry instanceof UserShare user) {
            return !visibility.hides(user.getName());
        }
        if (entry instanceof JobUsage usage) {
            return visibility.showsJob(usage.getTenant(), usage.getPrincipal());
        }
        if (entry instanceof QueueEntry queued) {
            return showsJob(queued.getTenant(), queued.getUid());
        }
        if (entry instanceof LiveJobUsage usage) {
            return showsJob(usage.getTenant(), usage.getUid());
        }
        if (entry instanceof Preallocation kept) {
            return visibility.showsJob(kept.getTenant(), "");
        }
        if (entry instanceof RemoteJob remote) {
            return visibility.hasAccessTo(owners.apply(remote.getUid()));
        }
        return !(entry instanceof LossShare share)
                || share.getUid().isEmpty()
                || showsJob(share.getTenant(), share.getUid());
    }

    private boolean showsJob(String tenant, String uid) {
        return visibility.showsJob(tenant, owners.apply(uid));
    }
}
