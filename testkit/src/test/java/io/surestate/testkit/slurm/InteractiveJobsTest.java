package io.surestate.testkit.slurm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.surestate.testkit.cluster.UserShell;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** salloc, terminals, forwarded ports and heterogeneous jobs on two nodes. */
@Tag("slurm")
class InteractiveJobsTest extends TwoNodeSlurm {
    @Override
    boolean needsHosts() {
        return false;
    }

    @Test
    void sallocHasExportedBashFunctions() throws Exception {
        assertThat(run("env 'SLURM_BASH_FUNC_module=() { echo loaded; }' salloc -Q bash -c module </dev/null"))
                .containsExactly("loaded");
    }

    @Test
    void sallocRunsStepsAndTerminalsAndHasItsCommandsResult() throws Exception {
        UserShell.script(project.resolve("work"), """
                srun printenv SURESTATE_NODE | sort | xargs
                export GREETING=hello
                srun -r1 --pty sh -c 'test -t 0 && test $SURESTATE_NODE != $0 && echo $GREETING; exit 3' $SURESTATE_NODE >seen
                echo $? $(grep -o hello seen)""");

        assertThat(run("""
                salloc -N2 -J good ./work </dev/null
                salloc -J bad sh -c 'exit 4' </dev/null || echo $?
                sacct -nPX --name good,bad -o JobName,State,ExitCode | sort
                """)).containsExactly("n1 n2", "3 hello", "4", "bad|FAILED|4:0", "good|COMPLETED|0:0");
    }

    @Test
    void aSallocThatIsKilledWhileItWaitsIsCancelled() throws Exception {
        assertThat(run("""
                salloc -J orphan --begin=now+1hour true </dev/null 2>orphan.err &
                until grep -q 'start time' orphan.err; do kill -0 $!; sleep 0.1; done
                id=$(squeue -h -n orphan -o %i)
                kill -9 $!
                for try in $(seq 30); do test -z "$(squeue -h -n orphan)" && break; done
                sacct -nP -j $id -o State
                """)).singleElement().asString().startsWith("CANCELLED");
    }

    @Test
    void anAllocationWithoutAShellStaysUntilItIsCancelled() throws Exception {
        assertThat(run("""
                id=$(salloc --no-shell 2>&1 | sed -n 's/.*Granted job allocation //p')
                srun --jobid $id echo inside </dev/null
                """)).containsExactly("inside");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCleanExitFromATerminalIsCompleted(boolean container) throws Exception {
        String image = container ? "--container-image=" + image() : "";
        assertThat(run("""
                printf 'tty\\nexit\\n' | srun -J shell$$ %s --pty sh >terminal.out
                grep -o /dev/pts terminal.out
                sacct -nPX --name shell$$ -o State
                """.formatted(image))).containsExactly("/dev/pts", "COMPLETED");
    }

    /** A root file system that has nothing but BusyBox. */
    private Path image() throws Exception {
        assumeTrue(
                Stream.of("/usr/sbin/runc", "/usr/bin/busybox").map(Path::of).allMatch(Files::exists),
                "runc or busybox-static is missing: run .ci/packages");
        run("mkdir -p image/bin; cp /usr/bin/busybox image/bin; image/bin/busybox --install image/bin");
        return project.resolve("image");
    }

    @ParameterizedTest
    @CsvSource({"HOST,false", "NONE,false", "NONE,true"})
    void theOwnerReachesAPortOfTheTask(String network, boolean container) throws Exception {
        String name = "web-" + network.toLowerCase(Locale.ROOT) + "-" + container;
        Files.writeString(project.resolve("job.yaml"), """
                name: %s
                resources: {cpu: 1, memory: 256Mi}
                network: %s
                image: '%s'
                command: [sh, -c, 'seq 500000 >numbers; exec %s']
                """.formatted(
                        name,
                        network,
                        container ? image() : "",
                        container ? "httpd -f -p 127.0.0.1:8888" : "python3 -m http.server -b 127.0.0.1 8888"));

        assertThat(run("""
                job=%s
                ssctl job submit job.yaml >&2
                for try in $(seq 20); do ssctl job exec $job -- true && break; done
                bob ssctl job port-forward $job :8888 2>&1 | grep -o 'belongs to alice'
                ssctl job port-forward $job :8888 :8889 >ports 2>errors.out &
                forwarder=$!
                trap 'kill $forwarder 2>/dev/null || true; scancel --me' EXIT
                until grep -q 8889 ports; do kill -0 $forwarder; sleep 0.1; done
                open=$(awk '/> 8888/ {print $3}' ports) closed=$(awk '/> 8889/ {print $3}' ports)
                echo ${open%%:*}
                curl -s --noproxy '*' --retry 20 --retry-delay 1 --retry-all-errors -o got http://$open/numbers
                seq 500000 | cmp - got
                setpriv --reuid 58001 curl -qs --noproxy '*' http://$open || grep -o 'a connection of uid 58001' errors.out
                curl -s --noproxy '*' http://$closed || grep -o 'port 8889 of the task: Connection refused' errors.out
                ssctl job cancel $job >&2
                ssctl job wait $job >&2 || curl -s --noproxy '*' http://$open || wait $forwarder || echo ended
                """.formatted(name)))
                .containsExactly(
                        "belongs to alice",
                        "127.0.0.1",
                        "a connection of uid 58001",
                        "port 8889 of the task: Connection refused",
                        "ended");
    }

    @Test
    void eachComponentOfAHeterogeneousJobIsAGroup() throws Exception {
        assertThat(batch("""
                #SBATCH -n1
                #SBATCH hetjob
                #SBATCH -N2 -n2 --mem=300M
                echo $SLURM_HET_SIZE $SLURM_JOB_NUM_NODES $SLURM_JOB_NUM_NODES_HET_GROUP_1 $SLURM_MEM_PER_NODE_HET_GROUP_1
                srun printenv SURESTATE_GROUP
                srun --het-group=1 printenv SURESTATE_NODE | sort | xargs
                srun -l echo a : printenv SURESTATE_GROUP | sort | xargs
                srun --het-group=2 true || echo refused
                SSCTL_CA=${SURESTATE_HOSTFILE%/*}/ca.pem SSCTL_TOKEN_FILE=${SURESTATE_HOSTFILE%/*}/job-token \\
                  $SSCTL job get another 2>&1 | grep -o 'the job of the token'
                """))
                .containsExactly(
                        "2 1 2 300", "main", "n1 n2", "0: a 1: het1 2: het1", "refused", "the job of the token");
    }
}
