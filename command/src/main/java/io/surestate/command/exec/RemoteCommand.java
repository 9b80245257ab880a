package io.surestate.command.exec;

import com.google.protobuf.ByteString;
import io.surestate.api.limits.AgentLimits;
import io.surestate.api.v1.ExecResponse;
import io.surestate.api.v1.ExecStart;
import io.surestate.api.v1.Terminal;
import io.surestate.client.ExecCall;
import io.surestate.client.SurestateException;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.OutputClosedException;
import io.surestate.command.StandardInput;
import io.surestate.command.connect.Session;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.Optional;

/** Runs a command in a task through Exec, with this process's standard streams. */
public final class RemoteCommand {
    private static final int PARTS_OF_A_TASK = 3;

    private final CliContext context;
    private final Session session;
    private volatile Optional<IOException> inputFailure = Optional.empty();

    public RemoteCommand(CliContext context, Session session) {
        this.context = context;
        this.session = session;
    }

    /**
     * Names a task.
     *
     * @param job JOB or JOB/GROUP/INDEX
     * @param node is empty if any node will do
     */
    public static ExecStart task(String tenant, String job, String node) {
        ExecStart.Builder start = ExecStart.newBuilder().setTenant(tenant).setNode(node);
        String[] parts = job.split("/", -1);
        if (parts.length == 1) {
            return start.setJob(job).build();
        }
        if (parts.length == PARTS_OF_A_TASK && !parts[1].isEmpty() && parts[2].matches("[0-9]{1,9}")) {
            return start.setJob(parts[0])
                    .setGroup(parts[1])
                    .setIndex(Integer.parseInt(parts[2]))
                    .build();
        }
        throw CliException.usage(job + " (expected: JOB or JOB/GROUP/INDEX)");
    }

    /** Returns the command's exit code. */
    public int run(ExecStart task, List<String> command, boolean input, boolean terminal) {
        ExecStart.Builder start = task.toBuilder().setInput(input).addAllCommand(command);
        try (LocalTerminal local = new LocalTerminal(terminal && input && context.interactive())) {
            if (terminal) {
                start.setTerminal(Terminal.newBuilder()
                        .setType(context.environment().getOrDefault("TERM", ""))
                        .setRows(local.rows())
                        .setColumns(local.columns()));
            }
            try (ExecCall call = session.exec(start.build())) {
                if (input) {
                    InputStream from = context.caller().input() == StandardInput.WRITE_ONLY
                            ? InputStream.nullInputStream()
                            : context.in();
                    context.threads().newThread(() -> feed(from, call)).start();
                }
                return copyOutput(call);
            }
        }
    }

    /** Returns the exit code of a command that reads this input instead of the process's. */
    public int run(ExecStart task, List<String> command, byte[] input) {
        try (ExecCall call = session.exec(
                task.toBuilder().setInput(true).addAllCommand(command).build())) {
            feed(new ByteArrayInputStream(input), call);
            return copyOutput(call);
        }
    }

    private int copyOutput(ExecCall call) {
        while (true) {
            ExecResponse answer = next(call);
            switch (answer.getBodyCase()) {
                case OUTPUT -> write(context.out(), answer.getOutput());
                case ERROR -> write(context.err(), answer.getError());
                case END -> {
                    if (!answer.getEnd().getReason().isEmpty()) {
                        context.err().println("ssctl: " + answer.getEnd().getReason());
                    }
                    return answer.getEnd().getExitCode();
                }
                default -> {
                    // A message type of a newer server is ignored.
                }
            }
        }
    }

    private ExecResponse next(ExecCall call) {
        try {
            return call.next();
        } catch (SurestateException broken) {
            inputFailure.ifPresent(unreadable -> {
                throw CliException.refused("input: cannot be read: " + unreadable.getMessage());
            });
            throw broken;
        }
    }

    /** An unreadable input kills the command, which would otherwise take a part of it for the whole. */
    private void feed(InputStream from, ExecCall call) {
        try {
            send(from, call);
            call.endInput();
        } catch (IOException unreadable) {
            inputFailure = Optional.of(unreadable);
            call.close();
        }
    }

    /** Forwards input until EOF or until the command closes it. */
    public static void send(InputStream from, ExecCall call) throws IOException {
        byte[] buffer = new byte[AgentLimits.EXEC_CHUNK_BYTES_MAX];
        int read = from.read(buffer);
        while (read >= 0 && call.input(ByteString.copyFrom(buffer, 0, read))) {
            read = from.read(buffer);
        }
    }

    private static void write(PrintStream to, ByteString data) {
        byte[] bytes = data.toByteArray();
        to.write(bytes, 0, bytes.length);
        to.flush();
        OutputClosedException.throwIfClosed(to);
    }
}
