package io.surestate.server.access.privacy;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.surestate.api.SlurmAnnotations;
import io.surestate.api.field.DeclaredField;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobField;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.Service;
import io.surestate.api.v1.ServiceStatus;
import java.util.List;
import java.util.Optional;

/**
 * Keeps the parts of jobs and services that others may see: what they ask for and how far they are. A field of a spec
 * is private unless it declares {@code visible_to: EVERYONE}. Pure.
 */
final class PublicFields {
    private static final List<Shown> OF_SPEC = shown(DeclaredField.ofSpec());

    /** Names a public field. If some of its parts are private, it lists the others. */
    private record Shown(DeclaredField field, Optional<List<Shown>> parts) {}

    private PublicFields() {}

    /** The messages in a status can quote a command or its output. */
    static Job of(Job job) {
        Job.Builder shown =
                job.toBuilder().setRedacted(true).clearLogin().clearCredential().setSpec(of(job.getSpec()));
        shown.getStatusBuilder().clearReason().clearImages().clearFailedNodes().clearCheckpointDir();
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

        spec.getAnnotationsList().stream()
                .filter(note -> SlurmAnnotations.PUBLIC.contains(note.getKey()))
                .forEach(shown::addAnnotations);
        return shown.build();
    }

    /** A list has thousands of jobs, so only the public fields are looked at, which are resolved once. */
    private static <B extends Message.Builder> B copy(Message from, List<Shown> fields, B to) {
        for (Shown shown : fields) {
            FieldDescriptor field = shown.field().descriptor();
            for (Object whole : shown.field().valuesIn(from)) {
                Object value = shown.parts().isPresent() && whole instanceof Message message
                        ? copy(message, shown.parts().get(), message.newBuilderForType())
                                .build()
                        : whole;
                if (field.isRepeated()) {
                    to.addRepeatedField(field, value);
                } else {
                    to.setField(field, value);
                }
            }
        }
        return to;
    }

    private static List<Shown> shown(List<DeclaredField> fields) {
        return fields.stream()
                .filter(PublicFields::isPublic)
                .map(field -> new Shown(
                        field,
                        field.withParts().allMatch(PublicFields::isPublic)
                                ? Optional.empty()
                                : Optional.of(shown(field.parts()))))
                .toList();
    }

    private static boolean isPublic(DeclaredField field) {
        return field.declaration().getVisibleTo() == JobField.Audience.EVERYONE;
    }
}
