package io.surestate.sim.openb;

import java.util.function.LongConsumer;

/** Places the pods of one run. Not thread-safe. */
interface PodPlacer extends AutoCloseable {
    /** Returns whether the pod is placed; otherwise it is dropped. Tells how many nanoseconds the decision took. */
    boolean place(OpenbPod pod, LongConsumer decided);

    /** Called after the last pod. */
    default void check() {}

    @Override
    default void close() {}
}
