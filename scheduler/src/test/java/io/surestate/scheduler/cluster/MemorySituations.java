package io.surestate.scheduler.cluster;

import static io.surestate.scheduler.cluster.ObservedCluster.job;
import static io.surestate.scheduler.cluster.ObservedCluster.merged;
import static io.surestate.scheduler.cluster.ObservedCluster.on;
import static io.surestate.scheduler.cluster.ObservedCluster.with;
import static io.surestate.scheduler.cluster.TestCluster.HOUR;
import static io.surestate.scheduler.cluster.TestCluster.MINUTE;
import static io.surestate.scheduler.cluster.TestCluster.devices;

import io.surestate.api.Names;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.NodePool;
import io.surestate.api.v1.Service;
import io.surestate.scheduler.view.NodeSignals;
import io.surestate.statemachine.resource.ResourceKinds;
import io.surestate.statemachine.state.Change;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Small situations in which the queue goes wrong if its memory lacks some dependencies. Each first lets the queue remember a result. */
final class MemorySituations {
    private static final String SERVICE = "type: JOB_TYPE_SERVICE";

    /** @param dependencies names the changes, and the keys by their fields, that it needs */
    record Situation(String name, List<String> dependencies, Consumer<ObservedCluster> events) {
        @Override
        public String toString() {
            return name;
        }
    }

    private final List<Situation> all = new ArrayList<>();

    private MemorySituations() {}

    static List<Situation> all() {
        MemorySituations situations = new MemorySituations();
        situations.ofHardware();
        situations.ofNodesInService();
        situations.ofPolicy();
        situations.ofServices();
        situations.ofAllocations();
        situations.ofPreemption();
        return situations.all;
    }

    private void add(String name, String dependencies, Consumer<ObservedCluster> events) {
        all.add(new Situation(name, List.of(dependencies.split(" ")), events));
    }

    private void ofHardware() {
        add("a node is added", "NODE ALL_NODES FITS_ALL_NODES", site -> {
            site.nodes("a");
            site.run(job("t", "busy", 1, HOUR, ""));
            site.run(job("t", "gang", 2, HOUR, ""));
            site.run(job("t", "small", 1, HOUR, ""));
            site.nodes("b");
        });
        add("a new node is a part of its own", "ELIGIBLE_NODES", site -> {
            for (String node : List.of("a", "b")) {
                site.nodes(node);
                site.run(on(node, job("t", "runs-on-" + node, 1, HOUR, "")));
                site.run(on(node, job("t", "waits-for-" + node, 1, HOUR, "")));
            }
        });
        add("a node gets a label", "NODE_SPEC", site -> {
            site.nodes("a");
            site.run(with("node_selector: 'disk=fast'", job("t", "waits", 1, HOUR, "")));
            site.editNode("a", "spec {labels {key: 'disk' value: 'fast'}}");
        });
        add("a planned node registers", "REGISTRATION", site -> {
            site.nodes("a");
            site.editNode("a", "status {state: NODE_STATE_PLANNED}");
            site.run(job("t", "waits", 1, HOUR, ""));
            site.editNode("a", "status {state: NODE_STATE_LOST}");
        });
        add("a node is attested", "ATTESTATION", site -> {
            site.nodes("a");
            site.run(with("trusted: true", job("t", "waits", 1, HOUR, "trusted: true")));
            site.editNode(
                    "a", "status {attestation {state: ATTESTATION_STATE_ATTESTED expires_millis: 9000000000000}}");
        });
        add("a licence is added", "COUNTABLES", site -> {
            site.nodes("a");
            site.apply("set_countable {countable {name: 'licenses/x' amount: 1}}");
            site.run(with("resources {countables {name: 'licenses/x' amount: 2}}", job("t", "waits", 1, HOUR, "")));
            site.apply("set_countable {countable {name: 'licenses/x' amount: 2}}");
        });
        add("a fabric pool grows, and a node can attach it again", "DOMAINS ATTACH_CONDITIONS", site -> {
            site.node("a", "attaches_pools: true");
            site.apply(fabricPool(5));
            site.test.conditions("a", "attach");
            site.run(with("resources {pooled_memory_bytes: 10}", job("t", "waits", 1, HOUR, "")));
            site.apply(fabricPool(100));
            site.look();
            site.test.conditions("a");
        });
        add("a pool may start a node, which then turns out to be unhealthy", "POOLS POOL_MEMBER", site -> {
            site.nodes("a");
            site.editNode(
                    "a", "spec {pool: 'p'} status {state: NODE_STATE_PLANNED pool_member {phase: POOL_PHASE_OFF}}");
            NodePool.Builder pool = merged(
                    NodePool.newBuilder(),
                    "name: 'p' provider: 'cloud' nodes: 'a' template {cores: 4 gpus: 4 gpu_model: 'h' memory_bytes: 68719476736}");
            site.edit(ResourceKinds.POOL.change(pool.setMaximum(0).build()));
            site.run(job("t", "waits", 1, HOUR, ""));
            site.edit(ResourceKinds.POOL.change(pool.setMaximum(1).build()));
            site.test.pass(10 * MINUTE);
            site.look();
            site.editNode("a", "status {pool_member {fault {unhealthy: true}}}");
        });
        add("the only IMEX channel of new nodes is taken", "IMEX EXHAUSTED", site -> {
            site.run(with("node_selector: 'name=none'", job("t", "other", 1, HOUR, "")));
            Stream.of("a", "b")
                    .forEach(name -> site.node(name, "imex_channels: 2 domains {level: 'nvlink' name: 'r'}"));
            site.look();
            site.run(job("t", "first", 1, HOUR, ""));
            site.run(job("t", "second", 1, HOUR, ""));
        });
    }

