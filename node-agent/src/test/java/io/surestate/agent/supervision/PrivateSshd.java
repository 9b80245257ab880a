package io.surestate.agent.supervision;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.surestate.agent.host.Scripts;
import io.surestate.agent.launch.Spawner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The real sshd, started by each ssh as its proxy command. It has mount and network namespaces of its own, with its own accounts and
 * PAM configuration, and listens nowhere.
 */
final class PrivateSshd {
    /** Has the uid of nobody. */
    static final String ALICE = "alice@ad.example.org";
    /** Has the uid of daemon, and a name that is Alice's uid. */
    static final String CAROL = "65534";
    /** Is in the group {@code cluster admins}. */
    static final String OPERATOR = "olga";

    private static final Path USR = Path.of(System.getenv().getOrDefault("SURESTATE_DAEMONS", "/nonexistent"), "usr");

    private final Path directory;
    private final Path program;

    PrivateSshd(Path directory) throws IOException, InterruptedException {
        assumeTrue(Files.exists(USR.resolve("sbin/sshd")), "SURESTATE_DAEMONS has no OpenSSH; see .ci/daemons");
        this.directory = directory;
        this.program = Scripts.install(Spawner.class, "surestate-pam-adopt", directory);
        Scripts.makeExecutable(program);
        Files.createDirectory(directory.resolve("pam.d"));
        write("passwd", """
                root:x:0:0::/:/bin/sh
                sshd:x:990:990::/:/bin/false
                alice@ad.example.org:x:65534:65534::/:/bin/sh
                65534:x:1:1::/:/bin/sh
                olga:x:2001:2001::/:/bin/sh
                """);
        write("group", "root:x:0:\ntty:x:5:\ncluster admins:x:3000:olga\n");
        write("sshd_config", """
                HostKey DIR/key
                AuthorizedKeysFile DIR/key.pub
                StrictModes no
                UsePAM yes
                KbdInteractiveAuthentication yes
                PrintLastLog no
                PrintMotd no
                """);
        write("ssh_config", """
                ProxyCommand unshare --mount --net sh DIR/sshd.sh
                IdentityFile DIR/key
                IdentitiesOnly yes
                IdentityAgent none
                StrictHostKeyChecking no
                UserKnownHostsFile /dev/null
                LogLevel ERROR
                """);
        write("sshd.sh", """
                mount -t tmpfs -o mode=755 run /run && mkdir /run/sshd && mount -t tmpfs log /var/log || exit
                for name in passwd group pam.d; do mount --bind DIR/$name /etc/$name || exit; done
                exec /usr/sbin/sshd -i -f DIR/sshd_config -E DIR/sshd.log
                """);
        Process keygen = start(List.of("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", directory + "/key"));
        assertThat(keygen.waitFor()).isZero();
    }

    private void write(String name, String text) throws IOException {
        Files.writeString(directory.resolve(name), text.replace("DIR", directory.toString()));
    }

    /** The line of the manual. */
    String adoptLine(String type, Path dataDir) {
        return type + " requisite pam_exec.so quiet stdout " + program
                + " [--operator-group=cluster admins] --data-dir=" + dataDir;
    }

    /** Sets the PAM stack, in which everybody passes authentication. */
    void configure(String... lines) throws IOException {
        write(
                "pam.d/sshd",
                "auth required pam_permit.so\naccount required pam_permit.so\nsession required pam_permit.so\n"
                        + String.join("\n", lines) + "\n");
    }

    /** Writes a file that the stack can include. */
    void configureIncluded(String name, String line) throws IOException {
        write("pam.d/" + name, line + "\n");
    }

    /** Starts ssh, with both outputs as one. The words are options, and then the command. */
    Process ssh(String account, String... words) throws IOException {
        List<String> command = new ArrayList<>(List.of("ssh", "-F", directory + "/ssh_config", "-l", account, "node"));
        command.addAll(List.of(words));
        return start(command);
    }

    /** With the unpacked packages laid over /usr. */
    private static Process start(List<String> words) throws IOException {
        List<String> command = new ArrayList<>(List.of("unshare", "--mount", "sh", "-c"));
        command.addAll(List.of("mount -t overlay -o \"lowerdir=$0:/usr\" overlay /usr && exec \"$@\"", USR.toString()));
        command.addAll(words);
        return new ProcessBuilder(command).redirectErrorStream(true).start();
    }
}
