package io.surestate.manifest.kubernetes;

import io.surestate.manifest.dialect.ManifestException;
import io.surestate.manifest.dialect.YamlField;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Collects what a translation leaves out, so that one run names all of it. Not thread-safe. */
final class ImportReport {
    private static final int SHOWN_MAX = 100;

    private final Set<String> refusals = new LinkedHashSet<>();
    private final Consumer<String> warnings;

    ImportReport(Consumer<String> warnings) {
        this.warnings = warnings;
    }

    /** For a field without which the job would do something else. */
    void refuse(YamlField field, String expected) {
        field.ignore();
        refusals.add(field.describe("no counterpart (expected: " + expected + ")"));
    }

    void refuse(ManifestException invalid) {
        refusals.add(String.valueOf(invalid.getMessage()));
    }

    void warn(YamlField field, String remark) {
        field.ignore();
        warnings.accept(field.describe(remark));
    }

    /** Warns of each of the keys, separated by blanks, that is set. */
    void ignore(YamlField parent, String keys) {
        parent.ignore(keys).forEach(field -> warn(field, "no counterpart; ignored"));
    }

    void throwIfRefused() {
        if (!refusals.isEmpty()) {
            throw new ManifestException(refusals.stream().limit(SHOWN_MAX).collect(Collectors.joining("\n")));
        }
    }
}