    private static String fabricPool(int bytes) {
        return "put_resources {resources {fabricpool {name: 'cxl' type: FABRIC_POOL_TYPE_MEMORY capacity_bytes: "
                + bytes + "}}}";
    }

    private void ofNodesInService() {
        Map.of(
                        "AVAILABILITY", Names.DISK_CONDITION,
                        "DEVICE_CONDITIONS", "nvidia-driver",
                        "HUNG_PATHS FILE_SYSTEMS", "filesystem:/home")
                .forEach((dependencies, condition) ->
                        add("the condition " + condition + " ends", dependencies, site -> {
                            site.nodes("a");
                            site.test.conditions("a", condition);
                            site.run(with("submit_dir: '/home'", job("t", "waits", 1, HOUR, "")));
                            site.test.conditions("a");
                        }));
        add("a node gets a cache for data sets", "DATA_SET_ROOM", site -> {
            site.nodes("a", "b");
            site.run(on("b", job("t", "busy", 1, 0, "")));
            site.editNode("a", "status {data_set_room {bytes: 0}}");
            site.run(with("data_sets {path: '/data'}", job("t", "waits", 1, HOUR, "")));
            site.editNode("a", "status {data_set_room {bytes: 1}}");
        });
        add("a cordon leaves no rack that could hold a gang", "CORDON FEWEST_DOMAINS", site -> {
            Stream.of("a0", "a1", "b0").forEach(name -> site.node(name, rackOf(name)));
            site.run(on("a0", job("t", "busy", 1, 0, "")));
            site.run(job("t", "waits", 2, HOUR, "domain_wait_millis: " + HOUR));
            site.apply("cordon_node {node: 'a0'}");
        });
        add("a gang for which quota is reserved loses a device", "QUARANTINE USABLE_NODES FITS_USABLE_NODES", site -> {
            site.nodes("a", "b");
            site.test.tenant("t", tenant -> tenant.setMax(devices("gpu", 8)));
            site.run(on("a", TestCluster.job("t", "first", 1, 1, 0)));
            site.run(job("t", "gang", 2, 0, ""));
            site.test.pass(10 * MINUTE);
            site.run(TestCluster.job("t", "small", 1, 1, 0));
            site.editNode("b", "status {quarantined {ordinal: 0}}");
        });
        add("a gang needs a node that is cordoned", "IMPAIRED", site -> {
            site.nodes("a", "b");
            site.run(job("t", "busy", 1, 0, ""));
            site.run(job("t", "gang", 2, 0, ""));
            site.apply("cordon_node {node: 'a'}");
        });
    }

    private static String rackOf(String node) {
        return "domains {level: 'rack' name: '" + node.charAt(0) + "'}";
    }

