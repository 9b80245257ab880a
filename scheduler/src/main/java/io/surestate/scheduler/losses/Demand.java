package io.surestate.scheduler.losses;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.function.ObjLongConsumer;
import java.util.stream.LongStream;

/** Records when jobs waited for devices, and which of them had waited longest among those that no quota held back. Immutable. */
public final class Demand {
    /** Holds the bounds of the periods in which the same jobs waited. */
    private final long[] times;

    private final List<Optional<Owner>> longest = new ArrayList<>();

    private final BitSet anyWaited = new BitSet();

    /** Holds, for each bound, the total time before it in which any job waited. */
    private final long[] waitedBefore;

    private final List<Wait> arranged;

    /**
     * One job's wait, or a part of it.
     *
     * @param since when the whole wait began
     * @param overQuota whether the job would have exceeded a maximum quota
     */
    public record Wait(long from, long to, Owner job, Optional<DeviceNeed> need, long since, boolean overQuota) {
        public Wait(long from, long to, Owner job, Optional<DeviceNeed> need) {
            this(from, to, job, need, from, false);
        }

        /** Describes the wait of a job that can take its devices wherever they are. */
        public Wait(long from, long to, Owner job) {
            this(from, to, job, Optional.empty());
        }
    }

    public Demand(List<Wait> waits) {
        arranged = waits.stream()
                .filter(wait -> wait.need().isPresent() && !wait.overQuota())
                .toList();
        times = waits.stream()
                .flatMapToLong(wait -> LongStream.of(wait.from(), wait.to()))
                .sorted()
                .distinct()
                .toArray();
        waitedBefore = new long[times.length];
        OldestWait any = new OldestWait();
        OldestWait withinQuota = new OldestWait();
        waits.forEach(any::add);
        waits.stream().filter(wait -> !wait.overQuota()).forEach(withinQuota::add);
        for (int at = 0; at < times.length; at++) {
            anyWaited.set(at, any.at(times[at]).isPresent());
            longest.add(withinQuota.at(times[at]).map(Wait::job));
            if (at > 0) {
                waitedBefore[at] = waitedBefore[at - 1] + (anyWaited.get(at - 1) ? times[at] - times[at - 1] : 0);
            }
        }
    }

    /** Returns the waits of the jobs that need their devices together. */
    List<Wait> arranged() {
        return arranged;
    }

    /** Returns the period that contains this time, or -1 if it is before all. */
    private int periodOf(long time) {
        int found = Arrays.binarySearch(times, time);
        return found >= 0 ? found : -found - 2;
    }

    private long waitedUntil(long time) {
        int at = periodOf(time);
        return at < 0 ? 0 : waitedBefore[at] + (anyWaited.get(at) ? time - times[at] : 0);
    }

    /** Returns for how much of this period any job waited. */
    long waited(long from, long to) {
        return waitedUntil(to) - waitedUntil(from);
    }

    /** Splits a period by the job that had waited longest, and passes each with its milliseconds. */
    void forEachJob(long from, long to, ObjLongConsumer<Owner> action) {
        for (int at = Math.max(0, periodOf(from)); at + 1 < times.length && times[at] < to; at++) {
            long millis = Math.min(to, times[at + 1]) - Math.max(from, times[at]);
            longest.get(at).ifPresent(job -> action.accept(job, millis));
        }
    }
}
