package io.surestate.scheduler.capacity;

import io.surestate.api.v1.Claim;
import io.surestate.api.v1.Resources;
import java.util.Map;

/** The power budgets and fabric pools, which sets of nodes share. Each has a label. */
public interface DomainOffers {
    /** Returns whether a task with this request can need any of them. */
    boolean limits(Resources request);

    /** Returns what a task with this claim needs on this node, by label. */
    Map<String, Long> needs(String node, Claim claim, Resources request);

    /** Returns what the first task on a node needs in addition, by label, because the node has to be on for it. */
    Map<String, Long> startup(String node);

    boolean concerns(String label, String node);

    /** Returns false for the label that stands for a fabric pool which a node does not have. */
    boolean exists(String label);

    /** Returns whether all tasks of a gang together need only what each of them does, as with a shared volume. */
    boolean isPerGang(String label);

    long available(String label);

    /** Says why a job that needs this much waits. */
    String shortage(String label, long needed, long available);
}
