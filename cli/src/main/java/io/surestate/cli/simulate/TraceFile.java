package io.surestate.cli.simulate;

import io.surestate.api.Names;
import io.surestate.command.CliException;
import java.nio.file.Path;
import java.util.List;

/**
 * A trace file named by a {@code FORM:FILE} option value.
 *
 * @param form its format, such as {@code swf}
 */
record TraceFile(String form, Path file) {
    static final String SWF = "swf";
    static final String PHILLY = "philly";
    static final String GAVEL = "gavel";
    static final String OPENB = "openb";

    static final String NEXTFLOW = "nextflow";
    static final String SACCT = "sacct";
    static final List<String> ALL_FORMATS = List.of(SWF, PHILLY, GAVEL, OPENB, NEXTFLOW, SACCT);
    /** Formats that compare policies. */
    static final List<String> POLICY_FORMATS = ALL_FORMATS;

    /** Formats that a user's scheduler runs on. */
    static final List<String> SCHEDULER_FORMATS = List.of(SWF, PHILLY, GAVEL, OPENB);

    /** Formats whose replay has curves. */
    static final List<String> PLOTTED_FORMATS = List.of(SWF, PHILLY, GAVEL, OPENB);
    /** Formats of queued jobs. */
    static final List<String> QUEUE_FORMATS = List.of(SWF, PHILLY, GAVEL);

    /** Formats whose queue backfills. */
    static final List<String> BACKFILL_FORMATS = List.of(SWF, PHILLY, GAVEL, SACCT);

    /** Formats of GPU gang jobs. */
    static final List<String> GANG_FORMATS = List.of(PHILLY, GAVEL);

    /** @param forms that the option takes */
    static TraceFile of(String option, String text, List<String> forms) {
        int colon = text.indexOf(':');
        String form = colon < 0 ? text : text.substring(0, colon);
        if (colon < 0 || colon == text.length() - 1 || !forms.contains(form)) {
            String expected = String.join(
                    ", ", forms.stream().map(known -> known + ":FILE").toList());
            throw CliException.usage(Names.message(option, text, expected));
        }
        return new TraceFile(form, Path.of(text.substring(colon + 1)));
    }

    /** The file's own name, for display. */
    String name() {
        Path last = file.getFileName();
        return last == null ? file.toString() : last.toString();
    }
}
