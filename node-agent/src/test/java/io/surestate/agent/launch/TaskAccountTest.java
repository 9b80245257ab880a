package io.surestate.agent.launch;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.surestate.agent.host.TaskDeniedException;
import io.surestate.api.v1.DesiredTask;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class TaskAccountTest {
    @Test
    void aReplicaNeedsOneOfTheRequiredGroups() throws IOException {
        DesiredTask.Builder task =
                DesiredTask.newBuilder().setPrincipal("alice").setTenant("vision");
        task.getRequiredMembersBuilder().addGroups("vision").addGroups("staff");

        TaskAccount.requireMember(task.build(), List.of("alice", "staff"));
        assertThatThrownBy(() -> TaskAccount.requireMember(task.build(), List.of("alice", "speech")))
                .isInstanceOf(TaskDeniedException.class)
                .hasMessageContaining("has left tenant vision");
    }
}
