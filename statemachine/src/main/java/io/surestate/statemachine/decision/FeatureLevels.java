package io.surestate.statemachine.decision;

import io.surestate.api.DeviceCondition;
import io.surestate.api.v1.ClusterMeta;
import java.util.function.Predicate;

/** Defines the levels of apply behaviour. What a level does is frozen; a change of behaviour is a new handler from a new level. */
public final class FeatureLevels {
    /** A cluster that never raised its level has this one. */
    public static final int FIRST = 1;
    /** Holds that ended do not count towards the holds of a tenant. */
    public static final int ONLY_ACTIVE_HOLDS_COUNT = 2;
    /** History is counted, and deleted beyond its limits. */
    public static final int HISTORY_LIMITS = 2;
    /** Timestamps follow the leader's wall clock instead of cluster time. */
    public static final int WALL_CLOCK_TIMESTAMPS = 3;

    /** Every conflict has a revision to wait for, or is marked permanent. */
    public static final int CONFLICT_ADVICE = 3;

    /** A gang that is placed reserves its MASTER_PORT. */
    public static final int RESERVED_MASTER_PORTS = 4;

    /** Reasons, events and conflicts use the current wording of {@link StoredText}. */
    public static final int STANDARD_WORDING = 4;

    /** Tokens and revocations are stored. */
    public static final int TOKENS = 5;

    /** The limit on holds counts per principal instead of per tenant. */
    public static final int HOLDS_PER_PRINCIPAL = 5;

    /** A job is not retried after a task that a node's configuration does not permit. */
    public static final int DENIED_TASKS_FAIL_JOB = 5;

    /** Jobs have time limits, deadlines, dependencies and arrays, and can be held. */
    public static final int BATCH_JOBS = 6;

    /** Tenants, advance reservations and queue settings are stored, and so are a job's allocation time and predicted run time. */
    public static final int TENANTS = 7;

    /** Jobs record where their type comes from, and the type INFERENCE exists. */
    public static final int JOB_TYPES = 8;

    /** An exclusive task can claim all devices of its node. */
    public static final int ALL_DEVICES = 8;

    /** Jobs record the nodes on which they failed, and nodes the jobs that failed at start. */
    public static final int FAILED_NODES = 8;

    /** An array may succeed if any of its elements does. */
    public static final int ARRAY_SUCCEEDS_ON_ANY = 8;

    /** Objects of every resource kind are put and deleted by the same commands, and record their revision. */
    public static final int RESOURCE_KINDS = 8;

    /** Tenants have limits on pending jobs, priority and time limits. */
    public static final int TENANT_LIMITS = 8;

    /** Failed hooks cordon nodes, repairs and changed labels are stored, and lost nodes can be removed. */
    public static final int NODE_HEALTH = 8;

    /** An ended task keeps its measured use. */
    public static final int TASK_USAGE = 8;

    /** Tenants can have an idle policy. */
    public static final int IDLE_POLICY = 8;

    /** Jobs can name images in registries and init containers, and record the digests of their tags. */
    public static final int REGISTRY_IMAGES = 8;

    /** Tenants have secrets, and jobs can refer to them. */
    public static final int SECRETS = 8;
    /** Attestation policies and verdicts are stored, and trusted jobs need a verdict. */
    public static final int ATTESTATION = 8;

    /** Jobs and tenants can be isolated, and the allocations of an isolated job record its source ports. */
    public static final int NETWORK_SEGMENTS = 8;

    /** Tenants can opt in to pre-allocation. */
    public static final int PREALLOCATION = 8;

    /** Jobs and tenants can ask for learned sizes, and a job that fails with one is retried larger. */
    public static final int AUTO_SIZE = 8;

    /** Power budgets and fabric pools are amounts of the ledger, and allocations have power caps and pooled amounts. */
    public static final int DOMAIN_AMOUNTS = 8;

