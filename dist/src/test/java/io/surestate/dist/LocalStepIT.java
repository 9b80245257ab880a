package io.surestate.dist;

import static io.surestate.dist.Shell.bash;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.surestate.agent.step.StepRuntime;
import io.surestate.api.StepProtocol;
import io.surestate.slurm.batch.InputVariables;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the agent's srun for one local task with that of ssctl, in the files and variables of a job on two CPUs. */
class LocalStepIT {
    private static final Duration SOON = Duration.ofMinutes(1);
    private static final String SSCTL = Shell.source()
            .resolve("dist/target/surestate/bin/ssctl")
            .toAbsolutePath()
            .toString();
    private static final String WITH_JVM = "srun() { " + SSCTL + " slurm srun \"$@\"; }; ";

    @TempDir
    Path directory;

    private Shell shell;

    @BeforeEach
    void enterJob() throws IOException {
        Path scripts = StepRuntime.install(directory.resolve("scripts"));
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
        // Shows which command lines need a JVM.
        variables.put("SSCTL", "echo");
        shell = new Shell(directory, variables);
    }

    private void allocate(String hosts, String addresses, String cpus) throws IOException {
        Files.writeString(directory.resolve(".surestate-batch/hostfile"), hosts);
        Files.writeString(directory.resolve(".surestate-batch/allocation"), addresses + "\n" + cpus + "\n\n\n");
    }

    private Shell.Result run(String script) {
        return shell.run(
                bash("rm -rf .surestate-batch/step-* .surestate-batch/slots; exec </dev/null; " + script),
                SOON.toSeconds());
    }

