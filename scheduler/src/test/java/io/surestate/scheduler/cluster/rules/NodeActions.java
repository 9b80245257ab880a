package io.surestate.scheduler.cluster.rules;

import io.surestate.api.node.Closures;
import io.surestate.api.v1.AdvanceReservation;
import io.surestate.api.v1.Hello;
import io.surestate.api.v1.NodeState;
import io.surestate.api.v1.NodeStatus;
import io.surestate.api.v1.StatusReport;
import io.surestate.log.v1.CordonNode;
import io.surestate.log.v1.CreateReservation;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.RegisterNode;
import io.surestate.log.v1.ReportTasks;
import io.surestate.log.v1.SuspectNode;
import io.surestate.log.v1.UncordonNode;
import io.surestate.scheduler.virtual.VirtualCluster;
import io.surestate.statemachine.state.NodeEntry;
import java.util.List;

/** Does to nodes what operators and faults do. */
record NodeActions(Driver driver) {
    static void register(VirtualCluster cluster, Host host) {
        cluster.register(host.name(), host.spec());
        if (host.equipment().lacksRoom()) {
            NodeStatus status =
                    cluster.state().node(host.name()).orElseThrow().node().getStatus();
            StatusReport.Builder report = StatusReport.newBuilder()
                    .setNodeEpoch(status.getEpoch())
                    .setSequence(status.getReportSequence() + 1)
                    .setConditions(host.conditions());
            cluster.apply(Envelope.newBuilder()
                    .setReportTasks(
                            ReportTasks.newBuilder().setNode(host.name()).setReport(report)));
        }
    }

    static void suspect(VirtualCluster cluster, Host host) {
        cluster.apply(Envelope.newBuilder()
                .setSuspectNode(SuspectNode.newBuilder()
                        .setNode(host.name())
                        .setEpoch(cluster.state()
                                .node(host.name())
                                .orElseThrow()
                                .node()
                                .getStatus()
                                .getEpoch())
                        .setReason("silent")));
    }

    static void cordon(VirtualCluster cluster, Host host) {
        cluster.apply(
                Envelope.newBuilder().setCordonNode(CordonNode.newBuilder().setNode(host.name())));
    }

    void cordon(Host host) {
        driver.history.note("cordon " + host.name());
        cordon(driver.cluster, host);
    }

    /** Drains a node, and moves the gangs that fit elsewhere. The others stay until the deadline, if there is one. */
    void drain(Host host, long deadlineMillis) {
        driver.history.note("drain " + host.name() + " with a deadline of " + deadlineMillis + " ms");
        driver.cluster.apply(Envelope.newBuilder()
                .setCordonNode(CordonNode.newBuilder()
                        .setNode(host.name())
                        .setDrain(true)
                        .setDeadlineAfterMillis(deadlineMillis)));
        for (String uid : driver.state().jobUids()) {
            new Migration(driver, host).move(uid);
        }
    }

    /** The node stops answering, and is lost when its lease ends. */
    void silence(Host host) {
        if (node(host).ready()) {
            driver.history.note(host.name() + " stops answering");
            suspect(driver.cluster, host);
        }
    }

    void fence(Host host) {
        if (node(host).ready()) {
            driver.history.note("fence " + host.name());
            driver.fail(cluster -> cluster.fence(host.name(), "dead"));
        }
    }

    /** Brings back those of these nodes that are cordoned or down. A node that was down has rebooted. */
    void repair(List<Host> hosts) {
        for (Host host : hosts) {
            if (!node(host).ready() && node(host).node().getStatus().getState() != NodeState.NODE_STATE_SUSPECTED) {
                driver.history.note(host.name() + " has rebooted");
                String boot = "boot-" + driver.now();
                Hello.Builder hello = Hello.newBuilder()
                        .setClusterId(driver.state().meta().getClusterId())
                        .setNodeName(host.name())
                        .setNodeId(host.name())
                        .setBootId(boot)
                        .setIncarnation(boot)
                        .setSpec(host.spec())
                        .setConditions(host.conditions());
                driver.cluster.apply(Envelope.newBuilder()
                        .setRegisterNode(RegisterNode.newBuilder().setHello(hello)));
            }
            if (node(host).node().getStatus().hasCordon()) {
                driver.history.note("uncordon " + host.name());
                driver.cluster.apply(Envelope.newBuilder()
                        .setUncordonNode(UncordonNode.newBuilder()
                                .setNode(host.name())
                                .setDrain(Closures.requestedBy(node(host).node().getStatus(), "", true)
                                        .isPresent())));
            }
        }
    }

    void reserve(List<Host> hosts, List<String> tenants, long afterMillis, long millis) {
        List<String> names = hosts.stream().map(Host::name).toList();
        long start = driver.now() + afterMillis;
        driver.history.note("window on " + names + " for " + tenants + " from " + Descriptions.time(start) + " to "
                + Descriptions.time(start + millis));
        driver.cluster.apply(Envelope.newBuilder()
                .setCreateReservation(CreateReservation.newBuilder()
                        .setReservation(AdvanceReservation.newBuilder()
                                .setName("w" + driver.now())
                                .addAllNodes(names)
                                .addAllTenants(tenants)
                                .setStartMillis(start)
                                .setDurationMillis(millis))));
    }

    private NodeEntry node(Host host) {
        return driver.state().node(host.name()).orElseThrow();
    }
}
