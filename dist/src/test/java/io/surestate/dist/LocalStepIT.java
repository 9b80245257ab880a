package io.surestate.dist;

import static io.surestate.dist.Shell.bash;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.surestate.agent.launch.TaskDirectory;
import io.surestate.agent.step.StepRuntime;
import io.surestate.agent.step.owner.SrunAllowance;
import io.surestate.agent.step.owner.StepOwner;
import io.surestate.agent.step.owner.StepServer;
import io.surestate.api.StepProtocol;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs the thin srun, the command service and the owner of steps in the files and variables of a job on two CPUs.
 */
class LocalStepIT {
    private static final Duration SOON = Duration.ofMinutes(1);
    private static final String SSCTL = Shell.source()
            .resolve("dist/target/surestate/bin/ssctl")
            .toAbsolutePath()
            .toString();
    private static final String WITH_JVM = "srun() { SSCTL_RESIDENT=0 " + SSCTL + " slurm srun \"$@\"; }; ";

    private static final String FUNCTIONS = """
            exec </dev/null
            await() { until "$@"; do sleep 0.02; done; }
            queue() { "$@" <&0 & await grep -qx sh /proc/$!/comm; }
            """;

    @TempDir
    static Path sockets;

    private static Process service;

    @TempDir
    Path root;

    private Path directory;
    private Shell shell;
    private StepServer owner;

    @BeforeAll
    static void startService() throws IOException {
        service = new ProcessBuilder(
                        Path.of(SSCTL).resolveSibling("surestate-commands").toString(),
                        "--socket",
                        sockets + "/socket",
                        "--until-input-ends")
                .start();
        await().atMost(SOON).until(() -> Files.exists(sockets.resolve("socket")));
    }

    @AfterAll
    static void stopService() throws IOException, InterruptedException {
        service.getOutputStream().close();
        assertThat(service.waitFor()).isZero();
    }

    @AfterEach
    void leaveJob() throws IOException {
        owner.close();
    }

    /** Makes the next step the job's first. */
    private void forgetSteps() throws IOException {
        // This waits until the others are gone.
        run("srun -c2 true");
        owner.add(new TaskDirectory(root), List.of("n1"));
        run("rm -rf .surestate-batch/step-*");
    }

    private Shell.Result run(String script) {
        return shell.run(bash(FUNCTIONS + script), SOON.toSeconds());
    }

    private CompletableFuture<Boolean> reap(StepOwner.Question question, boolean reported) {
        StepOwner.Remains remains = (StepOwner.Remains) question;
        return CompletableFuture.supplyAsync(
                () -> run("$SURESTATE_SCRIPTS/surestate-step reap main.00." + remains.step())
                                .exit()
                        == StepProtocol.REAPED);
    }

    @BeforeEach
    void enterJob() throws IOException {
        directory = Files.createDirectory(root.resolve("work"));
        Path scripts = StepRuntime.install(root.resolve("scripts"));
        owner = new StepServer(
                task -> this::reap,
                sockets::toString,
                new SrunAllowance(() -> 0, (id, bytes) -> {}),
                System::currentTimeMillis,
                work -> new Thread(work).start());
        owner.add(new TaskDirectory(root), List.of("n1"));
        Files.createDirectory(directory.resolve(".surestate"));
        Files.createDirectory(directory.resolve(".surestate-batch"));
        allocate("n1 slots=1\n", "host1", "2");
        Map<String, String> variables = new HashMap<>(Map.of(
                "SURESTATE_HOSTFILE", directory + "/.surestate/hostfile",
                "SURESTATE_SCRIPTS", scripts.toString(),
                "SURESTATE_NODE", "n1",
                "SURESTATE_GROUP", "main",
                "SURESTATE_INDEX", "0",
                "SLURMD_NODENAME", "host1",
                "SLURM_JOB_ID", "17",
                "SLURM_JOB_NAME", "train",
                "PATH", scripts + "/slurm:" + System.getenv("PATH")));
        variables.putAll(Map.of(
                "SSCTL", SSCTL, "SURESTATE_TOKEN", root.toString(), "SSCTL_COMMANDS_SOCKET", "", "PERL_BADLANG", "0"));
        shell = new Shell(directory, variables);
    }

    private void allocate(String hosts, String addresses, String cpus) throws IOException {
        Files.writeString(directory.resolve(".surestate-batch/hostfile"), hosts);
        Files.writeString(directory.resolve(".surestate-batch/allocation"), addresses + "\n" + cpus + "\n\n\n");
    }

