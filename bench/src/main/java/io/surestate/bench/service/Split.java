package io.surestate.bench.service;

/** How a cluster is divided between replicas and training as time passes. */
interface Split {

    /** Lets one step pass under this load. */
    Shares step(int load);

    /**
     * The division during one step.
     *
     * @param ready replicas
     * @param replicas that hold GPUs, also while they load or stop
     * @param training tasks
     */
    record Shares(int ready, int replicas, int training) {}

    static Split fixed(int replicas, Assumptions assumed) {
        return load -> new Shares(replicas, replicas, assumed.places() - replicas);
    }
}
