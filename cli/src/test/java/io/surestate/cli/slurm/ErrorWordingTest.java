package io.surestate.cli.slurm;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.cli.CommandRun;
import io.surestate.slurm.commands.SlurmWording;
import java.io.IOException;
import java.net.ServerSocket;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The first line of an error is what programs read under Slurm. */
@Tag("slow")
class ErrorWordingTest {

    private static CommandRun run(String address, String line) {
        return CommandRun.of(Map.of("SSCTL_SERVER", address, "USER", "bob"), "", ("slurm " + line).split(" ", -1));
    }

    @ParameterizedTest
    @CsvSource({
        "squeue -j 17,slurm_load_jobs error",
        "scontrol -o show job 17,slurm_load_jobs error",
        "scontrol show nodes,slurm_load_node error",
        "sinfo,slurm_load_partitions",
        "sbatch --wrap true,sbatch: error: Batch job submission failed"
    })
    void anOutageIsNotTakenForTheEndOfAJob(String line, String lead) {
        List<String> words = List.of(line.split(" ", -1));

        assertThat(new SlurmWording(words.get(0), words.subList(1, words.size())).unavailable(false))
                .isEqualTo(lead + ": Unable to contact slurm controller (connect failure)");
    }

    @Test
    void nothingComesBeforeTheLineOfAnOutage() throws IOException {
        int closed;
        try (ServerSocket socket = new ServerSocket(0)) {
            closed = socket.getLocalPort();
        }

        assertThat(run("127.0.0.1:" + closed, "squeue -j 17").err())
                .startsWith(
                        "slurm_load_jobs error: Unable to contact slurm controller (connect failure)\nsqueue: error: UNAVAILABLE");
    }
}
