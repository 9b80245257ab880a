package io.surestate.cli.resource;

import io.surestate.api.ConfigResources;
import io.surestate.api.Names;
import io.surestate.cli.CliException;
import java.util.Locale;
import java.util.Set;

/** The resource kinds as people type them. */
public final class KindName {
    private KindName() {}

    /** Accepts capitals and plurals. The server judges a kind that this build does not know. */
    public static String of(String typed) {
        String lower = typed.toLowerCase(Locale.ROOT);
        if (Set.of("job", "jobs", "node", "nodes").contains(lower)) {
            throw CliException.usage(Names.message(
                    "KIND",
                    typed,
                    String.join(", ", ConfigResources.kinds()) + "; for this, see ssctl " + lower.replace("s", "")
                            + " --help"));
        }
        return ConfigResources.kinds().stream()
                .filter(kind -> lower.equals(kind.replaceFirst("y$", "ie") + "s") || kind.equals(lower + "s"))
                .findFirst()
                .orElse(lower);
    }
}
