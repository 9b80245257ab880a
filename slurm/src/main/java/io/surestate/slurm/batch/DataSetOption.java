package io.surestate.slurm.batch;

import io.surestate.api.v1.DataSet;
import io.surestate.api.v1.TaskGroup;
import io.surestate.command.input.Submitter;
import io.surestate.command.input.Values;
import io.surestate.slurm.options.JobOption;
import io.surestate.slurm.options.SlurmOptions;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads {@code --data-set}, which {@code ssctl} and {@code sbatch} share. */
public final class DataSetOption {
    public static final String SYNTAX = "NAME=PATH@VERSION";

    /** The shell does not expand a {@code ~} within an option's word. */
    private static final Pattern HOME_OR_URL = Pattern.compile("~|[A-Za-z][A-Za-z0-9+.-]*://");

    private DataSetOption() {}

    /** Reads a list. A comma separates two data sets only if a name and {@code =} follow it. */
    public static List<DataSet> parse(String text, Submitter submitter) {
        return Stream.of(text.split(",(?=[\\w-]+=)", -1))
                .map(one -> parseOne(one, submitter))
                .toList();
    }

    /** A relative path starts at the submitter's directory. The path may contain both signs, and the version may contain {@code =}. */
    private static DataSet parseOne(String text, Submitter submitter) {
        int equals = text.indexOf('=');
        int at = text.lastIndexOf('@');
        if (equals < 1 || at <= equals + 1 || at == text.length() - 1) {
            throw Values.bad("--data-set", text, SYNTAX + ", such as weights=/models/llama@v3");
        }
        String path = text.substring(equals + 1, at);
        if (HOME_OR_URL.matcher(path).lookingAt()) {
            throw Values.bad("--data-set", path, "a path on shared storage, which is no URL and does not begin with ~");
        }
        return DataSet.newBuilder()
                .setName(text.substring(0, equals))
                .setPath(submitter.absolute(path))
                .setVersion(text.substring(at + 1))
                .build();
    }

    static void applyTo(TaskGroup.Builder group, SlurmOptions options, Submitter submitter) {
        options.get(JobOption.DATA_SET)
                .filter(text -> !text.isEmpty())
                .ifPresent(text -> group.addAllDataSets(parse(text, submitter)));
    }
}
