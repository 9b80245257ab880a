package io.surestate.testkit.sim;

/** What a simulation may use beside plain jobs and nodes. */
public enum SimFeature {
    /** Many jobs have groups that grow and shrink, or spares. */
    ELASTIC_GANGS,
    /** One power budget covers all nodes, and keeps changing. */
    POWER_BUDGET,
    /** One fabric pool serves all nodes, and keeps changing. */
    FABRIC_POOL,
    /** Further machines form a node pool, whose provider fails in every way. */
    NODE_POOL,
    /** Budget, fabric pool and node pool are deleted and declared again while they are in use, and the node pool shrinks. */
    RESOURCE_CHANGES,
    /** Jobs are held, released, requeued, signalled and updated. */
    JOB_CHANGES,
    /** Some jobs are arrays with a throttle. */
    ARRAYS,
    /** Some jobs need the results of others. */
    INPUTS,
    /** Prologs and epilogs take longer than the time limits of some jobs. */
    HOOKS,
    /** The nodes form two NVLink domains, with so few IMEX channels that jobs wait for one. */
    IMEX_CHANNELS,
    /** Jobs with checkpoints or saved state stall, with and without suspects, and restart in place. */
    STALLS,
    /** A service is changed, scaled and rolled out, also to versions that never become ready. */
    SERVICES,
    /** Jobs have two classes, of which one preempts the other. Their nodes and limits keep changing. */
    JOB_CLASSES,
    /** Queued elements are changed alone, throttles change, and finished jobs and elements are requeued. */
    ELEMENT_CHANGES,
    /** Limits apply to external schedulers most of the time, and a quota and a reservation keep changing. */
    EXTERNAL_LIMITS,
    /** Jobs are admitted to classes with fixed limits, name several partitions, and take whole nodes. */
    CLASS_LIMITS,
    /** Some jobs forbid a second start, others roll back to earlier checkpoints, and the exits of tasks outlast a reboot. */
    RERUNS,
    /** Gangs wait for one of the domains that {@link #IMEX_CHANNELS} makes, have slices in them, and shrink by them. Whole domains are drained. */
    FEW_DOMAINS,
    /** The jobs that {@link #RERUNS} forbids a second start also ignore cordons. */
    IGNORED_CORDONS,
    /** An elastic gang has a slice in each domain of {@link #IMEX_CHANNELS}, and loses nodes to drains. The wait for a domain is limited. */
    ELASTIC_SLICES,
    /** A second tenant reclaims a changing guarantee for elastic gangs, after a minimum run time. */
    GUARANTEES,
    /** Several principals lease the same few devices, renew their leases, and try to end those of the others. */
    LEASES,
    /** The jobs of the external schedulers claim turns in the built-in queue, which are taken, declined and missed. */
    TURNS,
    /** The racks of {@link #IMEX_CHANNELS} are repartitioned into other cliques under running jobs, and merged again. */
    CLIQUE_CHANGES,
    /** Small jobs of all schedulers share named channels in the domains of {@link #IMEX_CHANNELS}. */
    NAMED_CHANNELS,
    /** Rolling maintenances repair all nodes, also by domain and with deadlines. Hooks fail, and an operator interferes. */
    MAINTENANCE,
    /** Some jobs have one name in Slurm's commands, and the dependency {@code singleton}. */
    SINGLETONS,
    /** Some jobs of one task write their checkpoints to their node's own disk. */
    LOCAL_CHECKPOINTS,
    /** Borrowers of {@link #GUARANTEES} fill the nodes for long, and the epilogs of some hang. Under {@link #POWER_BUDGET} none does. */
    SLOW_VICTIMS,
    /** Operators, a program and domains close and open nodes in any order, and health checks fail now and then. */
    CLOSURES,
    /** Some jobs have an elastic group of independent tasks, which fail and are resized, and a few have no gang beside it. */
    ROLES
}
