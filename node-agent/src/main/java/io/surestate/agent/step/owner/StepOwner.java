package io.surestate.agent.step.owner;

import io.surestate.api.step.NodeSlots;
import io.surestate.api.step.StepDemand;
import io.surestate.api.step.StepGrant;
import io.surestate.api.step.WordReader;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

/**
 * Decides the numbers, slots and order of a job's steps. It has no thread, clock or file. Not thread-safe.
 *
 * <p>A step is known by the ticket of its srun. It waits, runs, and then either {@linkplain #complete completes}, or is {@linkplain
 * #cancel cancelled} and keeps the slots of each node until that has {@linkplain #reaped reported} its processes gone. So no CPU or
 * device belongs to two steps, unless one has asked to overlap.
 *
 * <p>Each change is a line that is first given to the journal and then applied. If the journal throws, nothing has changed.
 */
public final class StepOwner {
    private static final int STEP_BYTES = 512;
    private static final int SLOT_BYTES = 48;
    private static final int DEMAND_BYTES_PER_CHARACTER = 6;

    private final Consumer<String> journal;

    /** This has all steps by ticket, in the order of their arrival. */
    private final Map<Long, Step> steps = new LinkedHashMap<>();

    /** Only steps with the same demand wait for each other, so a large step holds up no smaller one. */
    private final Map<StepDemand, Set<Step>> queues = new HashMap<>();

    private final SortedMap<Integer, Step> started = new TreeMap<>();
    private final UsedSlots used = new UsedSlots();

    /** The sruns of each node count from a number of their own, which is the key here. */
    private final SortedMap<Integer, Integer> nextNumbers = new TreeMap<>();

    private long arrivals;
    private long bytes;

    /** This is false only if no waiting step fits. */
    private boolean mayFit;

    private static final class Step {
        private final long ticket;
        private final long arrival;
        private final long sinceMillis;
        private final StepDemand demand;
        private final Map<Integer, NodeSlots> held = new LinkedHashMap<>();
        private int number = -1;
        private boolean cancelled;

        Step(long ticket, long arrival, long sinceMillis, StepDemand demand) {
            this.ticket = ticket;
            this.arrival = arrival;
            this.sinceMillis = sinceMillis;
            this.demand = demand;
        }

        boolean waits() {
            return number < 0;
        }
    }

    /** Names what only another node can tell the owner. */
    public sealed interface Question {}

    /** Names a node on which a cancelled step may still have processes. */
    public record Remains(int step, NodeSlots slots) implements Question {}

    /** Names a step whose srun is on another node. */
    public record Delegated(long ticket, NodeSlots origin) implements Question {}

    /** Takes up the state that these lines of an earlier journal describe. */
    public StepOwner(List<String> earlier, Consumer<String> journal) {
        this.journal = journal;
        earlier.forEach(this::apply);
    }

    /** Adds a step to the queue, unless it is known. Throws {@link IllegalArgumentException} if it differs from the known one. */
    public void request(long ticket, StepDemand demand, long nowMillis) {
        Step known = steps.get(ticket);
        if (known == null) {
            commit(waitLine(ticket, nowMillis, demand));
        } else if (known.cancelled || !known.demand.equals(demand)) {
            throw new IllegalArgumentException("the step has changed while it waited");
        }
    }

    /** Starts the waiting steps that fit, the earliest first, and tells of the ticket of each. */
    public void schedule(LongConsumer granted) {
        if (!mayFit) {
            return;
        }
        Queue<Step> heads = new PriorityQueue<>(Comparator.comparingLong(step -> step.arrival));
        queues.values().forEach(queue -> heads.add(queue.iterator().next()));
        while (!heads.isEmpty()) {
            Step step = heads.remove();
            if (tryStart(step)) {
                queues.getOrDefault(step.demand, Set.of()).stream().findFirst().ifPresent(heads::add);
                granted.accept(step.ticket);
            }
        }
        mayFit = false;
    }

    private boolean tryStart(Step step) {
        Optional<List<NodeSlots>> placed = step.demand.place(used::find);
        placed.ifPresent(slots -> commit(grantLine(step.ticket, nextNumber(step.demand), slots)));
        return placed.isPresent();
    }

    private int nextNumber(StepDemand demand) {
        int number = nextNumbers.getOrDefault(demand.leastNumber(), demand.leastNumber());
        while (started.containsKey(number)) {
            number++;
        }
        return number;
    }

    /** Takes back a grant with which its srun has started nothing. That srun can ask anew. */
    public void revoke(long ticket) {
        grant(ticket).ifPresent(grant -> complete(grant.number()));
    }

    /** Frees the slots of a step whose nodes have all reported its end to its srun. */
    public void complete(int number) {
        Step step = started.get(number);
        if (step != null && !step.cancelled) {
            commit("end " + step.ticket);
        }
    }

    /** Takes a step from the queue, or begins to end it on its nodes. */
    public void cancel(long ticket) {
        Step step = steps.get(ticket);
        if (step != null && !step.cancelled) {
            commit((step.waits() ? "end " : "cancel ") + ticket);
        }
    }

    /** Frees the slots of a cancelled step on a node that has reported its processes gone. */
    public void reaped(int number, int node) {
        Step step = started.get(number);
        if (step != null && step.cancelled && step.held.containsKey(node)) {
            commit(step.held.size() == 1 ? "end " + step.ticket : "free " + step.ticket + " " + node);
        }
    }

