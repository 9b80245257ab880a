package io.surestate.cli.resident;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Says where a command may run, by the file {@code command-table}, which the launcher reads too. A process checks this itself,
 * because it cannot trust its clients.
 */
public final class CommandTable {
    private static final Pattern ROW = Pattern.compile("(?m)^row '([a-z ]+)' +- +([a-z]+)");
    private static final Map<String, Place> PLACES = read();

    /** The table describes each of these. */
    enum Place {
        SERVICE,
        RESIDENT,
        OWN
    }

    private CommandTable() {}

    private static Map<String, Place> read() {
        try (InputStream table = Objects.requireNonNull(CommandTable.class.getResourceAsStream("command-table"))) {
            return ROW.matcher(new String(table.readAllBytes(), StandardCharsets.UTF_8))
                    .results()
                    .collect(Collectors.toUnmodifiableMap(
                            row -> row.group(1),
                            row -> Place.valueOf(row.group(2).toUpperCase(Locale.ROOT))));
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    /** Returns the commands that run on behalf of a client, without the leading {@code ssctl}. */
    public static Set<String> served() {
        return PLACES.keySet().stream()
                .filter(command -> placeOf(command) != Place.OWN)
                .collect(Collectors.toUnmodifiableSet());
    }

    static Place placeOf(String command) {
        return PLACES.getOrDefault(command, Place.OWN);
    }
}
