package io.surestate.testkit.docs;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.FieldDescriptor;
import io.surestate.api.field.DeclaredField;
import io.surestate.api.v1.JobField;
import io.surestate.api.v1.JobPatch;
import io.surestate.api.v1.Options;
import io.surestate.api.v1.UpdateJobRequest;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.testkit.release.Schema;
import java.io.IOException;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks the option {@code job_field} of every field in a job's spec. */
class JobFieldDeclarationsTest {
    @Test
    void everyFieldDeclaresItsAudienceAndItsUpdates() {
        assertThat(DeclaredField.all().map(DeclaredField::path)).contains("groups.resources.devices.capabilities");
        assertThat(DeclaredField.all()
                        .filter(field -> !isComplete(field.declaration()))
                        .map(DeclaredField::path))
                .as("fields without (job_field) = { visible_to: ..., update: ...}")
                .isEmpty();
    }

    private static boolean isComplete(JobField declared) {
        return declared.getLevel() <= FeatureLevels.NEWEST
                && declared.getVisibleToValue() != 0
                && declared.getUpdateValue() != 0;
    }

    @Test
    void whatNoReleaseKnowsIsRefusedBelowTheNewestLevel() throws IOException {
        Set<String> released = Schema.released().names();
        Map<String, JobField> added = new TreeMap<>();
        DeclaredField.all().forEach(field -> {
            added.put(field.descriptor().getFullName(), field.declaration());
            if (released.contains(field.descriptor().getFullName())) {
                field.enumValues().forEach(value -> added.put(value.getFullName(), DeclaredField.declarationOf(value)));
            }
        });
        added.keySet().removeAll(released);

        added.forEach((name, declared) -> {
            assertThat(declared.getLevel())
                    .as("the level of %s, which no release knows", name)
                    .isEqualTo(FeatureLevels.NEWEST);
        });
    }

    @Test
    void theFieldsThatDeclareUpdatesAreThoseThatRequestsCarry() {
        Set<String> carried = Stream.of(UpdateJobRequest.getDescriptor(), JobPatch.getDescriptor())
                .flatMap(type -> type.getFields().stream())
                .filter(field ->
                        !field.getOptions().getExtension(Options.manifest).getHidden())
                .map(FieldDescriptor::getName)
                .collect(Collectors.toCollection(TreeSet::new));
        // A user cannot change annotations at will, only the two of Slurm. ResizeJob sets the target count.
        // Who may release a hold is part of the status.
        carried.removeAll(Set.of("header", "job", "changes", "slurm_name", "comment", "owner_may_release"));
        carried.add("target_count");

        assertThat(DeclaredField.all()
                        .filter(field -> field.declaration().getUpdateValue() > JobField.Update.NEVER_VALUE)
                        .map(field -> field.descriptor().getName()))
                .as("the fields that declare updates, against those of JobPatch and UpdateJobRequest")
                .containsExactlyInAnyOrderElementsOf(carried);
    }
}