    /** Nodes can belong to pools that switch them on and off, and jobs can name pools. */
    public static final int NODE_POOLS = 8;

    /** Jobs can request the memory of NUMA nodes without CPUs. */
    public static final int EXPANSION_MEMORY = 8;

    /** Device requests can require capabilities. */
    public static final int DEVICE_CAPABILITIES = 8;

    /** The time limit and priority of a live job can be changed, and it can be requeued and signalled. */
    public static final int JOB_CHANGES = 8;

    /** Regions can be registered, and run each other's jobs. */
    public static final int REGIONS = 8;

    /** A task is not placed on a node with a condition under which it could not use its accelerators. */
    public static final int DEVICE_CONDITIONS = 9;

    /** SEV-SNP policies can require launch versions, the alias check and mitigations. */
    public static final int SNP_LAUNCH_RULES = 9;

    /** Tasks, jobs and their events record an end code. */
    public static final int END_CODES = 9;

    /** A time limit counts from the start of the tasks, and an attempt is decided when its programs exit, before their epilog. */
    public static final int PROGRAM_TIME = 9;

    /** Units, consumables, rules, history limits and queue settings are resource kinds. */
    public static final int METADATA_KINDS = 9;

    /** A put accepts a reservation that has ended, and any reservation while the cluster has no nodes. */
    public static final int RESTORED_RESERVATIONS = 9;

    /** Pools switch faulty nodes off and avoid them, and a template can state power, domains and attestation. */
    public static final int BOOT_FAULTS = 9;

    /** The start and the end of a job store the calls of its webhooks, until the leader has made them. */
    public static final int STORED_DELIVERIES = 9;

    /** Jobs in peer regions can be changed, a hold withdraws a nomination, and a new time limit respects the deadline of each element. */
    public static final int CHANGES_REACH_ALL_ELEMENTS = 9;

    /** A node pool or region cannot be deleted while waiting jobs name it. */
    public static final int DELETION_GUARDS = 9;

    /** A job can have a stall policy, and a stall ends its attempt. */
    public static final int STALLS = 9;
    /** A job with several GPU tasks gets an IMEX channel of its own in each NVLink domain. */
    public static final int IMEX_CHANNELS = 9;

    /** Jobs reserve named ports. */
    public static final int NAMED_PORTS = 9;

    /** History records when the devices of nodes become usable or cease to be. */
    public static final int CAPACITY_HISTORY = 9;

    /** After a failure, a gang with checkpoints keeps its healthy allocations for its next attempt. */
    public static final int RESTART_IN_PLACE = 9;

    /** Nominations are evaluated again when a budget or fabric pool is changed or deleted. */
    public static final int REDEFINED_DOMAINS = 9;

    /** Services submit replicas, and no voluntary stop breaks their {@code minReady}. */
    public static final int SERVICES = 9;

    /** Tenants name Unix members, the role {@code member} exists, and services and secrets can be private. */
    public static final int MEMBERS = 10;

    /** A task that has ended keeps the records of its steps. */
    public static final int STEP_RECORDS = 10;

    /** A service keeps a fallback beside a new stable version, promotes none without replicas, and keeps its restart when applied again. */
    public static final int SERVICE_FALLBACK = 10;

    /** A job records who cancelled, signalled, changed or requeued it, and a restart keeps the owner of a service. */
    public static final int ACTING_PRINCIPALS = 10;

    /** The node condition {@code rdma} keeps GPU tasks away. */
    public static final int RDMA_CONDITION = 10;

    /** Jobs have classes, nodes list their partitions, and fair share can extend to users and to imported usage. */
    public static final int JOB_CLASSES = 10;

    /** Queued elements and more fields of a job can be changed, and an element that is held gives up its place in its array. */
    public static final int ELEMENT_CHANGES = 10;

    /** A job that has finished can be requeued. */
    public static final int REQUEUE_FINISHED = 10;

