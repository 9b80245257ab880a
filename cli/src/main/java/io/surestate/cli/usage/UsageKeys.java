package io.surestate.cli.usage;

import io.surestate.command.input.Values;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;

/** Holds the values of {@code --by}. */
record UsageKeys(List<String> given) {
    static final String LABEL = "label:";

    private static final Set<String> OF_SUMS = Set.of("tenant", "user", "class", "model", "month");

    static UsageKeys of(List<String> words) {
        return new UsageKeys(words.stream()
                .map(word -> word.startsWith(LABEL) ? word : word.toLowerCase(Locale.ROOT))
                .distinct()
                .toList());
    }

    /** The cluster's sums know neither jobs nor their labels and services. */
    boolean needJobs() {
        return given.contains("job") || needLabelsOrServices();
    }

    boolean needLabelsOrServices() {
        return given.contains("service") || !labels().isEmpty();
    }

    List<String> labels() {
        return given.stream()
                .filter(key -> key.startsWith(LABEL))
                .map(key -> key.substring(LABEL.length()))
                .toList();
    }

    /** Returns the names that make up a row. Throws if the keys do not go together. */
    List<String> columns() {
        if (given.equals(List.of("job"))) {
            return List.of("job", "tenant", "user", "uid");
        }
        if (!OF_SUMS.containsAll(given)
                && !given.stream().allMatch(key -> key.matches("tenant|user|service|label:[\\w./-]+"))) {
            throw Values.bad(
                    "--by",
                    String.join(",", given),
                    "job, or any of tenant, user, class, model and month, or any of tenant, user, service and label:KEY;"
                            + " node only with --losses");
        }
        // Services of different tenants may have one name.
        return given.isEmpty() || given.contains("service")
                ? Stream.concat(given.stream(), Stream.of("tenant")).distinct().toList()
                : given;
    }
}
