package io.surestate.testkit.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.surestate.testkit.cluster.Api;
import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.Frameworks;
import io.surestate.testkit.cluster.Manual;
import io.surestate.testkit.cluster.ProcessCluster;
import io.surestate.testkit.cluster.StandInGpus;
import io.surestate.testkit.cluster.TestHosts;
import io.surestate.testkit.cluster.UserShell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Real frameworks under {@code ssctl job run}, on two hosts whose node names do not resolve and whose directories contain a space. */
@Tag("frameworks")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
public class DistributedLaunchTest {
    private static final Duration PATIENCE = Duration.ofMinutes(3);

    /** Adds up the ranks, without a compiler or a binding: OpenMPI's objects are symbols, MPICH's are numbers. */
    private static final String SUM = """
            import ctypes, os, sys
            lib = ctypes.CDLL(sys.argv[1], ctypes.RTLD_GLOBAL)
            if sys.argv[2] == "symbols":
                world, number, plus = (ctypes.byref(ctypes.c_char.in_dll(lib, name))
                    for name in ("ompi_mpi_comm_world", "ompi_mpi_int", "ompi_mpi_op_sum"))
            else:
                world, number, plus = (ctypes.c_int(value) for value in (0x44000000, 0x4c000405, 0x58000003))
            lib.MPI_Init(None, None)
            rank, total = ctypes.c_int(), ctypes.c_int()
            lib.MPI_Comm_rank(world, ctypes.byref(rank))
            lib.MPI_Allreduce(ctypes.byref(rank), ctypes.byref(total), 1, number, plus, world)
            print(f"result: {total.value} {os.environ['SURESTATE_NODE']}\\n", end="", flush=True)
            if sys.argv[1] == "libmpich.so.12" and "PMI_FD" in os.environ:
                # Debian's MPICH 4.0 sometimes deadlocks in MPI_Finalize (pmodels/mpich#6596), so only its PMI calls are made.
                pmi = int(os.environ["PMI_FD"])
                for command in (b"cmd=barrier_in\\n", b"cmd=finalize\\n"):
                    os.write(pmi, command)
                    os.read(pmi, 1024)
                os._exit(0)
            lib.MPI_Finalize()
            """;

    /** These hosts share a file system; real ones do not see each other's task directories. */
    private static final String IN_OWN_DIRECTORY =
            "case $SURESTATE_HOSTFILE in \"$(pwd -P)\"/*) ;; *) pwd -P; exit 9 ;; esac; ";

    private static final String LIGHTNING = """
            import os, torch, lightning
            class Model(lightning.LightningModule):
                def __init__(self):
                    super().__init__()
                    self.layer = torch.nn.Linear(1, 1)
                def training_step(self, batch):
                    return self.layer(batch).sum()
                def configure_optimizers(self):
                    return torch.optim.SGD(self.parameters())
            trainer = lightning.Trainer(accelerator="cpu", strategy="ddp", max_epochs=1, barebones=True,
                devices=int(os.environ["SLURM_NTASKS_PER_NODE"]), num_nodes=int(os.environ["SLURM_NNODES"]))
            trainer.fit(Model(), torch.utils.data.DataLoader(torch.ones(8, 1)))
            print("result:", trainer.global_step)
            """;

    private static final String JAX = """
            import jax
            from jax.experimental.multihost_utils import process_allgather
            jax.distributed.initialize()
            print("result:", process_allgather(jax.process_index()).sum())
            """;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private static Path root;

    private Optional<TestHosts> hosts = Optional.empty();
    private Path directory;
    private ProcessCluster cluster;
    private Api api;
    private UserShell shell;

    @BeforeAll
    void start() throws IOException {
        Optional<String> missing = TestHosts.missing();
        assumeTrue(missing.isEmpty(), missing.orElse(""));
        hosts = Optional.of(TestHosts.open(2));
        directory = root.resolve("with space");
        ClusterLayout layout = ClusterLayout.of(directory, 1, TestHosts.HERE).withLongLease();
        shell = new UserShell(layout);
        cluster = ProcessCluster.withEmbeddedServers(layout);
        Path gpus = StandInGpus.plugin(directory, 2);
        for (TestHosts.Host host : hosts.get().all()) {
            cluster.addAgentConfig("n" + host.number(), "discovery: {plugins: [\"" + gpus + "\"]}");
            cluster.startAgentOn(host, "n" + host.number(), Integer.toString(host.number() - 1), "2Gi");
        }
        api = Api.of(layout);
        await().atMost(PATIENCE).ignoreExceptions().until(() -> api.readyNodes() == 2);
    }

    @AfterAll
    void end() {
        if (hosts.isPresent()) {
            api.close();
            cluster.close();
            hosts.get().close();
        }
    }

