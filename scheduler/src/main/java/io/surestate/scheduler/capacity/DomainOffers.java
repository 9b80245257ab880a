package io.surestate.scheduler.capacity;

import io.surestate.api.v1.Claim;
import io.surestate.api.v1.Resources;
import java.util.Map;

/** The amounts that sets of nodes share, such as the watts of a rack, each under a label. */
public interface DomainOffers {
    /** Whether a task with this request can need any. */
    boolean limits(Resources request);

    /** What a task needs with this claim on this node, by label. */
    Map<String, Long> needs(String node, Claim claim, Resources request);

    /** What the first task on a node needs besides, because the node has to be on for it; by label. */
    Map<String, Long> startup(String node);

    boolean concerns(String label, String node);

    /** False for the label that stands for an amount which a node lacks. */
    boolean exists(String label);

    long available(String label);

    /** Says why a job that needs this much waits. */
    String shortage(String label, long needed, long available);
}
