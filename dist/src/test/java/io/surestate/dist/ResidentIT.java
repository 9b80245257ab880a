package io.surestate.dist;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The launcher, its Perl client and the resident process work against a local cluster. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("packaging")
class ResidentIT {
    private static final Duration SOON = CommandHost.SOON;

    private CommandHost host;
    private Path directory;
    private Shell shell;

    @BeforeAll
    void startCluster(@TempDir Path temporary) throws IOException {
        host = CommandHost.withCluster(temporary);
        directory = host.directory;
        shell = host.shell;
    }

    @AfterAll
    void stopAll() {
        host.close();
    }

    @BeforeEach
    void startResident() {
        await().atMost(SOON).until(() -> served("ssctl whoami").exit() == 0);
    }

    private Shell.Result run(String script) {
        return host.run(script);
    }

    private long jvms() {
        return host.jvms();
    }

    private Shell.Result served(String script) {
        return host.served(script);
    }

    private List<ProcessHandle> residents() {
        return host.residents();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "sinfo -o '%n é %c'",
                "ssctl job get nobody 2>&1 >/dev/null",
                "ssctl node list >/dev/full",
                "ssctl logs nobody"
            })
    @Tag("smoke")
    void outputAndExitCodeAreThoseOfAJvm(String command) {
        assertThat(served(command)).isEqualTo(run("export SSCTL_RESIDENT=0; " + command));
    }

    @Test
    @Tag("smoke")
    void configurationComesFromTheFilesOfTheCaller() {
        host.succeed(
                "mkdir -p site/more; echo 'tenant: {name: one}' >site/one.yaml; echo 'tenant: {name: two}' >site/more/two.yaml");

        assertThat(served("cd site; ssctl apply -f one.yaml; ssctl delete -f one.yaml")
                        .output())
                .isEqualTo("tenant/one created\ntenant/one deleted\n");
        assertThat(host.succeed("cd site; ssctl apply -f more; ssctl delete -f more"))
                .isEqualTo("tenant/two created\ntenant/two deleted\n");
        assertThat(run("cd site; ln -s gone more/three.yaml; ssctl apply -f more")
                        .output())
                .contains("three.yaml: no such file");
    }

    @Test
    void aRefreshedListEndsWithItsReader() {
        assertThat(served("ssctl node top -w | true; echo ${PIPESTATUS[0]}").output())
                .isEqualTo("141\n");
    }

    @Test
    @Tag("smoke")
    void aJobInheritsTheDirectoryLimitsAndVariablesOfItsCaller() {
        String submit = """
                mkdir -p 'my work' && cd 'my work' && umask 027 && ulimit -Sc 12 -n 200
                module() { :; }; export -f module; export GREETING=$'gr\\303\\274n' MY_TOKEN=x PERL_BADLANG=7 PERL5OPT=-Mabsent
                printf '#!/bin/sh\ntrue\n' >job.sh; sbatch --parsable --hold job.sh 2>&1 >../id
                """.replace("\ntrue\n", "\\ntrue\\n");
        String show =
                "scontrol show job $(cat id) | grep -E 'Command|WorkDir'; ssctl job get $(cat id) -o json | grep -E 'PERL|MY_TOKEN|GREETING|_module|MASK|NOFILE|LC_ALL'";

        Shell.Result resident = served(submit);
        String spec = served(show).output();

        assertThat(resident.output()).isEmpty();
        assertThat(spec)
                .contains(
                        "my work/job.sh",
                        "0027",
                        "NOFILE:200",
                        "BASH_FUNC_module",
                        "gr\\u00FCn",
                        "PERL5OPT",
                        "MY_TOKEN");
        assertThat(run("export SSCTL_RESIDENT=0\n" + submit)).isEqualTo(resident);
        assertThat(served(show).output()).isEqualTo(spec);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "printf '#!/bin/sh' | sbatch --hold; Submitted batch job",
                "mkdir -p up && echo edited >up/code && ssctl job run --upload up --follow -- cat code; edited",
                "echo absent >hosts && sinfo -n ./hosts -o %n; HOSTNAMES",
                "echo 'server: \"127.0.0.1:x\"' >own.yaml && SSCTL_SERVER= SSCTL_CONFIG=own.yaml squeue; own.yaml: server",
                "mkdir -p h/.config/surestate && echo 'sever: a' >h/.config/surestate/config.yaml && HOME=$PWD/h SSCTL_SERVER= squeue; sever",
                "sbatch -H -J tz --wrap true && echo $(($(date -u +%s -d $(TZ=Asia/Tokyo squeue -h -n tz -o %V)) - $(date -u +%s -d $(TZ=UTC squeue -h -n tz -o %V)))); 32400"
            })
    @Tag("smoke")
    void filesAndVariablesAreThoseOfTheCaller(String command, String expected) {
        assertThat(served(command).output()).contains(expected);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "sbatch --hold <(echo '#!/bin/sh'); Submitted batch job",
                "echo near >input && srun --input input cat; near",
                "mkdir -p many && (cd many && seq 10000 | xargs touch) && printf '#!/bin/sh\\necho again' | ssctl job submit -f - --upload many --dry-run; echo again"
            })
    void whatOnlyTheCallerCanReadIsReadByItsOwnJvm(String command, String expected) {
        long before = jvms();

        assertThat(run(command).output()).contains(expected);
        assertThat(jvms()).isEqualTo(before + 1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"<&-", ">&-", "2>&-", "<&- >&- 2>&-"})
    void aSlurmCommandTakesClosedDescriptorsForTheNullDevice(String closed) {
        assertThat(served("sinfo -h -o %P " + closed))
                .isEqualTo(served("sinfo -h -o %P " + closed.replace("&-", "/dev/null")));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '#',
            value = {
                "LC_ALL=xx_YY.UTF-8 sinfo 2>&1 | grep -ci locale # 0",
                "mkdir gone; cd gone; rmdir ../gone; sinfo # the working directory no longer exists",
                "ln -sf $(command -v sinfo) .; ./sinfo # PARTITION",
                "id=$(A=$(printf '\\351') sbatch --parsable -H --wrap true); ssctl job get $id -o json # _41"
            })
    void aSlurmCommandThatSkipsTheLauncherActsAsWithIt(String command, String expected) {
        assertThat(served(command).output()).contains(expected);
    }

    @Test
    void commandsShareAConnectionButNoCredentials() {
        int port = ServerPorts.take();
        String init = "ssctl cluster init --no-agents --cluster-id tls --host n1=127.0.0.1:" + port + " --dir ";
        run(init + "tls; " + init
                + "other; sed -i \"s|/var/lib|$PWD|\" tls/hosts/n1/surestated.yaml; cp tls/ca.pem ca.pem");
        Shell.Running server = shell.start("surestated --config tls/hosts/n1/surestated.yaml --bootstrap");
        String whoami = "SSCTL_SERVER= SSCTL_CONFIG=$PWD/tls/ssctl.yaml ssctl --ca $PWD/ca.pem whoami";
        String sockets = "ss -Htn state established dport = :" + port + " | awk '{ print $3 }'";
        try {
            await().atMost(SOON).until(() -> run(whoami).exit() == 0);
            await().atMost(SOON).until(() -> {
                String before = served(whoami + " >/dev/null; " + sockets).output();
                return !before.isBlank()
                        && before.equals(
                                served(whoami + " >/dev/null; " + sockets).output());
            });

            assertThat(served("SSCTL_TOKEN=wrong " + whoami).output()).contains("UNAUTHENTICATED");
            assertThat(served(whoami).output()).contains("admin");
            assertThat(served("cp other/ca.pem ca.pem; " + whoami).output()).contains("UNAUTHENTICATED");
        } finally {
            server.process().destroyForcibly();
        }
    }

    @Test
    @Tag("smoke")
    void aSignalEndsTheCommandAsItEndsAJvm() throws IOException, InterruptedException {
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Shell.Running waiting =
                    shell.start("ssctl --timeout 1h --server 127.0.0.1:" + silent.getLocalPort() + " job list");
            try (var connection = silent.accept()) {
                run("kill -TERM " + waiting.process().pid());

                assertThat(waiting.process().waitFor()).isEqualTo(143);
                // The resident process cancels the call, long before its timeout.
                connection.setSoTimeout((int) SOON.toMillis());
                connection.getInputStream().transferTo(OutputStream.nullOutputStream());
            }
        }
    }

    @Test
    void aChangeIsNotRepeatedIfTheProcessDiesDuringIt() throws IOException, InterruptedException {
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Shell.Running waiting =
                    shell.start("ssctl --timeout 1h --server 127.0.0.1:" + silent.getLocalPort() + " job cancel any");
            silent.accept().close();
            residents().forEach(ProcessHandle::destroyForcibly);

            assertThat(waiting.process().waitFor()).isEqualTo(4);
            assertThat(waiting.text()).contains("may or may not have taken effect");
        }
    }

    @Test
    void aFrozenProcessIsBypassedSilentlyAndReplaced() {
        Shell.Result expected = served("ssctl whoami");
        ProcessHandle frozen = residents().get(0);
        run("kill -STOP " + frozen.pid());

        assertThat(served("ssctl whoami")).isEqualTo(expected);
        run("kill -CONT " + frozen.pid());
        await().atMost(SOON).until(() -> !residents().contains(frozen));
    }

    @Test
    void theFirstUseMakesTheClassDataArchiveAndAnUpgradeEndsTheProcess() {
        await().atMost(SOON).until(() -> Files.exists(directory.resolve("archived")));
        assertThat(residents()).isNotEmpty();

        run("touch home/lib/surestate-cli-*.jar");

        await().atMost(SOON).until(() -> residents().isEmpty());
    }

    @Test
    @Tag("smoke")
    void srunForwardsItsInputAndReturnsTheOutputAndExitCodeOfItsTask() {
        Shell.Result result =
                served("head -c 5000000 /dev/urandom >data; cksum <data; srun sh -c 'cksum; exit 7' <data");

        assertThat(result.exit()).isEqualTo(7);
        assertThat(result.output().lines().filter(line -> line.endsWith(" 5000000")))
                .hasSize(2)
                .containsOnly(result.output().lines().findFirst().orElseThrow());
    }

    @ParameterizedTest
    @CsvSource({"TERM, 143", "KILL, 137"})
    void theJobOfSrunEndsWithItAndNoThreadStays(String signal, int code) throws InterruptedException {
        long before = jvms();
        Shell.Running srun = shell.start("srun -J " + signal + " sh -c 'echo runs; exec tail -f /dev/null'");
        await().atMost(SOON).until(() -> srun.text().contains("runs"));

        run("kill -" + signal + " " + srun.process().pid());

        assertThat(srun.process().waitFor()).isEqualTo(code);
        assertThat(jvms()).isEqualTo(before);
        await().atMost(SOON)
                .until(() ->
                        run("sacct -X -n -o State --name " + signal).output().contains("CANCELLED"));
        await().atMost(SOON)
                .until(() -> !run("cat /proc/" + residents().get(0).pid() + "/task/*/comm")
                        .output()
                        .contains("ssctl-"));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aSignalCancelsTheJobWhileNobodyReadsTheOutput(int descriptor) {
        Shell.Result result = served("""
                mkfifo pipe%1$d; exec 7<>pipe%1$d
                srun -J blocked%1$d sh -c 'yes | head -c 1000000 >&%1$d; exec tail -f /dev/null' </dev/null %1$d>pipe%1$d &
                until grep -q pipe_write /proc/$!/wchan; do sleep 0.1; done
                kill -TERM $!; wait $!""".formatted(descriptor));

        assertThat(result).isEqualTo(new Shell.Result(143, ""));
        await().atMost(SOON)
                .until(() -> run("sacct -X -n -o State --name blocked" + descriptor)
                        .output()
                        .contains("CANCELLED"));
    }

    @ParameterizedTest
    @CsvSource({
        "srun echo ran 0>/dev/null, ran",
        "srun tail -f /dev/null </, the input cannot be read",
        "srun absent </dev/null, 'not found: its script, or'"
    })
    void srunNamesWhatIsWrongAndTakesTheInputOfNohupForNone(String command, String expected) {
        assertThat(served(command).output()).contains(expected);
    }

    @Test
    @Tag("smoke")
    void aDirectoryThatOthersCanEnterIsNotUsed() {
        long before = jvms();

        run("chmod 755 ssctl; ssctl whoami; chmod 700 ssctl");

        assertThat(jvms()).isEqualTo(before + 1);
    }

    @Test
    @Tag("smoke")
    void theProcessHoldsNoVariablesOfItsFirstCaller() {
        assertThat(run("cat /proc/" + residents().get(0).pid() + "/environ").output())
                .contains("PATH=")
                .doesNotContain("SSCTL_SERVER");
    }
}