    @Test
    @Tag("smoke")
    void slurmVariablesAgreeAndNameReachableHosts() throws Exception {
        String script =
                "echo $SLURM_GTIDS | grep -qw $SLURM_PROCID && test $SLURM_JOB_ID -gt 0 && getent hosts $SLURMD_NODENAME"
                        + " && echo result: $SLURM_NTASKS_PER_NODE $SLURM_CPUS_ON_NODE $SLURM_JOB_CPUS_PER_NODE $SLURM_GPUS_ON_NODE";
        assertThat(shell.run(run(4, "sh -c '" + script + "'")).results())
                .hasSize(4)
                .containsOnly("2 2 2(x2) 2");
    }

    @Test
    void pyTorchExampleOfTheManualRuns() throws Exception {
        Files.writeString(directory.resolve("train.py"), Manual.file("train.py"));
        assertThat(shell.run(Frameworks.bin("python"), Manual.command("train")).results())
                .hasSize(4)
                .containsOnly("6");
    }

    @Test
    void torchrunJoinsTheTasksOfAShortFormJob() throws Exception {
        Path script = Files.writeString(directory.resolve("train.py"), Manual.file("train.py"));
        Files.writeString(
                directory.resolve("short.yaml"),
                "{name: short, framework: pytorch, count: 2, resources: {gpu: 2}, command: ['%s', '%s']}"
                        .formatted(Frameworks.bin("python").resolve("torchrun"), script));
        assertThat(shell.run("ssctl job submit -f short.yaml --wait && ssctl job logs short")
                        .output())
                .contains("SUCCEEDED", "result: 6");
    }

    @ParameterizedTest
    @CsvSource({"1,8", "4,2"})
    void lightningSplitsAnEpochAmongTasks(int tasks, String steps) throws Exception {
        assertThat(python(tasks, LIGHTNING)).hasSize(tasks).containsOnly(steps);
    }

    @ParameterizedTest
    @CsvSource({"1,0", "4,6"})
    void jaxGathersFromAllTasks(int tasks, String sum) throws Exception {
        assertThat(python(tasks, JAX)).hasSize(tasks).containsOnly(sum);
    }

    @ParameterizedTest
    @ValueSource(strings = {"openmpi", "mpich", "debian-openmpi", "debian-mpich"})
    void mpiExampleOfTheManualRunsOnBothHosts(String mpi) throws Exception {
        assertThat(shell.run(prepareSolver(directory, mpi), Manual.command("solve"))
                        .results())
                .containsExactlyInAnyOrder("6 n1", "6 n1", "6 n2", "6 n2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"openmpi", "mpich", "debian-openmpi", "debian-mpich"})
    void mpiStartsInOneTaskWithAndWithoutMpirun(String mpi) throws Exception {
        Path programs = prepareSolver(directory, mpi);
        String command = Manual.command("solve").replace("--count 4", "--count 1");
        for (String line : List.of(command, command.replace("surestate-mpirun", ""))) {
            assertThat(shell.run(programs, line).results())
                    .singleElement()
                    .asString()
                    .startsWith("0 ");
        }
    }

    @Test
    void failingMpiProgramFailsTheJob() throws Exception {
        UserShell.Result result = shell.run(Frameworks.bin("mpich"), run(4, "surestate-mpirun sh -c 'exit 3'"));
        assertThat(result.exitCode()).isPositive();
        assertThat(result.output()).contains("main/0 failed");
    }

    private static String run(int tasks, String command) {
        return "ssctl job run --follow --gpus 1 --cpu 500m --memory 1Gi -e PATH=\"$PATH\" --count " + tasks + " -- "
                + command;
    }

    private List<String> python(int tasks, String program) throws Exception {
        Files.writeString(directory.resolve("program.py"), program);
        return shell.run(Frameworks.bin("python"), run(tasks, "python3 \"$PWD/program.py\""))
                .results();
    }

    /** Writes the program {@code solve} for this MPI; returns the directory of its {@code mpirun}. */
    public static Path prepareSolver(Path directory, String mpi) throws IOException {
        boolean openMpi = mpi.endsWith("openmpi");
        Path programs;
        Path library;
        if (mpi.startsWith("debian-")) {
            Path mpirun = Path.of("/usr/bin", mpi.replace("debian-", "mpirun."));
            assumeTrue(Files.exists(mpirun), mpirun + " is missing (Debian: openmpi-bin, mpich)");
            programs = Files.createDirectories(directory.resolve(mpi));
            UserShell.script(programs.resolve("mpirun"), "exec " + mpirun.getFileName() + " \"$@\"");
            library = Path.of(openMpi ? "libmpi.so.40" : "libmpich.so.12");
        } else {
            programs = Frameworks.bin(mpi);
            library = programs.resolveSibling("lib/libmpi.so");
        }
        Path system = Path.of("/usr/bin/python3");
        Path python = Files.exists(system) ? system : Frameworks.bin("python").resolve("python3");
        Path sum = Files.writeString(directory.resolve("sum.py"), SUM);
        UserShell.script(
                directory.resolve("solve"),
                IN_OWN_DIRECTORY
                        + "exec '%s' '%s' '%s' %s".formatted(python, sum, library, openMpi ? "symbols" : "numbers"));
        return programs;
    }
}
