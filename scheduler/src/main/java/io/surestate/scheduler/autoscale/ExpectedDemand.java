package io.surestate.scheduler.autoscale;

import java.time.Duration;

/** What the cluster's jobs are expected to hold. */
public interface ExpectedDemand {
    ExpectedDemand NONE = (resource, ahead) -> 0;

    /** Returns the expected demand in thousandths of cores or devices, or 0 if it is unknown. */
    long of(String resource, Duration ahead);
}
