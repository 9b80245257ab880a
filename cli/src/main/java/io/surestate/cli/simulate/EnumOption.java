package io.surestate.cli.simulate;

import io.surestate.api.Names;
import io.surestate.command.CliException;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/** Parses option values that name enum constants. */
final class EnumOption {
    private EnumOption() {}

    /** Returns the constant that is called {@code word}. A refusal also lists the {@code others} that the option takes. */
    static <E extends Enum<E>> E of(String option, String word, E[] all, Function<E, String> label, String... others) {
        return Arrays.stream(all)
                .filter(one -> label.apply(one).equals(word))
                .findFirst()
                .orElseThrow(() -> CliException.usage(Names.message(
                        option,
                        word,
                        String.join(
                                ", ",
                                Stream.concat(Arrays.stream(all).map(label), Stream.of(others))
                                        .toList()))));
    }

    /** Parses each value, without duplicates. It skips the {@code others}, which the caller handles. */
    static <E extends Enum<E>> List<E> all(
            String option, List<String> words, E[] all, Function<E, String> label, String... others) {
        return words.stream()
                .map(String::strip)
                .filter(word -> !List.of(others).contains(word))
                .map(word -> of(option, word, all, label, others))
                .distinct()
                .toList();
    }
}
