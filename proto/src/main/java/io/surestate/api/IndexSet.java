package io.surestate.api;

import io.surestate.api.limits.JobLimits;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Holds a set of array indices, written as in Slurm: {@code 1,3,10-20:2}. The state machine reads and writes such a text for each
 * element that changes, so the set is kept as ranges, and the cost of that does not grow with the size of a range. Immutable.
 */
public final class IndexSet {
    private static final Pattern RANGE = Pattern.compile("([0-9]{1,9})(?:-([0-9]{1,9})(?::([0-9]{1,9}))?)?");
    private static final Comparator<IndexRange> BY_FIRST = Comparator.comparingInt(IndexRange::first);

    private final List<IndexRange> ranges;
    private final int size;

    private IndexSet(IndexRange.Merger merger) {
        this.ranges = merger.ranges();
        this.size = ranges.stream().mapToInt(IndexRange::size).sum();
    }

    public static IndexSet of(IntStream indices) {
        IndexRange.Merger merger = new IndexRange.Merger();
        int[] sorted = indices.sorted().toArray();
        for (int i = 0; i < sorted.length; i++) {
            if (i == 0 || sorted[i] != sorted[i - 1]) {
                merger.add(sorted[i]);
            }
        }
        return new IndexSet(merger);
    }

    /**
     * Reads a set; the empty text is the empty set.
     *
     * @throws IllegalArgumentException with a message for the user
     */
    public static IndexSet parse(String text) {
        List<IndexRange> ranges = new ArrayList<>();
        boolean ascending = true;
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
            ascending &= ranges.isEmpty() || ranges.get(ranges.size() - 1).last() < first;
            ranges.add(new IndexRange(first, last - (last - first) % step, step));
        }
        if (!ascending) {
            return of(ranges.stream().flatMapToInt(IndexRange::stream));
        }
        IndexRange.Merger merger = new IndexRange.Merger();
        ranges.forEach(range -> merger.addAll(range.first(), range.last(), range.step()));
        return new IndexSet(merger);
    }

    private static void require(boolean holds, String text, String expected) {
        if (!holds) {
            throw new IllegalArgumentException(Names.message("array.indices", text, expected));
        }
    }

    public int size() {
        return size;
    }

    public boolean contains(int index) {
        int found = Collections.binarySearch(ranges, IndexRange.of(index), BY_FIRST);
        int before = -found - 2;
        return found >= 0 || (before >= 0 && ranges.get(before).contains(index));
    }

    /** The lowest index of a set that is not empty. */
    public int min() {
        return ranges.get(0).first();
    }

    /** The highest index of a set that is not empty. */
    public int max() {
        return ranges.get(ranges.size() - 1).last();
    }

    /** Ascending. */
    public IntStream stream() {
        return ranges.stream().flatMapToInt(IndexRange::stream);
    }

    public IndexSet minus(IndexSet other) {
        IndexRange.Merger merger = new IndexRange.Merger();
        List<IndexRange> removed =
                other.ranges.stream().flatMap(IndexRange::withoutGaps).toList();
        int next = 0;
        for (IndexRange range : ranges) {
            while (next < removed.size() && removed.get(next).last() < range.first()) {
                next++;
            }
            int from = range.first();
            for (int i = next; i < removed.size() && removed.get(i).first() <= range.last(); i++) {
                merger.addAll(from, range.stepAbove(removed.get(i).first() - 1) - range.step(), range.step());
                from = range.stepAbove(removed.get(i).last());
            }
            merger.addAll(from, range.last(), range.step());
        }
        return new IndexSet(merger);
    }

    /** The replicated state stores this text, so changing it needs a feature level. */
    @Override
    public String toString() {
        return ranges.stream().map(IndexRange::toString).collect(Collectors.joining(","));
    }
}
