package io.surestate.server.access.privacy;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.Service;
import io.surestate.api.v1.ServiceStatus;
import io.surestate.api.v1.TaskGroup;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/** The parts of jobs and services that others may see: what they ask for and how far they are. A field that is added to a spec is private until it is listed here. Pure. */
final class PublicFields {
    private static final List<FieldDescriptor> OF_SPEC = fields(
            JobSpec.getDescriptor(),
            "type",
            "priority",
            "scheduler",
            "retry",
            "on_lease_end",
            "topology",
            "movable",
            "labels",
            "time_limit_millis",
            "min_time_limit_millis",
            "not_before_millis",
            "deadline_millis",
            "dependencies",
            "array",
            "held",
            "trusted",
            "pools",
            "regions",
            "job_class",
            "qos");
    private static final List<FieldDescriptor> OF_GROUP = fields(
            TaskGroup.getDescriptor(),
            "name",
            "count",
            "resources",
            "topology",
            "min_count",
            "target_count",
            "spares",
            "device_sharing",
            "node_selector",
            "exclusive",
            "leader",
            "all_devices",
            "sizing",
            "pools");
    /** Those that squeue shows. */
    private static final Set<String> ANNOTATIONS = Set.of("slurm/job-name", "slurm/ntasks", "slurm/user");

    private PublicFields() {}

    /** The messages in a status can quote a command or its output. */
    static Job of(Job job) {
        Job.Builder shown = job.toBuilder().setRedacted(true).clearLogin().setSpec(of(job.getSpec()));
        shown.getStatusBuilder().clearReason().clearImages().clearFailedNodes();
        if (job.getStatus().hasStall()) {
            shown.getStatusBuilder().getStallBuilder().clearDiagnosis().clearSuspects();
        }
        if (job.hasReplicaOf()) {
            shown.getReplicaOfBuilder().clearReadiness();
        }
        return shown.build();
    }

    static Service of(Service service) {
        Service.Builder shown =
                service.toBuilder().setTemplate(of(service.getTemplate())).clearReadiness();
        ServiceStatus.Builder status = shown.getStatusBuilder()
                .clearStable()
                .clearPrevious()
                .clearFallback()
                .clearLastFailure()
                .clearMessage();
        status.getReplicasBuilderList().forEach(replica -> replica.clearMessage());
        return shown.build();
    }

    private static JobSpec of(JobSpec spec) {
        JobSpec.Builder shown = copy(spec, OF_SPEC, JobSpec.newBuilder());
        spec.getGroupsList().forEach(group -> shown.addGroups(copy(group, OF_GROUP, TaskGroup.newBuilder())));
        spec.getAnnotationsList().stream()
                .filter(note -> ANNOTATIONS.contains(note.getKey()))
                .forEach(shown::addAnnotations);
        return shown.build();
    }

    /** A list has thousands of jobs, so only the public fields are looked at, which are resolved once. */
    private static <B extends Message.Builder> B copy(Message from, List<FieldDescriptor> fields, B to) {
        for (FieldDescriptor field : fields) {
            if (field.isRepeated() ? from.getRepeatedFieldCount(field) > 0 : from.hasField(field)) {
                to.setField(field, from.getField(field));
            }
        }
        return to;
    }

    private static List<FieldDescriptor> fields(Descriptor type, String... names) {
        return Stream.of(names)
                .map(name -> Objects.requireNonNull(type.findFieldByName(name), name))
                .toList();
    }
}