    /** Returns the grant of a step that has started and is not cancelled. */
    public Optional<StepGrant> grant(long ticket) {
        return Optional.ofNullable(steps.get(ticket))
                .filter(step -> !step.waits() && !step.cancelled)
                .map(step ->
                        new StepGrant(step.number, List.copyOf(step.held.values()), List.copyOf(started.keySet())));
    }

    /** Returns the time of the first request of a step that still waits. */
    Optional<Long> waitingSince(long ticket) {
        return Optional.ofNullable(steps.get(ticket)).filter(Step::waits).map(step -> step.sinceMillis);
    }

    /** Returns the ticket of a step that still has slots. */
    Optional<Long> ticketOf(int number) {
        return Optional.ofNullable(started.get(number)).map(step -> step.ticket);
    }

    boolean knows(long ticket) {
        return steps.containsKey(ticket);
    }

    /** Returns the tickets of the steps that must be cancelled if their srun is gone. */
    public List<Long> tickets() {
        return steps.values().stream()
                .filter(step -> !step.cancelled && step.demand.origin().isEmpty())
                .map(step -> step.ticket)
                .toList();
    }

    /** Returns the steps whose srun is on another node. The agent there ends them, and must be asked whether it has. */
    public Stream<Delegated> delegated() {
        return steps.values().stream()
                .flatMap(step -> step.demand.origin().map(origin -> new Delegated(step.ticket, origin)).stream());
    }

    /** Forgets a step of which its srun's agent has reported that it is gone from all nodes. */
    public void ended(Delegated step) {
        if (steps.containsKey(step.ticket())) {
            commit("end " + step.ticket());
        }
    }

    /** Returns the nodes that must be asked to end a step. */
    public Stream<Remains> remains() {
        return started.values().stream()
                .filter(step -> step.cancelled)
                .flatMap(step -> step.held.values().stream().map(slots -> new Remains(step.number, slots)));
    }

    public int size() {
        return steps.size();
    }

    int running() {
        return started.size();
    }

    /** Estimates the memory that the steps take once they have started. */
    long bytes() {
        return bytes + (long) SLOT_BYTES * nextNumbers.size();
    }

    static long bytesOf(StepDemand demand) {
        return STEP_BYTES
                + SLOT_BYTES * demand.grantSize()
                + (long) DEMAND_BYTES_PER_CHARACTER * demand.text().length();
    }

    /** Returns the shortest journal of the present state. */
    public List<String> snapshot() {
        List<String> lines = new ArrayList<>();
        nextNumbers.forEach((least, next) -> lines.add("next " + least + " " + next));
        for (Step step : steps.values()) {
            lines.add(waitLine(step.ticket, step.sinceMillis, step.demand));
            if (!step.waits()) {
                lines.add(grantLine(step.ticket, step.number, List.copyOf(step.held.values())));
            }
            if (step.cancelled) {
                lines.add("cancel " + step.ticket);
            }
        }
        return lines;
    }

    private static String waitLine(long ticket, long sinceMillis, StepDemand demand) {
        return "wait " + ticket + " " + sinceMillis + " " + demand.text();
    }

    private static String grantLine(long ticket, int number, List<NodeSlots> slots) {
        return "grant " + ticket + " " + number + " " + WordReader.join(slots, NodeSlots::text) + StepGrant.END;
    }

    private void commit(String line) {
        journal.accept(line);
        apply(line);
    }

    private void apply(String line) {
        WordReader in = new WordReader(line);
        String kind = in.word();
        switch (kind) {
            case "next" -> nextNumbers.put(in.upTo(Integer.MAX_VALUE), in.upTo(Integer.MAX_VALUE));
            case "wait" ->
                add(new Step(
                        in.number(0, Long.MAX_VALUE), arrivals++, in.number(0, Long.MAX_VALUE), StepDemand.read(in)));
            case "grant" -> start(named(in), in.upTo(Integer.MAX_VALUE), in.list(NodeSlots::read));
            case "cancel" -> named(in).cancelled = true;
            case "free" -> free(named(in), in.upTo(Integer.MAX_VALUE));
            case "end" -> remove(named(in));
            default -> throw new IllegalArgumentException("unknown change: " + kind);
        }
    }

    private Step named(WordReader in) {
        return Optional.ofNullable(steps.get(in.number(0, Long.MAX_VALUE)))
                .orElseThrow(() -> new IllegalArgumentException("unknown ticket"));
    }

    private void add(Step step) {
        steps.put(step.ticket, step);
        mayFit |= !queues.containsKey(step.demand);
        queues.computeIfAbsent(step.demand, first -> new LinkedHashSet<>()).add(step);
        bytes += bytesOf(step.demand);
    }

    private void start(Step step, int number, List<NodeSlots> slots) {
        dequeue(step);
        step.number = number;
        nextNumbers.merge(step.demand.leastNumber(), number + 1, Math::max);
        started.put(number, step);
        slots.forEach(ofNode -> step.held.put(ofNode.node(), ofNode));
        if (!step.demand.overlap()) {
            slots.forEach(used::take);
        }
    }

    private void free(Step step, int node) {
        NodeSlots slots = step.held.remove(node);
        if (slots != null && !step.demand.overlap()) {
            used.release(slots);
            mayFit = true;
        }
    }

    private void remove(Step step) {
        dequeue(step);
        List.copyOf(step.held.keySet()).forEach(node -> free(step, node));
        started.remove(step.number);
        steps.remove(step.ticket);
        bytes -= bytesOf(step.demand);
    }

    private void dequeue(Step step) {
        queues.computeIfPresent(step.demand, (demand, queue) -> queue.remove(step) && queue.isEmpty() ? null : queue);
    }
}
