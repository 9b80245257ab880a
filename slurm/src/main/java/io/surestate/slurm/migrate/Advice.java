package io.surestate.slurm.migrate;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/** Says what to do about each key of Slurm 24.11 that the import does not convert. All keys are in lower case. Pure. */
final class Advice {
    static final String UNKNOWN = "The import does not know this key. Check in Slurm's manual whether it affects jobs.";
    static final String MEMORY =
            "Only a default memory for each CPU can be set. Set defaultMemoryPerCpu in the class, or let a submit hook set the rest.";
    static final String GPU_SHARE =
            "A job with GPUs gets their share of the node's CPUs and memory unless it states them, and that counts towards limits. A submit hook can set other defaults.";
    static final String SHARED_CORES =
            "Jobs never share cores, and are not suspended. Tell users to request fewer cores, or a share of a GPU.";
    static final String CORDON = "Cordon the nodes with ssctl node cordon once their agents run.";
    static final String GRES =
            "Agents find GPUs. Let a discovery plug-in report the other resources; see optional/hardware.md.";
    static final String HOOK = "A submit hook can refuse or amend such jobs; see optional/submit-hook.md.";
    static final String PLACEMENT =
            "Placement chooses nodes by fit and topology. To keep jobs off some nodes, give those a partition of their own.";
    private static final String FORMULA =
            "There is no priority formula: the order is class priority, fair share, then size and age. Replay your jobs to compare.";
    private static final String BINDING =
            "A job is confined to its cores, and its tasks are not pinned. Let the MPI launcher or numactl pin them.";
    private static final String POOLS = "Node pools start and stop nodes; see optional/pools.md.";
    private static final String BUDGETS =
            "There are no budgets of hours. Watch them with ssctl usage, or refuse jobs in a submit hook.";
    private static final String ACCRUAL = "Every waiting job ages. Limit their number with submittedJobs in a class.";
    private static final String RESERVATION =
            "Use an advance reservation, or restrict the class with allow; see operate/classes.md.";
    private static final String GRACE =
            "A stopped job gets its own grace period. Tell users to ask for a warning with --signal, or to save their state.";
    private static final String OVERTIME = "A job ends at its time limit. Raise the limits, and tell users.";
    private static final String ROOT = "The agents' drivers decide which accounts run jobs; see use/isolation.md.";
    private static final String WCKEYS = "There are no WCKeys. Use a tenant for each project.";

    /** These keys of {@code slurm.conf} concern only how Slurm's daemons run, talk and keep records. */
    static final Set<String> OF_DAEMONS = Set.of(words("""
            accountingstoragebackuphost accountingstorageexternalhost accountingstoragehost accountingstorageloc
            accountingstorageparameters accountingstoragepass accountingstorageport accountingstoragetres accountingstoragetype
            accountingstorageuser accountingstoreflags accountingstorejobcomment acctgathernodefreq acctgatherenergytype
            acctgatherinterconnecttype acctgatherfilesystemtype acctgatherprofiletype authalttypes authaltparameters authinfo
            authtype backupaddr backupcontroller batchstarttimeout cachegroups clustername communicationparameters controladdr
            controlmachine credtype cryptotype dataparserparameters debugflags defaultstoragehost defaultstorageloc
            defaultstoragepass defaultstorageport defaultstoragetype defaultstorageuser eiotimeout epilogmsgtime fastschedule
            firstjobid getenvtimeout grestypes groupupdateforce groupupdatetime hashplugin jobacctgatherfrequency
            jobacctgathertype jobcomphost jobcomploc jobcompparams jobcomppass jobcompport jobcomptype jobcompuser
            jobcredentialprivatekey jobcredentialpubliccertificate launchtype logtimeformat maxdbdmsgs maxjobid maxnodecount
            messagetimeout minjobage plugindir prioritycalcperiod proctracktype reconfigflags schedulerport slurmctldaddr
            slurmctlddebug slurmctldhost slurmctldlogfile slurmctldpidfile slurmctldport slurmctldprimaryoffprog
            slurmctldprimaryonprog slurmctldsyslogdebug slurmctldtimeout slurmddebug slurmdlogfile slurmdpidfile slurmdport
            slurmdspooldir slurmdsyslogdebug slurmduser slurmschedlogfile slurmschedloglevel slurmuser srunportrange
            statesavelocation tcptimeout treewidth
            """));

