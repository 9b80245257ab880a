package io.surestate.server.subsystem.pool;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.NodePool;
import io.surestate.api.v1.NodePoolStatus;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.NodeTemplate;
import io.surestate.api.v1.PoolPhase;
import io.surestate.api.v1.ResourceRef;
import io.surestate.api.v1.WaitReason;
import io.surestate.log.v1.DeleteResources;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.Outcome;
import io.surestate.log.v1.PutResources;
import io.surestate.server.ServerCore;
import io.surestate.server.fixture.BatchCluster;
import io.surestate.server.fixture.LoneServer;
import io.surestate.statemachine.resource.ResourceKinds;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.query.PoolMembers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;

/** One server with a pool controller, whose machines boot within a second. */
abstract class PoolFixture {
    static final int CORES = 4;
    static final int IDLE_SECONDS = 30;
    static final int BOOT_TIMEOUT_SECONDS = 60;
    static final int BACKOFF_SECONDS = 40;
    static final int TIME_LIMIT_SECONDS = 20;

    final FakeProvider provider = new FakeProvider();
    final Queue<Runnable> calls = new ArrayDeque<>();
    final Set<String> booted = new TreeSet<>();
    BatchCluster cluster = new BatchCluster(leading(new LoneServer()));
    /** Changes what each machine registers with. */
    BiConsumer<String, NodeSpec.Builder> hardware = (node, spec) -> {};

    boolean hangs;
    boolean boots = true;
    long expectedMillicores;

    private LoneServer leading(LoneServer server) {
        ServerCore core = server.core();
        core.controllers()
                .add(new PoolController(
                        core.controllerContext(),
                        core.scheduling(),
                        (resource, ahead) -> expectedMillicores,
                        Runnable::run,
                        Map.of("p", new ProviderRunner(provider, calls::add, Duration.ofSeconds(TIME_LIMIT_SECONDS)))));
        server.log().lead(1);
        server.settle();
        return server;
    }

    @AfterEach
    void theLedgerIsConsistent() {
        cluster.assertConsistent();
    }

    void pass(int seconds) {
        for (int second = 0; second < seconds; second++) {
            cluster.advanceSeconds(1);
            while (!hangs && !calls.isEmpty()) {
                calls.remove().run();
            }
            booted.stream().filter(node -> !provider.running.contains(node)).forEach(cluster::silence);
            booted.retainAll(provider.running);
            provider.running.stream()
                    .filter(node -> boots && booted.add(node))
                    .forEach(node -> cluster.node(node, CORES, spec -> hardware.accept(node, spec)));
        }
    }

    void newLeader() {
        cluster.newLeader();
        booted.forEach(node -> cluster.node(node, CORES, spec -> hardware.accept(node, spec)));
    }

    /** The machines stay as they are. Those that run register again only after {@link #moveAgents}. */
    void restore(Path backup) {
        calls.clear();
        cluster = new BatchCluster(leading(cluster.server.restored(backup)));
        boots = false;
    }

    void moveAgents() {
        booted.clear();
        boots = true;
    }

    Outcome put(String name, Consumer<NodePool.Builder> more) {
        NodePool.Builder pool = NodePool.newBuilder()
                .setName(name)
                .setProvider("p")
                .setNodePrefix(name)
                .setMaximum(4)
                .setIdleTimeMillis(IDLE_SECONDS * 1_000)
                .setBootTimeoutMillis(BOOT_TIMEOUT_SECONDS * 1_000)
                .setBackoffMillis(BACKOFF_SECONDS * 1_000)
                .setTemplate(NodeTemplate.newBuilder().setCores(CORES).setMemoryBytes(1L << 30));
        more.accept(pool);
        return cluster.run(Envelope.newBuilder()
                .setPutResources(PutResources.newBuilder()
                        .addResources(ResourceKinds.POOL.wrap(ResourceKinds.POOL.admit(pool.build())))));
    }

    void pool(Consumer<NodePool.Builder> more) {
        assertThat(put("n", more).getRejected().getMessage()).isEmpty();
    }

    Outcome delete() {
        return cluster.run(Envelope.newBuilder()
                .setDeleteResources(DeleteResources.newBuilder()
                        .addResources(ResourceRef.newBuilder().setKind("pool").setName("n"))));
    }

    static Consumer<JobSpec.Builder> nodes(int count) {
        return spec ->
                spec.getGroupsBuilder(0).setCount(count).getResourcesBuilder().setCpuMillicores(CORES * 1_000);
    }

    NodePoolStatus status() {
        ClusterState state = cluster.server.state();
        return PoolMembers.status(
                state, Objects.requireNonNull(PoolMembers.pools(state).get("n")));
    }

    PoolPhase phase(String node) {
        return cluster.server.node(node).getStatus().getPoolMember().getPhase();
    }

    String reason(String job) {
        return cluster.server
                .core()
                .scheduling()
                .reason(cluster.view(), cluster.job(job))
                .orElseThrow();
    }

    void untilStopping(String node) {
        for (int second = 0; phase(node) != PoolPhase.POOL_PHASE_STOPPING; second++) {
            assertThat(second).isLessThan(300);
            pass(1);
        }
    }

    NodePool pool() {
        return PoolMembers.elastic(cluster.server.state()).get(0);
    }

    WaitReason code(String job) {
        return cluster.server.core().scheduling().waitReason(cluster.job(job)).orElseThrow();
    }

    /** All nodes that the provider was asked to start, in order. */
    List<String> starts() {
        return provider.added.stream()
                .flatMap(request -> request.nodes().stream())
                .toList();
    }
}
