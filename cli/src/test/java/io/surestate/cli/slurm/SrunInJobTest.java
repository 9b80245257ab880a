package io.surestate.cli.slurm;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.cli.CommandRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SrunInJobTest {
    @Test
    void aStepSaysThatItCannotChangeTheFrequency(@TempDir Path work) throws IOException {
        Path state = Files.createDirectories(work.resolve(".surestate-batch"));
        Files.writeString(state.resolve("allocation"), "n1\n8\n\n\n");
        Files.writeString(state.resolve("hostfile"), "n1 slots=1\n");

        CommandRun run = CommandRun.of(
                Map.of("SURESTATE_HOSTFILE", work + "/.surestate/hostfile"),
                "",
                "slurm srun --test-only --cpu-freq=low true".split(" ", -1));
        assertThat(run.err()).contains("ignored in a step: --cpu-freq");
    }
}
