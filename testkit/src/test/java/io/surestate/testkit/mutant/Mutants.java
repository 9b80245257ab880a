package io.surestate.testkit.mutant;

import java.util.List;

/** The defects. A text that production code no longer has fails its test: say the same defect in the new words. */
final class Mutants {
    private static final String CORE = "io.surestate.statemachine.";
    private static final String SERVER = "io.surestate.server.";
    private static final String AGENT = "io.surestate.agent.core.";

    /** A scheduler that does not see what its own plan took already. */
    private static final Edit TAKES_NOTHING = new Edit(
            "scheduler",
            "io.surestate.scheduler.capacity.ExactCores",
            "free[position(fit.coreId(i))] = next(fit, i, sign);",
            "");

    /** Whoever is notified of a change looks at a state that does not hold it. */
    private static final Edit NOTIFIES_BEFORE_PUBLISHING = server(
            "replication.apply.ApplyLoop",
            "        views.publish(view);\n        notification.run();\n",
            "        notification.run();\n        views.publish(view);\n");

    private static final Edit ENTRY_TAKES_ALL = core(
            "state.NodeEntry",
            "(nominated ? nominable() : free).covers(Amounts.of(allocation.getClaim())),",
            "nominated || true,");

    private Mutants() {}

    static List<Mutant> all() {
        return List.of(
                new Mutant(
                        "an allocation has the epoch of an earlier one",
                        1,
                        List.of(core("ledger.AllocationWriter", ".setEpoch(txn.index())", ".setEpoch(1)"))),
                new Mutant(
                        "a node keeps its epoch when it registers again",
                        1,
                        List.of(core(
                                "node.RegisterNodeHandler",
                                ".setEpoch(txn.index())",
                                ".setEpoch(before.map(NodeStatus::getEpoch).orElse(txn.index()))"))),
                new Mutant(
                        "a batch of the watch is dropped",
                        1,
                        List.of(server(
                                "subsystem.watch.WatchFeed",
                                "kept.put(entry.revision(), added);",
                                "if (entry.revision() % 97 != 0) { kept.put(entry.revision(), added); }"))),
                new Mutant(
                        "a command of a leader that was replaced takes effect",
                        2,
                        List.of(core("Core", "if (term != 0 && term != context.term()) {", "if (term < 0) {"))),
                new Mutant(
                        "the outcome of a request is forgotten",
                        1,
                        List.of(core("Core", "outcome = requests.keep(txn, envelope, outcome);", ""))),
                new Mutant("a lease counts from when its answer came", 1, leaseFromReceiveTime()),
                new Mutant("conservation is not checked and a scheduler gives twice", 1, conservationSkipped()),
                new Mutant("the places of one plan together exceed a core", 1, planExceedsCore()),
                new Mutant(
                        "what is evicted is free at once",
                        2,
                        List.of(core("ledger.Evictor", "gang.preempt(txn, allocation.getTask(), reason);", """
                                gang.preempt(txn, allocation.getTask(), reason);
                                txn.state()
                                        .node(allocation.getNode())
                                        .flatMap(node -> node.allocation(allocation.getId()))
                                        .ifPresent(place -> txn.release(place, reason));"""))),
                new Mutant(
                        "a named place that is evicted is free at once",
                        2,
                        List.of(core(
                                "ledger.Evictor",
                                "txn.move(allocation, AllocationState.ALLOCATION_STATE_RELEASING, \"evicted: \" + reason);",
                                "txn.release(allocation, \"evicted: \" + reason);"))),
                new Mutant(
                        "nominations wait for one more change",
                        2,
                        List.of(core(
                                "ledger.DerivedChanges",
                                "Nominations.settle(txn, freed);",
                                "Nominations.settle(txn, changed);"))),
                new Mutant(
                        "commands about an earlier epoch of a node are taken",
                        1,
                        List.of(core("node.NodeCheck", "return epoch == present", "return epoch >= 0"))),
                new Mutant(
                        "the lease of a suspected node is renewed",
                        6,
                        List.of(server(
                                "subsystem.node.session.AgentHub",
                                "boolean withheld = session.leaseWithheld() || state == NodeState.NODE_STATE_SUSPECTED;",
                                "boolean withheld = false;"))),
                new Mutant(
                        "the lease of a suspected node is renewed while it registers",
                        2,
                        List.of(
                                server("subsystem.node.session.LeaseGrants", "exclude(node);", ""),
                                server("subsystem.node.session.LeaseGrants", ".filter(NodeEntry::ready)", ""))),
                new Mutant(
                        "the lease of a suspected node is renewed ahead of the leader loop",
                        35,
                        List.of(server(
                                "subsystem.node.session.LeaseGrants",
                                "renewableNode(session.hello())",
                                "state().node(session.node()).map(NodeEntry::node)"))),
                new Mutant(
                        "a node is given up before its lease ends",
                        1,
                        List.of(core("node.Leases", "                + meta.getSettings().getLeaseMillis()\n", ""))),
                new Mutant(
                        "an agent starts tasks without a lease",
                        1,
                        List.of(agent("AgentCore", "StartGate(lease.valid(nowMillis),", "StartGate(true,"))),
                new Mutant(
                        "a leader begins before it has applied what was committed",
                        187,
                        List.of(server(
                                "controller.ControllerManager",
                                "if (next.ready()) {\n            awaitBarrier(next);",
                                "if (next.leading()) {\n            begin(next.term());"))),
                new Mutant(
                        "a watch gives tokens before the cluster has an identity",
                        34,
                        List.of(server(
                                "subsystem.watch.WatchOpening",
                                "if (!view.state().initialised()) {",
                                "if (view.revision() < 0) {"))),
                new Mutant(
                        "a watch of a tenant looks for new jobs in the old state",
                        7,
                        List.of(NOTIFIES_BEFORE_PUBLISHING)),
                new Mutant(
                        "an agent is sent the old tasks and never the new ones",
                        2,
                        List.of(
                                NOTIFIES_BEFORE_PUBLISHING,
                                server(
                                        "subsystem.node.session.ChangedNodes",
                                        ".filter(change -> change.getValue() <= revision)",
                                        ""),
                                server(
                                        "subsystem.node.session.DesiredStateUpdates",
                                        "if (nowNanos - resend.dueNanos() >= 0) {",
                                        "if (resend.intervalMillis() < 0) {"))),
                new Mutant(
                        "new work is placed on cordoned nodes",
                        2,
                        List.of(
                                core(
                                        "state.NodeEntry",
                                        "return !cordoned() && canRunTasksAt(level);",
                                        "return canRunTasksAt(level);"),
                                core(
                                        "ledger.NodeEligibility",
                                        "if (node.ready() && node.cordoned()) {",
                                        "if (node.ready() && node.schedulable() && !node.ready()) {"))),
                new Mutant(
                        "an undrain removes the closures of others",
                        ClosureTrial.class,
                        1,
                        List.of(core(
                                "node.CordonHandler",
                                "closure -> acknowledges && closure.getHandedOver()",
                                "closure -> closure.getDrain() || (acknowledges && closure.getHandedOver())"))),
                new Mutant(
                        "a failed hook counts as an update",
                        ClosureTrial.class,
                        2,
                        List.of(core("health.HealthEdit", ".setError(error)", ".clearError()"))),
                new Mutant(
                        "a gang that moves is promised places that are taken",
                        StaleMoveTrial.class,
                        0,
                        List.of(
                                ENTRY_TAKES_ALL,
                                core(
                                        "ledger.AllocationWriter",
                                        "nominated ? node.nominable() : node.free()",
                                        "nominated ? node.capacity() : node.free()"))),
                new Mutant(
                        "a hold never ends by itself",
                        2,
                        List.of(core(
                                "ledger.Holds",
                                "expire(txn, hold);\n            } else {",
                                ";\n            } else {"))),
                new Mutant(
                        "a renewal does not extend the lease",
                        LeaseTrial.class,
                        2,
                        List.of(core("ledger.RenewHoldHandler", ".setExpiresMillis(expires)", ""))),
                new Mutant(
                        "another principal releases a lease",
                        LeaseTrial.class,
                        1,
                        List.of(core(
                                "ledger.LeaseOwners",
                                "if (command.getAnyOwner() ||",
                                "if (command.hasReleaseHold() ||"))),
                new Mutant(
                        "a drain restarts a job that saves nothing",
                        6,
                        List.of(server(
                                "subsystem.scheduling.MigrationHindrances",
                                "if (PlannedStops.loseNoWork(job, entry.tasks())) {",
                                "if (PlannedStops.loseNoWork(job, entry.tasks()) || !hasCheckpoints) {"))),
                new Mutant(
                        "a sealed request takes effect",
                        5,
                        List.of(core(
                                "request.RequestDeduplicator",
                                "if (known.getSealed()) {",
                                "if (known.getRevision() < 0) {"))));
    }

