package io.surestate.agent.step.owner;

import io.surestate.api.step.SlotRange;
import io.surestate.api.step.StepCounter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;

/** Probes a job's file of slots for exclusive locks while it holds {@link SlotRange#MUTEX}. Not thread-safe. */
final class SlotFile implements OlderSruns {
    /** One thread serves all jobs of the node. What lies beyond these limits counts as held. */
    private static final int RANGES_MAX = 32_768;

    private static final int SINGLE_BYTES_MAX = 16_384;

    private final FileChannel file;
    private final boolean anyHeld;
    private final Map<SlotRange, List<SlotRange>> probed = new HashMap<>();
    private long singleBytes;

    private SlotFile(FileChannel file) {
        this.file = file;
        this.anyHeld = isLocked(SlotRange.ALL_SLOTS);
    }

    /** Returns empty while an srun holds the mutex. It never waits, since a job could hold that forever. */
    static Optional<OlderSruns> open(Path path) {
        try {
            FileChannel file = FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE);
            Optional<OlderSruns> opened = Optional.empty();
            try {
                if (file.tryLock(SlotRange.MUTEX.start(), SlotRange.MUTEX.size(), false) != null) {
                    opened = Optional.of(new SlotFile(file));
                }
                return opened;
            } finally {
                if (opened.isEmpty()) {
                    file.close();
                }
            }
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    @Override
    public boolean holdAnySlot() {
        return anyHeld;
    }

    @Override
    public List<SlotRange> heldIn(SlotRange range) {
        if (!anyHeld || range.size() == 0) {
            return List.of();
        }
        return probed.size() < RANGES_MAX
                ? probed.computeIfAbsent(range, this::probe)
                : probed.getOrDefault(range, List.of(range));
    }

    private List<SlotRange> probe(SlotRange range) {
        if (!isLocked(range)) {
            return List.of();
        }
        singleBytes += range.size();
        return singleBytes > SINGLE_BYTES_MAX
                ? List.of(range)
                : LongStream.range(0, range.size())
                        .mapToObj(offset -> new SlotRange(range.start() + offset, 1))
                        .filter(this::isLocked)
                        .toList();
    }

    private boolean isLocked(SlotRange range) {
        try (FileLock probe = file.tryLock(range.start(), range.size(), true)) {
            return probe == null;
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    @Override
    public int claimNumber(int least) {
        try {
            int number = Math.max(least, StepCounter.read(file));
            StepCounter.write(file, number + 1);
            return number;
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    @Override
    public void close() {
        try {
            file.close();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
