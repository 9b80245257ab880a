package io.surestate.server.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.BatchSupervisor;
import io.surestate.api.JobFilters;
import io.surestate.api.v1.TaskGroup;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class PrivatePartsTest {
    private static final String SECRET = "hunter2";

    /** Returns an admitted group in which every private text, if there is any, has the secret. */
    private static TaskGroup group(Random random) {
        TaskGroup.Builder group = TaskGroup.newBuilder().setName("main").setImage("busybox");
        switch (random.nextInt(6)) {
            case 0 -> group.setImageEntrypoint(true);
            case 1 -> group.addCommand("true");
            case 2 -> group.addAllCommand(List.of("sh", "-c", SECRET));
            case 3 -> group.addCommand("TOKEN=" + SECRET);
            case 4 -> group.addCommand("curl -H " + SECRET);
            default ->
                group.addAllCommand(
                        List.of(BatchSupervisor.PROGRAM, "tasks=2", "unset=" + SECRET, "--", "tasks=" + SECRET));
        }
        for (String name : new TreeSet<>(List.of("A", "SLURM_EXPORT_ENV", "SLURM_JOB_NAME", "SLURM_JOB_QOS", "z"))) {
            if (random.nextInt(3) == 0) {
                group.addEnvBuilder().setName(name).setValue(name.startsWith("SLURM_JOB") ? "open" : SECRET);
            }
        }
        for (int i = random.nextInt(5) - 2; i > 0; i--) {
            var init = group.addInitContainersBuilder().setName("init-" + i);
            if (random.nextBoolean()) {
                init.addCommand(SECRET + i);
            }
            if (random.nextBoolean()) {
                init.addEnvBuilder().setName("A").setValue(SECRET);
            }
        }
        if (random.nextInt(4) == 0) {
            group.getSetupBuilder().setCommand(SECRET).addFiles("lock");
        }
        for (int i = random.nextInt(5) - 2; i > 0; i--) {
            var variant = group.addVendorsBuilder().setName("vendor-" + i).setImage("image-" + i);
            if (random.nextBoolean()) {
                variant.addCommand(SECRET + i);
            }
            if (random.nextBoolean()) {
                variant.addEnvBuilder().setName("A").setValue(SECRET);
            }
        }
        return group.build();
    }

    @Test
    void theRestHasNoSecretAndBothPartsGiveTheGroupBack() {
        Random random = new Random(1);
        for (int i = 0; i < 2_000; i++) {
            TaskGroup group = group(random);
            TaskGroup rest = PrivateParts.without(group).build();

            assertThat(rest.toString()).doesNotContain(SECRET);
            assertThat(BatchSupervisor.tasks(rest)).isEqualTo(BatchSupervisor.tasks(group));
            assertThat(PrivateParts.joined(rest, PrivateParts.of(group))).isEqualTo(group);
            assertThat(PrivateParts.withheld(group).getWithheld())
                    .isEqualTo(group.toString().contains(SECRET));
            assertThat(PrivateParts.withheld(PrivateParts.withheld(group))).isEqualTo(PrivateParts.withheld(group));
        }
    }

    @Test
    void whatListsShowAndApplyWritesIsPublic() {
        assertThat(JobFilters.PUBLIC_VARIABLES)
                .containsAll(JobFilters.LISTED_VARIABLES)
                .contains("SLURM_JOB_QOS");
    }
}
