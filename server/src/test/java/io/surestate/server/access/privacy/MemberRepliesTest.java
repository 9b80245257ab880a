package io.surestate.server.access.privacy;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.surestate.api.v1.GetJobResponse;
import io.surestate.api.v1.Identity;
import io.surestate.api.v1.JobVisibility;
import io.surestate.api.v1.ListHistoryResponse;
import io.surestate.api.v1.Role;
import io.surestate.server.api.Visibility;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class MemberRepliesTest {
    private static final String MARK = "mark";

    private final MemberReplies forBob = new MemberReplies(
            new Visibility(Identity.newBuilder()
                    .setPrincipal("bob")
                    .setRole(Role.ROLE_MEMBER)
                    .setTenant(MARK)
                    .setJobVisibility(JobVisibility.JOB_VISIBILITY_ALL)
                    .build()),
            uid -> "alice");

    /** Has the mark in every text. */
    private static Message marked(Message.Builder message) {
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            Object value = switch (field.getJavaType()) {
                case STRING -> MARK;
                case MESSAGE -> marked(message.newBuilderForField(field));
                default -> null;
            };
            if (value != null && field.isRepeated()) {
                message.addRepeatedField(field, value);
            } else if (value != null) {
                message.setField(field, value);
            }
        }
        return message.build();
    }

    private static Set<String> texts(Message message) {
        Set<String> names = new TreeSet<>();
        message.getAllFields().forEach((field, value) -> {
            Object one = field.isRepeated() ? message.getRepeatedField(field, 0) : value;
            if (one instanceof Message inner) {
                names.addAll(texts(inner));
            } else if (one instanceof String) {
                names.add(field.getContainingType().getName() + "." + field.getName());
            }
        });
        return names;
    }

    /** A new text of a status or task appears here, so that its author decides whether it is public. */
    @Test
    void othersSeeOnlyTheseTextsOfAJob() {
        assertThat(texts(forBob.of(marked(GetJobResponse.newBuilder()))))
                .filteredOn(name -> name.matches("(JobSpec|TaskGroup|JobStatus|Task|StallStatus|RestartStatus)\\..*"))
                .containsExactly(
                        "JobSpec.imex_channel",
                        "JobSpec.job_class",
                        "JobSpec.pools",
                        "JobSpec.qos",
                        "JobSpec.regions",
                        "JobSpec.scheduler",
                        "JobStatus.cancelled_by",
                        "JobStatus.scheduler_reason",
                        "JobStatus.shared_volume_id",
                        "RestartStatus.suspect_nodes",
                        "Task.allocation_id",
                        "Task.group",
                        "Task.job_uid",
                        "Task.node",
                        "Task.seniority",
                        "Task.stage",
                        "TaskGroup.name",
                        "TaskGroup.node_selector",
                        "TaskGroup.pools");
    }

    @Test
    void anAllocationDoesNotSayWhyTheTaskOfAnotherEnded() {
        ListHistoryResponse.Builder history = ListHistoryResponse.newBuilder();
        history.addChangesBuilder()
                .setTenant(MARK)
                .setNode("n1")
                .setReason("./classified: not found")
                .getTaskBuilder()
                .setJobUid("1-0");
        history.addChangesBuilder().setTenant("other").setNode("n2");

        assertThat(forBob.of(history.build()).toString()).contains("n1").doesNotContain("classified", "n2");
    }
}
