package io.surestate.api;

import io.surestate.api.v1.HistoryMarks;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.regex.Pattern;

/** Tells whether a job that is not found may have been deleted from the history. */
public final class Purges {
    private static final Pattern SUFFIX = Pattern.compile("[_+].*");
    private static final Pattern UID = Pattern.compile("[0-9a-f]{16}-[0-9a-f]{6}");

    private Purges() {}

    /** Returns false for a number or uid that is newer than all purged jobs. A name has no age. */
    public static boolean mayInclude(HistoryMarks marks, String id) {
        String uid = JobNumbers.toUid(SUFFIX.matcher(id).replaceFirst(""));
        return !marks.getPurgedId().isEmpty()
                && (!UID.matcher(uid).matches() || uid.compareTo(marks.getPurgedId()) <= 0);
    }

    /** Returns what to append to the message that there is no such job, which is nothing unless it may have been purged. */
    public static String hint(HistoryMarks marks, String id) {
        return mayInclude(marks, id)
                ? "; it may have been purged: the history is complete from "
                        + Instant.ofEpochMilli(marks.getPurgedMillis()).truncatedTo(ChronoUnit.SECONDS)
                : "";
    }
}
