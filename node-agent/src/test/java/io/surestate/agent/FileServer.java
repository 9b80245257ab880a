package io.surestate.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.surestate.agent.host.Scripts;
import io.surestate.agent.host.Tools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** A stand-in for an NFS export with {@code root_squash}. It is at {@code /mnt} in a mount namespace that also has its own {@code /proc}. */
final class FileServer implements AutoCloseable {
    private static final String SERVE = """
    cc -o file-server file-server.c -lfuse3 && mount --make-rshared / && exec ./file-server export /mnt "$PWD/outage"
    """;

    private final Path root;
    private final Process server;

    FileServer(Path root) throws IOException {
        assumeTrue(
                Tools.find().privileged() && Files.exists(Path.of("/dev/fuse")), "mounting needs root and /dev/fuse");
        assumeTrue(
                Tools.path("cc").isPresent() && Files.isDirectory(Path.of("/usr/include/fuse3")),
                "gcc or libfuse3-dev is not installed");
        this.root = root;
        directory("", 0, 0755);
        Scripts.install(FileServer.class, "file-server.c", root);
        server = new ProcessBuilder("unshare", "--mount-proc", "sh", "-c", SERVE)
                .directory(root.toFile())
                .redirectErrorStream(true)
                .start();
        assertThat(server.inputReader().readLine()).isEqualTo("mounted");
    }

    /** Returns the words that run a command in the namespace. */
    List<String> enter() {
        return List.of("nsenter", "--mount", "--target", Long.toString(server.pid()));
    }

    /** Runs a script as root in the namespace. */
    void run(String script) throws IOException, InterruptedException {
        Process shell = new ProcessBuilder(Stream.concat(enter().stream(), Stream.of("sh", "-ec", script))
                        .toList())
                .redirectErrorStream(true)
                .start();
        List<String> printed = shell.inputReader().lines().toList();
        assertThat(shell.waitFor()).as("%s", printed).isZero();
    }

    /** Returns the mount point as processes outside the namespace reach it. */
    Path mountPoint() {
        return Path.of("/proc/" + server.pid() + "/root/mnt");
    }

    /** Returns a path on the server's own disk. */
    Path onServer(String path) {
        return root.resolve("export").resolve(path);
    }

    Path directory(String path, int uid, int mode) throws IOException {
        return Files.setAttribute(
                Files.setAttribute(Files.createDirectories(onServer(path)), "unix:uid", uid), "unix:mode", mode);
    }

    void stop() throws IOException {
        Files.createFile(root.resolve("outage"));
    }

    void resume() throws IOException {
        Files.delete(root.resolve("outage"));
    }

    @Override
    public void close() {
        server.destroyForcibly().onExit().join();
    }
}