    /** Dependencies can be alternatives or have a delay, and a job can stay pending when they cannot be satisfied. */
    public static final int DEPENDENCY_OPTIONS = 10;

    /** The time limit of a job with a minimum is lowered at its start. */
    public static final int MIN_TIME_LIMIT = 10;

    /** A run records its waits for lost nodes, and at its end how much of its work was kept. */
    public static final int RUN_RECORDS = 10;

    /** A setting applies quotas, class limits and advance reservations to the plans of external schedulers. */
    public static final int EXTERNAL_LIMITS = 10;

    /** One command cancels or updates several jobs. */
    public static final int BULK_CHANGES = 11;

    /** History has sums of usage and loses details before records. Allocations record cluster time, and capacity includes cores. */
    public static final int USAGE_SUMS = 11;

    /** The limits on live jobs, tasks, allocations, secrets and services have a reserve above them. */
    public static final int RESERVES = 11;

    /** A job records steps of the wall clock during its runs, and an array when its queued elements were cancelled. */
    public static final int ACCOUNTING_TIMES = 11;

    /** A job records for how long its earlier attempts had resources. */
    public static final int EARLIER_ATTEMPTS = 11;

    /** A gang has started even if the first report of its last program says that it has failed. */
    public static final int START_BEFORE_FAILURE = 11;

    /** A class can give whole nodes, and a plan can start a job in another of the partitions that it names. */
    public static final int CLASS_CHOICES = 11;

    /** An operator can raise the priority of a job above the limit of its tenant. */
    public static final int OPERATOR_PRIORITY = 11;

    /** A class limit on nodes counts one that several tasks share once, also for external schedulers. */
    public static final int SHARED_NODES_COUNT_ONCE = 11;

    /** The elements of an array differ in the last four digits of their numbers. */
    public static final int ELEMENT_NUMBERS = 11;

    /** The queue settings have the edition of strict Slurm mode. */
    public static final int SLURM_EDITIONS = 12;

    /** The exit of a program counts although its node was rebooted or lost before the task's final report. */
    public static final int LATE_EXITS = 12;

    /** Tasks record the checkpoint steps that they keep, and a job can roll back to one. */
    public static final int ROLLBACKS = 12;

    /** A job, a class or the cluster can make gangs wait for one domain, and a gang records when it became eligible. */
    public static final int DOMAIN_WAIT = 12;

    /** An elastic gang can shrink by domains and gives up broken slices, and a task takes the nearest spare. */
    public static final int SHRINK_BY_DOMAIN = 12;

    /** One command cordons, drains or opens several nodes. */
    public static final int BULK_CORDONS = 12;

    /** A gang that restarts in place can give up the rest of a broken slice or group, and keep the others. */
    public static final int MOVED_SLICES = 12;

    /** A node that cannot attach or detach gets no further amount of a fabric pool. */
    public static final int ATTACH_CONDITIONS = 12;

    /** A job can start on cordoned nodes, and stay on drained ones. */
    public static final int IGNORED_CORDONS = 12;

    /** An allocated device that vanishes from its node still counts against quotas. */
    public static final int VANISHED_DEVICES = 12;

    /** A job that was accepted before the hardware of a node pool was known is checked against its classes afterwards. */
    public static final int LATE_SIZE_CHECKS = 12;

    /** A job keeps the classes and the time limit that its user stated, and the time of its release. */
    public static final int STATED_REQUESTS = 12;

    /** A job that was held while it ran begins no further attempt, neither on its spares nor by a move. */
    public static final int HOLD_STOPS_RESTARTS = 12;

    /** A restore records when its backup was taken, so that the hours of running tasks stay in their periods. */
    public static final int RESTORE_POINTS = 12;

    /** The history of capacity records when the wall clock steps back. */
    public static final int CLOCK_STEP_ROWS = 12;

    /** The deadline of a drain, a budget or a lost attestation stops a gang with {@code keepFirstTask} whole if that task must go. */
    public static final int FIRST_TASK_STAYS = 13;

