package io.surestate.cli.simulate;

import io.surestate.command.CliException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Checks that the given options apply to the workload format. Not thread-safe. */
final class OptionValidator {
    private final Map<String, List<String>> forms = new LinkedHashMap<>();

    /** Records an option if it was given. */
    OptionValidator note(String option, boolean used, List<String> belongsTo) {
        if (used) {
            forms.put(option, belongsTo);
        }
        return this;
    }

    /** Returns a validator of the other options. */
    OptionValidator except(String... options) {
        OptionValidator rest = new OptionValidator();
        rest.forms.putAll(forms);
        rest.forms.keySet().removeAll(List.of(options));
        return rest;
    }

    /** Refuses the first option that is for other forms. */
    void check(String form) {
        forms.forEach((option, belongsTo) -> {
            if (!belongsTo.contains(form)) {
                throw CliException.usage(option + ": not for workloads of form " + form + " (expected: "
                        + String.join(", ", belongsTo) + ")");
            }
        });
    }

    /** Refuses the first option, where another takes none. */
    void checkNoneWith(String other) {
        forms.keySet().forEach(option -> {
            throw CliException.usage(option + ": given with " + other + " (expected: one of them)");
        });
    }

    /** Refuses the first option, where there is no workload. */
    void checkNone() {
        forms.forEach((option, belongsTo) -> {
            throw CliException.usage(option + ": given without a workload (expected: with --workload of form "
                    + String.join(", ", belongsTo) + ")");
        });
    }
}