    private void ofPolicy() {
        add("a model gets the class that a job asks for", "ACCELERATORS RESOLVED FEASIBLE", site -> {
            site.nodes("a");
            Job.Builder waits = job("t", "waits", 1, HOUR, "");
            waits.getSpecBuilder()
                    .getGroupsBuilder(0)
                    .getResourcesBuilder()
                    .getDevicesBuilder(0)
                    .setDeviceClass("fast");
            site.run(waits);
            site.apply("set_accelerator {accelerator {model: 'h' classes: 'fast'}}");
        });
        add("the rules come to spread gangs", "RULES", site -> {
            Stream.of("a0", "b0", "b1").forEach(name -> site.node(name, rackOf(name)));
            site.run(with("topology {within: 'rack'}", job("t", "busy", 2, HOUR, "")));
            site.run(job("t", "gang", 2, HOUR, ""));
            site.apply("set_rules {rules {type: JOB_TYPE_BATCH weights {rule: 'apart' weight: 100}}}");
        });
        add("the wall clock is set, and a time limit is lowered", "WALL_CLOCK TIME_LIMIT", site -> {
            site.nodes("a");
            site.run(job("t", "busy", 1, 2 * HOUR, ""));
            site.run(job("t", "waits", 1, 0, ""));
            site.apply("amend_job {tenant: 't' job: 'busy' time_limit_millis: " + HOUR + "}");
            site.look();
            site.editMeta("wall_offset_millis: " + -10 * MINUTE);
        });
        add("an advance reservation begins", "WINDOW", site -> {
            site.nodes("a");
            site.run(job("t", "intruder", 1, 0, ""));
            site.apply("create_reservation {reservation {name: 'r' nodes: 'a' duration_millis: 60000 start_millis: "
                    + (TestCluster.START + MINUTE) + "}}");
            site.test.pass(MINUTE);
        });
        add(
                "a pre-allocation moves off a cordoned node, and yields to an overdue job",
                "REFRESHED PREALLOCATION",
                site -> {
                    site.nodes("a", "b");
                    site.test.tenant(
                            "cron",
                            tenant -> tenant.setGuaranteed(devices("gpu", 4)).setPreallocate(true));
                    for (int run = 0; run < 5; run++) {
                        site.test.submit(job("cron", "run-" + run, 1, 20 * MINUTE, ""), 10 * MINUTE);
                        site.test.pass(run < 4 ? HOUR : 20 * MINUTE);
                    }
                    String kept = site.test
                            .queue
                            .preallocated()
                            .get(0)
                            .names()
                            .iterator()
                            .next();
                    site.apply("cordon_node {node: '" + kept + "'}");
                    site.look();
                    site.apply("uncordon_node {node: '" + kept + "'}");
                    site.test.starvationLimit(2 * MINUTE);
                    site.run(job("other", "wide", 2, 3 * HOUR, ""));
                    site.test.pass(4 * MINUTE);
                });
    }

    private void ofServices() {
        add("a service frees a node that a gang needs", "LASTING_ALLOCATION NEVER_FITS", site -> {
            site.nodes("a", "b");
            site.run(job("t", "service", 1, 0, SERVICE));
            site.run(job("t", "busy", 1, 0, ""));
            site.run(job("t", "gang", 2, 0, ""));
            site.test.pass(10 * MINUTE);
            site.cancel("service");
        });
        add("a service frees the quota that a gang needs", "STAYING NEVER_HAS_QUOTA", site -> {
            site.nodes("a", "b", "c");
            site.test.tenant("t", tenant -> tenant.setMax(devices("gpu", 8)));
            site.run(job("t", "service", 1, 0, SERVICE));
            site.run(job("t", "busy", 1, 0, ""));
            site.run(job("t", "gang", 2, 0, ""));
            site.test.pass(10 * MINUTE);
            site.cancel("service");
            site.run(job("t", "small", 1, 0, ""));
        });
        add("a service leaves the only other node of a job that cannot be launched", "FITS_BESIDE_SUSPECTS", site -> {
            site.nodes("a", "b");
            site.run(on("a", job("t", "service", 1, 0, SERVICE)));
            site.run(job("t", "train", 1, 0, "retry {max_attempts: 3 backoff_max_millis: 1000}"));
            site.test.fail("train", "cannot be started: working directory /shared: No such file or directory");
            site.run(job("t", "first", 1, 0, "priority: 1"));
            site.cancel("service");
            site.run(job("t", "second", 1, 0, "priority: 1"));
            site.cancel("first");
        });
    }

