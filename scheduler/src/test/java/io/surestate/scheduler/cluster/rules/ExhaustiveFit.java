package io.surestate.scheduler.cluster.rules;

import io.surestate.api.v1.Job;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** Tries every assignment of a taker's slots to nodes. */
final class ExhaustiveFit {
    static final int ANY_RACKS = Integer.MAX_VALUE;

    private final Model model;
    private final Amounts[] tasks;
    private final int[] gigabits;
    private final boolean[] spare;
    /** Holds the mask of the nodes that each slot could use in an empty cluster. */
    private final int[] eligible;
    /** Holds for each slot an earlier one whose rack it must share, or -1. */
    private final int[] tiedTo;
    /** Tells for each slot whether it is interchangeable with the one before it. */
    private final boolean[] repeats;

    private final int ownRacks;
    private final int[] freeCores;
    private final int[] freeGpus;
    private final int[] freeGigabits;
    private final int[] chosen;
    private int nodes;
    private int racksMax;
    /** If this is a slot, the search looks for a placement of those before it that cannot be completed. */
    private int deadEndAt = -1;

    private Predicate<Amounts> accepted = any -> true;

    ExhaustiveFit(Model model, Taker taker) {
        this.model = model;
        List<Slot> slots = taker.slots();
        Job job = taker.gang().job();
        tasks = new Amounts[slots.size()];
        gigabits = new int[slots.size()];
        spare = new boolean[slots.size()];
        eligible = new int[slots.size()];
        tiedTo = new int[slots.size()];
        repeats = new boolean[slots.size()];
        chosen = new int[slots.size()];
        freeCores = new int[model.hosts.size()];
        freeGpus = new int[model.hosts.size()];
        freeGigabits = new int[model.hosts.size()];
        int ofChannel = new Channels(model, taker).ofNamedChannel();
        ownRacks = Held.racks(taker.kept());
        List<String> ties = slots.stream().map(slot -> slot.tie(job)).toList();
        Map<String, Integer> racks = new HashMap<>();
        taker.kept().stream()
                .filter(held -> !held.slot().isSpare())
                .forEach(held -> racks.put(held.slot().tie(job), held.host().rack()));
        racks.remove("");
        for (int i = 0; i < slots.size(); i++) {
            tasks[i] = Amounts.of(slots.get(i).group());
            gigabits[i] = Host.gigabits(slots.get(i).group());
            spare[i] = slots.get(i).isSpare();
            int first = ties.indexOf(ties.get(i));
            tiedTo[i] = first < i && !ties.get(i).isEmpty() ? first : -1;
            repeats[i] = i > 0
                    && tasks[i].equals(tasks[i - 1])
                    && gigabits[i] == gigabits[i - 1]
                    && spare[i] == spare[i - 1]
                    && model.hasSameRoom(slots.get(i).group(), slots.get(i - 1).group())
                    && ties.get(i).equals(ties.get(i - 1));
            for (Host host : model.hosts) {
                List<String> pools = slots.get(i).group().getPoolsList();
                if (host.holds(tasks[i])
                        && host.hasRoomFor(slots.get(i).group())
                        && (pools.isEmpty() || pools.contains(host.pool()))
                        && racks.getOrDefault(ties.get(i), host.rack()) == host.rack()) {
                    eligible[i] |= host.bit()
                            & ofChannel
                            & model.policy.partition(taker.gang())
                            & taker.gang().nodesWithCheckpoints();
                }
            }
        }
    }

    /** Makes {@link #find} look for a placement of the first slots beside which the others do not fit. */
    ExhaustiveFit seekingDeadEnd(int firstSlots) {
        deadEndAt = firstSlots;
        repeats[firstSlots] = false;
        return this;
    }

    ExhaustiveFit withoutNetwork() {
        Arrays.fill(gigabits, 0);
        return this;
    }

    /** Returns the nodes that could hold one of the slots. */
    int eligibleNodes() {
        return Arrays.stream(eligible).reduce(0, (one, other) -> one | other);
    }

    /** Returns on how few racks the taker fits if these nodes are empty. */
    OptionalInt fewestRacks(int among) {
        return IntStream.rangeClosed(1, model.hosts.size())
                .filter(racks -> find(any -> true, among, racks, any -> true).isPresent())
                .findFirst();
    }

    boolean fitsIfEmpty(int among) {
        return find(any -> true, among, ANY_RACKS, any -> true).isPresent();
    }

    /**
     * Returns a node for each slot.
     *
     * @param gone selects, by id, the allocations that count as free
     * @param racks bounds the racks of the gang's tasks
     * @param quota judges the sum of what the slots take
     */
    Optional<List<Host>> find(Predicate<String> gone, int among, int racks, Predicate<Amounts> quota) {
        for (Host host : model.hosts) {
            freeCores[host.number()] = Host.CORES;
            freeGpus[host.number()] = host.gpus();
            freeGigabits[host.number()] = host.equipment().gigabits();
        }
        for (Gang gang : model.gangs) {
            for (Held held : gang.held()) {
                if (!gone.test(held.id())) {
                    take(
                            held.host().number(),
                            Amounts.of(held.slot().group()),
                            Host.gigabits(held.slot().group()),
                            1);
                }
            }
        }
        nodes = among;
        racksMax = racks;
        accepted = quota;
        return mayFit() && place(0, ownRacks, Amounts.ZERO)
                ? Optional.of(Arrays.stream(chosen).mapToObj(model.hosts::get).toList())
                : Optional.empty();
    }

    /** Rules out by sums alone what the search would take long to refute. */
    private boolean mayFit() {
        Amounts sum = Arrays.stream(tasks).reduce(Amounts.ZERO, Amounts::plus);
        int gpus = 0;
        for (Host host : model.hosts) {
            gpus += (nodes & host.bit()) == 0 ? 0 : freeGpus[host.number()];
        }
        return gpus >= sum.gpus()
                && IntStream.rangeClosed(sum.onA(), sum.gpus() - sum.onB())
                        .anyMatch(onA -> accepted.test(new Amounts(sum.cores(), sum.gpus(), onA, sum.gpus() - onA)));
    }

    private boolean place(int slot, int racks, Amounts taken) {
        if (slot == tasks.length) {
            return accepted.test(taken);
        }
        if (slot == deadEndAt) {
            deadEndAt = -1;
            boolean completed = place(slot, racks, taken);
            deadEndAt = slot;
            return !completed;
        }
        Amounts task = tasks[slot];
        for (int node = repeats[slot] ? chosen[slot - 1] : 0; node < freeCores.length; node++) {
            Host host = model.hosts.get(node);
            int withIt = spare[slot] ? racks : racks | 1 << host.rack();
            if ((eligible[slot] & nodes & host.bit()) == 0
                    || freeCores[node] < task.cores()
                    || freeGpus[node] < task.gpus()
                    || freeGigabits[node] < gigabits[slot]
                    || Integer.bitCount(withIt) > racksMax
                    || (tiedTo[slot] >= 0
                            && model.hosts.get(chosen[tiedTo[slot]]).rack() != host.rack())) {
                continue;
            }
            chosen[slot] = node;
            take(node, task, gigabits[slot], 1);
            boolean placed = place(slot + 1, withIt, taken.plus(Amounts.of(task.cores(), task.gpus(), host.model())));
            take(node, task, gigabits[slot], -1);
            if (placed) {
                return true;
            }
        }
        return false;
    }

    private void take(int node, Amounts task, int network, int times) {
        freeGigabits[node] -= times * network;
        freeCores[node] -= times * task.cores();
        freeGpus[node] -= times * task.gpus();
    }
}
