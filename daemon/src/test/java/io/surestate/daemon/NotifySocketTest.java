package io.surestate.daemon;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NotifySocketTest {
    private static final Program.Bounds SYSTEM = Program.Bounds.ofSystem(Duration.ofSeconds(30));

    /** This stand-in for systemd 239 reads a message only when told to, and then looks for its sender. */
    private static final String MANAGER = """
            import os, socket, struct, sys
            manager = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
            manager.setsockopt(socket.SOL_SOCKET, socket.SO_PASSCRED, 1)
            manager.bind(sys.argv[1].replace("@", chr(0), 1))
            print("listening", flush=True)
            while sys.stdin.readline():
                text, extras, _, _ = manager.recvmsg(4096, 256)
                sender = struct.unpack("iII", extras[0][2])[0]
                print(os.path.exists(f"/proc/{sender}"), *text.decode().splitlines(), sep="|", flush=True)
            """;

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"", "@"})
    void theSenderStillExistsWhenSystemdReadsLate(String prefix) throws IOException {
        String address = prefix + directory.resolve("notify");
        Process manager = new ProcessBuilder("python3", "-c", MANAGER, address).start();
        NotifySocket socket = new NotifySocket(address, SYSTEM);
        try {
            assertThat(manager.inputReader().readLine()).isEqualTo("listening");
            socket.send(List.of("READY=1", "STATUS=two\nlines"));
            socket.send(List.of("WATCHDOG=1"));
            manager.outputWriter().append("\n\n").close();

            assertThat(manager.inputReader().lines())
                    .containsExactly("True|READY=1|STATUS=two lines", "True|WATCHDOG=1");
        } finally {
            socket.close();
            manager.destroyForcibly();
        }
    }

    @Test
    void reportsAMessageThatWasNotSent() {
        NotifySocket socket = new NotifySocket(directory + "/absent", SYSTEM);
        assertThatThrownBy(() -> socket.send(List.of("READY=1")))
                .hasMessageEndingWith("absent: No such file or directory");
        socket.close();
    }

    @Test
    void usesSystemdsProgramWithoutPerl() throws IOException {
        Path program = Files.writeString(
                directory.resolve("systemd-notify"), "#!/bin/sh\necho \"$NOTIFY_SOCKET $*\" >\"$0.out\"\n");
        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));

        new NotifySocket("/s", new Program.Bounds(directory.toString(), SYSTEM.timeLimit(), SYSTEM.bytesMax()))
                .send(List.of("READY=1"));

        assertThat(directory.resolve("systemd-notify.out")).hasContent("/s READY=1");
    }
}
