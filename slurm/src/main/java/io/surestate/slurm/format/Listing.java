package io.surestate.slurm.format;

import io.surestate.command.CliContext;
import io.surestate.command.OutputClosedException;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.slurm.options.SharedOption;
import io.surestate.slurm.options.SlurmOptions;
import java.time.Duration;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Does what sinfo and squeue do around their tables: {@code --verbose}, {@code --iterate} and the line with the time. */
public record Listing(CliContext context, Connection connection, SlurmOptions options) {

    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("EEE MMM dd HH:mm:ss yyyy", Locale.ROOT);

    /** Prints the table once, or with {@code --iterate} until the command is stopped. */
    public void run(Consumer<Session> table) {
        Optional<Duration> interval = options.count(SharedOption.ITERATE).map(Duration::ofSeconds);
        if (options.has(SharedOption.VERBOSE)) {
            printOptions();
        }
        interval.ifPresent(given -> context.caller().attach());
        context.caller().awaitTurn();
        try (Session session = connection.open()) {
            do {
                if (hasTime()) {
                    context.out()
                            .println(TIME.format(context.time()
                                    .instant()
                                    .atZone(context.caller().zone())));
                }
                table.accept(session);
            } while (interval.filter(this::awaitNext).isPresent());
        }
    }

    private boolean hasTime() {
        return !options.has(SharedOption.NOHEADER)
                && !options.has(SharedOption.JSON)
                && (options.has(SharedOption.ITERATE)
                        || options.has(SharedOption.VERBOSE)
                        || options.has(SharedOption.LONG));
    }

    private boolean awaitNext(Duration interval) {
        context.out().println();
        OutputClosedException.throwIfClosed(context.out());
        context.pause().sleep(interval);
        return !Thread.currentThread().isInterrupted();
    }

    /** Prints the options, including those that variables have set. */
    private void printOptions() {
        Map<String, String> values = new TreeMap<>(Map.of("iterate", "0"));
        options.given()
                .forEach(option -> values.put(
                        option.name(),
                        options.get(option).filter(text -> !text.isEmpty()).orElse("1")));
        values.forEach((name, value) -> context.err().println(String.format(Locale.ROOT, "%-12s = %s", name, value)));
    }
}
