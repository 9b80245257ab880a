package io.surestate.cli.nodetest;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs {@code host.sh} on stand-in files and programs. They start as a host on which all is well. */
class HostChecksTest {
    @TempDir
    Path root;

    @BeforeEach
    void aSoundHost() throws IOException {
        write("etc/os-release", "ID=\"sles\"~ID_LIKE=\"suse\"");
        write(
                "etc/pam.d/sshd",
                "auth\tsubstack\tcommon-auth~@include common-account~session include common-session # Text~"
                        + "session requisite pam_exec.so /bin/surestate-pam-adopt~session required pam_env.so user_readenv=1");
        write("etc/pam.d/common-auth", "auth required pam_env.so \\~ user_readenv=0~#auth required pam_env.so");
        write("etc/pam.d/common-account", "account requisite pam_exec.so /bin/surestate-pam-adopt");
        write("usr/lib/pam.d/common-session", "session optional pam_env.so user_readenv=0");
        write("etc/ssh/sshd_config.d/site.conf", "PerSourcePenaltyExemptList 192.0.2.0/24");
        write("sys/fs/selinux/enforce", "0");
        write("proc/sys/user/max_user_namespaces", "1000");
        write("proc/sys/kernel/apparmor_restrict_unprivileged_userns", "1");
        write("bin/aa-exec", "[ $2 = surestate-container ]");
        write("bin/ssh", "echo OpenSSH_10.0p2 >&2");
    }

    /** A tilde stands for a line break. */
    private void write(String name, String text) throws IOException {
        Path file = root.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, text.replace('~', '\n') + "\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    }

    private List<Comparison> warnings() throws IOException {
        ProcessBuilder shell = new ProcessBuilder("/bin/sh", "-c", ProbeJob.script("host.sh"));
        shell.environment().putAll(Map.of("root", root.toString(), "PATH", root + "/bin:/usr/bin:/bin"));
        return HostChecks.of(
                ProbeOutput.parse(new String(shell.start().getInputStream().readAllBytes(), StandardCharsets.UTF_8)));
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            bin/aa-exec;                       exit 1;                        user namespaces; apparmor_parser -r
            proc/sys/user/max_user_namespaces; 0;                             user namespaces; user.max_user_namespaces
            bin/perl;                          [ $1 != -MPOSIX ];             perl;            need POSIX.
            usr/lib/pam.d/common-session;      -session optional\tpam_env.so; pam_env;         in /usr/lib/pam.d/common-session.
            etc/pam.d/common-auth;             auth required pam_env.so;      pam_env;         in /etc/pam.d/common-auth.
            sys/fs/selinux/enforce;            1;                             selinux;         only the session rule
            etc/ssh/sshd_config.d/site.conf;   #PerSourcePenalties no;        ssh penalties;   PerSourcePenaltyExemptList
            """)
    void eachSettingHasItsRemedyAndFailsNoNode(String file, String text, String check, String remedy)
            throws IOException {
        write(file, text);

        assertThat(warnings()).singleElement().satisfies(warning -> {
            assertThat(warning.check()).isEqualTo(check);
            assertThat(warning.remedies().get(0)).contains(remedy);
            assertThat(warning.result()).isEqualTo("warning");
            assertThat(warning.passed()).isTrue();
        });
    }

    @Test
    void onRhelOnlyAnExplicitUserReadenvCounts() throws IOException {
        write("etc/os-release", "ID=\"rocky\"~ID_LIKE=\"rhel centos fedora\"");
        write("etc/pam.d/common-auth", "auth required pam_env.so");
        assertThat(warnings()).isEmpty();
        write("etc/pam.d/common-auth", "auth required pam_env.so user_readenv=1");
        assertThat(warnings()).extracting(Comparison::check).containsExactly("pam_env");
    }

    @Test
    void anOlderOpenSshHasNoPenalties() throws IOException {
        write("etc/ssh/sshd_config.d/site.conf", "");
        write("bin/ssh", "echo OpenSSH_9.7p1 >&2");
        assertThat(warnings()).isEmpty();
    }

    @Test
    void aHostWithoutThePamRulesGetsNoAdviceOnSsh() throws IOException {
        write("etc/pam.d/sshd", "session required pam_env.so user_readenv=1");
        write("etc/ssh/sshd_config.d/site.conf", "");
        write("sys/fs/selinux/enforce", "1");
        assertThat(warnings()).isEmpty();
    }
}
