package io.surestate.dist;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs {@code bench/wide-step} on a few nodes, with a limit on a principal's streams that is far below their number. */
@Tag("slurm")
class WideStepIT {
    @Test
    void twoJobsGetAllKeysAndLinesThroughALeaderChangeWhileOtherCommandsWork() throws IOException {
        Shell shell = new Shell(Map.of("STREAMS_PER_PRINCIPAL", "4"));
        assumeTrue(shell.run("unshare --net true", 60).exit() == 0, "only root can make the namespaces");
        assumeTrue(shell.run("test -d bench/target/classes", 60).exit() == 0, "the module bench is not built");

        Shell.Result result =
                shell.run("env SURESTATE_DISTRIBUTION=$PWD/dist/target/surestate bench/wide-step 20", 900);

        assertThat(result.exit()).as(result.output()).isZero();
        assertThat(result.output()).contains("| Lines checked | 33600 |");
    }
}