    private static final Map<String, String> OF_CLUSTER = table(
            "prolog epilog prologflags prologepilogtimeout healthcheckinterval healthchecknodestate healthcheckprogram"
                    + " rebootprogram unkillablestepprogram unkillablesteptimeout completewait prepplugins prepparameters",
            "Set the hooks in the agents' configuration; see operate/nodes.md.",
            "prologslurmctld epilogslurmctld resvprolog resvepilog",
            "The servers run no such scripts. Use the submit hook or a webhook; see use/notifications.md.",
            "taskprolog taskepilog srunprolog srunepilog",
            "No script runs around a task or step. Set variables in the users' profile, and move the rest to the agents' prolog.",
            "jobsubmitplugins clifilterplugins",
            "Rewrite its rules as a submit hook; see optional/submit-hook.md.",
            "plugstackconfig",
            "SPANK plug-ins do not run. The options of pyxis are built in; move the rest to hooks, see operate/nodes.md.",
            "maildomain mailprog",
            "Set the section mail in the servers' configuration; see use/notifications.md.",
            "resumefailprogram resumeprogram resumerate resumetimeout suspendexcnodes suspendexcparts suspendexcstates"
                    + " suspendprogram suspendrate suspendtime suspendtimeout",
            POOLS,
            "topologyplugin topologyparam",
            "Placement follows the domains of the agents. Put topology.conf beside slurm.conf to get them; see use/placement.md.",
            "licenses",
            "Declare them with ssctl consumables set.",
            "privatedata",
            "Set jobVisibility; see operate/login-host.md.",
            "usepam",
            "See optional/ssh.md.",
            "mpidefault mpiparams",
            "srun chooses the MPI interface; see use/slurm.md.",
            "priorityfavorsmall priorityflags prioritymaxage priorityparameters prioritysitefactorparameters"
                    + " prioritysitefactorplugin prioritytype priorityweightage priorityweightassoc priorityweightfairshare"
                    + " priorityweightjobsize priorityweightpartition priorityweightqos priorityweighttres fairsharedampeningfactor",
            FORMULA,
            "priorityusageresetperiod",
            "Usage decays and is never reset. Choose a halfLife near the period.",
            "schedulertype schedulerparameters",
            "The scheduler always backfills, and has no such parameters. Replay your jobs to compare.",
            "schedulertimeslice",
            SHARED_CORES,
            "selecttype",
            "Jobs get cores, or whole nodes in a class with exclusive. Set that where you want it.",
            "defcpupergpu defmempergpu",
            GPU_SHARE,
            "defmempercpu defmempernode",
            MEMORY,
            "maxmempercpu maxmempernode maxtaskspernode",
            HOOK,
            "maxarraysize maxjobcount",
            "Limit waiting jobs with maxPendingJobs in tenantLimits, or submittedJobs in a class.",
            "maxstepcount",
            "The number of steps is not limited in this way; see use/slurm.md.",
            "allowspecresourcesusage",
            "Jobs cannot use cores outside resources.cores of the agent. Offer those that they need.",
            "bcastexclude bcastparameters",
            "srun --bcast is refused. Tell users to use a shared file system.",
            "burstbuffertype",
            "There are no burst buffers. Stage data in the agents' prolog and epilog, or in a job that others depend on.",
            "cpufreqdef cpufreqgovernors gpufreqdef",
            "Frequencies are not set for a job. Set them in the agents' prolog, or see optional/power.md.",
            "dependencyparameters",
            "A job whose dependency cannot hold stays pending. Users can give --kill-on-invalid-dep=yes.",
            "disablerootjobs",
            ROOT,
            "federationparameters",
            "Regions join clusters; see optional/regions.md.",
            "inactivelimit",
            "An allocation is not ended for having no steps. Set an idle policy; see operate/tenants.md.",
            "interactivestepoptions launchparameters x11parameters",
            "Steps have no such settings, salloc runs its command on the first node, and --x11 is refused. Tell users.",
            "jobacctgatherparams vsizefactor",
            "The control group of a job enforces its memory, and virtual memory is not limited. Check the users' --mem.",
            "jobcontainertype tmpfs",
            "Each job has its own /tmp unless drivers.isolateJobs is false; see use/isolation.md.",
            "jobfileappend",
            "It has no cluster-wide setting. Users can give --open-mode.",
            "jobrequeue",
            "A job waits for its lost node unless it has --requeue, and --no-requeue forbids a second run. Tell users.",
            "maxbatchrequeue requeueexit requeueexithold",
            "An exit code does not requeue a job. Users can give --attempts, or call scontrol requeue.",
            "killonbadexit waittime",
            "It has no cluster-wide setting. Users can give srun -K or -W.",
            "killwait",
            GRACE,
            "mcsplugin mcsparameters",
            "Nodes are not kept to one group of users. Set exclusive in the class, or give each group a partition.",
            "nodefeaturesplugins",
            "Nodes do not reboot to change their features. Set labels with ssctl node label.",
            "overtimelimit resvoverrun",
            OVERTIME,
            "preemptparameters preempttype",
            "Set preemptedBy in the classes; the scheduler chooses the victims. See operate/classes.md.",
            "propagateprioprocess propagateresourcelimits propagateresourcelimitsexcept",
            "A job inherits the user's limits but MEMLOCK, and no nice value. Users can give --propagate.",
            "returntoservice",
            "A node returns as soon as its agent does. Add a health check to hold it back; see operate/nodes.md.",
            "scronparameters",
            "There is no scrontab. Let cron call sbatch.",
            "slurmctldparameters slurmdparameters",
            "Most of these concern Slurm's daemons. Check those about power saving, sockets or reserved cores against the agents' configuration.",
            "slurmdtimeout",
            "A node is lost when its lease ends. Set lease in the settings; see operate/resources.md.",
            "switchtype switchparameters",
            "No network is set up for a step. Do that in the agents' prolog, or see use/network.md.",
            "taskplugin taskpluginparam",
            BINDING,
            "trackwckey",
            WCKEYS);

