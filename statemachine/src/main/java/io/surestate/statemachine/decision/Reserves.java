package io.surestate.statemachine.decision;

import io.surestate.api.v1.ClusterMeta;

/** Adds room for principals that have few to the limits on jobs, tasks, allocations, secrets and services. */
public final class Reserves {
    private static final int DIVISOR = 8;

    private Reserves() {}

    /** Returns the limit that apply enforces. The leader decides who may use the part of it that lies above the common limit. */
    public static int limit(ClusterMeta meta, int common) {
        return meta.getFeatureLevel() >= FeatureLevels.RESERVES ? common + common / DIVISOR : common;
    }
}
