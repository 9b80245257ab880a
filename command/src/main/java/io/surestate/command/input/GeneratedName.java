package io.surestate.command.input;

import java.util.Locale;
import java.util.random.RandomGenerator;

/** Generates names for unnamed jobs. */
public final class GeneratedName {
    private static final int STEM_CHARS_MAX = 40;
    private static final int LETTERS = 5;
    private static final String ALPHABET = "bcdfghjklmnpqrstvwxz0123456789";

    private GeneratedName() {}

    /** Derives a name such as {@code echo-x7k2p} from the program's file name. */
    public static String of(String program, RandomGenerator random) {
        return generate(program, LETTERS, random);
    }

    /** Derives a name with enough letters that thousands of live jobs of one script do not collide. */
    public static String ofMany(String program, RandomGenerator random) {
        return generate(program, 2 * LETTERS, random);
    }

    private static String generate(String program, int letters, RandomGenerator random) {
        String file = program.substring(program.lastIndexOf('/') + 1).toLowerCase(Locale.ROOT);
        String stem = file.replaceAll("[^a-z0-9]+", "-").replaceAll("^-+|-+$", "");
        if (stem.length() > STEM_CHARS_MAX) {
            stem = stem.substring(0, STEM_CHARS_MAX).replaceAll("-+$", "");
        }
        StringBuilder name = new StringBuilder(stem.isEmpty() ? "job" : stem).append('-');
        for (int i = 0; i < letters; i++) {
            name.append(ALPHABET.charAt(random.nextInt(ALPHABET.length())));
        }
        return name.toString();
    }
}