    private static final Map<String, String> OF_PARTITION = table(
            "allocnodes",
            "Every login host may submit to every class. Restrict the class with allow.",
            "alternate",
            "No job is redirected. Users can name several partitions.",
            "cpubind",
            BINDING,
            "defcpupergpu defmempergpu",
            GPU_SHARE,
            "defmempernode",
            MEMORY,
            "disablerootjobs",
            ROOT,
            "gracetime",
            GRACE,
            "hidden",
            "sinfo shows every partition. Restrict its use with allow.",
            "lln",
            PLACEMENT,
            "maxcpuspernode maxcpuspersocket maxmempercpu maxmempernode",
            HOOK,
            "oversubscribe shared",
            SHARED_CORES,
            "overtimelimit",
            OVERTIME,
            "powerdownonidle resumetimeout suspendtime suspendtimeout",
            POOLS,
            "priorityjobfactor",
            "There is no priority formula. Set the class's priority if it may outrank fair share.",
            "reqresv",
            RESERVATION,
            "tresbillingweights",
            "Fair share counts a user's largest share of any resource, and imported usage as CPUs. Adjust the tenants' weights.");

    private static final Map<String, String> OF_NODE = table(
            "corespeccount cpuspeclist memspeclimit",
            "An agent offers all cores and most of the memory. Keep some back with resources.cores and resources.memory.",
            "cpubind",
            BINDING,
            "restrictedcorespergpu",
            "No cores are kept for GPU jobs. Give the GPU nodes a partition with a minJob.",
            "state reason",
            CORDON,
            "threadspercore",
            "Each thread is allocated as a CPU. To offer one thread of each core, set resources.cores.",
            "tmpdisk",
            "Disk space is not allocated. Give the nodes with large disks a label.",
            "weight",
            PLACEMENT);