    @Tag("slow")
    @Test
    void aTaskFindsWhatItFindsUnderSsctl() throws IOException {
        assertSameAsSsctl(
                """
                module() { echo loaded; }; export -f module; export PMI_RANK=3 SLURM_NTASKS=4 TEXT=$'a b\\nc'
                umask 027; ulimit -Sn 200; echo piped | srun -c2 --cpu-bind=q --ntasks-per-node 1 bash -c '
                  cat; pwd; umask; ulimit -Sn; module; env | grep -E "^(SLURM|PMI|TEXT|SURESTATE_STEP)" | grep -v TASK_PID | sort; exit 7'
                """, "piped", "loaded", "SLURM_NTASKS=1", "SLURM_STEP_NODELIST=host1", "Exited with exit code 7");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '~', quoteCharacter = '"', textBlock = """
            SLURM_NTASKS=4 srun -N1 -n 1 -E -l --export=ALL -- printenv SLURM_NTASKS ~ 0: 4
            echo old >train-17.0-00%.log; srun -u -o '%x-%J-%2t%a%%.log' sh -c 'echo a; echo b >&2'; sort train-*; rm train-* ~ b
            echo old >kept; srun --open-mode=append --error kept sh -c 'echo a; echo b >&2'; cat kept ~ old
            srun -o absent/file true ~ No such file
            printf '#!/bin/sh\\r\\n' >dos; chmod +x dos; srun dos ~ dos: has Windows line ends
            srun absent ~ Exited with exit code 127
            srun --exclusive -K sh -c 'kill -9 $$' ~ Killed by signal 9
            """)
    @Tag("slurm")
    void optionsAndFailuresAreThoseOfSsctl(String script, String expected) throws IOException {
        assertSameAsSsctl(script, expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '~', textBlock = """
        srun ./wrapper ~ id=0
        srun -n2 --mpi=none ./wrapper ~ id=0
        SLURM_STEP_ID=7 srun ./wrapper ~ id=0
        srun ./wrapper /proc/self/mem ~ id=0
        PATH=$PWD/mpi4:$PATH srun ./wrapper ~ id=unset
        PATH=$PWD/mpi4:$PATH srun -n2 --mpi=none ./wrapper ~ id=unset
        PATH=$PWD/mpi4:$PATH srun -n2 ./wrapper ~ id=0
        PATH=$PWD/mpi4:$PATH srun env A=b sh ./program ~ id=0
        PATH=$PWD/mpi4:$PATH srun env | grep ^SLURM_STEP_ID ~ SLURM_STEP_ID=0
        srun sh -c ': module load OpenMPI/4.1; ./wrapper' ~ id=unset
        """)
    @Tag("slurm")
    void aTaskHasItsStepIdUnlessItMayRunOpenMpi4Alone(String script, String expected) throws IOException {
        Files.writeString(directory.resolve("program"), "echo id=${SLURM_STEP_ID-unset}\n");
        Files.writeString(directory.resolve("wrapper"), "#!/bin/sh\nexec sh program\n");

        Files.createFile(Files.createDirectory(directory.resolve("mpi4")).resolve("orted"));

        // The machine's own Open MPI must not be on the PATH.
        assertSameAsSsctl("""
                chmod +x wrapper mpi4/orted; mkdir -p bin; ln -sf /usr/bin/* bin; rm -f bin/orted
                PATH=$SURESTATE_SCRIPTS/slurm:$PWD/bin
                """ + script, expected);
    }

    @Tag("slow")
    @Test
    void aNonBlockingPipeGetsAllOutput() throws IOException {
        Files.writeString(directory.resolve("reader.pl"), """
                use Fcntl;
                pipe my $from, my $out; fcntl $out, F_SETFL, O_NONBLOCK;
                if (!fork) { open STDOUT, '>&', $out; exec @ARGV }
                sub has_room { vec(my $bits = '', fileno $out, 1) = 1; select undef, $bits, undef, 0 }
                select undef, undef, undef, 0.05 while has_room();
                close $out;
                1 while sysread $from, $all, 512, length $all;
                print length $all;
                """);

        assertThat(run("perl reader.pl srun seq 200000").output()).isEqualTo("1288895");
    }

    @Tag("slow")
    @Test
    void aTaskFindsTheInstallationOfSsctl() throws IOException {
        Files.createSymbolicLink(directory.resolve("ssctl"), Path.of(SSCTL));
        String home = Path.of(SSCTL).toRealPath().getParent().getParent() + "\n";

        assertThat(run("SSCTL=" + SSCTL + " srun printenv SURESTATE_HOME").output())
                .isEqualTo(home);
        assertThat(run("PATH=$PWD:$PATH env -u SSCTL srun printenv SURESTATE_HOME")
                        .output())
                .isEqualTo(home);
        assertThat(run(WITH_JVM + "srun printenv SURESTATE_HOME").output()).isEqualTo(home);
    }

    @Tag("slow")
    @Test
    void aClosedInputIsEmpty() {
        assertThat(run("srun readlink /proc/self/fd/0 <&-").output()).isEqualTo("/dev/null\n");
    }

    private void assertSameAsSsctl(String script, String... expected) throws IOException {
        Shell.Result local = run(script);

        assertThat(local.output()).contains(expected);
        forgetSteps();
        assertThat(local).isEqualTo(run(WITH_JVM + script));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Tag("slurm")
    void bothKindsOfSrunWaitForTheOthersCpus(boolean jvmFirst) throws IOException, InterruptedException {
        Shell.Running first = shell.start(
                bash((jvmFirst ? WITH_JVM : "") + "mkfifo end; srun -c2 sh -c 'echo runs; cat end' </dev/null"));
        await().atMost(SOON).until(() -> first.text().contains("runs"));
        Shell.Running second = shell.start(bash((jvmFirst ? "" : WITH_JVM) + "srun echo second </dev/null"));
        await().atMost(SOON).until(() -> second.text().contains("waiting for CPUs"));

        Files.writeString(directory.resolve("end"), "");

        assertThat(second.process().waitFor()).isZero();
        await().atMost(SOON).until(() -> second.text().contains("second"));
    }

    @Tag("slow")
    @Test
    void immediateEndsTheWaitOfTheFirstAndOfAParkedStep() {
        String refusal =
                "srun: error: Unable to create step for job 17: Requested nodes are busy, or the job cannot start yet";

        assertThat(runFarm("""
                srun -I true; echo $?; queue srun echo patient
                SLURM_EXIT_IMMEDIATE=9 srun --immediate=1 true; echo $?; release; wait
                """).lines()).containsExactly(refusal, "1", refusal, "9", "patient");
    }

    @Tag("slow")
    @Test
    void aSignalStopsTheTaskBeforeSrunExits() throws InterruptedException {
        Shell.Running srun = shell.start(bash(
                "exec srun sh -c 'trap \"touch saved; exit\" TERM; echo runs; tail -f /dev/null & wait' </dev/null"));
        await().atMost(SOON).until(() -> srun.text().contains("runs"));

        shell.run("kill -TERM " + srun.process().pid(), SOON.toSeconds());

        assertThat(srun.process().waitFor()).isEqualTo(143);
        assertThat(directory.resolve("saved")).exists();
    }

    /** Runs a script beside step 0, which holds both CPUs until {@code release}. */
    private String runFarm(String script) {
        return run("""
                release() { : >end; }
                mkfifo end; srun -c2 sh -c 'touch full; cat end' & await test -e full
                """ + script).output().replace(StepProtocol.SLOT_WAIT_MESSAGE + "\n", "");
    }

    @Tag("slow")
    @Test
    void waitingStepsKeepTheirOrderAndAllThatTheyInherit() {
        assertThat(runFarm("""
                module() { echo loaded; }; export -f module
                export LONG=$(printf %0131062d 1)
                for i in 1 2 3 4; do
                  queue srun -c2 bash -c 'read -r i; echo $i $SLURM_STEPID $(module) $(cat <&7 | cut -c-${#LONG}) $(ls /proc/self/fd); exit $i' <<<$i 7<<<seven 2>/dev/null
                  pids[i]=$!
                done
                kill ${pids[2]}; wait ${pids[2]}; codes=$?
                release; for i in 1 3 4; do wait ${pids[i]}; codes+=" $?"; done; echo $codes
                """).lines())
                .containsExactly(
                        "1 1 loaded seven 0 1 2 3 7",
                        "3 2 loaded seven 0 1 2 3 7",
                        "4 3 loaded seven 0 1 2 3 7",
                        "143 1 3 4");
    }

    @Tag("slow")
    @Test
    void aStepThatWaitsHoldsUpNoSmallerOne() {
        assertThat(run("""
                mkfifo end; srun sh -c 'touch held; cat end' & await test -e held
                queue srun -c2 echo large 2>/dev/null; srun echo small; : >end; wait
                """).output()).isEqualTo("small\nlarge\n");
    }

    @Test
    @Tag("slurm")
    void aStepAnnouncesItsWaitOnceAndFailsWhenItsJobEnds() throws IOException {
        assertThat(run("""
                srun -c2 sh -c 'touch held; until test -e go; do sleep 0.02; done' >/dev/null 2>&1 & await test -e held
                { srun true 2>said; echo $? >code; } >/dev/null & await test -s said
                """).exit()).isZero();
        Files.delete(directory.resolve(".surestate-batch/hostfile"));
        owner.close();

        assertThat(run("await test -s code; touch go; cat said code").output().lines())
                .containsExactly(StepProtocol.SLOT_WAIT_MESSAGE, "srun: error: the job has ended", "1");
    }

    @Tag("slow")
    @Test
    void aBurstOfStepsNeverSharesAGpu() throws IOException {
        Files.writeString(directory.resolve(".surestate-batch/allocation"), "host1\n8\n3\n\n");

        assertThat(run("""
                export CUDA_VISIBLE_DEVICES=a,b,c
                for i in $(seq 30); do srun --gpus=1 sh -c 'flock -n $CUDA_VISIBLE_DEVICES sleep 0.05 && echo $SLURM_STEPID' 2>/dev/null & done | sort -u | wc -l
                """).output()).isEqualTo("30\n");
    }

    @Tag("slow")
    @ParameterizedTest
    @CsvSource(delimiter = '~', quoteCharacter = '"', textBlock = """
            A=$'gr\\xfcn' srun -t 5 sh -c 'printf %s "$A$0" | od -An -tx1' $'\\xe9' ~ 67 72 fc 6e e9
            mkdir $'\\xe9'; cd $'\\xe9'; echo old >$'\\xfc'; srun -t 5 -o $'\\xfc' echo new; cat * ~ new
            srun -t 5 cat <(echo piped) ~ piped
            srun printenv SURESTATE_STEP ~ main.0.0
            diff <(grep SigIgn /proc/self/status) <(srun -t 5 grep SigIgn /proc/self/status) && echo same ~ same
            PERL5OPT=-Mabsent PERLIO=:utf8 PERL_UNICODE=SDA srun -n2 printenv PERL5OPT | uniq ~ -Mabsent
            PATH=$SURESTATE_SCRIPTS/slurm TZ=AAA3BBB JAVA_TOOL_OPTIONS=-Da=b srun /bin/echo @file ~ @file
            seq 900000 | srun -n2 wc -l | xargs ~ 900000 900000
            echo a >log; srun -o /dev/stdout echo b >>log; xargs <log ~ a b
            seq 3 >in; srun -n2 -i in wc -l | xargs ~ 3 3
            srun -n2 touch made >&- 2>&-; echo $? made* ~ 0 made
            srun -n2 sh -c 'readlink /proc/$(cut -d\\  -f4 /proc/$PPID/stat)/exe' | grep -c perl ~ 2
            """)
    void noOptionOrVariableChangesWhatATaskInherits(String script, String expected) {
        assertThat(run(script).output().strip()).isEqualTo(expected);
    }

    @Tag("slow")
    @Test
    void stepsGetDifferentGpusUnlessTheyOverlap() throws IOException {
        Files.writeString(directory.resolve(".surestate-batch/allocation"), "host1\n2\n2\n\n");

        assertThat(run("""
                export CUDA_VISIBLE_DEVICES=a,b
                mkfifo end; srun --gpus=1 sh -c 'touch held; cat end' & await test -e held
                srun --gpus=1 printenv CUDA_VISIBLE_DEVICES
                srun --gpus=2 -I true 2>/dev/null || echo busy
                srun --gpus=2 --overlap printenv CUDA_VISIBLE_DEVICES
                : >end; wait
                """).output().lines()).containsExactly("b", "busy", "a,b");
    }

    @Tag("slow")
    @Test
    void signalsReachTheTaskAndOneInterruptDoesNotEndIt() {
        assertThat(run("""
                set -m
                srun sh -c 'trap "exit 4" USR1; touch runs; while :; do sleep 0.02; done' 2>said &
                set +m; await test -e runs; kill -INT $!; await test -s said; pkill -USR1 -s 0 -f '[s]run sh.*done$'; wait $!; echo $?; head -2 said
                """).output().lines())
                .containsExactly(
                        "4", "srun: interrupt (one more within 1 sec to abort)", "srun: StepId=17.0 task 0: running");
    }
}
