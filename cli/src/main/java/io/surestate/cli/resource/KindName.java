package io.surestate.cli.resource;

import io.surestate.api.ConfigResources;
import io.surestate.api.Names;
import io.surestate.api.v1.ErrorCode;
import io.surestate.client.SurestateException;
import io.surestate.command.CliException;
import io.surestate.manifest.NearestKey;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The resource kinds as people type them. */
public final class KindName {
    /** The kinds for which get and delete run another command, and which the server therefore does not list. */
    private static final List<String> OF_COMMANDS = List.of("job", "node", "allocation", "hold", "server");

    private static final int EDITS_MAX = 2;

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
                .filter(kind -> lower.equals(kind.replaceFirst("y$", "ie").replaceFirst("ss$", "sse") + "s")
                        || kind.equals(lower + "s"))
                .findFirst()
                .orElse(lower);
    }

    /** Makes a call. If the server refuses it and this build does not know a kind either, names the kinds that have own commands too. */
    static <T> T explained(List<String> kinds, Supplier<T> call) {
        try {
            return call.get();
        } catch (SurestateException refused) {
            List<String> known = Stream.concat(OF_COMMANDS.stream(), ConfigResources.kinds().stream())
                    .sorted()
                    .toList();
            String unknown = kinds.stream()
                    .filter(kind -> refused.code() == ErrorCode.ERROR_CODE_INVALID_ARGUMENT && !known.contains(kind))
                    .findFirst()
                    .orElseThrow(() -> refused);
            throw CliException.refused("INVALID_ARGUMENT: " + refused.detail().getMessage() + "\n"
                    + NearestKey.within(EDITS_MAX, unknown, known)
                            .map(nearest -> "Did you mean " + nearest + "?")
                            .orElse("There are also these kinds: " + String.join(", ", OF_COMMANDS) + "."));
        }
    }
}
