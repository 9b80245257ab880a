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
                    "mpi4py is missing: run .ci/packages all");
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

    @ParameterizedTest
    @ValueSource(strings = {"openmpi", "debian"})
    void aWrappedProgramRunsAlone(String mpi) throws Exception {
        UserShell.script(project.resolve("wrapper"), "python3 with_mpi4py.py");

        assertThat(batch("#SBATCH -N1 -n2\n" + load(mpi) + """
                srun -n1 ./wrapper
                srun -n1 --export=NONE ./wrapper
                srun -n1 sh -c 'nice ./wrapper'
                """)).containsExactly("0 1 0 0 1", "0 1 0 0 1", "0 1 0 0 1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"openmpi", "debian"})
    void openMpiRanksHaveTheirOwnFilesLabelsAndVariables(String mpi) throws Exception {
        assertThat(batch("#SBATCH -N2 -n3\n" + load(mpi) + """
                echo input | LEFT_OUT=1 srun -l -o task-%t --export=GIVEN=2 python3 -c 'import os; from mpi4py import MPI
                print(MPI.COMM_WORLD.rank, MPI.COMM_WORLD.allreduce(1), input(), os.getenv("LEFT_OUT"), os.getenv("GIVEN"))'
                cat task-2 task-0
                """))
                .containsExactly("2: 2 3 input None 2", "0: 0 3 input None 2");
    }

    @Test
    void bothLibrariesWorkInAContainer() throws Exception {
        assumeTrue(Files.exists(Path.of("/usr/bin/squashfuse")), "squashfuse is missing: run .ci/packages");
        assumeTrue(Files.exists(Path.of("/usr/bin/mpicc.mpich")), "MPICH is missing: run .ci/packages");

        assertThat(batch("#SBATCH -N2 -n3\n" + load("debian") + """
                mkdir -p image/etc image/work; for name in bin lib lib64; do ln -s usr/$name image/$name; done
                cp -a /etc/alternatives /etc/openmpi image/etc; cp with_mpi4py.py image/work; mpicc.mpich -o image/work/sum sum.c
                mksquashfs image mpi.sqsh -quiet -no-progress
                in='--container-image=./mpi.sqsh --container-mounts=/usr:ro --container-workdir=/work'
                srun $in ./sum | sort | xargs
                srun -l --mpi=pmix $in python3 with_mpi4py.py
                srun --mpi=pmix $in python3 with_mpi4py.py abort || echo $?
                """))
                .containsExactly("0 3 1 3 2 3", "0: 0 6 0 0 3", "0: 1 6 1 0 3", "0: 2 6 2 1 3", "7");
    }

    @Test
    void theManualsExampleTrainsInAContainer() throws Exception {
        assumeTrue(Files.exists(Path.of("/usr/bin/squashfuse")), "squashfuse is missing: run .ci/packages");
        Path python = Frameworks.bin("python");
        for (String example : List.of("train.sbatch", "train.py")) {
            Files.copy(Repository.file("conf/examples/container-training/" + example), project.resolve(example));
        }

        assertThat(run("""
                mkdir -p image/etc image/lib64 image/lib image/bin; cp /usr/bin/busybox image/bin/sh
                cp -L /lib64/* image/lib64; cp -L /lib/*-linux-gnu/lib{c,m,dl,rt,util,pthread,resolv}.so.? image/lib
                printf 'PATH=/env/bin\\nGLOO_SOCKET_IFNAME=eth0\\n' >image/etc/environment
                cp -al '%1$s' image/env 2>/dev/null || cp -aT '%1$s' image/env
                mksquashfs image pytorch.sqsh -quiet -no-progress -no-duplicates -noI -noD -noF >/dev/null
                sbatch -QW train.sbatch; grep 'rank . of' train.out | sort
                """.formatted(python.getParent())))
                .containsExactly("0: rank 0 of 2: y = 3.00 x + 2.00", "1: rank 1 of 2: y = 3.00 x + 2.00");
    }

    @Test
    @Tag("smoke")
    void aWrappedMpichProgramNeedsAllItsTasks() throws Exception {
        assumeTrue(Files.exists(Path.of("/usr/bin/mpicc.mpich")), "MPICH is missing: run .ci/packages");
        assumeTrue(Files.exists(Path.of("/usr/bin/mpirun.openmpi")), "Open MPI is missing: run .ci/packages");

        assertThat(batch("""
                #SBATCH -N2 -n3
                mpicc.mpich -o sum sum.c
                srun sh -c './sum; true' | sort | xargs
                srun -N1 -n2 --mpi=pmix ./sum | sort | xargs
                srun sh -c 'test $SLURM_PROCID = 2 || ./sum' || echo missing node
                srun sh -c 'test $SLURM_PROCID = 1 && exit 5; ./sum' || echo $?
                srun --mpi=pmix sh -c ./sum | sort | xargs
                """)).containsExactly("0 3 1 3 2 3", "0 1 1 1", "missing node", "5", "0 3 1 3 2 3");
    }

    @ParameterizedTest
    @ValueSource(strings = {"mpich", "openmpi"})
    void theComponentsOfAHeterogeneousJobShareOneWorld(String mpi) throws Exception {
        assertThat(run(load(mpi) + "srun -n2 python3 with_mpi4py.py a : -c2 python3 with_mpi4py.py b </dev/null"))
                .containsExactly("0 6 0 0 3 a", "1 6 1 0 3 a", "2 6 2 1 3 b");
    }

    @ParameterizedTest
    @ValueSource(strings = {"mpich", "openmpi", "debian"})
    void ranksFollowACyclicDistributionAndOneTaskRunsAlone(String mpi) throws Exception {
        assertThat(batch("#SBATCH -N2 -n3\n" + load(mpi) + """
                srun -m cyclic python3 with_mpi4py.py
                srun -n1 -N1 python3 with_mpi4py.py
                """))
                .containsExactly("0 6 0 0 3", "1 6 1 1 3", "2 6 2 0 3", "0 1 0 0 1");
    }

    @Test
    void slurmsOwnLibraryIsServedInPmi2() throws Exception {
        assumeTrue(Files.exists(Path.of("/usr/include/slurm/pmi2.h")), "libpmi2 is missing: run .ci/packages all");
        Files.copy(Repository.file("testkit/src/test/workflows/with_pmi2.c"), project.resolve("with_pmi2.c"));

        assertThat(batch("""
                #SBATCH -N2 -n3
                cc -o client with_pmi2.c -lpmi2
                srun --mpi=pmi2 -m cyclic ./client | sort
                srun --mpi=pmi2 -n1 -N1 ./client
                """))
                .containsExactly(
                        "0 of 3, from 1%, from 0%, (vector,(0,2,1),(0,1,1))",
                        "1 of 3, from 2%, from 1%, (vector,(0,2,1),(0,1,1))",
                        "2 of 3, from 0%, from 0%, (vector,(0,2,1),(0,1,1))",
                        "0 of 1, from 0%, from 0%, (vector,(0,1,1))");
    }
}
