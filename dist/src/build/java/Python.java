import static java.util.stream.Collectors.joining;

import java.util.Set;
import java.util.stream.Stream;

/** Knows the syntax that the writers of stubs share. */
final class Python {
    private static final Set<String> KEYWORDS = Set.of(
            ("and as assert async await break class continue def del elif else except finally for from global if import in is"
                            + " lambda nonlocal not or pass raise return try while with yield")
                    .split(" "));

    private Python() {}

    static boolean isName(String word) {
        return !KEYWORDS.contains(word);
    }

    /** Returns the type whose values are these strings. */
    static String literal(Stream<String> words) {
        String all = words.map(word -> '"' + word + '"').collect(joining(", "));
        return all.isEmpty() ? "_t.NoReturn" : "_t.Literal[" + all + "]";
    }
}
