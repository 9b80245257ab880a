package io.surestate.dist;

import static io.surestate.dist.CommandHost.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands run on a host without the command service, in the environments that users have. */
@Tag("packaging")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class CommandEnvironmentIT {
    private CommandHost host;

    @BeforeAll
    void startCluster(@TempDir Path temporary) throws IOException {
        host = CommandHost.withCluster(temporary);
    }

    @AfterAll
    void stopAll() {
        host.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "export SURESTATE_JOB_UID=j-1;"})
    void callsThatArriveTogetherShareOneStart(String job) {
        host.stopResidents();
        long before = host.residentStarts();

        // Each call stops before the launcher until all are there.
        String output = host.served(job + """
                        rm -f go; mkfifo go; exec 7<>go
                        for i in {1..24}; do { read -r <&7; sbatch --hold --wrap true; } & done
                        yes '' | head -24 >&7; wait""").output();

        assertThat(output.lines()).hasSize(24).allMatch(line -> line.startsWith("Submitted"));
        assertThat(host.residentStarts()).isEqualTo(before + 1);
    }

    @Test
    void theProcessInAJobLeavesItsMemorySoon() {
        host.stopResidents();

        assertThat(host.served("SURESTATE_JOB_UID=j-2 sinfo").exit()).isZero();

        await().atMost(SOON.dividedBy(2)).until(() -> host.residents().isEmpty());
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "1"})
    void limitsAndTheSettingsOfAnotherJavaBreakNothingAndReachTheJob(String resident) {
        host.stopResidents();

        String job = host.succeed("export SSCTL_RESIDENT=" + resident + "\n" + """
                mkdir -p other; echo broken >other/libjli.so; ulimit -v 1500000
                export JAVA_TOOL_OPTIONS=-XX:+UseG1GC _JAVA_OPTIONS=-Xms900g JDK_JAVA_OPTIONS=--absent LD_LIBRARY_PATH=$PWD/other
                id=$(sbatch --parsable --hold --wrap true) && ssctl job get $id -o json""");

        assertThat(job)
                .contains("-XX:+UseG1GC", "-Xms900g", "--absent", "/other", "AS:1536000000")
                .doesNotContain("Picked up", "MALLOC_ARENA_MAX");
    }

    @Test
    void aProcessKeepsNothingOfItsFirstCaller() {
        host.stopResidents();
        host.served("umask 0; ulimit -St 1000; trap '' TERM; exec 8>held; sinfo");
        Path proc = Path.of("/proc", Long.toString(host.residents().get(0).pid()));
        long before = host.residentStarts();

        assertThat(host.succeed("cd " + proc + "; cat limits status; ls -l fd cwd"))
                .containsPattern("cpu time +unlimited")
                .containsPattern("Umask:\\s+0077")
                .containsPattern("SigIgn:\\s+\\w{12}0{4}")
                .doesNotContain("held");
        host.served("sinfo");
        assertThat(host.residentStarts()).isEqualTo(before);

        // What it could not shed gets another process, up to a limit.
        host.served("nice sinfo; (ulimit -t 1000; sinfo); nice -n 3 sinfo");
        assertThat(host.residentStarts()).isEqualTo(before + 3);
        assertThat(host.run("nice -n 4 sinfo").exit()).isZero();
        assertThat(host.residents()).hasSizeLessThanOrEqualTo(4);
    }

    @Test
    void callsInNewMountNamespacesSeeTheirOwnFilesAndLeaveNoProcess() {
        assumeTrue(host.run("unshare -m true").exit() == 0, "no mount namespaces here");
        String call = "mkdir -p private; unshare -m sh -c 'mount -t tmpfs none private;"
                + " echo \\#!/bin/sh >private/job.sh; sbatch --hold private/job.sh'";
        host.stopResidents();

        assertThat(host.served(call).output()).contains("Submitted");
        await().atMost(SOON.dividedBy(2)).until(() -> host.residents().isEmpty());

        host.served("sinfo");
        long before = host.residentStarts();
        assertThat(host.served(call).output()).contains("Submitted");
        assertThat(host.residentStarts()).isEqualTo(before);
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "1"})
    void nonBlockingPipesLoseNothing(String resident) throws IOException {
        // It sends the input only after the first output, and reads on only once the pipe is full.
        Files.writeString(host.directory.resolve("peer.pl"), """
                use Fcntl;
                pipe my $from, my $out; pipe my $in, my $to;
                fcntl $_, F_SETFL, O_NONBLOCK for $in, $out;
                if (!fork) { open STDIN, '<&', $in; open STDOUT, '>&', $out; exec @ARGV }
                sysread $from, my $all, 1;
                print {$to} "late\\n"; close $to;
                sub has_room { vec(my $bits = '', fileno $out, 1) = 1; select undef, $bits, undef, 0 }
                select undef, undef, undef, 0.05 while has_room();
                close $out;
                1 while sysread $from, $all, 4096, length $all;
                wait; print length $all, " $?";
                """);

        assertThat(host.succeed(
                        "SSCTL_RESIDENT=" + resident + " perl peer.pl srun sh -c 'echo; cat; seq 200000' 2>/dev/null"))
                .isEqualTo((1 + 5 + 1_288_895) + " 0");
    }

    @Test
    void aPreloadedLibraryThatRedirectsConnectionsGetsTheCommand() throws IOException {
        assumeTrue(host.run("command -v cc").exit() == 0, "no C compiler here");
        Files.writeString(host.directory.resolve("plain.c"), "int unrelated(void) { return 0; }");
        Files.writeString(host.directory.resolve("proxy.c"), "int gethostbyname(void) { return 0; }");
        host.succeed("for name in plain proxy; do cc -shared -fPIC -o $name.so $name.c; done");
        assertThat(host.served("LD_PRELOAD=$PWD/plain.so sinfo").exit()).isZero();
        long before = host.jvms();

        host.succeed("LD_LIBRARY_PATH=$PWD LD_PRELOAD=proxy.so sinfo");

        assertThat(host.jvms()).isEqualTo(before + 1);
    }
}
