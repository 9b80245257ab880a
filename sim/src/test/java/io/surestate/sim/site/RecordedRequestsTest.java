package io.surestate.sim.site;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.TaskGroup;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A new field of a job must be replayed, or be listed here as one that decides no start. */
class RecordedRequestsTest {
    private static void assertCovered(Descriptor message, Set<String> copied, String translated, String ignored) {
        assertThat(message.getFields())
                .map(FieldDescriptor::getName)
                .filteredOn(name -> !copied.contains(name))
                .containsExactlyInAnyOrder((translated + " " + ignored).split(" "));
    }

    @Test
    void everyFieldOfAJobIsConsidered() {
        assertCovered(
                JobSpec.getDescriptor(),
                RecordedRequests.OF_JOB,
                "groups checkpoint saves_state labels annotations time_limit_millis not_before_millis deadline_millis"
                        + " dependencies array held trusted classification job_class qos class_choices",
                "scheduler on_lease_end movable time_limit_signal stop_grace_millis network notify regions data stall ports"
                        + " imex_channel resume_from resume_source max_children shared_volume");
    }

    @Test
    void everyFieldOfAGroupIsConsidered() {
        assertCovered(
                TaskGroup.getDescriptor(),
                RecordedRequests.OF_GROUP,
                "command env trusted sizing job_class stated_extent vendors",
                "working_dir image network mounts user submit_dir output error append_output image_entrypoint"
                        + " image_working_dir empty_dirs leader image_pull_secrets secrets init_containers"
                        + " prefer_image_env upload inputs data_sets keep_first_task attached sealed withheld setup");
    }
}
