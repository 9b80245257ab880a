package io.surestate.scheduler.cluster.rules;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.Plan;
import io.surestate.scheduler.cluster.ClusterQueue;
import io.surestate.statemachine.state.ClusterState;

/** Makes a queue decide wrongly from outside, by distorting what it sees or what it plans. Without an override, it changes nothing. */
interface Defect {
    Defect NONE = new Defect() {};

    default ClusterState seen(ClusterState state) {
        return state;
    }

    default Job seen(Job job) {
        return job;
    }

    /** Acts on the queue before each of its plans. */
    default void prepare(ClusterQueue queue, ClusterState state) {}

    default Plan committed(Plan plan, ClusterState state) {
        return plan;
    }
}
