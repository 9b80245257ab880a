package io.surestate.cli.slurm.batch;

import io.surestate.api.JobNumbers;
import io.surestate.api.v1.Dependencies;
import io.surestate.cli.input.Values;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;

/** Parses Slurm's dependency lists, such as {@code afterok:17:18,afterany:19_3}. */
public final class DependencyList {
    private static final String EXPECTED =
            "TYPE:JOB[:JOB...][,...] with after, afterok, afterany, afternotok or aftercorr; no ? and no +MINUTES";

    private DependencyList() {}

    /**
     * Parses a list in Slurm's form.
     *
     * @param namesakes the uids that {@code singleton} waits for
     */
    public static Dependencies parse(String option, String text, Supplier<List<String>> namesakes) {
        Dependencies.Builder all = Dependencies.newBuilder();
        String type = "afterany";
        for (String item : Values.list(text)) {
            if (item.equals("singleton")) {
                all.addAllAfterAny(namesakes.get());
                continue;
            }
            int colon = item.indexOf(':');
            type = colon < 0 ? type : item.substring(0, colon).toLowerCase(Locale.ROOT);
            for (String id : item.substring(colon + 1).split(":", -1)) {
                if (!id.matches("[a-z0-9.-]+(_[0-9]+|_\\*)?")) {
                    throw Values.bad(option, text, EXPECTED);
                }
                String job = JobNumbers.toUid(id.replace("_*", ""));
                switch (type) {
                    case "after" -> all.addAfter(job);
                    case "afterok" -> all.addAfterOk(job);
                    case "afterany" -> all.addAfterAny(job);
                    case "afternotok" -> all.addAfterNotOk(job);
                    case "aftercorr" -> all.addAfterCorresponding(job);
                    default -> throw Values.bad(option, text, EXPECTED);
                }
            }
        }
        return all.build();
    }
}
