package io.surestate.testkit.slurm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.surestate.testkit.cluster.Frameworks;
import io.surestate.testkit.cluster.UserShell;
import io.surestate.testkit.example.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Real MPI libraries under srun on two nodes. The examples print each rank with a sum over all ranks. */
@Tag("workflows")
class MpiStepsTest extends TwoNodeSlurm {
    @Override
    boolean needsHosts() {
        return true;
    }

    @BeforeEach
    void copyExamples() throws IOException {
        for (String example : List.of("with_mpi4py.py", "sum.c")) {
            Files.copy(Repository.file("testkit/src/test/workflows/" + example), project.resolve(example));
        }
    }

    /** Shell commands after which python3 has an mpi4py of this installation. */
    private static String load(String mpi) {
        if (mpi.equals("debian")) {
            assumeTrue(
                    Files.exists(Path.of("/usr/lib/python3/dist-packages/mpi4py")),
                    "mpi4py is missing: run .ci/packages");
            return "";
        }
        return "export PATH='%s':$PATH\n".formatted(Frameworks.bin(mpi));
    }

    @ParameterizedTest
    @ValueSource(strings = {"mpich", "openmpi", "debian"})
    void mpi4pyGetsItsRanksAndAnAbortEndsTheStep(String mpi) throws Exception {
        UserShell.script(project.resolve("wrapper"), "exec python3 with_mpi4py.py \"$@\"");

        assertThat(batch("#SBATCH -N2 -n3\n" + load(mpi) + """
                srun python3 with_mpi4py.py
                srun --mpi=pmix ./wrapper abort || echo $?
                """))
                .containsExactly("0 6 0 0 3", "1 6 1 0 3", "2 6 2 1 3", "7");
    }

    @ParameterizedTest
    @ValueSource(strings = {"openmpi", "debian"})
    void openMpiThatIsNotRecognizedFailsWithAdvice(String mpi) throws Exception {
        UserShell.script(project.resolve("wrapper"), "exec python3 with_mpi4py.py >/dev/null");

        assertThat(batch("#SBATCH -N2\n" + load(mpi) + """
                srun ./wrapper || echo failed
                grep -m1 -o 'start it with srun --mpi=pmix' errors.out
                srun sh -c './wrapper 2>/dev/null' || echo failed unheard
                srun --mpi=none ./wrapper && echo alone
                srun --mpi=pmix -o task-%t echo no MPI && cat task-1
                """))
                .containsExactly("failed", "start it with srun --mpi=pmix", "failed unheard", "alone", "no MPI");
    }

    @Test
    void aWrappedMpichProgramNeedsAllItsTasksAndTheRightLauncher() throws Exception {
        assumeTrue(Files.exists(Path.of("/usr/bin/mpicc.mpich")), "MPICH is missing: run .ci/packages");
        assumeTrue(Files.exists(Path.of("/usr/bin/mpirun.openmpi")), "Open MPI is missing: run .ci/packages");

        assertThat(batch("""
                #SBATCH -N2 -n3
                mpicc.mpich -o sum sum.c
                srun sh -c './sum; true' | sort | xargs
                srun -N1 -n2 --mpi=pmix ./sum | sort | xargs
                srun sh -c 'test $SLURM_PROCID = 2 || ./sum' || echo missing node
                srun sh -c 'test $SLURM_PROCID = 1 && exit 5; ./sum' || echo $?
                srun --mpi=pmix sh -c ./sum || echo wrong launcher
                """)).containsExactly("0 3 1 3 2 3", "0 1 1 1", "missing node", "5", "wrong launcher");
    }

    @ParameterizedTest
    @ValueSource(strings = {"mpich", "openmpi"})
    void theComponentsOfAHeterogeneousJobShareOneWorld(String mpi) throws Exception {
        assertThat(run(load(mpi) + "srun -n2 python3 with_mpi4py.py a : -c2 python3 with_mpi4py.py b </dev/null"))
                .containsExactly("0 6 0 0 3 a", "1 6 1 0 3 a", "2 6 2 1 3 b");
    }
}