    /** QOS and associations have these limits in common, in the spellings of sacctmgr's tables and of its dump. */
    private static final Map<String, String> OF_ACCOUNTING = table(
            "grptresmins grptresrunmins grpwall grpcpumins grpcpurunmins maxtresmins maxtresminsperjob maxcpumins"
                    + " maxcpuminsperjob maxtresrunmins maxtresrunminspa maxtresrunminspu maxtresrunminsperaccount"
                    + " maxtresrunminsperuser",
            BUDGETS,
            "grpjobsaccrue maxjobsaccrue maxjobsaccruepa maxjobsaccruepu maxjobsaccrueperaccount maxjobsaccrueperuser",
            ACCRUAL,
            "grpjobs grpsubmit grpsubmitjobs grptres grpnodes grpcpus grpmemory maxjobs maxsubmit maxsubmitjobs maxtres"
                    + " maxtresperjob maxnodes maxnodesperjob maxcpus maxcpusperjob maxwall maxwalldurationperjob",
            "There is no such limit at this level. Set perUser, perTenant, maxJob or maxTimeLimit in a class.",
            "maxtrespernode",
            HOOK,
            "minpriothreshold minpriothresh",
            "Nodes are reserved whatever a job's priority; see use/queue.md.",
            "limitfactor",
            "A QOS does not scale a tenant's limits. Set perTenant in its class.",
            "usagefactor",
            "All usage counts alike. Limit the class, or adjust the tenants' weights.",
            "usagethres usagethreshold",
            "Usage only orders jobs, and holds none back. Set perTenant in the class.",
            "gracetime",
            GRACE,
            "priority",
            FORMULA,
            "fairshare",
            "The users of a tenant have equal shares. Give a user who needs another share a tenant of their own.",
            "partition",
            "The user may use every partition that is open to the account; see allow and deny of a class.",
            "adminlevel",
            "Name the user among the operators of the access object; see operate/login-host.md.",
            "coordinator flags",
            "An account has no coordinators. Name them among the operators, or let those do their tasks.",
            "wckeys defaultwckey",
            WCKEYS,
            "qos qoslevel defaultqos",
            "Give the table of QOS with --qos.");

    private static final Map<String, String> OF_QOS_FLAG = table(
            "overpartqos partitionmaxnodes partitionminnodes partitiontimelimit",
            "A job obeys both its partition and its QOS. Add a partition with wider limits, and this QOS in its allowQos.",
            "enforceusagethreshold",
            "Usage only orders jobs, and holds none back. Set perTenant in the class.",
            "nodecay usagefactorsafe",
            BUDGETS,
            "noreserve",
            "Nodes are reserved for the jobs of every class. Give this one a lower priority.",
            "requiresreservation",
            RESERVATION);

    private Advice() {}

    static String ofCluster(String key) {
        return OF_CLUSTER.getOrDefault(key, UNKNOWN);
    }

    static String ofPartition(String key) {
        return OF_PARTITION.getOrDefault(key, UNKNOWN);
    }

    static String ofNode(String key) {
        return OF_NODE.getOrDefault(key, UNKNOWN);
    }

    static String ofAccounting(String key) {
        return OF_ACCOUNTING.getOrDefault(key, UNKNOWN);
    }

    static String ofQosFlag(String flag) {
        return OF_QOS_FLAG.getOrDefault(flag, UNKNOWN);
    }

    /** Takes pairs of a list of keys and the advice for them. */
    private static Map<String, String> table(String... pairs) {
        Map<String, String> byKey = new HashMap<>();
        for (int at = 0; at < pairs.length; at += 2) {
            for (String key : words(pairs[at])) {
                byKey.put(key, pairs[at + 1]);
            }
        }
        return Map.copyOf(byKey);
    }

    private static String[] words(String text) {
        return text.strip().split("\\s+", -1);
    }
}
