package io.surestate.slurm.step;

import com.google.common.primitives.Ints;
import io.surestate.api.StepProtocol;
import io.surestate.api.step.NodeSlots;
import io.surestate.api.step.OwnerProtocol;
import io.surestate.api.step.SlotRange;
import io.surestate.api.step.StepCounter;
import io.surestate.api.step.StepDemand;
import io.surestate.api.step.StepGrant;
import io.surestate.command.CliContext;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Takes slots in a job whose agent was older than 0.7.0 at its start, as the other sruns of that job do. Each slot is one byte
 * of a file, which srun locks. Not thread-safe.
 */
final class LockedSlots implements Slots, AutoCloseable {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(StepProtocol.SLOT_POLL_MILLIS);

    private final CliContext context;
    private final JobAllocation job;
    private final FileChannel file;
    private final List<FileLock> held = new ArrayList<>();

    LockedSlots(CliContext context, JobAllocation job) throws IOException {
        this.context = context;
        this.job = job;
        this.file = FileChannel.open(
                job.state().resolve(StepProtocol.SLOTS_FILE),
                StandardOpenOption.CREATE,
                StandardOpenOption.READ,
                StandardOpenOption.WRITE);
    }

    static boolean areUsedBy(JobAllocation job) {
        return !Files.exists(job.state().resolveSibling(OwnerProtocol.SOCKET));
    }

    @Override
    public boolean haveOwner() {
        return false;
    }

    @Override
    public Optional<StepGrant> take(StepDemand demand, Optional<Integer> seconds) throws IOException {
        for (long polls = pollsInQueue(); ; polls++) {
            Optional<StepGrant> grant = tryTake(demand);
            if (grant.isPresent()
                    || (seconds.isPresent() && POLL_INTERVAL.multipliedBy(polls).toSeconds() >= seconds.get())) {
                return grant;
            }
            if (polls == StepProtocol.SLOT_SILENT_POLLS) {
                context.err().println(StepProtocol.SLOT_WAIT_MESSAGE);
            }
            context.pause().sleep(POLL_INTERVAL);
        }
    }

    /** Returns the polls that would have fit into the step's wait before this JVM. It is one more if that wait was announced. */
    private long pollsInQueue() {
        String millis = job.variable(StepProtocol.WAITED_VARIABLE);
        long polls = millis.matches("[0-9]{1,18}") ? Long.parseLong(millis) / StepProtocol.SLOT_POLL_MILLIS : 0;
        return polls == StepProtocol.SLOT_SILENT_POLLS ? polls + 1 : polls;
    }

    private Optional<StepGrant> tryTake(StepDemand demand) throws IOException {
        FileLock turn = file.lock(SlotRange.MUTEX.start(), SlotRange.MUTEX.size(), false);
        try {
            Optional<List<NodeSlots>> nodes = demand.place(this::lockNode);
            if (nodes.isEmpty()) {
                releaseFrom(0);
                return Optional.empty();
            }
            return Optional.of(
                    new StepGrant(claimNumber(demand.leastNumber()), nodes.get(), runningSteps(job), List.of()));
        } finally {
            turn.release();
        }
    }

    /** Whoever makes the directory of a number has it. */
    private int claimNumber(int least) throws IOException {
        for (int number = Math.max(least, StepCounter.read(file)); ; number++) {
            Path directory = job.stepDirectory(job.stepId(number));
            if (directory.toFile().mkdir()) {
                Files.createFile(directory.resolve(StepProtocol.RUNNING_FILE));
                StepCounter.write(file, number + 1);
                return number;
            }
            if (!Files.isDirectory(directory)) {
                throw new IOException(directory + ": cannot be created");
            }
        }
    }

    /** Returns the numbers of the steps of this node's srun that run. */
    static List<Integer> runningSteps(JobAllocation job) {
        return Stream.of(Objects.requireNonNullElse(job.state().toFile().list(), new String[0]))
                .flatMap(name -> Stream.ofNullable(Ints.tryParse(name.substring(name.lastIndexOf('.') + 1))))
                .filter(number ->
                        Files.exists(job.stepDirectory(job.stepId(number)).resolve(StepProtocol.RUNNING_FILE)))
                .toList();
    }

    private Optional<List<Integer>> lockNode(int node, StepDemand.Nodes capacity, int cpus, int devices) {
        try {
            int before = held.size();

            List<Integer> locked = lockSlots(SlotRange.ofDevices(node, 0, capacity.devices()), devices);
            if (locked.size() == devices
                    && lockSlots(SlotRange.ofCpus(node, capacity.cpus()), cpus).size() == cpus) {
                return Optional.of(locked);
            }
            releaseFrom(before);
            return Optional.empty();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private List<Integer> lockSlots(SlotRange range, int wanted) throws IOException {
        if (wanted == 0 || lock(range.start(), wanted)) {
            return IntStream.range(0, wanted).boxed().toList();
        }
        List<Integer> taken = new ArrayList<>();
        for (int slot = 0; slot < range.size() && taken.size() < wanted; slot++) {
            if (lock(range.start() + slot, 1)) {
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