    private static List<Edit> leaseFromReceiveTime() {
        return List.of(
                agent("AgentCore", "case HEARTBEAT_ACK -> renew(message.getHeartbeatAck(), nowMillis);", """
                        case HEARTBEAT_ACK -> lease.acknowledged(
                                message.getHeartbeatAck().getSequence(),
                                message.getHeartbeatAck().getLeaseMillis(),
                                nowMillis);"""),
                agent("Lease", "    void acknowledged(long sequence, long leaseMillis) {", """
                        void acknowledged(long sequence, long leaseMillis, long nowMillis) {
                            sentMillis.computeIfPresent(sequence, (any, sent) -> nowMillis);
                            acknowledged(sequence, leaseMillis);
                        }

                        void acknowledged(long sequence, long leaseMillis) {"""));
    }

    private static List<Edit> conservationSkipped() {
        return List.of(
                TAKES_NOTHING,
                ENTRY_TAKES_ALL,
                core("ledger.FitCheck", "if (available.cores().milli(id) < core.getMilli()) {", "if (id < 0) {"),
                core(
                        "state.Conservation",
                        "Invariants.check(problems.isEmpty(), \"conservation on node",
                        "Invariants.check(true, \"conservation on node"));
    }

    private static List<Edit> planExceedsCore() {
        return List.of(
                TAKES_NOTHING,
                ENTRY_TAKES_ALL,
                core(
                        "ledger.FitCheck",
                        "if (available.cores().milli(id) < core.getMilli()) {",
                        "if (available.cores().milli(id) + ofThisPlan(node, id) < core.getMilli()) {"),
                core(
                        "ledger.FitCheck",
                        "    private boolean devices(Claim claim, NodeEntry node, Amounts available) {",
                        """
                        private int ofThisPlan(NodeEntry node, int id) {
                            return node.allocations().stream()
                                    .filter(allocation -> allocation.getId().compareTo(firstOwnId) >= 0)
                                    .flatMap(allocation -> allocation.getClaim().getCoresList().stream())
                                    .filter(share -> share.getCoreId() == id)
                                    .mapToInt(CoreShare::getMilli)
                                    .sum();
                        }

                        private boolean devices(Claim claim, NodeEntry node, Amounts available) {"""));
    }

    private static Edit core(String type, String find, String replacement) {
        return new Edit("statemachine", CORE + type, find, replacement);
    }

    private static Edit server(String type, String find, String replacement) {
        return new Edit("server", SERVER + type, find, replacement);
    }

    private static Edit agent(String type, String find, String replacement) {
        return new Edit("node-agent", AGENT + type, find, replacement);
    }
}
