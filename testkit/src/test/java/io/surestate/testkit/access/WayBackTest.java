package io.surestate.testkit.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.surestate.testkit.example.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the manual's commands for leaving Slurm and for returning to it against real Slurm. */
@Tag("slurm")
class WayBackTest {
    private static final String SUBMIT = "sbatch --parsable -o /dev/null -N 4 --wrap true";

    @Test
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void slurmRunsNewJobsAgainAndKeepsTheOldOnesHeld(@TempDir Path site) throws IOException {
        List<String> commands = Files.readAllLines(Repository.file("docs/start/migrating.md")).stream()
                .filter(line -> line.matches("(scontrol|squeue|for) .*"))
                .map(line -> line.replace("2027-03-01T08:00", "now"))
                .toList();
        int wayBack = commands.indexOf("scontrol delete ReservationName=switch");
        try (RealSlurm slurm =
                new RealSlurm(site, "PartitionName=batch Nodes=ALL Default=YES\nPartitionName=debug Nodes=ALL\n", "")) {
            slurm.succeed("scontrol update NodeName=fake-[00000-00001] State=DRAIN Reason=trial");
            String old = slurm.succeed(SUBMIT);
            commands.subList(0, wayBack).forEach(slurm::succeed);
            // Slurm would mark the nodes down after SlurmdTimeout.
            slurm.succeed(
                    "for pid in $(cat /run/fake-*.pid); do kill $pid; while grep -qs '^State:.[^Z]' /proc/$pid/status; do sleep 0.2; done; done");
            slurm.succeed("scontrol update NodeName=ALL State=DOWN Reason=silent");
            assertThat(slurm.run(SUBMIT).exitCode()).isNotZero();

            slurm.succeed("for node in fake-0000{0..3}; do slurmd -N $node >/dev/null 2>&1; done");
            commands.subList(wayBack, commands.size()).forEach(slurm::succeed);

            String fresh = slurm.succeed(SUBMIT);
            await().atMost(Duration.ofMinutes(3))
                    .until(() -> slurm.succeed("squeue -h -t all -o %T -j " + fresh), "COMPLETED"::equals);
            assertThat(slurm.succeed("squeue -h -o %T,%r -j " + old)).isEqualTo("PENDING,JobHeldUser");
        }
    }
}
