package io.surestate.scheduler.autoscale;

import java.time.Duration;

/** What the cluster's jobs are expected to hold. */
public interface ExpectedDemand {
    ExpectedDemand NONE = (resource, ahead) -> 0;

    /** In thousandths of cores or devices; 0 = unknown. */
    long of(String resource, Duration ahead);
}
