package io.surestate.daemon;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Sends the datagrams of sd_notify(3), for which the JDK has no socket. Blocks, and is for one thread.
 *
 * <p>A Perl process sends them, and lives as long as this one: systemd before version 246 ignores a message whose sender
 * has exited. A host without Perl gets one {@code systemd-notify} for each message.
 */
final class NotifySocket implements ServiceManager.Sender {
    /**
     * The sender answers each message with a line, which is empty unless it failed. It outlasts the signal that stops the
     * unit, and ends with its input. The numbers are AF_UNIX and SOCK_DGRAM, since RHEL packages Socket.pm separately.
     */
    private static final String SENDER = """
            $0 = 'surestate-notify';
            $SIG{TERM} = $SIG{INT} = 'IGNORE';
            ($|, $/) = (1, chr 0);
            my $address = pack 'S a*', 1, $ENV{NOTIFY_SOCKET} =~ s/^@/chr 0/er;
            socket my $socket, 1, 2, 0 or exit 1;
            while (my $message = <STDIN>) {
                chomp $message;
                alarm $ARGV[0];
                print send($socket, $message, 0, $address) ? '' : $!, chr 10;
                alarm 0;
            }
            """;

    private final String address;
    private final Program.Bounds bounds;
    private @Nullable Process sender;

    NotifySocket(String address, Program.Bounds bounds) {
        this.address = address;
        this.bounds = bounds;
    }

    @Override
    public void send(List<String> assignments) throws IOException {
        if (sender == null || !sender.isAlive()) {
            Optional<Path> perl = new Program("perl", bounds).find();
            if (perl.isEmpty()) {
                new Program("systemd-notify", bounds, Map.of("NOTIFY_SOCKET", address)).execute(assignments);
                return;
            }
            sender = start(perl.get());
        }
        String message = assignments.stream()
                .map(assignment -> assignment.replaceAll("\\p{Cntrl}", " "))
                .collect(Collectors.joining("\n", "", "\0"));
        sender.outputWriter(StandardCharsets.UTF_8).append(message).flush();
        String error = sender.inputReader(StandardCharsets.UTF_8).readLine();
        if (error == null || !error.isEmpty()) {
            throw new IOException(address + ": " + (error == null ? "the sending process has exited" : error));
        }
    }

    private Process start(Path perl) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(
                        perl.toString(),
                        "-e",
                        SENDER,
                        Long.toString(bounds.timeLimit().toSeconds()))
                .directory(Path.of("/").toFile())
                .redirectError(ProcessBuilder.Redirect.DISCARD);
        builder.environment().clear();
        builder.environment().put("NOTIFY_SOCKET", address);
        return builder.start();
    }

    @Override
    public void close() {
        if (sender != null) {
            sender.destroyForcibly();
        }
    }
}
