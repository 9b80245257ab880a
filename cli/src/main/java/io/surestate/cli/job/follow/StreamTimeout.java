package io.surestate.cli.job.follow;

import io.surestate.cli.CliException;
import io.surestate.cli.ExitCode;
import io.surestate.cli.connect.Session;
import io.surestate.client.AnswerStream;
import io.surestate.manifest.Quantity;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/** Bounds the wait for an agent's next response. Only waiting counts: a long stream or a slow pager does not. */
final class StreamTimeout {
    private StreamTimeout() {}

    static boolean hasNext(Session session, AnswerStream<?> answers, Optional<Runnable> explanation)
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

    static CliException noAnswer(Session session, String what) {
        return new CliException(
                ExitCode.UNAVAILABLE,
                "DEADLINE_EXCEEDED: " + what + ": no answer within "
                        + Quantity.formatDuration(session.timeout().toMillis())
                        + " (expected: a connected agent on the task's node, or a longer --timeout)");
    }
}
