package io.surestate.slurm.step;

import com.google.protobuf.ByteString;
import io.surestate.api.StepProtocol;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.ExecStart;
import io.surestate.api.v1.StepContainer;
import io.surestate.client.ExecCall;
import io.surestate.client.SurestateException;
import io.surestate.command.CliContext;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.Session;
import io.surestate.command.exec.RemoteCommand;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.IntSupplier;

/** Runs a step's tasks on another node through Exec, and attaches again when the stream breaks. Thread-safe. */
final class RemoteTasks {
    private static final long RETRY_MILLIS_MIN = 50;
    private static final int RETRY_DOUBLINGS_MAX = 5;
    private static final int SILENT_RETRIES = 8;
    private static final ByteString ACKNOWLEDGEMENT = ByteString.copyFromUtf8("\n");

    /** gRPC buffers one more message when a stream is almost full, and a step has a stream for each node. */
    private static final int MESSAGE_BYTES = 16 << 10;

    private static final Set<ErrorCode> PERMANENT =
            Set.of(ErrorCode.ERROR_CODE_INVALID_ARGUMENT, ErrorCode.ERROR_CODE_NOT_FOUND);
    private final CliContext context;
    private final Session session;
    private final ExecStart target;
    private final String node;
    private final String step;
    private final int nodesOfJob;
    private volatile boolean stopped;

    RemoteTasks(CliContext context, Session session, JobAllocation job, JobAllocation.Host host, String step) {
        this.node = host.name();
        this.context = context;
        this.session = session;
        this.step = step;
        this.nodesOfJob = job.hosts().size();
        this.target = job.taskOn(host).toBuilder()
                .addCommand(StepProtocol.STEP_PROGRAM)
                .build();
    }

    /** Waits for as long as the job lives: giving up would fail a job whose tasks still run. */
    int run(ByteString plan, ByteString input, RemoteOutput output) {
        try {
            return callUntilAnswered(() -> {
                ByteString fields = output.field().concat(plan);
                ExecStart start = target.toBuilder()
                        .setInput(true)
                        .addAllCommand(List.of(
                                "attach", step, Integer.toString(fields.size()), Integer.toString(input.size())))
                        .build();
                try (ExecCall call = session.exec(start)) {
                    send(call, fields.concat(input));
                    return output.copy(call::next, () -> call.input(ACKNOWLEDGEMENT));
                }
            });
        } finally {
            output.finish();
        }
    }

    /** Returns the exit code of {@code surestate-container}, which gets this image from the agent. */
    int startContainer(String image, List<String> request, PrintStream out) {
        ExecStart start = target.toBuilder()
                .clearCommand()
                .addAllCommand(List.of(StepProtocol.CONTAINER_PROGRAM, "start", step))
                .addAllCommand(request)
                .setContainer(StepContainer.newBuilder().setImage(image))
                .build();
        return callUntilAnswered(() -> {
            try (ExecCall call = session.exec(start)) {
                return copyOutput(call, out);
            }
        });
    }

    /** Returns whether the node's supervisor has stored its exit code, which a killed one cannot. No answer counts as no. */
    boolean hasSupervisorFinished() {
        String status = StepProtocol.STATE_DIRECTORY + "/" + StepProtocol.STEP_DIRECTORY_PREFIX + step + "/status";
        ExecStart start = target.toBuilder()
                .clearCommand()
                .addAllCommand(List.of("/bin/sh", "-c", "test -s \"${SURESTATE_HOSTFILE%/*/*}/$0\"", status))
                .build();
        try (ExecCall call = session.exec(start)) {
            return copyOutput(call, context.out()) == 0;
        } catch (SurestateException refused) {
            return false;
        }
    }

    String name() {
        return node;
    }

    boolean isStopped() {
        return stopped;
    }

    private int callUntilAnswered(IntSupplier call) {
        int failures = 0;
        int previous = 0;
        while (true) {
            try {
                int code = call.getAsInt();
                // The signal may have hit only the attached process; the tasks' own code repeats.
                if (code <= StepProtocol.SIGNAL_BASE || code == previous) {
                    return code;
                }
                previous = code;
            } catch (SurestateException broken) {
                if (stopped) {
                    return ExitCode.REFUSED;
                }
                if (PERMANENT.contains(broken.code())) {
                    throw broken;
                }
                if (++failures == SILENT_RETRIES) {
                    context.err()
                            .println("srun: waiting for " + node + ": "
                                    + broken.detail().getMessage());
                }
                backOff(context, failures);
            }
        }
    }

    /** Waits after so many failures, for a random time, since the streams of all nodes break together. */
    static void backOff(CliContext context, int failures) {
        long millis = RETRY_MILLIS_MIN << Math.min(failures - 1, RETRY_DOUBLINGS_MAX);
        context.pause().sleep(Duration.ofMillis(context.random().nextLong(millis / 2, millis)));
    }

    /** Runs the plan's one task on a terminal. It ends with the stream. */
    int runOnTerminal(ByteString plan) {
        ExecStart prepare = target.toBuilder()
                .setInput(true)
                .addAllCommand(List.of("prepare", step, Integer.toString(plan.size())))
                .build();
        try (ExecCall call = session.exec(prepare)) {
            send(call, plan);
            int code = copyOutput(call, context.out());
            if (code != 0) {
                return code;
            }
        }
        return new RemoteCommand(context, session).run(target, List.of("terminal", step), true, true);
    }

    /** Sends a request of {@code surestate-step-control}, at most once. A cancellation that fails becomes a stop. */
    void control(String request) {
        ExecStart start = target.toBuilder()
                .clearCommand()
                .addAllCommand(List.of(StepProtocol.CONTROL_PROGRAM, step))
                .addAllCommand(List.of(request.split(" ", -1)))
                .build();
        String failure;
        try (ExecCall call = session.exec(start)) {
            int code = copyOutput(call, context.out());
            failure = code == 0 ? "" : "exit code " + code;
        } catch (SurestateException refused) {
            failure = refused.code() == ErrorCode.ERROR_CODE_ILLEGAL_STATE
                    ? ""
                    : refused.detail().getMessage();
        }
        if (!failure.isEmpty() && request.equals("cancel")) {
            stop();
        } else if (!failure.isEmpty()) {
            context.err().println("srun: warning: " + node + ": " + request + " was not delivered (" + failure + ")");
        }
    }

    void stop() {
        stopped = true;
        try (ExecCall call = session.exec(
                target.toBuilder().addCommand("stop").addCommand(step).build())) {
            copyOutput(call, context.out());
        } catch (SurestateException refused) {
            // A task that is being stopped refuses commands, and takes the step with it.
            if (refused.code() != ErrorCode.ERROR_CODE_ILLEGAL_STATE) {
                context.err()
                        .println("srun: tasks on " + node + " may still be running: "
                                + refused.detail().getMessage());
            }
        }
    }

    static void send(ExecCall call, ByteString data) {
        for (int at = 0; at < data.size(); at += MESSAGE_BYTES) {
            call.input(data.substring(at, Math.min(data.size(), at + MESSAGE_BYTES)));
        }
    }

    private int copyOutput(ExecCall call, PrintStream out) {
        return new RemoteOutput(out, context.err(), nodesOfJob).copy(call::next, () -> {});
    }
}
