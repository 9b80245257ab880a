package io.surestate.api;

import io.surestate.api.limits.JobLimits;
import java.util.Arrays;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** A set of array indices, written as in Slurm: {@code 1,3,10-20:2}. Immutable. */
public final class IndexSet {
    private static final Pattern RANGE = Pattern.compile("([0-9]{1,9})(?:-([0-9]{1,9})(?::([0-9]{1,9}))?)?");

    private final int[] sorted;

    private IndexSet(int[] sorted) {
        this.sorted = sorted;
    }

    public static IndexSet of(IntStream indices) {
        int[] all = indices.sorted().toArray();
        return new IndexSet(IntStream.range(0, all.length)
                .filter(at -> at == 0 || all[at] != all[at - 1])
                .map(at -> all[at])
                .toArray());
    }

    /**
     * Reads a set; the empty text is the empty set.
     *
     * @throws IllegalArgumentException with a message for the user
     */
    public static IndexSet parse(String text) {
        IntStream.Builder indices = IntStream.builder();
        long count = 0;
        for (String part : text.isEmpty() ? new String[0] : text.split(",", -1)) {
            Matcher range = RANGE.matcher(part.strip());
            require(range.matches(), text, "indices and ranges, such as 0-99 or 1,3,10-20:2");
            int first = Integer.parseInt(range.group(1));
            int last = range.group(2) == null ? first : Integer.parseInt(range.group(2));
            int step = range.group(3) == null ? 1 : Integer.parseInt(range.group(3));
            require(first <= last && step > 0, part, "an ascending range with a step of at least 1");
            require(last <= JobLimits.ARRAY_INDEX_MAX, part, "indices up to " + JobLimits.ARRAY_INDEX_MAX);
            count += (last - first) / step + 1;
            require(
                    count <= JobLimits.ARRAY_ELEMENTS_MAX,
                    text,
                    "at most " + JobLimits.ARRAY_ELEMENTS_MAX + " elements");
            for (int index = first; index <= last; index += step) {
                indices.add(index);
            }
        }
        return of(indices.build());
    }

    private static void require(boolean holds, String text, String expected) {
        if (!holds) {
            throw new IllegalArgumentException(Names.message("array.indices", text, expected));
        }
    }

    public int size() {
        return sorted.length;
    }

    public boolean contains(int index) {
        return Arrays.binarySearch(sorted, index) >= 0;
    }

    /** The lowest index of a set that is not empty. */
    public int min() {
        return sorted[0];
    }

    /** The highest index of a set that is not empty. */
    public int max() {
        return sorted[sorted.length - 1];
    }

    /** Ascending. */
    public IntStream stream() {
        return Arrays.stream(sorted);
    }

    public IndexSet minus(IndexSet other) {
        return new IndexSet(stream().filter(index -> !other.contains(index)).toArray());
    }

    /** The replicated state stores this text, so changing it needs a feature level. */
    @Override
    public String toString() {
        StringJoiner text = new StringJoiner(",");
        int first = 0;
        while (first < sorted.length) {
            int step = first + 1 < sorted.length ? sorted[first + 1] - sorted[first] : 0;
            int last = first;
            while (last + 1 < sorted.length && sorted[last + 1] - sorted[last] == step) {
                last++;
            }
            boolean range = step == 1 || last - first >= 2;
            text.add(sorted[first] + (range ? "-" + sorted[last] + (step == 1 ? "" : ":" + step) : ""));
            first = (range ? last : first) + 1;
        }
        return text.toString();
    }
}
