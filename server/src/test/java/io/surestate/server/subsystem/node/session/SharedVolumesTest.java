package io.surestate.server.subsystem.node.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.surestate.api.node.VolumeDeletions;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.FabricPool;
import io.surestate.api.v1.FabricPoolType;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.RestartScope;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskState;
import io.surestate.log.v1.CancelJob;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.FenceNode;
import io.surestate.log.v1.PutResources;
import io.surestate.log.v1.RequeueJob;
import io.surestate.server.fixture.BatchCluster;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.resource.ResourceKinds;
import io.surestate.statemachine.state.DomainAmount;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The pool has room for one volume. Its members have one core each, and a larger node belongs to another pool. */
class SharedVolumesTest {
    private static final long SIZE = 1L << 30;

    private final BatchCluster cluster = new BatchCluster();

    @BeforeEach
    void start() {
        node("a-outside", 8, "b");
        node("n0", 1, "a");
        node("n1", 1, "a");
        put(pool("nfs", "a"));
        put(pool("another", "b"));
    }

    @AfterEach
    void check() {
        cluster.assertConsistent();
    }

    private void node(String name, int cores, String rack) {
        cluster.node(
                name,
                cores,
                spec -> spec.setAttachesPools(true)
                        .addDomainsBuilder()
                        .setLevel("rack")
                        .setName(rack));
    }

    private static FabricPool pool(String name, String rack) {
        FabricPool.Builder pool = FabricPool.newBuilder()
                .setName(name)
                .setType(FabricPoolType.FABRIC_POOL_TYPE_SHARED)
                .setCapacityBytes(SIZE);
        pool.getMembersBuilder().addDomainBuilder().setLevel("rack").setName(rack);
        return pool.build();
    }

    private void put(FabricPool pool) {
        cluster.run(Envelope.newBuilder()
                .setPutResources(PutResources.newBuilder().addResources(ResourceKinds.FABRIC_POOL.wrap(pool))));
    }

    private String submit(String name, int tasks, Consumer<JobSpec.Builder> more) {
        cluster.submit(name, spec -> {
            spec.getSharedVolumeBuilder().setPool("nfs").setBytes(SIZE);
            spec.getGroupsBuilder(0).setCount(tasks);
            more.accept(spec);
        });
        return volume(name);
    }

    private String volume(String job) {
        return cluster.job(job).getStatus().getSharedVolumeId();
    }

    private DomainAmount nfs() {
        return cluster.view().state().domains().get("fabricpool nfs").orElseThrow();
    }

    private long charged() {
        return nfs().load().active() + nfs().load().releasing();
    }

    private List<Allocation> allocations() {
        return cluster.view().state().nodes().stream()
                .flatMap(node -> node.allocations().stream())
                .toList();
    }

    private List<Allocation> orders() {
        return allocations().stream().filter(VolumeDeletions::isOrder).toList();
    }

    private void confirmDeletion(String volume) {
        assertThat(charged()).isEqualTo(SIZE);
        assertThat(orders()).extracting(Allocation::getAttachedBy).containsExactly(volume);
        Allocation order = orders().getFirst();
        assertThat(DesiredTasks.of(
                                new GangRanks(cluster.view().state()),
                                order.getNode(),
                                (state, job, group, node) -> DesiredTask.getDefaultInstance())
                        .getTasksList())
                .anyMatch(task -> task.getStop()
                        && VolumeDeletions.isOrder(DesiredStateLimit.brief(task).getAllocation()));
        end(
                Task.newBuilder()
                        .setNode(order.getNode())
                        .setAllocationId(order.getId())
                        .build(),
                TaskState.TASK_STATE_CANCELLED);
    }

    private void end(Task task, TaskState state) {
        cluster.report(List.of(task), report -> report.setState(state));
    }

    private void assertRunsWith(String volume, int tasks) {
        assertThat(cluster.phase("train")).isEqualTo("RUNNING");
        assertThat(charged()).isEqualTo(SIZE);
        assertThat(allocations())
                .hasSize(tasks)
                .allMatch(one -> one.getTask().getAttempt() > 0
                        && one.getPooled(0).getVolume().equals(volume));
    }

    @Test
    void aVolumeIsChargedOnceAndUntilItIsDeleted() {
        String volume = submit("train", 2, _ -> {});
        assertRunsWith(volume, 2);
        assertThat(cluster.tasks("train")).extracting(Task::getNode).containsExactlyInAnyOrder("n0", "n1");
        end(cluster.tasks("train").getFirst(), TaskState.TASK_STATE_SUCCEEDED);
        assertRunsWith(volume, 1);

        submit("next", 1, _ -> {});
        assertThat(cluster.server
                        .core()
                        .scheduling()
                        .reason(cluster.view(), cluster.job("next"))
                        .orElseThrow())
                .contains("fabricpool nfs: 1Gi (free: 0Gi of 1Gi)");
        cluster.succeed("train");
        assertThat(cluster.phase("next")).isEqualTo("PENDING");
        confirmDeletion(volume);
        assertThat(cluster.running()).containsExactly("next");
        assertThat(volume("next")).isNotEmpty().isNotEqualTo(volume);
    }

