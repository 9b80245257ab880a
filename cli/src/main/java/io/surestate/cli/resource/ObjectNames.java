package io.surestate.cli.resource;

import io.surestate.api.Names;
import io.surestate.api.v1.ResourceRef;
import io.surestate.command.CliException;
import java.util.List;
import java.util.Locale;

/** Reads the objects that a command line names. */
final class ObjectNames {
    private ObjectNames() {}

    /** From {@code KIND NAME...} or {@code KIND/NAME...}; none for a kind alone. */
    static List<ResourceRef> references(List<String> words) {
        if (words.isEmpty() || words.get(0).contains("/")) {
            return words.stream().map(ObjectNames::path).toList();
        }
        return words.stream().skip(1).map(name -> reference(words.get(0), name)).toList();
    }

    private static ResourceRef path(String word) {
        int slash = word.indexOf('/');
        if (slash < 0) {
            throw CliException.usage(Names.message("object", word, "KIND/NAME, like the first"));
        }
        return reference(word.substring(0, slash), word.substring(slash + 1));
    }

    private static ResourceRef reference(String kind, String name) {
        String known = KindName.of(kind);
        // Rules are named by their job type, which other commands take in any case.
        return ResourceRef.newBuilder()
                .setKind(known)
                .setName(known.equals("rules") ? name.toUpperCase(Locale.ROOT).replace('-', '_') : name)
                .build();
    }
}
