package io.surestate.command.input;

import io.surestate.api.Names;
import io.surestate.api.v1.JobArray;
import io.surestate.api.v1.JobType;
import io.surestate.command.CliException;
import io.surestate.manifest.hardware.HardwareException;
import io.surestate.manifest.hardware.HostList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Parses the numbers, sizes and ranges of Slurm's options; a bad one is a usage error. */
public final class Values {
    public static final long MEBIBYTE = 1L << 20;
    private static final int COUNT_MAX = 1_000_000;
    private static final Pattern SIZE = Pattern.compile("([0-9]{1,12}(?:\\.[0-9]{1,6})?)(?:([KMGT])(?:I?B|I)?)?");
    private static final Pattern ARRAY = Pattern.compile("\\[?([0-9][0-9,:-]*)]?(?:%([0-9]{1,9}))?]?");

    private Values() {}

    public static CliException bad(String option, String value, String expected) {
        return CliException.usage(Names.message(option, value, expected));
    }

    public static int count(String option, String text, int min) {
        int count = text.matches("[-+]?[0-9]{1,9}") ? Integer.parseInt(text) : Integer.MIN_VALUE;
        if (count < min || count > COUNT_MAX) {
            throw bad(option, text, "a whole number from " + min + " to " + COUNT_MAX);
        }
        return count;
    }

    /** Units are binary, and the default is M. */
    public static long bytes(String option, String text) {
        Matcher size = SIZE.matcher(text.toUpperCase(Locale.ROOT));
        if (!size.matches()) {
            throw bad(option, text, "a size such as 500M or 16G");
        }
        int power = "KMGT".indexOf(Objects.requireNonNullElse(size.group(2), "M")) + 1;
        return (long) Math.scalb(Double.parseDouble(size.group(1)), 10 * power);
    }

    public static JobType jobType(String option, String text) {
        return switch (text.toUpperCase(Locale.ROOT).replace('-', '_')) {
            case "AI_TRAINING", "TRAINING" -> JobType.JOB_TYPE_AI_TRAINING;
            case "HPC" -> JobType.JOB_TYPE_HPC;
            case "INFERENCE" -> JobType.JOB_TYPE_INFERENCE;
            case "SERVICE" -> JobType.JOB_TYPE_SERVICE;
            case "BATCH" -> JobType.JOB_TYPE_BATCH;
            default -> throw bad(option, text, "AI_TRAINING, HPC, INFERENCE, SERVICE or BATCH");
        };
    }

    /** The server checks the indices. */
    public static JobArray array(String option, String text) {
        Matcher array = ARRAY.matcher(text);
        if (!array.matches()) {
            throw bad(option, text, "indices such as 0-99, 1,3,10-20:2, or 0-99%5 for five at a time");
        }
        return JobArray.newBuilder()
                .setIndices(array.group(1))
                .setMaxRunning(array.group(2) == null ? 0 : Integer.parseInt(array.group(2)))
                .build();
    }

    /** Returns the non-empty items of a comma-separated list. */
    public static List<String> list(String text) {
        return Stream.of(text.split(",", -1))
                .map(String::strip)
                .filter(item -> !item.isEmpty())
                .toList();
    }

    public static int divideUp(long amount, int parts) {
        return (int) Math.min(Integer.MAX_VALUE, (amount + parts - 1) / parts);
    }

    /** Expands a list of nodes. */
    public static List<String> hosts(String option, String list) {
        try {
            return HostList.expand(list);
        } catch (HardwareException malformed) {
            throw bad(option, list, "names, or a list such as node[01-16,20],login1");
        }
    }
}
