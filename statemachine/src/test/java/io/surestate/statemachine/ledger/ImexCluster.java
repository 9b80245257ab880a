package io.surestate.statemachine.ledger;

import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.Hello;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.PlanResult;
import io.surestate.statemachine.fixture.Commands;
import io.surestate.statemachine.fixture.Placer;
import io.surestate.statemachine.fixture.Plans;
import io.surestate.statemachine.fixture.TestCluster;
import java.util.List;
import org.junit.jupiter.api.AfterEach;

/** Gives the tests of IMEX channels a cluster whose nodes are in NVLink domains. It audits the state after each command. */
abstract class ImexCluster {
    static final String A = "00000000-0000-0000-0000-00000000000a.";
    static final String B = "00000000-0000-0000-0000-00000000000b.";

    final TestCluster cluster = TestCluster.with();

    @AfterEach
    void close() {
        cluster.close();
    }

    /** Registers a node, perhaps again. The fixture fills nodes in the order of their names. */
    void node(String name, int gpus, String domain, int channels) {
        Hello.Builder hello = Plans.accelerated(name, gpus);
        if (!domain.isEmpty()) {
            hello.getSpecBuilder()
                    .setImexChannels(channels)
                    .addDomainsBuilder()
                    .setLevel("nvlink")
                    .setName(domain);
        }
        cluster.run(Commands.register(hello));
    }

    static JobSpec.Builder gpus(int tasks) {
        return Commands.accelerated(tasks, 1, "").toBuilder();
    }

    String start(String name, JobSpec.Builder spec) {
        return cluster.start(name, spec.build()).getUid();
    }

    List<Allocation> allocations(String uid) {
        return cluster.state().nodes().stream()
                .flatMap(node -> node.allocations().stream())
                .filter(allocation -> allocation.getTask().getJobUid().equals(uid))
                .toList();
    }

    /** Returns the node and the channel of each allocation, such as {@code n1:2}. */
    List<String> numbers(String uid) {
        return allocations(uid).stream()
                .map(one -> one.getNode() + ":" + one.getImexChannel().getNumber())
                .toList();
    }

    PlanResult commit(String uid) {
        return cluster.run(Commands.plan(Placer.place(cluster.state(), uid))).getPlan();
    }
}