    /** An elastic gang that fails or stalls soon after a preemption took some of its tasks is requeued as preempted. */
    public static final int FAILURE_AFTER_PREEMPTION = 13;

    /** The rest of a broken slice stays until the scheduler has a use for its leaving. */
    public static final int BROKEN_SLICES_STAY = 13;

    /** The cluster can limit every wait for few domains, and protect the first minutes of a job. */
    public static final int MAX_DOMAIN_WAIT = 13;

    /** A task keeps its place in its tenant's guarantee through restarts in place and migrations. */
    public static final int SENIORITY = 13;

    /** The jobs of external schedulers can wait for their turn in the built-in queue. */
    public static final int TURNS = 13;

    /** A job that runs can be nominated for further tasks and spares. */
    public static final int NOMINATED_GROWTH = 13;

    /** A job that waits with nominations can be placed elsewhere instead. */
    public static final int SUPERSEDED_NOMINATIONS = 13;

    /** Apply creates the next elements of an array before another job can take their turn, and they wait from its submission. */
    public static final int NEXT_ELEMENTS = 13;

    /** A gang that restarts in place keeps the nodes of an advance reservation until its window begins, unless the scheduler finds others. */
    public static final int STAYS_UNTIL_WINDOW = 13;

    /** While a node of a nominated job is occupied, a command checks only the nominations on the nodes that it has changed. */
    public static final int LOCAL_NOMINATION_CHECKS = 13;

    /** Holds can be renewed and have fencing tokens. They and named allocations have labels and sums of usage, and obey their owners. */
    public static final int LEASES = 13;

    /** A placement on a node without an agent is refused for the node's state, whatever its epoch. */
    public static final int STATE_BEFORE_EPOCH = 13;

    /** A device whose memory a task has left taken is quarantined without counting as faulty. */
    public static final int LEFTOVER_MEMORY = 13;

    /** An uncordon or undrain ends the probations of the node's devices. */
    public static final int UNCORDON_ENDS_PROBATION = 13;

    /** The role {@code portal} exists. */
    public static final int PORTALS = 13;

    /** IMEX channels are counted for each cluster UUID, and follow a node that joins another. */
    public static final int CLUSTER_CHANNELS = 13;

    /** Jobs of a tenant can share a named IMEX channel and its NVLink domain. */
    public static final int NAMED_CHANNELS = 13;

    /** Rolling maintenance exists, with its cordons, reservations and repairs. */
    public static final int MAINTENANCE = 13;

    /** A service can replace its split replicas. */
    public static final int SPLIT_REPLICAS = 13;

    /** A job can have data sets, and then has longer to start before its time limit ends it. */
    public static final int DATA_SETS = 13;

    /** The tasks of a job can wait for the reader of their output. */
    public static final int ATTACHED_OUTPUT = 14;

    /** A job gets an event when a node deletes its files or logs, also after its end. */
    public static final int DELETION_EVENTS = 14;

    /** The event of a failed task keeps the end of its output. */
    public static final int OUTPUT_TAILS = 14;

    /** Every elastic group keeps its first task, and a failure soon after any planned loss of tasks counts as a preemption. */
    public static final int SAFE_SHRINKING = 14;

    /** Jobs record where their checkpoints are, and get no node that cannot see them. */
    public static final int CHECKPOINT_LOCATIONS = 14;

    /** A step is not committed if a task has passed over it. */
    public static final int SKIPPED_STEPS = 14;

    /** A job can wait for its owner's earlier jobs of the same name. */
    public static final int SINGLETONS = 14;

    /** Jobs and services are stored with their commands and variables encrypted. */
    public static final int SEALED_JOBS = 14;

    /** Quotas, class limits and reservations bind external schedulers without a setting. */
    public static final int EXTERNAL_LIMITS_ALWAYS = 14;

    /** Only an operator releases an operator's hold. */
    public static final int OPERATOR_HOLDS = 14;