    private void ofAllocations() {
        add("a job ends", "QUEUED_JOB NEXT_PASS RELEASE NO_ROOM NO_START_TIME", site -> {
            site.nodes("a", "b");
            site.run(job("t", "endless", 1, 0, ""));
            site.run(job("t", "limited", 1, HOUR, ""));
            site.run(job("t", "gang", 2, 0, ""));
            site.cancel("endless");
            site.look();
            site.cancel("limited");
        });
        add("a more urgent job starts on a reserved node", "START RESERVATION", site -> {
            site.nodes("a", "b");
            site.run(job("t", "busy", 1, HOUR, ""));
            site.run(job("t", "gang", 2, 0, ""));
            site.run(job("t", "urgent", 1, 2 * HOUR, "priority: 1"));
        });
        add("a start uses up a quota and a class limit", "NO_ROOM_OR_QUOTA CLASS_LIMITS", site -> {
            site.nodes("a", "b", "c");
            site.apply(
                    "put_resources {resources {jobclass {name: 'p' per_user {running_jobs: 1}}} resources {jobclass {name: 'all' is_default: true}}}");
            site.test.tenant("t", tenant -> tenant.setMax(devices("gpu", 4)));
            site.run(on("a", job("other", "busy", 1, 0, "")));
            site.run(on("a", job("t", "waits", 1, 0, "")));
            site.run(on("a", job("u", "held", 1, 0, "job_class: 'p'")));
            site.run(job("t", "starts", 1, 0, ""));
            site.run(job("u", "counts", 1, 0, "job_class: 'p'"));
        });
        add("a power cap makes room in a budget", "POWER_CAP", site -> {
            Stream.of("a", "b")
                    .forEach(name -> site.node(name, "power {base_watts: 10 cpu_max_watts: 10 cpu_min_watts: 10}"));
            site.apply("put_resources {resources {budget {name: 'hall' limit_watts: 3000}}}");
            site.run(on("a", job("t", "busy", 1, 0, "")));
            site.run(job("t", "waits", 1, 0, ""));
            Allocation busy = site.test
                    .state()
                    .node("a")
                    .orElseThrow()
                    .allocations()
                    .iterator()
                    .next();
            site.edit(new Change.AllocationPut(merged(busy.toBuilder(), "power_cap {watts: 100 charged_watts: 100}")
                    .build()));
        });
        add("the ledger refuses a plan, and its job is cancelled", "PLAN_UNDONE", site -> {
            site.nodes("a");
            site.submit(job("t", "refused", 1, 0, "priority: 1"));
            site.submit(job("u", "waits", 1, 0, ""));
            ClusterQueue queue = site.test.queue;
            queue.follow(site.test.state(), site.test.now());
            site.test.state().jobs().forEach(entry -> queue.update(entry.job()));
            queue.planned(
                    queue.plan(NodeSignals.NONE).orElseThrow(),
                    Map.of(site.test.live("refused").getUid(), "conflict"));
            site.cancel("refused");
        });
        add("a gang is resized", "INCOMPLETE_GANG", site -> {
            site.nodes("a", "b");
            site.run(with("min_count: 1 target_count: 1", job("t", "elastic", 2, 0, "")));
            site.apply("resize_job {tenant: 't' job: 'elastic' count: 2}");
        });
    }

