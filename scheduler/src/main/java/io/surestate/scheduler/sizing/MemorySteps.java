package io.surestate.scheduler.sizing;

import io.surestate.api.limits.JobLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * The memory of a task's successive attempts, ascending. The last step is the request, if there is one.
 *
 * @param bytes at least one
 */
public record MemorySteps(List<Long> bytes) {
    static final double SMALLEST_INCREASE = 1.2;

    private static final double ABOVE_LARGEST = 1.05;
    private static final long GRANULE = 16L << 20;

    /** At most this many steps lie below the request. */
    private static final int LEARNED_MAX = 3;

    /** Without a request, at most this many steps lie below the ceiling. */
    private static final int OPEN_MAX = 7;

    private static final int OPEN_FACTOR = 4;

    /**
     * @param largest the most that a task of the kind has needed
     * @param request the requested bytes, or 0
     */
    static MemorySteps of(long first, long largest, long request) {
        long ceiling = request == 0 ? JobLimits.MEMORY_BYTES_MAX : request;
        List<Long> steps = new ArrayList<>();
        long next = roundUp(first);
        while (next < ceiling && steps.size() < (request == 0 ? OPEN_MAX : LEARNED_MAX)) {
            steps.add(next);
            next = switch (steps.size()) {
                case 1 -> roundUp(second(next, largest));
                case 2 -> 2 * next;
                default -> OPEN_FACTOR * next;
            };
        }
        steps.add(ceiling);
        return new MemorySteps(steps);
    }

    /** Returns the steps for a task that has no request and little history. */
    static MemorySteps guessed(long first) {
        return new MemorySteps(LongStream.iterate(roundUp(first), step -> OPEN_FACTOR * step)
                .limit(OPEN_MAX)
                .boxed()
                .toList());
    }

    /** Returns the memory of the first retry. */
    static long second(long first, long largest) {
        return (long) Math.max(ABOVE_LARGEST * largest, SMALLEST_INCREASE * first);
    }

    static long roundUp(long bytes) {
        return Math.max(1, (bytes + GRANULE - 1) / GRANULE) * GRANULE;
    }

    /** Returns the steps that lie below a ceiling, followed by the ceiling. */
    MemorySteps upTo(long ceiling) {
        return new MemorySteps(Stream.concat(bytes.stream().filter(step -> step < ceiling), Stream.of(ceiling))
                .toList());
    }

    public long first() {
        return bytes.get(0);
    }

    /** Returns whether a task that needs this much runs more than once. */
    public boolean retries(long neededBytes) {
        return bytes.size() > 1 && first() < neededBytes;
    }

    RulePolicy.Outcome outcome(SizeSample task) {
        return new RulePolicy.Outcome(waste(task), retries(task.memoryBytes()));
    }

    /**
     * Returns the waste in byte-milliseconds: the unused memory of the attempt that succeeds and all memory of those
     * before it, each for the task's whole run time.
     */
    public double waste(SizeSample task) {
        double wasted = 0;
        int step = 0;
        for (; step < bytes.size() - 1 && bytes.get(step) < task.memoryBytes(); step++) {
            wasted += bytes.get(step);
        }
        return (wasted + Math.max(0, bytes.get(step) - task.memoryBytes())) * task.millis();
    }
}
