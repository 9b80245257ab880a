package io.surestate.server.subsystem.job;

import io.surestate.api.Names;
import io.surestate.api.limits.JobLimits;
import io.surestate.api.v1.Label;
import io.surestate.server.api.Problems;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Validates labels and a job's annotations, and sorts them by key. */
public final class LabelAdmission {
    private static final Pattern KEY = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._/-]{0,252}");
    private static final int VALUE_CHARS_MAX = 253;

    private LabelAdmission() {}

    public static Collection<Label> labels(List<Label> requested) {
        Collection<Label> sorted = sorted("labels", requested);
        for (Label label : sorted) {
            if (label.getValue().codePoints().count() > VALUE_CHARS_MAX) {
                throw Problems.invalid(Names.message(
                        "labels." + label.getKey(), label.getValue(), "at most " + VALUE_CHARS_MAX + " characters"));
            }
        }
        return sorted;
    }

    static Collection<Label> annotations(List<Label> requested) {
        Collection<Label> sorted = sorted("annotations", requested);
        sorted.forEach(note -> Problems.noNul("annotations." + note.getKey(), note.getValue()));
        Problems.range(
                "annotations characters",
                sorted.stream()
                        .mapToLong(
                                note -> note.getKey().length() + note.getValue().length())
                        .sum(),
                0,
                JobLimits.ANNOTATION_CHARS_MAX);
        return sorted;
    }

    private static Collection<Label> sorted(String field, List<Label> requested) {
        Problems.range(field + " entries", requested.size(), 0, JobLimits.LABELS_PER_JOB_MAX);
        Map<String, Label> byKey = new TreeMap<>();
        for (Label label : requested) {
            if (!KEY.matcher(label.getKey()).matches() || byKey.put(label.getKey(), label) != null) {
                throw Problems.invalid(
                        Names.message(field, label.getKey(), "a unique key of 1-253 letters, digits and ._/-"));
            }
        }
        return byKey.values();
    }
}
