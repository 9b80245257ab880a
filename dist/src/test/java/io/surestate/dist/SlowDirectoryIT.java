package io.surestate.dist;

import static io.surestate.dist.CommandHost.as;
import static io.surestate.dist.CommandHost.setpriv;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The services of a login host run where {@code /etc/group} is a named pipe, so that the lookup of any group never ends. */
@Tag("security")
@Tag("smoke")
class SlowDirectoryIT {
    private static final int SERVICE = 58_000;
    private static final int ALICE = 58_001;

    private CommandHost host;

    @BeforeEach
    void start(@TempDir Path temporary) throws IOException {
        assumeTrue(new Shell(Map.of()).run("unshare --mount true", 60).exit() == 0, "only root can make the accounts");
        host = new CommandHost(temporary);
        host.succeed("mkfifo -m 644 group; install -d -o %1$d service; install -d -m 700 -o %2$d %2$d"
                .formatted(SERVICE, ALICE));
    }

    @AfterEach
    void stop() {
        if (host != null) {
            host.close();
        }
    }

    @Test
    void theCommandServiceLooksUpNoGroup() {
        host.startDaemon("unshare --mount " + Shell.bash("""
                set -e; mount --bind group /etc/group
                exec perl -MPOSIX -e 'setuid(%d) and exec @ARGV' surestate-commands --socket $SSCTL_COMMANDS_SOCKET""".formatted(SERVICE)), "listening");

        assertThat(host.servedByService(as(ALICE, "squeue --version")).exit()).isZero();
    }

    @Test
    void theLoginServiceAnswersOneAccountWhileTheLookupsOfManyOthersHang() {
        host.succeed("""
                set -e
                ssctl cluster init --no-agents --cluster-id site --host n1=127.0.0.1:%1$d --dir site
                ssctl cluster enrol login-1 --role login --dir site
                echo "socket: $SSCTL_LOGIN_SOCKET" >>site/hosts/login-1/surestate-login.yaml
                for id in $(seq %2$d $((%2$d + 12))); do echo "user$id:x:$id:$id::/:/bin/sh"; done >passwd
                mkfifo begun held
                cat >id <<END; chmod 755 id
                #!/bin/sh
                [ \\$3 = user%2$d ] || [ \\$1 = -u ] || { exec <$PWD/held; echo >$PWD/begun; read -r _; }
                [ \\$1 = -u ] && echo \\${3#user} || printf 'people\\0'
                END
                """.formatted(host.port, ALICE));
        host.startDaemon("unshare --mount " + Shell.bash("""
                set -e; mount --bind passwd /etc/passwd; mount --bind id /usr/bin/id; mount --bind group /etc/group
                exec surestate-login --config site/hosts/login-1/surestate-login.yaml"""), "listening");

        String replies = host.succeed("""
                ask='print grep /^token|^error/, readline IO::Socket::UNIX->new(Peer => "login")'
                exec 3<>begun 4<>held
                for id in $(seq $((%1$d + 1)) $((%1$d + 12))); do
                  setpriv --reuid $id perl -MIO::Socket::UNIX -e "$ask" 4>&- &
                  read -r _ <&3
                done
                %2$s perl -MIO::Socket::UNIX -e "$ask"
                exec 4>&-; wait
                """.formatted(ALICE, setpriv(ALICE)));

        assertThat(replies.lines()).hasSize(13).allMatch(reply -> reply.startsWith("token="));
    }
}
