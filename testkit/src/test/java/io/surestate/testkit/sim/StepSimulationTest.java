package io.surestate.testkit.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.agent.step.owner.StepOwner;
import io.surestate.api.step.NodeSlots;
import io.surestate.api.step.StepDemand;
import io.surestate.api.step.StepGrant;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Drives a {@link StepOwner} through killed sruns, lost nodes and replies, restarts of the agent and a full disk. */
@Tag("slow")
class StepSimulationTest {
    private static final int NODES = 4;
    private static final int CPUS = 4;
    private static final int GPUS = 3;

    @Test
    void noSlotHasTwoStepsAndEveryLivingSrunGetsItsTurn() {
        int started = 0;
        for (long seed = 1; seed <= 150; seed++) {
            World world = new World(seed);
            world.run();
            started += world.numbers.size();
        }
        assertThat(started).isGreaterThan(3_000);
    }

    private static final class Srun {
        private final long ticket;
        private final StepDemand demand;
        private Optional<StepGrant> grant = Optional.empty();

        /** Its launches may arrive late, also after its death. */
        private final List<NodeSlots> launches = new ArrayList<>();

        private final List<NodeSlots> processes = new ArrayList<>();
        private boolean alive = true;
        private boolean reportedEnd;
        private int arrival;

        Srun(long ticket, StepDemand demand) {
            this.ticket = ticket;
            this.demand = demand;
        }
    }

    private static final class World {
        private final long seed;
        private final Random random;
        private final List<Srun> sruns = new ArrayList<>();
        private final Set<Integer> numbers = new HashSet<>();
        private final Set<Integer> lost = new HashSet<>();
        private final Set<List<Integer>> stopFiles = new HashSet<>();
        private final List<StepOwner.Remains> replies = new ArrayList<>();
        private List<String> journal = new ArrayList<>();
        private StepOwner owner = new StepOwner(List.of(), this::append);
        private boolean faults = true;
        private int arrivals;

        World(long seed) {
            this.seed = seed;
            this.random = new Random(seed);
        }

        private void append(String line) {
            if (faults && random.nextInt(40) == 0) {
                throw new UncheckedIOException(new IOException("disk full"));
            }
            journal.add(line);
        }

        private void schedule() {
            owner.schedule(ticket ->
                    assertThat(owner.grant(ticket)).as("seed %d", seed).isPresent());
        }

        void run() {
            for (int event = 0; event < 1_500; event++) {
                try {
                    if (random.nextInt(8) == 0) {
                        disturb();
                    } else {
                        proceed();
                    }
                } catch (UncheckedIOException diskFull) {
                    // The event comes again.
                }
            }
            faults = false;
            lost.clear();
            for (int event = 0;
                    event < 200_000 && (owner.size() > 0 || sruns.stream().anyMatch(srun -> srun.alive));
                    event++) {
                proceed();
            }
            assertThat(sruns).as("seed %d", seed).noneMatch(srun -> srun.alive || !srun.processes.isEmpty());
            assertThat(owner.size()).as("seed %d", seed).isZero();
            List<Srun> served = sruns.stream()
                    .filter(srun -> srun.grant.isPresent())
                    .sorted(Comparator.comparingInt(srun -> srun.arrival))
                    .toList();
            served.stream()
                    .collect(Collectors.groupingBy(srun -> srun.demand))
                    .values()
                    .forEach(queue -> assertThat(
                                    queue.stream().map(srun -> srun.grant.get().number()))
                            .as("order, seed %d", seed)
                            .isSorted());
        }

        private <T> Optional<T> any(Stream<T> candidates) {
            List<T> all = candidates.toList();
            return all.isEmpty() ? Optional.empty() : Optional.of(all.get(random.nextInt(all.size())));
        }

        private void disturb() {
            switch (random.nextInt(12)) {
                case 0 ->
                    any(sruns.stream().filter(srun -> srun.alive && (srun.grant.isPresent() || random.nextInt(4) == 0)))
                            .ifPresent(srun -> srun.alive = false);
                case 1 -> lost.add(random.nextInt(NODES));
                case 2, 3, 4 -> lost.clear();
                case 5 -> {
                    owner = new StepOwner(List.copyOf(journal), this::append);
                    replies.clear();
                }
                case 6 -> journal = new ArrayList<>(owner.snapshot());
                case 7 -> replies.clear();
                default -> sruns.add(new Srun(sruns.size(), demand()));
            }
        }

        private StepDemand demand() {
            int split = random.nextInt(NODES);
            if (split > 0 && random.nextInt(8) == 0) {
                return new StepDemand(
                        false,
                        1_000 * split,
                        List.of(part(0, NODES)),
                        Optional.of(new NodeSlots(split, "", 0, 0, List.of())));
            }
            return new StepDemand(
                    random.nextInt(10) == 0,
                    0,
                    split > 0 && random.nextInt(4) == 0
                            ? List.of(part(0, split), part(split, NODES - split))
                            : List.of(part(split, NODES - split)));
        }

