package io.surestate.slurm.step;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.surestate.slurm.batch.SbatchOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the steps of an exclusive job whose nodes have 0, 8 and 4 GPUs. */
class StepRequestTest {
    @TempDir
    Path work;

    private List<String> nodesFor(String... options) throws IOException {
        Path state = Files.createDirectories(work.resolve(".surestate-batch"));
        Files.writeString(state.resolve("allocation"), "n[1-3]\n8(x3)\n\n0,8,4\n");
        Files.writeString(state.resolve("hostfile"), "n1 slots=1\nn2 slots=1\nn3 slots=1\n");
        JobAllocation job = JobAllocation.find(Map.of("SURESTATE_HOSTFILE", work + "/.surestate/hostfile"))
                .orElseThrow();
        return StepRequest.of(SbatchOptions.SRUN.parse(List.of(options)), job).candidates().stream()
                .map(JobAllocation.Host::name)
                .toList();
    }

    @Test
    void aStepUsesTheNodesThatHaveItsGpus() throws IOException {
        assertThat(nodesFor()).containsExactly("n1", "n2", "n3");
        assertThat(nodesFor("-N2", "--gpus-per-node=4")).containsExactly("n2", "n3");
        assertThat(nodesFor("-N1", "--gpus-per-node=8")).containsExactly("n2");
    }

    @Test
    void aStepThatCouldNeverStartIsRefused() {
        assertThatThrownBy(() -> nodesFor("-N2", "--gpus-per-node=8")).hasMessageContaining("at most the job's 4");
    }
}
