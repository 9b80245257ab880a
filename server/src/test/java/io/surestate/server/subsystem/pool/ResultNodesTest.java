package io.surestate.server.subsystem.pool;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Nodes that have the inputs of a job. */
class ResultNodesTest extends PoolFixture {
    private void step(Job source, boolean held) {
        cluster.submit("step", spec -> {
            spec.setHeld(held).getDependenciesBuilder().addAfterOk(source.getUid());
            spec.getGroupsBuilder(0)
                    .addPools("big")
                    .addInputsBuilder()
                    .setJob(source.getUid())
                    .setName("in");
        });
    }

    private Job prepare(Consumer<JobSpec.Builder> more) {
        pool(pool -> {});
        assertThat(put("big", pool -> {}).hasRejected()).isFalse();
        Job source = cluster.submit(
                "prepare",
                nodes(1).andThen(spec -> spec.getGroupsBuilder(0).addPools("n")).andThen(more));
        pass(5);
        return source;
    }

    @Test
    void aNodeStaysOnWhileAWaitingJobNeedsItsResults() {
        step(prepare(spec -> {}), true);
        cluster.succeed("prepare");
        pass(2 * IDLE_SECONDS);
        newLeader();
        pass(2 * IDLE_SECONDS);
        assertThat(provider.running).containsExactly("n1");

        cluster.cancel("step");
        pass(5);
        assertThat(provider.running).isEmpty();
    }

    @Test
    void soDoesTheNodeOfAnElementWhoseArrayStillRuns() {
        Job array = prepare(spec -> spec.getArrayBuilder().setIndices("0-1"));
        step(array, false);
        cluster.succeed("prepare_0");
        pass(3 * IDLE_SECONDS);
        assertThat(provider.running).containsExactly("n1", "n2");
    }

    @Test
    void aNodeThatIsOffIsStartedAgainWhenTheJobCanStart() {
        Job source = prepare(spec -> {});
        cluster.succeed("prepare");
        pass(3 * IDLE_SECONDS);
        assertThat(provider.running).isEmpty();
        step(source, false);
        pass(5);
        assertThat(provider.running).containsExactly("big1", "n1");
    }
}