        private StepDemand.Part part(int first, int count) {
            return new StepDemand.Part(
                    List.of(new StepDemand.Need(
                            1 + random.nextInt(count), 1 + random.nextInt(CPUS), random.nextInt(GPUS + 1))),
                    List.of(new StepDemand.Nodes(first, count, "", 0, CPUS, GPUS)));
        }

        private void proceed() {
            switch (random.nextInt(7)) {
                case 0, 1 ->
                    any(sruns.stream()
                                    .filter(srun -> srun.alive
                                            && srun.grant.isEmpty()
                                            && (srun.arrival == 0
                                                    || owner.grant(srun.ticket).isPresent())))
                            .ifPresent(this::ask);
                case 2 ->
                    any(sruns.stream().filter(srun -> !srun.launches.isEmpty())).ifPresent(this::launch);
                case 3 ->
                    any(sruns.stream().filter(srun -> srun.alive && srun.grant.isPresent()))
                            .ifPresent(this::finish);
                case 4 -> notice();
                case 5 ->
                    any(owner.remains()
                                    .filter(remains ->
                                            !lost.contains(remains.slots().node())))
                            .ifPresent(this::reap);
                default ->
                    any(replies.stream()).ifPresent(reply -> {
                        replies.remove(reply);
                        owner.reaped(reply.step(), reply.slots().node());
                    });
            }
        }

        private void ask(Srun srun) {
            owner.request(srun.ticket, srun.demand, 0);
            srun.arrival = srun.arrival == 0 ? ++arrivals : srun.arrival;
            schedule();
            // An srun that does not fetch its grant in time loses it.
            if (faults && owner.grant(srun.ticket).isPresent() && random.nextInt(20) == 0) {
                owner.revoke(srun.ticket);
                srun.arrival = 0;
            }
            srun.grant = owner.grant(srun.ticket);
            srun.grant.ifPresent(grant -> {
                assertThat(numbers.add(grant.number()))
                        .as("a new number, seed %d", seed)
                        .isTrue();
                assertThat(grant.nodes().stream()
                                .map(slots ->
                                        List.of(slots.cpus(), slots.devices().size())))
                        .isEqualTo(srun.demand.parts().stream()
                                .flatMap(part -> part.needs().stream())
                                .flatMap(need ->
                                        Collections.nCopies(need.count(), List.of(need.cpus(), need.devices()))
                                                .stream())
                                .toList());
                srun.launches.addAll(grant.nodes());
            });
        }

        private void launch(Srun srun) {
            any(srun.launches.stream().filter(slots -> !lost.contains(slots.node())))
                    .ifPresent(slots -> {
                        srun.launches.remove(slots);
                        if (!stopFiles.contains(List.of(srun.grant.get().number(), slots.node()))) {
                            srun.processes.add(slots);
                        }
                        List<NodeSlots> there = sruns.stream()
                                .filter(other -> !other.demand.overlap())
                                .flatMap(other -> other.processes.stream())
                                .filter(other -> other.node() == slots.node())
                                .toList();
                        assertThat(there.stream().mapToInt(NodeSlots::cpus).sum())
                                .as("CPUs, seed %d", seed)
                                .isLessThanOrEqualTo(CPUS);
                        assertThat(there.stream().flatMap(other -> other.devices().stream()))
                                .as("GPUs, seed %d", seed)
                                .doesNotHaveDuplicates()
                                .allMatch(gpu -> gpu < GPUS);
                    });
        }

        private void finish(Srun srun) {
            any(srun.processes.stream().filter(slots -> !lost.contains(slots.node())))
                    .ifPresent(srun.processes::remove);
            srun.reportedEnd = srun.processes.isEmpty() && srun.launches.isEmpty();
            srun.alive = !srun.reportedEnd;
        }

        private void notice() {
            any(owner.delegated().filter(step -> lost.isEmpty() && !sruns.get((int) step.ticket()).alive))
                    .ifPresent(step -> {
                        // The agent of its srun has ended it.
                        sruns.get((int) step.ticket()).launches.clear();
                        sruns.get((int) step.ticket()).processes.clear();
                        owner.ended(step);
                    });
            for (long ticket : owner.tickets()) {
                Srun srun = sruns.get((int) ticket);
                if (srun.reportedEnd) {
                    owner.complete(srun.grant.get().number());
                } else if (!srun.alive) {
                    owner.cancel(ticket);
                }
            }
            schedule();
        }

        private void reap(StepOwner.Remains remains) {
            stopFiles.add(List.of(remains.step(), remains.slots().node()));
            sruns.stream()
                    .filter(srun -> srun.grant
                            .filter(grant -> grant.number() == remains.step())
                            .isPresent())
                    .forEach(srun -> {
                        assertThat(srun.alive)
                                .as("a living step is reaped, seed %d", seed)
                                .isFalse();
                        srun.processes.remove(remains.slots());
                    });
            replies.add(remains);
        }
    }
}
