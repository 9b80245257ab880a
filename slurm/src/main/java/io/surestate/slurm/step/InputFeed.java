package io.surestate.slurm.step;

import com.google.protobuf.ByteString;
import io.surestate.api.StepProtocol;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.ExecStart;
import io.surestate.client.ExecCall;
import io.surestate.client.SurestateException;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.connect.Session;
import io.surestate.command.exec.ExecResult;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Streams an input to one node through the agent's {@code surestate-step feed}. Chunks are numbered, so one whose
 * stream broke is sent again and still arrives once. Immutable.
 */
public final class InputFeed {
    private static final int FAILURES_MAX = 14;
    private static final Set<ErrorCode> PERMANENT = Set.of(
            ErrorCode.ERROR_CODE_INVALID_ARGUMENT,
            ErrorCode.ERROR_CODE_NOT_FOUND,
            ErrorCode.ERROR_CODE_PERMISSION_DENIED,
            ErrorCode.ERROR_CODE_UNAUTHENTICATED);

    private final String step;
    /** Runs surestate-step with these arguments and this input, and returns its exit code. */
    private final BiFunction<List<String>, ByteString, Integer> call;

    private InputFeed(String step, BiFunction<List<String>, ByteString, Integer> call) {
        this.step = step;
        this.call = call;
    }

    static InputFeed local(Path program, String step, Map<String, String> variables) {
        return new InputFeed(step, (arguments, chunk) -> {
            try {
                ProcessBuilder builder = new ProcessBuilder(
                                Stream.concat(Stream.of(program.toString()), arguments.stream())
                                        .toList())
                        .redirectError(ProcessBuilder.Redirect.INHERIT);
                // A resident process does not have the variables of the job.
                builder.environment().putAll(variables);
                Process feed = builder.start();
                try (OutputStream input = feed.getOutputStream()) {
                    chunk.writeTo(input);
                }
                int code = feed.onExit().join().exitValue();
                // Only a stop of the job signals it.
                return code > StepProtocol.SIGNAL_BASE ? StepProtocol.FEED_CLOSED : code;
            } catch (IOException failed) {
                throw CliException.refused("srun: the input cannot be forwarded: " + failed.getMessage());
            }
        });
    }

    /** Returns a feed that works through Exec in this task, whose command it fills in. */
    public static InputFeed remote(CliContext context, Session session, ExecStart task, String step) {
        return new InputFeed(step, (arguments, chunk) -> {
            ExecStart start = task.toBuilder()
                    .setInput(true)
                    .addCommand(StepProtocol.STEP_PROGRAM)
                    .addAllCommand(arguments)
                    .build();
            int failures = 0;
            for (int attempt = 1; ; attempt++) {
                try {
                    int code = exec(session, start, chunk);
                    // It also fails in a task that is ending, of which the servers learn a moment later.
                    if (code == StepProtocol.FEED_TAKEN
                            || code == StepProtocol.FEED_CLOSED
                            || code == 0
                            || (code <= StepProtocol.SIGNAL_BASE && ++failures == FAILURES_MAX)) {
                        return code;
                    }
                } catch (SurestateException broken) {
                    if (broken.code() == ErrorCode.ERROR_CODE_ILLEGAL_STATE) {
                        return StepProtocol.FEED_CLOSED;
                    }
                    if (PERMANENT.contains(broken.code())) {
                        throw broken;
                    }
                }
                RemoteTasks.backOff(context, attempt);
            }
        });
    }

    private static int exec(Session session, ExecStart start, ByteString chunk) {
        try (ExecCall exec = session.exec(start)) {
            RemoteTasks.send(exec, chunk);
            exec.endInput();
            return ExecResult.await(exec).exitCode();
        }
    }

    /** Sends each chunk to all nodes at once, until the input ends or no task reads it any more. */
    public static void sendAll(
            CliContext context, long firstNumber, ByteString first, Supplier<ByteString> rest, List<InputFeed> nodes) {
        List<InputFeed> reading = new ArrayList<>(nodes);
        ByteString chunk = first;
        for (long number = firstNumber; ; number++) {
            List<CompletableFuture<Boolean>> taken = new ArrayList<>();
            for (InputFeed node : reading) {
                taken.add(node.send(context, number, chunk));
            }
            for (int at = taken.size() - 1; at >= 0; at--) {
                if (!taken.get(at).join()) {
                    reading.remove(at);
                }
            }
            if (chunk.isEmpty() || reading.isEmpty()) {
                return;
            }
            chunk = rest.get();
        }
    }

    private CompletableFuture<Boolean> send(CliContext context, long number, ByteString chunk) {
        return CompletableFuture.supplyAsync(
                () -> {
                    int code = call.apply(
                            List.of(
                                    "feed",
                                    step + StepProtocol.INPUT_SUFFIX,
                                    Long.toString(number),
                                    Integer.toString(chunk.size())),
                            chunk);
                    if (code != StepProtocol.FEED_TAKEN
                            && code != StepProtocol.FEED_CLOSED
                            && !(code == 0 && chunk.isEmpty())) {
                        throw CliException.refused("srun: the input cannot be forwarded: exit code " + code
                                + "; --input=none runs the step without it");
                    }
                    return code == StepProtocol.FEED_TAKEN;
                },
                work -> context.threads().newThread(work).start());
    }
}
