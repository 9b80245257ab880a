package io.surestate.command.follow;

import io.surestate.client.AnswerStream;
import io.surestate.command.CliException;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.Session;
import io.surestate.manifest.Quantity;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/** Bounds the wait for an agent's next response. Only waiting counts: a long stream or a slow pager does not. */
public final class StreamTimeout {
    private StreamTimeout() {}

    public static boolean hasNext(Session session, AnswerStream<?> answers, Optional<Runnable> explanation)
            throws TimeoutException {
        Supplier<Optional<Boolean>> wait = () -> {
            try {
                return Optional.of(answers.hasNext(session.timeout()));
            } catch (TimeoutException silent) {
                return Optional.empty();
            }
        };
        return explanation
                .map(told -> session.explaining(wait, told))
                .orElseGet(wait)
                .orElseThrow(TimeoutException::new);
    }

    public static CliException noAnswer(Session session, String what) {
        return new CliException(
                ExitCode.UNAVAILABLE,
                "DEADLINE_EXCEEDED: " + what + ": no answer within "
                        + Quantity.formatDuration(session.timeout().toMillis())
                        + " (expected: a connected agent on the task's node, or a longer --timeout)");
    }
}
