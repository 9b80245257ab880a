package io.surestate.dist;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** A host has a copy of the installation, and a Java that notes each of its starts. */
final class CommandHost implements AutoCloseable {
    static final Duration SOON = Duration.ofSeconds(Long.getLong("surestate.patienceSeconds", 300));

    final Path directory;
    final Shell shell;

    /** Commands look for their server at this port. */
    final int port = ServerPorts.take();

    private final List<Shell.Running> daemons = new ArrayList<>();

    /** Starts a local cluster too, whose server is configured to serve all accounts. */
    static CommandHost withCluster(Path temporary) throws IOException {
        CommandHost host = new CommandHost(temporary);
        host.succeed("sed -i '1a echo allowUnauthenticated: true >>\"$2\"' home/bin/surestated");
        host.startDaemon("ssctl dev --port " + host.port + " --data-dir dev", "is ready");
        return host;
    }

    CommandHost(Path temporary) throws IOException {
        directory = temporary.toRealPath();
        Files.createDirectories(directory.resolve("jdk/bin"));
        Files.copy(Path.of(System.getProperty("java.home"), "release"), directory.resolve("jdk/release"));
        Path java = Files.writeString(
                directory.resolve("jdk/bin/java"), """
                #!/bin/sh
                for word; do case $word in io.surestate.*Main) echo "${word##*.}" >>%s/jvms; break;; esac; done
                exec %s/bin/java "$@"
                """.formatted(directory, System.getProperty("java.home")));
        shell = new Shell(
                directory,
                Map.of(
                        "SSCTL_RESIDENT",
                        "1",
                        "SSCTL_SERVER",
                        "127.0.0.1:" + port,
                        "SSCTL_COMMANDS_SOCKET",
                        directory + "/service/socket",
                        "SSCTL_LOGIN_SOCKET",
                        directory + "/login",
                        "SURESTATE_JAVA",
                        java.toString(),
                        "XDG_RUNTIME_DIR",
                        directory.toString(),
                        "PATH",
                        directory + "/home/bin:" + directory + "/home/slurm:" + System.getenv("PATH")));
        // In place of the archive, which takes long to make, there is a note that it was asked for.
        succeed("""
                set -e; mkdir home; cp -a %1$s/bin %1$s/lib %1$s/slurm home; rm -f home/lib/*.jsa
                printf '#!/bin/sh\\necho "$@" >%2$s/archived\\n' >home/bin/make-archives
                touch jvms; chmod 666 jvms; chmod 755 . jdk/bin/java
                """.formatted(Shell.source().resolve("dist/target/surestate").toAbsolutePath(), directory));
    }

    /** Starts a program that runs until the host is closed, and waits until it has printed these words. */
    Shell.Running startDaemon(String command, String ready) {
        Shell.Running daemon = shell.start(command);
        daemons.add(daemon);
        await().atMost(SOON)
                .until(() -> daemon.text().contains(ready) || !daemon.process().isAlive());
        assertThat(daemon.text()).as(command).contains(ready);
        return daemon;
    }

    /** Returns the words that run a command under another account. */
    static String setpriv(int uid) {
        return "setpriv --reuid %1$d --regid %1$d --clear-groups".formatted(uid);
    }

    /** Returns the command that runs a script in the account's private directory, whose name is the uid. */
    static String as(int uid, String script) {
        return "env -C %1$d HOME=$PWD/%1$d XDG_RUNTIME_DIR=$PWD/%1$d %2$s %3$s"
                .formatted(uid, setpriv(uid), Shell.bash(script));
    }

    /** Leaves out what only a slow machine prints. */
    Shell.Result run(String script) {
        Shell.Result result = shell.run(Shell.bash(script), SOON.toSeconds());
        return new Shell.Result(result.exit(), result.output().replaceAll("(?m)^ssctl: waiting up to .*\n", ""));
    }

    String succeed(String script) {
        Shell.Result result = run(script);
        assertThat(result.exit()).as(script + "\n" + result.output()).isZero();
        return result.output();
    }

    private long starts(String main) {
        try {
            return Files.readAllLines(directory.resolve("jvms")).stream()
                    .filter(main::equals)
                    .count();
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    /** Counts the commands that have run in a JVM of their own. */
    long jvms() {
        return starts("SsctlMain");
    }

    long residentStarts() {
        return starts("ResidentMain");
    }

    /** Runs a script in which no command may start a JVM of its own. */
    Shell.Result served(String script) {
        long before = jvms();
        Shell.Result result = run(script);
        assertThat(jvms()).as("JVMs after " + script + "\n" + result.output()).isEqualTo(before);
        return result;
    }

    /** Runs a script that may start no JVM at all, not even a resident process. */
    Shell.Result servedByService(String script) {
        long before = residentStarts();
        Shell.Result result = served(script);
        assertThat(residentStarts()).as(script).isEqualTo(before);
        return result;
    }

    /** Returns the resident processes whose sockets are below the directory. */
    List<ProcessHandle> residents() {
        return ProcessHandle.allProcesses()
                .filter(process -> process.info().commandLine().orElse("").contains("ResidentMain " + directory))
                .toList();
    }

    void stopResidents() {
        residents().forEach(ProcessHandle::destroyForcibly);
        await().atMost(SOON).until(() -> residents().isEmpty());
    }

    @Override
    public void close() {
        stopResidents();
        for (Shell.Running daemon : daemons) {
            if (daemon.process().isAlive()) {
                run("kill -INT " + daemon.process().pid());
            }
            daemon.process()
                    .onExit()
                    .orTimeout(SOON.toSeconds(), TimeUnit.SECONDS)
                    .join();
        }
    }
}