    private void ofPreemption() {
        add("a guarantee is lowered", "POLICY LAST_LIST", site -> {
            site.nodes("a");
            Stream.of("t", "u")
                    .forEach(name -> site.test.tenant(name, tenant -> tenant.setGuaranteed(devices("gpu", 4))));
            site.run(job("u", "victim", 1, 0, ""));
            site.run(job("t", "claimant", 1, 0, ""));
            site.test.tenant("u", tenant -> tenant.setGuaranteed(devices("gpu", 1)));
        });
        add("a class comes to yield to another", "JOB_CLASSES", site -> {
            site.nodes("a");
            String classes =
                    "put_resources {resources {jobclass {name: 'high' priority: 9}} resources {jobclass {name: 'third' preempted_by: 'high'}} resources {jobclass {name: 'low' %s}}}";
            site.apply(classes.replace("%s", ""));
            site.run(job("u", "victim", 1, 0, "job_class: 'low'"));
            site.run(job("t", "claimant", 1, 0, "job_class: 'high'"));
            site.apply(classes.replace("%s", "preempted_by: 'high'"));
        });
        Map.<String, Consumer<TestCluster>>of(
                        "DEFERRED_RECLAIM PROTECTION", test -> test.pass(2 * MINUTE),
                        "QUEUE_SETTINGS", test -> test.minimumRunTime(1))
                .forEach((dependencies, end) ->
                        add("a minimum run time ends, for " + dependencies, dependencies, site -> {
                            site.nodes("a");
                            site.test
                                    .tenant("t", tenant -> tenant.setGuaranteed(devices("gpu", 4)))
                                    .minimumRunTime(MINUTE);
                            site.run(job("u", "victim", 1, 0, ""));
                            site.run(job("t", "claimant", 1, 0, ""));
                            end.accept(site.test);
                        }));
        add("a victim does not stop", "OVERDUE_STOP", site -> {
            site.nodes("a", "b");
            site.test.tenant("t", tenant -> tenant.setGuaranteed(devices("gpu", 4)));
            site.run(job("u", "quick", 1, 0, ""));
            site.test.pass(MINUTE);
            site.run(job("u", "slow", 1, 0, ""));
            site.test.hang("slow");
            site.run(job("t", "claimant", 1, 0, ""));
            site.test.pass(2 * MINUTE);
        });
        add("a running job gets a lower priority", "PRIORITY NO_VICTIMS", site -> {
            site.nodes("a");
            site.test.tenant("t", tenant -> tenant.setPreemptLowerPriority(true));
            site.run(job("t", "victim", 1, 0, "priority: 5"));
            site.run(job("t", "claimant", 1, 0, "priority: 3"));
            site.apply("amend_job {tenant: 't' job: 'victim' priority: 1}");
        });
        add(
                "a service needs fewer ready replicas",
                "REPLICAS",
                site -> site.edit(ResourceKinds.SERVICE.change(
                        blockByMinReady(site).setMinReady(0).build())));
        add("jobs come to wait less long for minReady", "SETTINGS", site -> {
            blockByMinReady(site);
            site.editMeta("settings {keep_room_after_millis: 1000}");
        });
        add("a reservation no longer keeps a nominated job off a free node", "RESERVED NONE_FITS", site -> {
            site.nodes("a", "b", "c");
            site.test.tenant("t", tenant -> tenant.setPreemptLowerPriority(true));
            site.run(on("a", job("t", "victim", 1, 0, "")));
            site.run(on("b", job("u", "busy", 1, HOUR, "")));
            site.run(job("u", "gang", 2, 0, "priority: 9"));
            site.test.hang("victim");
            site.run(job("t", "claimant", 1, 0, "priority: 5"));
            site.cancel("gang");
        });
    }

    /** Lets a job wait for the only replica of a service, and returns that service. */
    private static Service.Builder blockByMinReady(ObservedCluster site) {
        site.nodes("a");
        site.test.tenant("t", tenant -> tenant.setGuaranteed(devices("gpu", 4)));
        site.run(job("u", "replica", 1, 0, SERVICE));
        Job replica = merged(site.test.live("replica").toBuilder(), "replica_of {service: 'web'}")
                .build();
        site.edit(new Change.JobPut(replica));
        site.test.cluster.start(replica.getUid());
        Service.Builder service = merged(
                Service.newBuilder(),
                "name: 'web' tenant: 'u' replicas: 1 status {replicas {state: REPLICA_STATE_READY attempt: 1 job_uid: '"
                        + replica.getUid() + "'}}");
        site.edit(ResourceKinds.SERVICE.change(service.setMinReady(1).build()));
        site.run(job("t", "claimant", 1, 0, ""));
        return service;
    }
}
