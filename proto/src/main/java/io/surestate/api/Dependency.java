package io.surestate.api;

import io.surestate.api.v1.Dependencies;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One entry of {@link Dependencies}.
 *
 * @param job name or uid of a job, or an {@link ElementName}
 * @param delayMinutes for {@link DependencyKind#AFTER}, how long after that job's start it is satisfied
 */
public record Dependency(DependencyKind kind, String job, int delayMinutes) {
    private static final Pattern DELAYED = Pattern.compile("([^+]+)\\+([0-9]{1,7})");

    public Dependency(DependencyKind kind, String job) {
        this(kind, job, 0);
    }

    public static List<Dependency> listOf(Dependencies message) {
        List<Dependency> all = new ArrayList<>();
        for (DependencyKind kind : DependencyKind.values()) {
            for (Object entry : (List<?>) message.getField(kind.field())) {
                all.add(parse(kind, (String) entry));
            }
        }
        return all;
    }

    /** Reads {@code JOB}, or for {@link DependencyKind#AFTER} also {@code JOB+MINUTES}. */
    public static Dependency parse(DependencyKind kind, String entry) {
        Matcher delayed = DELAYED.matcher(entry);
        return kind == DependencyKind.AFTER && delayed.matches()
                ? new Dependency(kind, delayed.group(1), Integer.parseInt(delayed.group(2)))
                : new Dependency(kind, entry);
    }

    public static Dependencies toMessage(List<Dependency> all) {
        return replacing(Dependencies.getDefaultInstance(), all);
    }

    /** The message with these entries instead of its own. */
    public static Dependencies replacing(Dependencies before, List<Dependency> all) {
        Dependencies.Builder message = before.toBuilder();
        for (DependencyKind kind : DependencyKind.values()) {
            message.clearField(kind.field());
        }
        all.forEach(one -> message.addRepeatedField(one.kind.field(), one.entry()));
        return message.build();
    }

    /** The same condition on another job, or on another name of this one. */
    public Dependency on(String other) {
        return new Dependency(kind, other, delayMinutes);
    }

    /** The job with the delay, as the message has it. */
    public String entry() {
        return delayMinutes == 0 ? job : job + "+" + delayMinutes;
    }

    @Override
    public String toString() {
        return kind.key() + " " + entry();
    }
}
