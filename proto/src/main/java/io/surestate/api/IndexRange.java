package io.surestate.api;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Holds the indices from {@code first} to {@code last} in equal steps. Both ends belong to it. */
record IndexRange(int first, int last, int step) {
    static IndexRange of(int index) {
        return new IndexRange(index, index, 1);
    }

    int size() {
        return (last - first) / step + 1;
    }

    boolean contains(int index) {
        return index >= first && index <= last && (index - first) % step == 0;
    }

    /** Returns the lowest index above this one that the range would have if it had no end. */
    int stepAbove(int index) {
        return index < first ? first : index - (index - first) % step + step;
    }

    /** Splits the range into ranges of consecutive indices. */
    Stream<IndexRange> withoutGaps() {
        return step == 1 ? Stream.of(this) : stream().mapToObj(IndexRange::of);
    }

    IntStream stream() {
        return IntStream.range(0, size()).map(position -> first + position * step);
    }

    @Override
    public String toString() {
        return first == last ? Integer.toString(first) : first + "-" + last + (step == 1 ? "" : ":" + step);
    }

    /**
     * Merges ascending indices into ranges, so that equal sets get equal ranges. Each range is as long as it can be, and one with
     * gaps has at least three indices. Not thread-safe.
     */
    static final class Merger {
        private final List<IndexRange> ranges = new ArrayList<>();

        void add(int index) {
            if (!ranges.isEmpty() && index - fromEnd(1).last == fromEnd(1).step) {
                extendTo(index);
            } else if (ranges.size() > 1
                    && fromEnd(1).size() == 1
                    && fromEnd(2).size() == 1
                    && index - fromEnd(1).first == fromEnd(1).first - fromEnd(2).first) {
                int middle = ranges.remove(ranges.size() - 1).first;
                ranges.set(ranges.size() - 1, new IndexRange(fromEnd(1).first, index, index - middle));
            } else {
                ranges.add(of(index));
            }
        }

        /** Adds a range, which may be empty. After a few indices the newest range has its step, and takes the rest at once. */
        void addAll(int first, int last, int step) {
            for (int index = first; index <= last; index += step) {
                add(index);
                if (fromEnd(1).step == step) {
                    extendTo(last);
                    return;
                }
            }
        }

        private void extendTo(int last) {
            ranges.set(ranges.size() - 1, new IndexRange(fromEnd(1).first, last, fromEnd(1).step));
        }

        private IndexRange fromEnd(int position) {
            return ranges.get(ranges.size() - position);
        }

        List<IndexRange> ranges() {
            return List.copyOf(ranges);
        }
    }
}
