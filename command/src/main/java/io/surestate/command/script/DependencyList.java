package io.surestate.command.script;

import io.surestate.api.Dependency;
import io.surestate.api.DependencyKind;
import io.surestate.api.JobNumbers;
import io.surestate.api.v1.Dependencies;
import io.surestate.api.v1.Job;
import io.surestate.command.input.Values;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Parses and prints Slurm's dependency lists, such as {@code afterok:17:18,afterany:19_3} and {@code afterok:17?after:18+5}. */
public final class DependencyList {
    private static final String EXPECTED = "TYPE:JOB[:JOB...] with after, afterok, afterany, afternotok or aftercorr,"
            + " joined either by , or by ?; +MINUTES only with after";
    private static final Pattern ENTRY = Pattern.compile("([a-z0-9.-]+(?:_[0-9]+)?)(?:_\\*)?(?:\\+([0-9]{1,7}))?");
    private static final Map<String, DependencyKind> KINDS = Map.of(
            "after", DependencyKind.AFTER,
            "afterok", DependencyKind.AFTER_OK,
            "afterany", DependencyKind.AFTER_ANY,
            "afternotok", DependencyKind.AFTER_NOT_OK,
            "aftercorr", DependencyKind.AFTER_CORRESPONDING);

    private DependencyList() {}

    /** Parses a list in Slurm's form. */
    public static Dependencies parse(String option, String text) {
        boolean any = text.contains("?");
        if (any && (text.contains(",") || text.matches("(.*\\?)?singleton(\\?.*)?"))) {
            throw Values.bad(option, text, "neither , nor singleton beside ?");
        }
        if (any && (text.startsWith("?") || text.endsWith("?") || text.contains("??"))) {
            throw Values.bad(option, text, "a dependency on both sides of each ?");
        }
        List<Dependency> all = new ArrayList<>();
        String type = "afterany";
        boolean singleton = false;
        for (String item : Values.list(text.replace('?', ','))) {
            if (item.equals("singleton")) {
                singleton = true;
                continue;
            }
            int colon = item.indexOf(':');
            type = colon < 0 ? type : item.substring(0, colon).toLowerCase(Locale.ROOT);
            DependencyKind kind = KINDS.get(type);
            for (String id : item.substring(colon + 1).split(":", -1)) {
                Matcher entry = ENTRY.matcher(id);
                if (kind == null || !entry.matches() || (entry.group(2) != null && kind != DependencyKind.AFTER)) {
                    throw Values.bad(option, text, EXPECTED);
                }
                int minutes = entry.group(2) == null ? 0 : Integer.parseInt(entry.group(2));
                all.add(new Dependency(kind, JobNumbers.toUid(entry.group(1)), minutes));
            }
        }
        return Dependency.toMessage(all).toBuilder()
                .setAny(any)
                .setSingleton(singleton)
                .build();
    }

    /** Returns the dependencies that the job still waits for, or an empty string if there are none. */
    public static String describe(Job job) {
        if (!job.getStatus().hasWaitingFor()) {
            return "";
        }
        List<Dependency> open =
                new ArrayList<>(Dependency.listOf(job.getStatus().getWaitingFor()));
        Dependencies asked = job.getSpec().getDependencies();
        boolean singleton = asked.getSingleton()
                && open.removeIf(one -> one.kind() == DependencyKind.AFTER_ANY
                        && !asked.getAfterAnyList().contains(one.job()));
        List<Dependency> never = Dependency.listOf(job.getStatus().getNeverSatisfied());
        Stream<String> named = new TreeMap<>(KINDS)
                .entrySet().stream()
                        .flatMap(type -> open.stream()
                                .filter(one -> one.kind() == type.getValue())
                                .map(one -> type.getKey() + ":"
                                        + one.on(JobNumbers.of(one.job())).entry()
                                        + (never.contains(one) ? "(failed)" : "(unfulfilled)")));
        return Stream.concat(named, singleton ? Stream.of("singleton(unfulfilled)") : Stream.empty())
                .collect(Collectors.joining(asked.getAny() ? "?" : ","));
    }
}
