package io.surestate.dist;

import static io.surestate.dist.CommandHost.SOON;
import static io.surestate.dist.CommandHost.as;
import static io.surestate.dist.CommandHost.setpriv;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** The command service runs under an account of its own, and has two users. The tests need root. */
@Tag("packaging")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class CommandServiceIT {
    private static final int SERVICE = 58_000;
    private static final int ALICE = 58_001;
    private static final int BOB = 58_002;

    private CommandHost host;
    private Shell.Running service;

    /** This server of the site never answers. */
    private ServerSocket silent;

    @BeforeAll
    void start(@TempDir Path temporary) throws IOException {
        assumeTrue("root".equals(System.getProperty("user.name")), "only root can use other accounts");
        host = CommandHost.withCluster(temporary);
        host.succeed("install -d -o %d service; for id in %d %d; do install -d -m 700 -o $id $id; done"
                .formatted(SERVICE, ALICE, BOB));
        silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        startService();
    }

    private void startService() {
        service = host.startDaemon(
                setpriv(SERVICE)
                        + " surestate-commands --socket $SSCTL_COMMANDS_SOCKET --servers $SSCTL_SERVER,127.0.0.1:"
                        + silent.getLocalPort(),
                "listening");
    }

    private void stopService() {
        service.process().destroy();
        service.process().onExit().join();
    }

    @AfterAll
    void stopAll() throws IOException {
        if (host != null) {
            host.close();
            silent.close();
        }
    }

    private String byService(String script) {
        return host.servedByService(script).output();
    }

    @Test
    void aUserSubmitsPrivateFilesThatNeitherTheServiceNorAnotherUserCanRead() {
        String job = byService(as(ALICE, """
                umask 077; printf '#!/bin/sh\\necho private\\n' >job.sh; ulimit -v 300000 -t 100
                ssctl job get $(JAVA_TOOL_OPTIONS=-Xbad sbatch --parsable --hold job.sh) -o json
                ssctl job cancel $(ssctl job run --name own --hold -- true)"""));

        assertThat(job).contains("echo private", "0077", "CPU:100", "/" + ALICE, "cancelled");
        assertThat(byService(as(BOB, "sbatch ../" + ALICE + "/job.sh"))).contains("no such file");
    }

    @Test
    void theParentOfAPrivateLinkIsThatOfItsTarget() {
        try {
            String job = host.succeed(as(ALICE, """
                    mkdir -p real/deep real/work; ln -s real/deep link
                    ssctl job get $(sbatch --parsable --hold --chdir link/../work --wrap true) -o json"""));

            assertThat(job).contains("/" + ALICE + "/real/work\"");
        } finally {
            host.stopResidents();
        }
    }

    @Test
    void itServesCallsFromOtherProcessAndMountNamespaces() {
        assumeTrue(host.run("unshare -mpf true").exit() == 0, "no namespaces here");

        assertThat(byService("unshare -mpf --mount-proc "
                        + Shell.bash("mount -t tmpfs -o uid=%1$d none %1$d; ".formatted(ALICE)
                                + as(ALICE, "echo '#!/bin/sh' >inner.sh; sbatch --hold inner.sh"))))
                .contains("Submitted");
    }

    @Test
    void callsBeyondEveryLimitWaitAndSucceed() {
        String output = byService(as(ALICE, "for i in {1..300}; do scontrol show hostnames n$i & done; wait"));

        assertThat(output.lines().distinct()).hasSize(300).allMatch(line -> line.matches("n[0-9]+"));
    }

    @Test
    void commandsThatWaitForTheirInputHoldUpNoOther() {
        String output = byService(as(ALICE, """
                for i in {1..12}; do
                  mkfifo in$i; sbatch --hold <in$i & exec {fd}>in$i; fds+=($fd); echo '#!/bin/sh' >&$fd
                done
                sinfo -h -o up
                for fd in ${fds[@]}; do echo true >&$fd; exec {fd}>&-; done; wait"""));

        assertThat(output).startsWith("up\n");
        assertThat(output.lines().filter(line -> line.startsWith("Submitted"))).hasSize(12);
    }

    @Test
    void aUserWhoseCallsAllHangHoldsUpNobodyElse() {
        List<Shell.Running> hanging = Stream.generate(() -> host.shell.start(
                        as(ALICE, "exec ssctl --timeout 1h --server 127.0.0.1:" + silent.getLocalPort() + " ps")))
                .limit(10)
                .toList();
        try {
            await().atMost(SOON)
                    .until(() -> hanging.stream()
                                    .filter(call -> call.text().contains("waiting"))
                                    .count()
                            == 8);

            assertThat(byService(as(BOB, "sinfo"))).contains("PARTITION");
        } finally {
            hanging.forEach(call -> call.process().destroyForcibly());
        }
    }

    @Test
    void aCommandForOtherServersRunsInAProcessOfItsUser() {
        host.stopResidents();
        long before = host.residentStarts();

        assertThat(host.served(as(BOB, "SSCTL_SERVER=localhost:" + host.port + " sinfo"))
                        .output())
                .contains("PARTITION");

        assertThat(host.residentStarts()).isEqualTo(before + 1);
        host.stopResidents();
    }

    @Test
    void anAttachedCommandOutlivesTheServiceAndOthersFallBack() {
        Shell.Running srun = host.shell.start(as(ALICE, "mkfifo later; srun sh -c 'echo runs; cat' < <(cat later)"));
        await().atMost(SOON).until(() -> srun.text().contains("runs"));
        try {
            stopService();

            assertThat(host.served(as(BOB, "sinfo")).output()).contains("PARTITION");
            host.succeed("echo finished >" + ALICE + "/later");
            assertThat(srun.process().onExit().join().exitValue()).isZero();
            assertThat(srun.text()).contains("finished");
        } finally {
            host.stopResidents();
            startService();
        }
    }

    @Test
    void aSocketThatAnotherUserCouldHaveMadeGetsNoConnection() throws IOException {
        // The mock notes each caller.
        Files.writeString(host.directory.resolve("mock.pl"), """
                socket my $listener, 1, 1, 0; bind $listener, pack 'S Z108', 1, $ARGV[0] or die; listen $listener, 9;
                chmod 0666, $ARGV[0]; $| = 1; print "listening\\n";
                while (accept my $caller, $listener) { print "called\\n"; close $caller }
                """);
        host.succeed("install -d -m 1777 public; install -d -o " + BOB + " public/service");
        Shell.Running mock = host.shell.start(setpriv(BOB) + " perl mock.pl public/service/socket");
        try {
            await().atMost(SOON).until(() -> mock.text().contains("listening"));
            String call = "SSCTL_COMMANDS_SOCKET=$PWD/public/service/socket " + as(ALICE, "sinfo");

            assertThat(host.succeed(call)).contains("PARTITION");
            assertThat(mock.text()).doesNotContain("called");

            host.succeed("chmod 755 public; " + call);
            assertThat(mock.text()).contains("called");
        } finally {
            mock.process().destroyForcibly();
            host.stopResidents();
        }
    }
}
