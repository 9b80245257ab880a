package io.surestate.api.step;

import java.util.List;

/**
 * Lets a step start.
 *
 * @param nodes are in the order of the step's parts
 * @param unfinished has the numbers of the steps whose files the nodes must keep
 */
public record StepGrant(int number, List<NodeSlots> nodes, List<Integer> unfinished) {
    /** A grant ends with this empty list, also in the owner's journal, because agents and sruns of 0.8.0 read one there. */
    public static final String END = " 0";

    public static StepGrant read(WordReader in) {
        return new StepGrant(
                in.upTo(Integer.MAX_VALUE), in.list(NodeSlots::read), in.list(item -> item.upTo(Integer.MAX_VALUE)));
    }

    public String text() {
        return number + " " + WordReader.join(nodes, NodeSlots::text) + " "
                + WordReader.join(unfinished, String::valueOf) + END;
    }
}