    @Test
    void ofTwoJobsInOnePassOnlyOneGetsTheRoom() {
        String volume = submit("train", 1, _ -> {});
        submit("second", 1, _ -> {});
        submit("third", 1, _ -> {});
        cluster.cancel("train");
        confirmDeletion(volume);
        cluster.advanceSeconds(3);
        assertThat(cluster.running()).containsExactly("second");
        assertThat(charged()).isEqualTo(SIZE);
    }

    @Test
    void aGangKeepsItThroughRestartsInPlaceAlsoOnAReplacement() {
        String volume = submit("train", 2, spec -> {
            spec.getCheckpointBuilder().setIntervalMillis(1_000).setWhere("/shared");
            spec.getRetryBuilder().setMaxAttempts(5).setBackoffMillis(1_000);
        });
        String first = cluster.tasks("train").getFirst().getNode();
        cluster.report(
                cluster.tasks("train"),
                report -> report.setState(TaskState.TASK_STATE_FAILED).setAttached(true));
        assertThat(charged()).isEqualTo(SIZE);
        cluster.advanceSeconds(5);
        assertRunsWith(volume, 2);

        node("n2", 1, "a");
        fence(first);
        cluster.advanceSeconds(10);
        assertRunsWith(volume, 2);
        assertThat(cluster.tasks("train").getFirst().getNode()).isNotEqualTo(first);
    }

    @Test
    void independentTasksReturnToItAndJoinItInAFullPool() {
        String volume = submit("train", 3, spec -> {
            spec.getGroupsBuilder(0).setRestart(RestartScope.RESTART_SCOPE_TASK).setMinCount(1);
        });
        assertRunsWith(volume, 2);
        cluster.fail("train");
        assertRunsWith(volume, 2);
        node("n2", 1, "a");
        cluster.advanceSeconds(120);
        assertRunsWith(volume, 3);
    }

    @Test
    void itOutlivesAReturnToTheQueue() {
        String volume = submit("train", 2, _ -> {});
        cluster.run(Envelope.newBuilder()
                .setRequeueJob(RequeueJob.newBuilder().setTenant("default").setJob("train")));
        cluster.advanceSeconds(3);
        assertThat(cluster.tasks("train")).allMatch(task -> task.getAttempt() == 2);
        assertThat(orders()).isEmpty();
        assertRunsWith(volume, 2);
    }

    @Test
    void afterAForcedCancelItWaitsForTheLastTask() {
        String volume = submit("train", 2, _ -> {});
        List<Task> tasks = cluster.tasks("train");
        cluster.stopsTasks(false);
        cluster.run(Envelope.newBuilder()
                .setCancelJob(CancelJob.newBuilder()
                        .setTenant("default")
                        .setJob("train")
                        .setForce(true)));
        assertThat(cluster.phase("train")).isEqualTo("CANCELLED");
        for (Task task : tasks) {
            assertThat(orders()).isEmpty();
            assertThat(charged()).isEqualTo(SIZE);
            end(task, TaskState.TASK_STATE_CANCELLED);
        }
        confirmDeletion(volume);
        assertThat(charged()).isZero();
    }

    @Test
    void anotherMemberDeletesItIfTheFirstIsGone() {
        String volume = submit("train", 2, _ -> {});
        cluster.succeed("train");
        String first = orders().getFirst().getNode();
        fence(first);
        assertThat(orders().getFirst().getNode()).isIn("n0", "n1").isNotEqualTo(first);
        confirmDeletion(volume);
        assertThat(charged()).isZero();
    }

    private void fence(String node) {
        cluster.silence(node);
        cluster.advanceSeconds(120);
        assertThat(cluster.run(Envelope.newBuilder()
                                .setFenceNode(FenceNode.newBuilder().setNode(node)))
                        .getRejected()
                        .getMessage())
                .isEmpty();
    }

    @Test
    void theLastReleaseTakesNoPart() {
        var old = cluster.server.node("n0").toBuilder();
        assertThat(nfs().hasMember(old.build())).isTrue();
        old.getStatusBuilder().setAgentVersion("0.8.0");
        assertThat(nfs().hasMember(old.build())).isFalse();
        assertThat(ResourceKinds.FABRIC_POOL.levelOf(pool("nfs", "a"))).isEqualTo(FeatureLevels.SHARED_VOLUMES);
    }

    @Test
    void aVolumeNeedsAPoolAndASize() {
        assertThatThrownBy(() ->
                        submit("bad", 1, spec -> spec.getSharedVolumeBuilder().clearPool()))
                .hasMessageContaining("sharedVolume.pool");
        assertThatThrownBy(() ->
                        submit("bad", 1, spec -> spec.getSharedVolumeBuilder().clearBytes()))
                .hasMessageContaining("sharedVolume.size");
    }
}
