package io.surestate.slurm.step;

import com.google.common.primitives.Ints;
import io.surestate.api.StepProtocol;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * Divides a job's CPUs and GPUs among concurrent steps. Each is one byte of a file, which srun locks, so the kernel
 * frees it however srun ends. Not thread-safe.
 */
final class Slots implements AutoCloseable {
    private static final long PER_KIND = StepProtocol.SLOTS_PER_KIND;
    private static final int NUMBER_DIGITS = 10;

    private final FileChannel file;
    private final boolean overlap;
    private final List<FileLock> held = new ArrayList<>();

    /** Describes a step's part of one node; {@code gpus} are indexes among the job's there. */
    record Share(JobAllocation.Host host, List<Integer> ranks, int cpus, List<Integer> gpus) {
        int tasks() {
            return ranks.size();
        }

        /** Returns, for each rank of a step, the position of its node among these. */
        static List<Integer> nodeOfEachRank(List<Share> shares) {
            Integer[] nodes = new Integer[shares.stream().mapToInt(Share::tasks).sum()];
            for (int node = 0; node < shares.size(); node++) {
                for (int rank : shares.get(node).ranks()) {
                    nodes[rank] = node;
                }
            }
            return List.of(nodes);
        }
    }

    /**
     * Opens the job's file of slots.
     *
     * @param overlap whether to ignore other steps
     */
    Slots(Path state, boolean overlap) throws IOException {
        this.file = FileChannel.open(
                state.resolve(StepProtocol.SLOTS_FILE),
                StandardOpenOption.CREATE,
                StandardOpenOption.READ,
                StandardOpenOption.WRITE);
        this.overlap = overlap;
    }

    /** Takes all that the step needs, or nothing. */
    List<Share> tryTake(List<StepRequest> components) throws IOException {
        FileLock turn = file.lock(0, 1, false);
        try {
            List<Share> shares = new ArrayList<>();
            for (StepRequest request : components) {
                if (!take(request, shares)) {
                    releaseFrom(0);
                    return List.of();
                }
            }
            return shares;
        } finally {
            turn.release();
        }
    }

    /** Returns the first number from the last one on that can be claimed. The content of the file is the next to try. */
    int nextNumber(int least, IntPredicate claim) throws IOException {
        FileLock turn = file.lock(0, 1, false);
        try {
            ByteBuffer content = ByteBuffer.allocate(NUMBER_DIGITS);
            String stored =
                    new String(content.array(), 0, Math.max(0, file.read(content, 0)), StandardCharsets.US_ASCII);
            int number = Math.max(least, Objects.requireNonNullElse(Ints.tryParse(stored), 0));
            while (!claim.test(number)) {
                number++;
            }
            file.write(StandardCharsets.US_ASCII.encode(Integer.toString(number + 1)), 0);
            return number;
        } finally {
            turn.release();
        }
    }

    private boolean take(StepRequest request, List<Share> shares) throws IOException {
        int first = shares.size();
        int firstRank = shares.stream().mapToInt(Share::tasks).sum();
        for (JobAllocation.Host host : request.candidates()) {
            int tasks = request.ranks().get(shares.size() - first).size();
            int cpus = (int) Math.min(host.cpus(), (long) tasks * request.cpusPerTask());
            int before = held.size();
            long start = 1 + 2 * PER_KIND * host.index();
            List<Integer> gpus = take(start + PER_KIND, Math.max(host.gpus(), request.npus()), request.gpusFor(tasks));
            if (gpus.size() < request.gpusFor(tasks)
                    || take(start, host.cpus(), cpus).size() < cpus) {
                releaseFrom(before);
                continue;
            }
            shares.add(new Share(
                    host,
                    request.ranks().get(shares.size() - first).stream()
                            .map(rank -> firstRank + rank)
                            .toList(),
                    cpus,
                    gpus));
            if (shares.size() - first == request.ranks().size()) {
                return true;
            }
        }
        return false;
    }

    private List<Integer> take(long start, int existing, int wanted) throws IOException {
        if (overlap || wanted == 0 || lock(start, wanted)) {
            return IntStream.range(0, wanted).boxed().toList();
        }
        List<Integer> taken = new ArrayList<>();
        for (int slot = 0; slot < existing && taken.size() < wanted; slot++) {
            if (lock(start + slot, 1)) {
                taken.add(slot);
            }
        }
        return taken;
    }

    private boolean lock(long position, int size) throws IOException {
        FileLock lock = file.tryLock(position, size, false);
        return lock != null && held.add(lock);
    }

    private void releaseFrom(int first) throws IOException {
        while (held.size() > first) {
            held.remove(held.size() - 1).release();
        }
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