    /** An owner cannot raise a priority or a time limit above what an operator has lowered it to. */
    public static final int OPERATOR_BOUNDS = 14;

    /** A requeue by its owner costs a job its place in the queue, and a priority that only an operator could give it. */
    public static final int OWNER_REQUEUES = 14;

    /** A job restarts in place only within the time limit of the attempt that came from the queue. */
    public static final int BOUNDED_RESTARTS = 14;

    /** A tenant's limits can bound the grace periods of its jobs. */
    public static final int GRACE_LIMITS = 14;

    /** The built-in scheduler can preempt a replica that its service needs for {@code minReady}. */
    public static final int BOUNDED_MIN_READY = 14;

    /** A job with one GPU task gets an IMEX channel too. */
    public static final int CHANNELS_FOR_ALL = 14;

    /** A job that states no CPU keeps its learned cores when it gets its request back. */
    public static final int KEPT_CORES = 14;

    /** A node's status has the room in its cache of data sets, and a refusal for lack of room uses up no attempt. */
    public static final int DATA_SET_ROOM = 14;

    /** A token can have the role {@code router}. */
    public static final int ROUTERS = 14;

    /** On nodes whose ranges have no port in common, each node gives a gang named ports of its own. */
    public static final int SEPARATE_PORT_RANGES = 14;

    /** All servers give the usage of a job with its labels and its service. */
    public static final int USAGE_BY_LABEL = 14;

    /** The template of a service can name an upload, which the servers keep for it. */
    public static final int SERVICE_UPLOADS = 14;

    /** A node with the condition {@code cgroups} takes no placement. */
    public static final int ENFORCED_LIMITS = 14;

    /** A put can expect the values of objects that have no revision. */
    public static final int EXPECTED_VALUES = 14;

    /** The sums of usage include memory. */
    public static final int SUMMED_MEMORY = 14;

    /** Only its claimant or an admin withdraws a turn, or releases its hold with a plan. The end of its job releases the hold too. */
    public static final int OWNED_TURNS = 14;

    /** A job can have children, which end with it. */
    public static final int CHILD_JOBS = 14;

    /** A node has a closure for each owner, and a maintenance keeps a record of each node's hook. */
    public static final int CLOSURES = 14;

    /** A job can start from a step of an earlier job, and its status has the directory of its checkpoints. */
    public static final int RESUMED_JOBS = 14;

    /** A task that leaves an elastic gang raises only its own attempt. */
    public static final int TASK_ATTEMPTS = 14;

    /** Each replica of a service has its own backoff. */
    public static final int REPLICA_BACKOFFS = 14;

    /** A signal can go to some of a job's tasks. */
    public static final int TASK_SIGNALS = 14;

    /** A job can have one volume of a fabric pool for all its tasks. */
    public static final int SHARED_VOLUMES = 14;

    /** All servers filter jobs by waiting, by interruption, by domains and by subtenants. */
    public static final int JOB_FILTERS = 14;

    /**
     * This is the level of the last release, and the lowest at which servers answer clients and run controllers. Only apply knows
     * the levels up to this one, because stored logs have entries of each.
     */
    public static final int OLDEST_SERVED = 13;

    /** This is the highest level whose entries this build applies, and that of new clusters. */
    public static final int NEWEST = 14;

    private FeatureLevels() {}

    /** Returns whether a cluster is new, or has at least {@link #OLDEST_SERVED}. */
    public static boolean isServed(ClusterMeta meta) {
        return meta.getClusterId().isEmpty() || meta.getFeatureLevel() >= OLDEST_SERVED;
    }

    /** Returns the conditions that the ledger heeds at this level. */
    public static Predicate<DeviceCondition> deviceConditions(int level) {
        return condition -> level >= (condition == DeviceCondition.RDMA ? RDMA_CONDITION : DEVICE_CONDITIONS);
    }
}
