package io.surestate.slurm.step;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.surestate.command.Caller;
import io.surestate.slurm.batch.SbatchOptions;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RankLayoutTest {
    /** Returns the ranks of a step in a job of three nodes, each with four CPUs and two tasks. */
    private static String ranks(String options, Map<String, String> environment) {
        List<JobAllocation.Host> hosts = IntStream.range(0, 3)
                .mapToObj(at -> new JobAllocation.Host(at, "n" + at, "10.0.0." + at, 2, 4, 0, "", 0))
                .toList();
        return RankLayout.of(
                        SbatchOptions.SRUN.parse(List.of(options.split(" ", -1))),
                        new JobAllocation(environment, Path.of("/"), hosts, Caller.SELF))
                .ranks()
                .toString();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            -n4                                      | [[0, 1], [2], [3]]
            -n4 -m cyclic                            | [[0, 3], [1], [2]]
            -n9 -m plane=2                           | [[0, 1, 6], [2, 3, 7], [4, 5, 8]]
            -n7 -m block,Pack                        | [[0, 1, 2, 3], [4, 5, 6]]
            -n7 -N3 -m Pack                          | [[0, 1, 2, 3], [4, 5], [6]]
            -m arbitrary -w n2*2,10.0.0.0,n2         | [[2], [0, 1, 3]]
            -m arbitrary -w n[1-2],n0 -n2            | [[0], [1]]
            """)
    void ranksFollowTheDistribution(String options, String expected) {
        assertThat(ranks(options, Map.of())).isEqualTo(expected);
    }

    @Test
    void aNumberThatTheScriptHasSetCountsButNotThatOfASurroundingStep() {
        assertThat(ranks("-l", Map.of("SLURM_NTASKS", "3"))).isEqualTo("[[0], [1], [2]]");
        assertThat(ranks("-l", Map.of("SLURM_NTASKS", "3", "SURESTATE_STEP", "main.0.0")))
                .isEqualTo("[[0, 1], [2, 3], [4, 5]]");
    }

    @Test
    void aStepTakesTheMostNodesAndFillsTheirCpus() {
        assertThat(ranks("-N1-2 -c1", Map.of())).isEqualTo("[[0, 1, 2, 3], [4, 5, 6, 7]]");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            -m blocker                  | block, cyclic
            -m plane=0                  | from 1
            -m arbitrary -w n0 -n2      | the 1 hosts
            -m arbitrary -w n0,n7       | nodes of this job
            -m arbitrary -w n0*9999999  | to 1000000
            """)
    void anImpossibleLayoutIsRefused(String options, String cause) {
        assertThatThrownBy(() -> ranks(options, Map.of())).hasMessageContaining(cause);
    }
}
