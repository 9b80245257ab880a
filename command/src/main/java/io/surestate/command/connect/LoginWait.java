package io.surestate.command.connect;

import io.surestate.command.CliContext;
import io.surestate.manifest.Quantity;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Waits for a login service or an agent that restarts, as a command waits for a server.
 *
 * @param limit is the longest wait
 * @param announce gets the limit and the cause of a long wait
 */
record LoginWait(CliContext context, Duration limit, Consumer<String> announce) {
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(200);
    /** A shorter wait passes without a message. */
    private static final Duration SILENT = Duration.ofSeconds(2);

    /** Acts as {@link LoginClient#ask(Consumer)} does, once the service is back or the time is over. */
    LoginAnswer ask(LoginClient all, Consumer<String> passedOver) throws IOException {
        // Outside a job, the servers would refuse the token of an agent that runs beside the login service.
        LoginClient awaited = context.environment().containsKey("SURESTATE_JOB_UID")
                ? all
                : new LoginClient(all.caller(), List.of(all.paths().get(0)));
        Instant began = context.time().instant();
        boolean announced = false;
        while (true) {
            List<String> failures = new ArrayList<>();
            try {
                LoginAnswer answer = awaited.ask(failures::add);
                failures.forEach(passedOver);
                return answer;
            } catch (IOException failed) {
                Duration waited = Duration.between(began, context.time().instant());
                if (!LoginClient.mayComeBack(failed)
                        || waited.compareTo(limit) >= 0
                        || Thread.currentThread().isInterrupted()) {
                    failures.forEach(passedOver);
                    return all.askAfter(failed, awaited.paths().size());
                }
                if (!announced && waited.compareTo(SILENT) >= 0) {
                    announced = true;
                    announce.accept(Quantity.formatDuration(limit.toMillis()) + " for the login service at "
                            + all.paths().get(0));
                }
                context.pause().sleep(RETRY_INTERVAL);
            }
        }
    }
}
