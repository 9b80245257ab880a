package io.surestate.api.step;

import java.util.List;

/**
 * Lets a step start.
 *
 * @param nodes are in the order of the step's parts
 * @param unfinished has the numbers of the steps whose files the nodes must keep
 * @param locks are the bytes that stand for its slots
 */
public record StepGrant(int number, List<NodeSlots> nodes, List<Integer> unfinished, List<SlotRange> locks) {
    public static StepGrant read(WordReader in) {
        return new StepGrant(
                in.upTo(Integer.MAX_VALUE),
                in.list(NodeSlots::read),
                in.list(item -> item.upTo(Integer.MAX_VALUE)),
                in.list(SlotRange::read));
    }

    public String text() {
        return number + " " + WordReader.join(nodes, NodeSlots::text) + " "
                + WordReader.join(unfinished, String::valueOf) + " " + WordReader.join(locks, SlotRange::text);
    }
}
