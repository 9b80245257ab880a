package io.surestate.command.output;

import io.surestate.api.Names;
import io.surestate.api.v1.AutoSize;
import io.surestate.command.CliException;
import io.surestate.manifest.dialect.EnumNames;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Converts the amounts to learn as options name them, such as {@code memory,cpu}. */
public final class AutoSizeText {
    private AutoSizeText() {}

    /** Parses a list of amounts. An error names {@code expected} as what else the option takes. */
    public static List<AutoSize> parse(String option, String text, String expected) {
        return Stream.of(text.split(",", -1))
                .map(word -> switch (word.strip().toLowerCase(Locale.ROOT)) {
                    case "memory" -> AutoSize.AUTO_SIZE_MEMORY;
                    case "cpu" -> AutoSize.AUTO_SIZE_CPU;
                    case "share" -> AutoSize.AUTO_SIZE_SHARE;
                    case "none" -> AutoSize.AUTO_SIZE_NONE;
                    default ->
                        throw CliException.usage(
                                Names.message(option, text, "any of memory,cpu,share; or " + expected));
                })
                .toList();
    }

    public static String format(List<AutoSize> amounts) {
        return amounts.stream()
                .map(amount -> EnumNames.shortName(amount.getValueDescriptor()).toLowerCase(Locale.ROOT))
                .collect(Collectors.joining(","));
    }
}
