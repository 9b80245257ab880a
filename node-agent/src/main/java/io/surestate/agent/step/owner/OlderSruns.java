package io.surestate.agent.step.owner;

import io.surestate.api.step.SlotRange;
import java.util.List;

/** Shows a {@link StepOwner} what the sruns up to 0.6.0 hold, which do not ask it. They take nothing more until this is closed. */
public interface OlderSruns extends AutoCloseable {
    boolean holdAnySlot();

    /** Returns the parts of the range that they hold. */
    List<SlotRange> heldIn(SlotRange range);

    /** Takes the first step number from this one on that they have not used. */
    int claimNumber(int least);

    @Override
    void close();
}
