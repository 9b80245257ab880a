package io.surestate.api;

import java.util.List;

/** Lists names in messages, whose length must not depend on how many there are. */
public final class NameLists {
    private static final int LISTED_MAX = 10;

    private NameLists() {}

    /** Such as {@code a, b}, or the first ten and {@code and 5 more}. */
    public static String of(List<String> names) {
        return names.size() <= LISTED_MAX
                ? String.join(", ", names)
                : String.join(", ", names.subList(0, LISTED_MAX)) + " and " + (names.size() - LISTED_MAX) + " more";
    }
}
