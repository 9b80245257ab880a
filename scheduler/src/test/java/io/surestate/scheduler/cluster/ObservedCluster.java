package io.surestate.scheduler.cluster;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.NodeSpec;
import io.surestate.log.v1.Envelope;
import io.surestate.scheduler.cluster.memory.Memory;
import io.surestate.scheduler.cluster.wait.WaitExplainer;
import io.surestate.scheduler.jobclass.ClassAdmission;
import io.surestate.scheduler.virtual.VirtualCluster;
import io.surestate.statemachine.state.Change;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** A test cluster that records all that its queue decides or says. Commands and edits are in the text format of protobuf. */
final class ObservedCluster {
    /** Holds each plan, and the reservations and reasons at each {@link #look}. */
    final List<Object> trace = new ArrayList<>();

    TestCluster test;

    ObservedCluster(Supplier<Memory> memory) {
        connect(VirtualCluster.empty(), ClusterQueue.packingByBestFit().withMemory(memory));
    }

    private void connect(VirtualCluster cluster, ClusterQueue queue) {
        test = new TestCluster(cluster, queue);
        test.observer = plan -> trace.add(List.of(test.now(), plan));
    }

    /** Lets the queue come to rest, and records what it then says. */
    void look() {
        test.pass(2_000);
        trace.add(test.queue.reservations());
        trace.add(test.queue.preallocated());
        WaitExplainer waits = test.queue.waits();
        test.state().pending().stream()
                .map(pending -> test.state().job(pending.uid()).orElseThrow().job())
                .forEach(job -> trace.add(List.of(waits.waitReason(job), waits.reason(job.getUid()))));
    }

    /** Registers a node with four GPUs. */
    void node(String name, String further) {
        NodeSpec.Builder spec =
                merged(NodeSpec.newBuilder(), "memory_bytes: 68719476736 numa {core_ids: [0, 1, 2, 3]} " + further);
        for (int ordinal = 0; ordinal < 4; ordinal++) {
            merged(
                            spec.addDevicesBuilder(),
                            "kind: DEVICE_KIND_GPU model: 'h' health: DEVICE_HEALTH_HEALTHY max_watts: 500 min_watts: 100")
                    .setOrdinal(ordinal);
        }
        test.cluster.register(name, spec.build());
    }

    void nodes(String... names) {
        Stream.of(names).forEach(name -> node(name, ""));
    }

    /** Returns a job whose tasks take a node each, unless the further fields of its spec say otherwise. */
    static Job.Builder job(String tenant, String name, int nodes, long limit, String further) {
        Job.Builder job = TestCluster.job(tenant, name, nodes, 4, limit);
        merged(job.getSpecBuilder(), further);
        return job;
    }

    /** Adds fields to the job's group. */
    static Job.Builder with(String fields, Job.Builder job) {
        merged(job.getSpecBuilder().getGroupsBuilder(0), fields);
        return job;
    }

    static Job.Builder on(String node, Job.Builder job) {
        return with("node_selector: 'name=" + node + "'", job);
    }

    void submit(Job.Builder job) {
        test.submit(ClassAdmission.admit(test.state(), job.build()).toBuilder());
    }

    void run(Job.Builder job) {
        submit(job);
        look();
    }

    void apply(String command) {
        test.cluster.apply(merged(Envelope.newBuilder(), command));
    }

    void cancel(String name) {
        Job job = test.live(name);
        apply("cancel_job {tenant: '" + job.getTenant() + "' job: '" + name + "'}");
        test.cluster.stop(job.getUid());
    }

    /** Changes the state without a command, where the commands would also change something else. */
    void edit(Change change) {
        VirtualCluster edited = VirtualCluster.of(test.state().apply(change));
        edited.advance(test.now());
        connect(edited, test.queue);
    }

    void editNode(String name, String fields) {
        edit(new Change.NodePut(merged(test.state().node(name).orElseThrow().node().toBuilder(), fields)
                .build()));
    }

    void editMeta(String fields) {
        edit(new Change.MetaPut(merged(test.state().meta().toBuilder(), fields).build()));
    }

    static <B extends Message.Builder> B merged(B builder, String fields) {
        try {
            TextFormat.merge(fields, builder);
            return builder;
        } catch (TextFormat.ParseException malformed) {
            throw new AssertionError(malformed);
        }
    }
}
