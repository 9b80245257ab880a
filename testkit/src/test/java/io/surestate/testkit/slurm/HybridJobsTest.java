package io.surestate.testkit.slurm;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.testkit.cluster.UserShell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two nodes have two GPUs of an unknown vendor each, and the QPUs of the shipped example. */
@Tag("slurm")
class HybridJobsTest {
    private static final Path EXAMPLE = Path.of(System.getProperty("surestate.source", ".."), "conf/examples/hybrid")
            .toAbsolutePath();
    private static final String GPUS = """
            echo 'devices:
            - {ordinal: 0, kind: GPU, vendor: Example, hardwareId: GPU-a, env: {CARDS: NODE-a}}
            - {ordinal: 1, kind: GPU, vendor: Example, hardwareId: GPU-b, env: {CARDS: NODE-b}}'
            """;

    @TempDir
    Path root;

    @Test
    void ranksFindTheirOwnDevicesAndReportsNameEachKind() throws IOException, InterruptedException {
        try (SlurmSite site = new SlurmSite(root)) {
            for (String node : List.of("n1", "n2")) {
                Path gpus = UserShell.script(root.resolve("gpus-" + node), GPUS.replace("NODE", node));
                site.addAgentConfig(
                        node, "discovery: {plugins: ['%s', '%s']}".formatted(gpus, EXAMPLE.resolve("qpus")));
            }
            site.startNodes(2);
            Path work = Files.createDirectories(root.resolve("work"));
            Files.copy(EXAMPLE.resolve("hybrid.sbatch"), work.resolve("hybrid.sbatch"));

            assertThat(site.run(work, """
                    until scontrol show partition | grep -q gres/gpu=4,gres/qpu=4; do sleep 0.2; done
                    id=$(sbatch --parsable --wait hybrid.sbatch); cat hybrid.out
                    sacct -nXP -j $id -o AllocTRES | grep -o 'gres/[^,]*'
                    """))
                    .containsExactly(
                            "rank 0: GPU-a, QPU q20-0 at /dev/qpu0",
                            "rank 1: GPU-b, QPU q20-0 at /dev/qpu0",
                            "gres/gpu=2",
                            "gres/qpu=1");

            assertThat(site.run(work, """
                    id=$(CARDS=stale sbatch --parsable -N2 -n4 --gres=gpu:2,qpu:1 -o two.out --wrap '
                      srun --gpus-per-task=1 printenv CARDS | sort | xargs >cards; sleep 600')
                    until [ -s cards ]; do sleep 0.2; done; cat cards
                    scontrol show node n2 | grep -o 'gres/.*'
                    scontrol -d show job $id | grep -o 'TresPerNode=[^ ]*\\| GRES=.*' | sed 's/(IDX[^)]*)//g' | sort -u
                    admin ssctl get node n1 -o json | grep -c CARDS || true
                    """))
                    .containsExactlyInAnyOrder(
                            "n1-a n1-b n2-a n2-b",
                            "gres/gpu=2,gres/qpu=2",
                            "gres/gpu=2,gres/qpu=1",
                            " GRES=gpu:2,qpu:1",
                            "TresPerNode=gres/gpu:2,gres/qpu:1",
                            "0");
        }
    }
}
