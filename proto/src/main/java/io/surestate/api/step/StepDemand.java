package io.surestate.api.step;

import io.surestate.api.limits.JobLimits;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Describes the slots that a step needs, which is all that the agent learns of it. Equal nodes and needs are runs, so its size does not
 * grow with the job. Pure.
 *
 * @param overlap says that the step neither waits for slots nor keeps others from them
 * @param leastNumber is that of the first step of its srun's node
 * @param origin names that node, without slots, if the demand goes to the owner on another
 */
public record StepDemand(boolean overlap, int leastNumber, List<Part> parts, Optional<NodeSlots> origin) {
    private static final int NODES_MAX = JobLimits.TASKS_PER_JOB_MAX;
    private static final int CPUS_MAX = 1 << 20;
    private static final int LEAST_NUMBER_MAX = 2_000_000_000;

    /** Describes one component of a step, which takes the first of its candidates that meet its needs. */
    public record Part(List<Need> needs, List<Nodes> candidates) {
        private static Part read(WordReader in) {
            return new Part(in.list(Need::read), in.list(Nodes::read));
        }

        private String text() {
            return WordReader.join(needs, Need::text) + " " + WordReader.join(candidates, Nodes::text);
        }
    }

    /** Asks for so much on each of so many nodes. A node that has fewer CPUs gives all of them. */
    public record Need(int count, int cpus, int devices) {
        private static Need read(WordReader in) {
            return new Need(
                    (int) in.number(1, NODES_MAX), in.upTo(Integer.MAX_VALUE), in.upTo(JobLimits.DEVICES_PER_TASK_MAX));
        }

        private String text() {
            return count + " " + cpus + " " + devices;
        }
    }

    /** Describes consecutive nodes on each of which the job holds so much. {@link NodeSlots} explains group and task. */
    public record Nodes(int first, int count, String group, int firstTask, int cpus, int devices) {
        private static Nodes read(WordReader in) {
            return new Nodes(
                    in.upTo(NODES_MAX),
                    in.upTo(NODES_MAX),
                    in.name(),
                    in.upTo(NODES_MAX),
                    in.upTo(CPUS_MAX),
                    in.upTo(JobLimits.DEVICES_PER_TASK_MAX));
        }

        private String text() {
            return first + " " + count + " :" + group + " " + firstTask + " " + cpus + " " + devices;
        }
    }

    /** Knows which slots other steps have. */
    public interface FreeSlots {
        /** Returns the devices for a step on this one of some nodes, or empty unless so much is free there. */
        Optional<List<Integer>> find(int node, Nodes capacity, int cpus, int devices);
    }

    public StepDemand {
        BitSet seen = new BitSet();
        for (Part part : parts) {
            for (Nodes nodes : part.candidates()) {
                if (!seen.get(nodes.first(), nodes.first() + nodes.count()).isEmpty()) {
                    throw new IllegalArgumentException("a node is a candidate twice");
                }
                seen.set(nodes.first(), nodes.first() + nodes.count());
            }
        }
        if (parts.isEmpty() || parts.stream().anyMatch(part -> part.needs().isEmpty())) {
            throw new IllegalArgumentException("a step needs a node");
        }
    }

    public StepDemand(boolean overlap, int leastNumber, List<Part> parts) {
        this(overlap, leastNumber, parts, Optional.empty());
    }

    public static StepDemand read(WordReader in) {
        return new StepDemand(
                in.upTo(1) == 1,
                in.upTo(LEAST_NUMBER_MAX),
                in.list(Part::read),
                in.hasMore() ? Optional.of(NodeSlots.read(in)) : Optional.empty());
    }

    public String text() {
        return (overlap ? "1 " : "0 ") + leastNumber + " " + WordReader.join(parts, Part::text)
                + origin.map(node -> " " + node.text()).orElse("");
    }

    /** Counts the nodes and devices of its grant. */
    public long grantSize() {
        return parts.stream()
                .flatMap(part -> part.needs().stream())
                .mapToLong(need -> need.count() * (1L + need.devices()))
                .sum();
    }

    /** Returns the slots for all parts, or empty if one does not fit now. */
    public Optional<List<NodeSlots>> place(FreeSlots free) {
        FreeSlots usable = overlap
                ? (node, capacity, cpus, devices) ->
                        Optional.of(IntStream.range(0, devices).boxed().toList())
                : free;
        List<NodeSlots> placed = new ArrayList<>();
        for (Part part : parts) {
            if (!place(part, usable, placed)) {
                return Optional.empty();
            }
        }
        return Optional.of(placed);
    }

    private static boolean place(Part part, FreeSlots free, List<NodeSlots> placed) {
        Iterator<Need> needs = part.needs().iterator();
        Need need = needs.next();
        int missing = need.count();
        for (Nodes nodes : part.candidates()) {
            for (int at = 0; at < nodes.count(); at++) {
                int cpus = Math.min(need.cpus(), nodes.cpus());
                Optional<List<Integer>> devices = free.find(nodes.first() + at, nodes, cpus, need.devices());
                if (devices.isEmpty()) {
                    continue;
                }
                placed.add(
                        new NodeSlots(nodes.first() + at, nodes.group(), nodes.firstTask() + at, cpus, devices.get()));
                if (--missing == 0) {
                    if (!needs.hasNext()) {
                        return true;
                    }
                    need = needs.next();
                    missing = need.count();
                }
            }
        }
        return false;
    }
}
