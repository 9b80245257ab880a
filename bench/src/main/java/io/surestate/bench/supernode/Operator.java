package io.surestate.bench.supernode;

import io.surestate.scheduler.virtual.VirtualCluster;
import io.surestate.sim.driver.ReplayDriver;
import io.surestate.sim.driver.ReplayHooks;

/** Acts on the cluster of a {@link VirtualRun} beside its scheduler. */
interface Operator extends ReplayHooks {
    Operator NONE = (cluster, driver) -> {};

    /** The run calls this once, before its first job. */
    void begin(VirtualCluster cluster, ReplayDriver driver);
}