    @Test
    void aTaskFindsWhatItFindsUnderSsctl() {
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
    void optionsAndFailuresAreThoseOfSsctl(String script, String expected) {
        assertSameAsSsctl(script, expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '~', textBlock = """
        srun ./wrapper ~ id=unset
        srun --mpi=none ./wrapper ~ id=unset
        SLURM_STEP_ID=7 srun ./wrapper ~ id=unset
        srun env A=b sh ./program ~ id=0
        srun ./wrapper /proc/self/mem ~ id=unset
        SLURM_SURESTATE_STRICT=1 srun ./wrapper ~ id=0
        srun -u sh -c "test -t 1 || echo pipe" ~ pipe
        """)
    @Tag("slurm")
    void onlyStrictModeGivesOneTaskItsStepIdUnaskedOrATerminal(String script, String expected) throws IOException {
        Files.writeString(directory.resolve("program"), "echo id=${SLURM_STEP_ID-unset}\n");
        Files.writeString(directory.resolve("wrapper"), "#!/bin/sh\nexec sh program\n");

        assertSameAsSsctl("chmod +x wrapper; " + script, expected);
    }

    @Test
    void anotherShortOptionGoesToSsctlWithoutAWarning() {
        assertThat(run("srun -v true 2>&1").output().strip()).isEqualTo("slurm srun -v true");
    }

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

    @Test
    void aClosedInputIsEmpty() {
        assertThat(run("srun readlink /proc/self/fd/0 <&-").output()).isEqualTo("/dev/null\n");
    }

    @Test
    void everyVariableThatSetsAnOptionLeavesTheStepToSsctl() {
        assertThat(InputVariables.ofSteps())
                .isNotEmpty()
                .allSatisfy(name ->
                        assertThat(run(name + "=1 srun true").output()).as(name).startsWith("slurm srun"));
    }

    private void assertSameAsSsctl(String script, String... expected) {
        Shell.Result local = run(script);

        assertThat(local.output()).contains(expected).doesNotContain("slurm srun");
        assertThat(local).isEqualTo(run(WITH_JVM + script));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "srun",
                "srun -n",
                "srun -n2 true",
                "srun -c3 true",
                "srun -K0 true",
                "srun --gpus=1 true",
                "srun --label=x true",
                "srun -o none true",
                "srun true : -n1 true",
                "srun --pty sh",
                "SRUN_OUTPUT=x srun true",
                "PYXIS_CONTAINER_IMAGE=x srun true",
                "SURESTATE_NODE=n2 srun true",
                "SLURM_HET_SIZE=2 srun true",
                "PERL_UNICODE=A srun true"
            })
    void anyOtherStepIsLeftToSsctl(String command) {
        assertThat(run(command).output()).startsWith("slurm srun");
    }

    @Test
    void aJobOfSeveralNodesLeavesAStepToSsctlIfThisNodeIsBusyAndThereIsNoRelay() throws IOException {
        allocate("n1 slots=1\nn2 slots=1\n", "host[1-2]", "1(x2)");

        assertThat(run("srun true").output()).startsWith("slurm srun");
        // This ssctl starts no step relay.
        assertThat(run("srun -n1 sh -c 'echo first; env -u SURESTATE_STEP srun -n1 true'")
                        .output())
                .isEqualToNormalizingWhitespace("first slurm srun -n1 true");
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

    /** Runs a script beside step 0, which holds both CPUs until {@code release}. {@code queue N COMMAND} waits for the ticket N. */
    private String runFarm(String script) {
        return run("""
                await() { until "$@"; do sleep 0.02; done; }
                parked() { grep -q surestate-park /proc/$1/comm; }
                queue() { "${@:2}" & await eval "test -p .surestate-batch/queue-*/$1"; }
                release() { : >end; }
                export SLURM_MEM_PER_NODE=256; mkfifo end; srun -c2 sh -c 'touch full; cat end' & await test -e full
                """ + script).output().replace(StepProtocol.SLOT_WAIT_MESSAGE + "\n", "");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void waitingStepsKeepTheirOrderAndAllThatTheyInherit(boolean canPark) {
        assertThat(runFarm((canPark ? "" : "rm scripts/surestate-park; parked() { :; }; ") + """
                module() { echo loaded; }; export -f module
                for i in 1 2 3 4; do
                  srun -c2 bash -c 'read -r i; echo $i $SLURM_STEPID $(module) $(cat <&7) ${PERL_BADLANG-unset}; exit $i' <<<$i 7<<<seven 2>/dev/null &
                  pids[i]=$!; await eval "test -p .surestate-batch/queue-*/$i"
                  ((i == 1)) || await parked $!
                done
                kill ${pids[2]}; wait ${pids[2]}; codes=$?
                release; for i in 1 3 4; do wait ${pids[i]}; codes+=" $?"; done; echo $codes
                """)
                        .lines())
                .containsExactly(
                        "1 1 loaded seven unset", "3 2 loaded seven unset", "4 3 loaded seven unset", "143 1 3 4");
    }

    @Test
    void aParkedSrunHasLessThan64KibibytesOfItsOwn() {
        String kibibytes = runFarm("""
                queue 1 srun true; queue 2 srun true
                await eval 'awk "/^Name/ { name = \\$2 } /^RssAnon/ && name ~ /park/ { print \\$2; found = 1 } END { exit !found }" /proc/$!/status'
                release; wait
                """);

        assertThat(Integer.parseInt(kibibytes.strip())).isLessThan(64);
    }

    @Test
    void aStepThatWaitsHoldsUpNoSmallerOne() {
        assertThat(run("""
                mkfifo end; srun sh -c 'touch held; cat end' & until test -e held; do sleep 0.02; done
                srun -c2 echo large & until test -p .surestate-batch/queue-*/1; do sleep 0.02; done
                srun echo small; : >end; wait
                """).output().replace(StepProtocol.SLOT_WAIT_MESSAGE + "\n", ""))
                .isEqualTo("small\nlarge\n");
    }

    @Test
    void immediateEndsTheWaitOfTheFirstAndOfAParkedStep() {
        String refusal =
                "srun: error: Unable to create step for job 17: Requested nodes are busy, or the job cannot start yet";

        assertThat(runFarm("""
                srun -I true; echo $?; queue 2 srun echo patient
                SLURM_EXIT_IMMEDIATE=9 srun --immediate=1 true; echo $?; release; wait
                """).lines()).containsExactly(refusal, "1", refusal, "9", "patient");
    }

    @Test
    void theEndOfTheJobStartsNoWaitingStep() {
        assertThat(runFarm("""
                queue 1 srun true; first=$!; queue 2 srun true; await parked $!
                mv .surestate-batch/allocation .; kill $first; wait $!; echo $?; release; wait
                """).lines()).containsExactly("ssctl: srun: the job has ended", "1");
    }

    @Test
    @Tag("slurm")
    void onlyTheFirstOfTheStepsThatNeedSsctlHasAJvmAndEachAnnouncesItsWaitOnce() {
        assertThat(runFarm("export SSCTL=" + SSCTL + "\n" + """
                for i in 1 2 3; do queue $i srun -n2 sh -c 'echo $SLURM_STEPID${SURESTATE_SRUN_WAITED_MILLIS-}' 2>$i.err; pids[i]=$!; done
                for i in 1 2 3; do await test -s $i.err; done
                await parked ${pids[2]}; await parked ${pids[3]}; cat /proc/${pids[1]}/comm
                srun -n2 -I true 2>&1 | grep -o 'Unable to create step'
                release; wait; cat ?.err | wc -l
                """).lines())
                .startsWith("java", "Unable to create step")
                .endsWith("3")
                .containsExactlyInAnyOrder("java", "Unable to create step", "1", "1", "2", "2", "3", "3", "3");
    }

    @Test
    void aParkedSrunOfARunningTaskPassesOnSignalsAndTheExitCode() {
        assertThat(run("""
                await() { until "$@"; do sleep 0.02; done; }
                parked() { grep -q surestate-park /proc/$1/comm; }
                perl -MFcntl -e 'open F, "+>>.surestate-batch/slots"; fcntl F, F_SETLK, $_ = pack "ssx4qqix4", F_WRLCK, 0, 1 << 50, 0, 0;
                  open G, ">locked"; sleep' & locks=$!; await test -e locked
                begin() {
                  srun sh -c 'trap "exit 4" USR1; trap "echo saved; exit" TERM; touch runs; while :; do sleep 0.02; done 2>/dev/null' 2>/dev/null &
                  await test -e runs; rm runs; await parked $!
                }
                begin; kill -USR1 $!; wait $!; echo $?
                begin; kill $!; wait $!; echo $?; kill $locks
                """).output().lines()).containsExactly("4", "saved", "143");
    }

    @Test
    void aSignalStopsTheTaskBeforeSrunExits() throws InterruptedException {
        Shell.Running srun = shell.start(bash(
                "exec srun sh -c 'trap \"touch saved; exit\" TERM; echo runs; tail -f /dev/null & wait' </dev/null"));
        await().atMost(SOON).until(() -> srun.text().contains("runs"));

        shell.run("kill -TERM " + srun.process().pid(), SOON.toSeconds());

        assertThat(srun.process().waitFor()).isEqualTo(143);
        assertThat(directory.resolve("saved")).exists();
    }
}
